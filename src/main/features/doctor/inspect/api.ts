/** Asks one agent for its own view. All throw only when canceled. */
import { DENIED } from '../../../../shared/live/access.js';
import type { InspectedAgent, LogEntry } from '../../../../shared/live/inspection.js';
import { complete, mapReading, type Reading, unavailable, visibleIn } from '../../../../shared/reading.js';
import { text } from '../../../../shared/topology/lenient.js';
import type { ConsulApi, ConsulApiOptions } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import { UnknownToken } from '../../../consul/refusals.js';
import { toCheck, toMember } from '../../../engine/agents/answers.js';
import { pollUntil } from '../../../lib/wait.js';
import { settingOf } from '../../../probes/agent/agent-config.js';
import { readLeader } from '../../../probes/raft.js';
import type { AgentFiles } from './files.js';
import type { FoundAgent } from './machine.js';

export type ApiOf = (options?: ConsulApiOptions) => ConsulApi;

/** The most members that are kept of each agent's view, servers and failed ones first. */
const MAX_MEMBERS = 200;
const MAX_CHECKS = 500;
const MOVES = { everyMs: 200, withinMs: 4000, withoutLogMs: 800 };

export async function readAgentView(apiOf: ApiOf) {
  const api = apiOf();
  const [leader, peers, members, checks, reported] = await Promise.all([
    attempt(readLeader(api)),
    attempt(api.peers()),
    attempt(api.members()),
    attempt(api.agentChecks()),
    attempt(api.reportedConfig()),
  ]);
  const rank = ({ server, status }: { server: boolean; status: string }): number =>
    Number(server) + Number(status === 'failed');
  return {
    leader,
    peers,
    // An agent is always a member itself.
    members:
      visibleIn(members)?.length === 0
        ? unavailable({ cause: 'filtered', reason: DENIED.nodes.message })
        : mapReading(members, (all) =>
            all
              .sort((a, b) => rank(b) - rank(a))
              .slice(0, MAX_MEMBERS)
              .map(toMember),
          ),
    failing: mapReading(checks, (all) =>
      all
        .filter(({ status }) => status === 'critical')
        .slice(0, MAX_CHECKS)
        .map(toCheck)
        .map(({ id, output }) => ({ id, output })),
    ),
    reported,
  };
}

/** Returns the service IDs that alternate between addresses. It watches for some seconds if the log has repeated registrations, and briefly without a log. */
export async function readMoves(
  api: ConsulApi,
  log: Reading<readonly LogEntry[]>,
  signal: AbortSignal,
): Promise<InspectedAgent['moved']> {
  const synced = (visibleIn(log) ?? []).flatMap(
    ({ at, text }) => (at > Date.now() - 60_000 && /Synced service: service=(\S+)/.exec(text)?.[1]) || [],
  );
  const isRepeated = synced.length - new Set(synced).size >= 2;
  if (!isRepeated && log.state !== 'unavailable') return complete([]);
  const withinMs = isRepeated ? MOVES.withinMs : MOVES.withoutLogMs;
  const seen = new Map<string, Set<string>>();
  const look = async () => {
    for (const { id, address, port } of await api.agentInstances())
      seen.set(id, (seen.get(id) ?? new Set<string>()).add(`${address}:${port}`));
    return [...seen].flatMap(([id, addresses]) =>
      addresses.size > 1 ? { id, addresses: [...addresses] } : [],
    );
  };
  return await attempt(
    pollUntil(
      { everyMs: MOVES.everyMs, withinMs, signal },
      look,
      (moved) => moved.length > 0 || seen.size === 0,
    ),
  );
}

const DENIALS = /blocked by ACLs|^(?!.*\bhttp:).*ACL not found/;

/** Tests whether the denials in a log still apply. The agent's token goes only to the agent itself, and is not recorded. */
export async function readAccess(
  apiOf: ApiOf,
  log: Reading<readonly LogEntry[]>,
  node: string,
  own?: { readonly found: FoundAgent; readonly files: AgentFiles | undefined },
): Promise<InspectedAgent['access']> {
  if (!visibleIn(log)?.some(({ text }) => DENIALS.test(text))) return undefined;
  const testToken = async () => {
    if (own?.files?.data === undefined || own.found.unread.length > 0) return 'unknown';
    const { found, files } = own;
    const secret =
      files.data?.tokens['agent'] ||
      text(settingOf(found, 'acl.tokens.agent', 'acl_agent_token')) ||
      files.data?.tokens['default'] ||
      text(settingOf(found, 'acl.tokens.default', 'acl_token'));
    const listener = { container: found.container?.id ?? node };
    const api = apiOf(secret ? { token: () => secret, listener } : { anonymous: true });
    try {
      const answer = await api.allows([{ Resource: 'node', Access: 'write', Segment: node }]);
      if (answer === 'no') return secret ? 'denied' : 'none';
      return answer === null ? 'unknown' : 'works';
    } catch (error) {
      if (error instanceof UnknownToken) return 'rejected';
      throw error;
    }
  };
  return complete({ token: visibleIn(await attempt(testToken())) ?? 'unknown' });
}
