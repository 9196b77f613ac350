/** Repeats over HTTP what an agent's DNS asks the servers: without a token, and of any server. All throw only when canceled. */
import {
  type DnsAccess,
  type DnsSettings,
  instanceKey,
  type LookupQuestion,
  type RegisteredInstance,
} from '../../../shared/live/index.js';
import { type Gap, gapOf, type Reading, visibleIn } from '../../../shared/reading.js';
import { has } from '../../../shared/versions/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { saysTokenIsUnknown } from '../../consul/refusals.js';
import type { Agent } from '../../engine/access/index.js';
import { otherDatacenter } from '../../engine/access/ssh.js';
import { pollUntil } from '../../lib/wait.js';
import { instancesOf } from './http.js';

export interface DnsSight {
  /** null if the agent has no ACLs. */
  readonly acl: (DnsAccess & { readonly gap: Gap | undefined }) | null;
  /** The instances that the leader has as healthy, but not the server that answers DNS. */
  readonly outdated: ReadonlySet<string>;
}

interface Asked {
  readonly agent: Agent;
  readonly question: LookupQuestion;
  readonly datacenter: string;
  readonly settings: DnsSettings;
  readonly mayHaveAcls: boolean;
  /** The agent's, if the token may read it. */
  readonly version: string | undefined;
  readonly signal: AbortSignal | undefined;
}

/** A follower applies a change within about 100 ms. */
const AGAIN = { everyMs: 100, withinMs: 1000 };

type Instances = Reading<readonly RegisteredInstance[]>;

const keysIn = (read: Instances, isKept = (_one: RegisteredInstance) => true): Set<string> | null => {
  const all = visibleIn(read);
  return all === undefined ? null : new Set(all.filter(isKept).map(instanceKey));
};

/** The healthy instances that the user's token reads at one server. */
interface Sight {
  /** null if the request failed. */
  readonly keys: ReadonlySet<string> | null;
  /** Consul says that ACLs removed entries. */
  readonly filtered: boolean;
}

/** Returns whether a server is known to lack an instance. A filtered answer shows that only if the other is filtered too, or lacks it too. */
const isAbsent = (key: string, at: Sight, other: Sight): boolean =>
  at.keys?.has(key) === false && (!at.filtered || other.filtered || other.keys?.has(key) === false);

const isAdmitted = ({ checks, nodeChecks }: RegisteredInstance): boolean =>
  [...checks, ...nodeChecks].every(({ status }) => status !== 'critical');

/** The agent does not report which of its tokens are set. Without its own version, those of all members decide. */
async function mayHaveDnsToken({ agent, version }: Asked): Promise<boolean> {
  const versions = version
    ? [version]
    : visibleIn(await attempt(agent.api.members()))?.map((one) => one.version);
  return !versions?.length || versions.some((one) => has(one, 'key', 'acl.tokens.dns'));
}

/** @param registered what the user's token reads at the leader meanwhile */
export async function readDnsSight(
  asked: Asked,
  registered: Promise<readonly RegisteredInstance[]>,
): Promise<DnsSight> {
  const { agent, question, settings, mayHaveAcls, signal } = asked;
  const place = otherDatacenter(agent, asked.datacenter);
  const read = (api: ConsulApi, stale: boolean) => instancesOf(api, question, { ...place, stale });
  let rejected = false;
  const asDns = (): Promise<Instances> => {
    rejected = false;
    const api = mayHaveAcls ? agent.apiWith({ anonymous: true }) : agent.api;
    return attempt(
      read(api, settings.allowStale).catch((error: unknown) => {
        rejected = saysTokenIsUnknown(error);
        throw error;
      }),
    );
  };
  const [first, all, dnsToken] = await Promise.all([
    asDns(),
    registered,
    mayHaveAcls && mayHaveDnsToken(asked),
  ]);
  const asUser = async (stale: boolean): Promise<Sight> => {
    let filtered = false;
    const api = agent.apiWith({ onFiltered: () => (filtered = true) });
    return { keys: keysIn(await attempt(read(api, stale)), isAdmitted), filtered };
  };
  let seen = first;
  let missing = all.filter(isAdmitted).map(instanceKey);
  let outdated: string[] = [];
  const lacksAny = (): boolean => {
    const admitted = keysIn(seen, isAdmitted);
    missing = missing.filter((key) => admitted?.has(key) === false);
    return missing.length > 0;
  };
  // Only ACLs hide an instance that the same server shows to the user's token before and after. Any other may just have changed.
  const lookAgain = async (): Promise<boolean> => {
    const server = await asUser(settings.allowStale);
    seen = await asDns();
    const leader = await asUser(false);
    lacksAny();
    missing = missing.filter((key) => !isAbsent(key, leader, server));
    outdated = missing.filter((key) => isAbsent(key, server, leader));
    return missing.every((key) => server.keys?.has(key) && leader.keys?.has(key));
  };
  if (lacksAny()) await pollUntil({ ...AGAIN, signal }, lookAgain, (isSettled) => isSettled);
  const hidden = new Set(missing.filter((key) => !outdated.includes(key)));
  const listed = keysIn(seen);
  const tokenless =
    listed &&
    new Set([...listed, ...all.filter(isAdmitted).map(instanceKey)].filter((key) => !hidden.has(key)));
  return {
    acl: mayHaveAcls ? { gap: gapOf(seen), tokenless, dnsToken, rejected } : null,
    outdated: new Set(outdated),
  };
}
