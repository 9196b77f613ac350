/** Starts, restarts or stops an application's containers at the user's request. Raftyard does nothing else to such a container. */

import {
  type ContainerRequest,
  type ContainerTarget,
  type Rival,
  type StartResult,
  titleOf,
} from '../../../shared/operations/start-container/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type ClusterAccess, openCluster } from '../../engine/access/index.js';
import type { Operation } from '../../engine/runner/operation.js';
import { withReadToken } from '../../engine/secrets/tokens.js';
import type { Site } from '../../engine/types.js';
import { withHost } from '../../host/with-host.js';
import { placeOf, readCrashed } from './crashed.js';
import { planRestart, planStop, type Turn } from './interruption.js';
import { findRivals } from './rivals.js';
import { readRunning, readSurroundings } from './running.js';
import { askDocker, takeTurns } from './turns.js';

interface Request extends ContainerRequest {
  /** The keys of the rivals that the user has seen and confirmed. */
  readonly confirmed: readonly string[];
  /** Learns whose turn it is, if several hosts take turns. */
  readonly onTurn?: (title: Message) => void;
}

interface Review {
  /** The container to start is already running. */
  readonly runs?: boolean;
  readonly rivals: readonly Rival[];
  readonly turns?: readonly Turn[];
}

const workerRisk = ({ id, name }: ContainerTarget): Rival => ({
  key: `worker ${id}`,
  kind: 'worker',
  message: msg`The container ${name} provides no service, so it may be a job, such as a migration. Starting it runs its command again.`,
});

const stoppedRisk = ({ id, name }: ContainerTarget): Rival => ({
  key: `stopped ${id}`,
  kind: 'stopped',
  message: msg`The container ${name} has not crashed. Someone may have stopped it on purpose.`,
});

async function reviewStart(access: ClusterAccess, target: ContainerTarget): Promise<Review> {
  const { topology, context } = access;
  const { host, node } = placeOf(topology, target);
  const crashed = await withHost(host, context, (connection) => readCrashed(topology, target, connection));
  if (crashed === 'running') return { runs: true, rivals: [] };
  if (crashed === 'worker') return { rivals: [workerRisk(target)] };
  const rivals = await findRivals(access, { id: target.id, node: node.name, ...crashed });
  return { rivals: crashed.hasCrashed ? rivals : [stoppedRisk(target), ...rivals] };
}

async function review(access: ClusterAccess, { change, targets }: ContainerRequest): Promise<Review> {
  if (change === 'start') return await reviewStart(access, targets[0]);
  const hosts = await readRunning(access, targets);
  const surroundings = await readSurroundings(access, hosts.flat());
  return change === 'restart' ? planRestart(hosts, surroundings) : planStop(hosts, surroundings);
}

/** It takes no lock, because a crash must be repaired at once, also during an apply. */
export function define(topology: Topology, request: Request): Operation<Review, StartResult> {
  const { change, targets, confirmed } = request;
  const hosts = [...new Set(targets.map((target) => placeOf(topology, target).host.name))];
  const title = titleOf(request);
  const mustAsk = ({ rivals }: Review): boolean => rivals.some(({ key }) => !confirmed.includes(key));
  const accessOf = ({ context, secrets }: Site) => openCluster(topology, withReadToken(context, secrets));
  return {
    // Like the start of an agent, a change that costs nothing needs no name.
    confirmation: (found) =>
      found.rivals.length === 0 || mustAsk(found) ? [] : [title, ...found.rivals.map((one) => one.message)],
    // Without a token the catalog is unknown, and the user is asked.
    secrets: (access) => access.forQueries(topology).catch(() => null),
    prepare: (site) => review(accessOf(site), request),
    begin: async (found) => {
      if (found.runs) return { ended: { state: 'already-running' } };
      return mustAsk(found) ? { ended: { state: 'needs-confirmation', rivals: found.rivals } } : undefined;
    },
    history: () => ({ operation: change, title, hosts }),
    run: async ({ turns = [] }, site) => {
      if (change !== 'start') {
        await takeTurns(accessOf(site), change, turns, request.onTurn);
        return { state: change === 'stop' ? 'stopped' : 'started' };
      }
      const [target] = targets;
      const hasStarted = await withHost(placeOf(topology, target).host, site.context, (connection) =>
        askDocker(connection, 'start', target),
      );
      return { state: hasStarted ? 'started' : 'already-running' };
    },
  };
}
