/** Reads what a returned leader has done to a current server, where comparing Raft terms does not reveal it. */
import { imageFamily } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { AgentFacts, ContainerFacts } from '../../../shared/plan/facts.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { type ConsulApi, consulApi, type Self } from '../../consul/client.js';
import { runInContainer } from '../../consul/exec-http.js';
import type { HostConnection } from '../../host/types.js';
import { pollUntil } from '../../lib/wait.js';
import { readConfiguration, readLeader } from '../../probes/raft.js';
import { retryingRateLimits } from './reads.js';

/** A server that has just started needs a moment to apply its log. */
const CATCHING_UP = { everyMs: 500, withinMs: 3000 };

export interface Subject {
  readonly connection: HostConnection;
  readonly container: ContainerFacts;
  readonly signal: AbortSignal | undefined;
  isReturned(leader: string): boolean;
}

/** Returns whether a server has loaded a snapshot from before its last commit, which its own leader would never send. */
const isRewound = (raft: Self['raft']): raft is NonNullable<Self['raft']> =>
  raft !== null && raft.appliedIndex === raft.snapshotIndex && raft.appliedIndex < (raft.commitIndex ?? 0);

/** Returns whether a server follows a returned leader that is no voter in its own log. One that has rejoined the cluster is a voter. */
async function followsStranger(
  api: ConsulApi,
  { isReturned }: Subject,
  lastLeader: string,
): Promise<boolean> {
  const leader = (await readLeader(api)) || lastLeader;
  if (!isReturned(leader)) return false;
  const configuration = await readConfiguration(api, { throwIfDenied: true });
  const isLeader = (address: string): boolean => sameAddress(addressOf(address), addressOf(leader));
  return configuration?.servers.some(({ voter, address }) => voter && isLeader(address)) === false;
}

/**
 * Returns whether a restart would load the current snapshot again. Raft takes the one with the highest term and index, and names its
 * folder `TERM-INDEX-TIME`. An equal one proves nothing, because a leader may send its snapshot twice.
 * @throws RaftyardError docker-failed if the snapshots cannot be listed
 */
async function loadsSnapshotAgain(
  { connection, container, signal }: Subject,
  { snapshotTerm, appliedIndex }: NonNullable<Self['raft']>,
): Promise<boolean> {
  const folder = `${imageFamily(container.image).dataDir}/raft/snapshots`;
  const { stdout, stderr } = await runInContainer(connection, container.id, ['ls', folder], signal);
  const orders = [...stdout.matchAll(/^(\d+)-(\d+)-\d+$/gm)].map(
    ([, term, index]) => Number(term) - (snapshotTerm ?? 0) || Number(index) - appliedIndex,
  );
  if (orders.length === 0) throw new RaftyardError('docker-failed', `ls ${folder}: ${stderr.trim()}`);
  return !orders.some((order) => order > 0);
}

/** Returns undefined if the server shows no sign of another Raft cluster. @param leader the one that it has named last */
export async function divergenceOf(subject: Subject, leader: string): Promise<AgentFacts['diverged']> {
  const { connection, container, signal } = subject;
  const api = retryingRateLimits(consulApi(connection, { container: container.id, signal }));
  const { raft, isApart } = await pollUntil(
    { ...CATCHING_UP, signal },
    async () => {
      const { raft } = await api.self();
      return { raft, isApart: isRewound(raft) || (await followsStranger(api, subject, leader)) };
    },
    (found) => !found.isApart,
  );
  if (!isApart) return undefined;
  return isRewound(raft) && (await loadsSnapshotAgain(subject, raft)) ? 'mixed' : 'stalled';
}
