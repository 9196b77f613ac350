/** Decides whether a list is complete. Consul omits what a token may not read, and says so only from 1.11 on, to requests with a token. */
import { DENIED } from '../../../shared/live/access.js';
import { complete, type Gap, type Listed, partial } from '../../../shared/reading.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { reaches } from '../../../shared/values/index.js';
import type { ConsulApi } from '../../consul/client.js';
import type { AclQuestion } from '../../consul/discovery.js';
import { gapFrom } from '../../consul/reading.js';
import { allInOrder } from '../../lib/concurrent.js';
import { hasNoAcls } from './connected-agent.js';
import type { Agent, ClusterAccess } from './index.js';

/** Policies that read everything, and have no deny rule. */
const READ_ALL = ['global-management', 'builtin/global-read-only', 'raftyard-read'];
const RESOURCES = { keys: 'key', nodes: 'node', services: 'service', sessions: 'session' } as const;

const HIDDEN = msg`A deny rule hides some of them. Use a token that has no such rule.`;
const UNREPORTED = msg`Consul reports what a deny rule hides only from version 1.11 on, and only to requests with a token. Use a management token to be certain.`;
const OWN_TOKEN = msg`Check that this computer has the cluster’s secrets, that they are unlocked, and that the policy raftyard-read is unchanged.`;

export type ListingAgent = Pick<Agent, 'datacenter' | 'apiWith'>;

interface Subject {
  readonly of: keyof typeof RESOURCES;
  /** Prefixes of keys, or names of nodes or services; default: all. */
  readonly names?: readonly string[];
  readonly datacenter: string;
  /** What is missing from a partial reading. */
  readonly reason?: Message;
}

/** Returns whether the servers report filtering. A token that may not read their versions is told that the members were filtered. */
async function serversReport(agent: ListingAgent): Promise<boolean> {
  let filtered = false;
  const members = await agent.apiWith({ onFiltered: () => (filtered = true) }).members();
  const servers = members.filter(({ server, status }) => server && status === 'alive');
  return servers.length === 0 ? filtered : servers.every(({ version }) => reaches(version, '1.11.0'));
}

/** Returns why a list that Consul has not marked may still be filtered; null if it is complete. */
async function doubtOf(
  agent: ListingAgent,
  api: ConsulApi,
  { of, names = [''] }: Subject,
): Promise<Omit<Gap, 'reason'> | null> {
  // The other requests decide without it, but an agent without ACLs would log them as errors.
  const self = await api.self().catch(() => null);
  if (hasNoAcls(self)) return null;
  const asking = (Access: string): AclQuestion[] =>
    names.map((Segment) => ({ Resource: RESOURCES[of], Segment, Access }));
  const nodes = of === 'services' ? [{ Resource: 'node', Access: 'read' }] : [];
  const mayRead = await api.allows([...asking('read'), ...nodes]);
  if (mayRead === 'no-acls') return null;
  if (mayRead === 'no') return { cause: 'filtered', hint: DENIED[of].hint };
  // Writing a whole prefix is allowed only if no rule below it denies anything.
  if (of === 'keys' && (await api.allows(asking('write-prefix'))) === 'yes') return null;
  const token = await api.ownToken();
  const readsAll =
    token?.roles === undefined && token?.policies.length === 1 && READ_ALL.includes(token.policies[0] ?? '');
  return readsAll || (token !== null && (await serversReport(agent)))
    ? null
    : { cause: 'unsupported', hint: UNREPORTED };
}

/**
 * Reads lists that ACLs can filter. The reading is partial unless it is known to be complete. The cause of its gap is `unsupported` if only a
 * deny rule that Consul cannot report could have removed entries.
 * @throws errors of `read`
 */
export async function readListed<T>(
  { topology }: Pick<ClusterAccess, 'topology'>,
  agent: ListingAgent,
  subject: Subject,
  read: (api: ConsulApi) => Promise<T>,
): Promise<Listed<T>> {
  const { of, reason = DENIED[of].message } = subject;
  const datacenter = subject.datacenter === agent.datacenter ? undefined : subject.datacenter;
  let marked = false;
  const onFiltered = (): void => {
    marked = true;
  };
  const [data, doubt] = await allInOrder([
    read(agent.apiWith({ datacenter, onFiltered })),
    doubtOf(agent, agent.apiWith({ datacenter }), subject).catch((error: unknown) => ({
      cause: 'failed' as const,
      hint: msg`The token’s permissions could not be read: ${gapFrom(error).reason}`,
    })),
  ]);
  const gap = marked && doubt?.cause !== 'filtered' ? { cause: 'filtered' as const, hint: HIDDEN } : doubt;
  if (gap === null) return complete(data);
  return partial(data, {
    ...gap,
    reason,
    ...(topology.secure.acl && gap.cause !== 'failed' && { hint: OWN_TOKEN }),
  });
}
