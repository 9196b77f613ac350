/** Leaders and time to quorum for the run summary. */
import { traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Step } from '../../../shared/plan/types.js';
import { addressOf } from '../../../shared/values/index.js';
import type { ConnectionOf } from '../../host/with-host.js';
import { inTime } from '../../lib/wait.js';
import { askServer } from '../../probes/raft.js';
import type { NodeLocation } from '../agents/servers.js';
import type { ApplySummary } from '../types.js';
import type { ApplyClock } from './context.js';

const ANSWER_MS = 3_000;

/** Returns the server that reports itself as the leader; undefined if none does in time, or more than one. */
export async function currentLeader(
  servers: readonly NodeLocation[],
  connectionOf: ConnectionOf,
): Promise<string | undefined> {
  const views = await Promise.all(
    servers.map((server) => inTime(ANSWER_MS, askServer(server, connectionOf))),
  );
  const leading = servers.filter(({ address }, index) => {
    const leader = views[index]?.leader ?? '';
    return leader !== '' && addressOf(leader) === address;
  });
  return leading.length === 1 ? leading[0]?.name : undefined;
}

/** Returns whether these steps created all servers of a datacenter, and not as successors of others. */
function bootstraps(steps: readonly Step[], datacenter: string, servers: readonly NodeLocation[]): boolean {
  const created = new Set(steps.filter((step) => traitsOf(step).agent === 'create').map(({ node }) => node));
  return (
    servers.every(({ name }) => created.has(name)) &&
    !steps.some(({ action }) => action.kind === 'leave' && action.server && action.datacenter === datacenter)
  );
}

/**
 * Returns the leader of each datacenter that reached quorum in a run, and the time to quorum of those that the run bootstrapped.
 * @param ask finds the leader among servers; needed after steps that stop agents, which can change the leader
 */
export async function leadersAfter(
  steps: readonly Step[],
  places: readonly NodeLocation[],
  { quorum, firstCreate, away }: Pick<ApplyClock, 'quorum' | 'firstCreate' | 'away'>,
  ask: (servers: readonly NodeLocation[]) => Promise<string | undefined>,
): Promise<Pick<ApplySummary, 'leader' | 'quorumMs'>> {
  const undisturbed = steps.every((step) => ['none', 'create', 'start'].includes(traitsOf(step).agent));
  const quorumMs: Record<string, number> = {};
  const leader: Record<string, string> = {};
  for (const [datacenter, { at, leader: first }] of quorum) {
    const servers = places.filter((place) => place.datacenter === datacenter && place.role === 'server');
    const now = undisturbed ? first : await ask(servers.filter(({ host }) => !away.has(host)));
    if (now !== undefined) leader[datacenter] = now;
    const began = firstCreate.get(datacenter);
    if (began !== undefined && began <= at && bootstraps(steps, datacenter, servers))
      quorumMs[datacenter] = Math.round(at - began);
  }
  return {
    ...(Object.keys(quorumMs).length > 0 ? { quorumMs } : {}),
    ...(Object.keys(leader).length > 0 ? { leader } : {}),
  };
}
