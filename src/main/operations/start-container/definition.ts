/** Starts an application's crashed or stopped container at the user's request. Raftyard does nothing else to such a container. */

import type {
  ContainerTarget,
  Rival,
  StartResult,
} from '../../../shared/operations/start-container/types.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { openCluster } from '../../engine/access/index.js';
import type { Operation } from '../../engine/runner/operation.js';
import { withReadToken } from '../../engine/secrets/tokens.js';
import { dockerError, dockerStatus } from '../../host/docker/errors.js';
import { withHost } from '../../host/with-host.js';
import { placeOf, readCrashed } from './crashed.js';
import { findRivals } from './rivals.js';

interface StartRequest extends ContainerTarget {
  /** The keys of the rivals that the user has seen and confirmed. */
  readonly confirmed: readonly string[];
}

interface Review {
  readonly runs: boolean;
  readonly rivals: readonly Rival[];
}

const NOT_MODIFIED = 304;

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

/** It takes no lock, because a crash must be repaired at once, also during an apply. */
export function define(topology: Topology, request: StartRequest): Operation<Review, StartResult> {
  const { id, name, confirmed } = request;
  const place = placeOf(topology, request);
  const { host } = place;
  const title = msg`Start the container ${name} on ${host.name}`;
  const mustAsk = ({ rivals }: Review): boolean => rivals.some(({ key }) => !confirmed.includes(key));
  return {
    // Like the start of an agent, a plain repair needs no name. A start beside another instance, or of a job, may do harm.
    confirmation: (review) =>
      review.rivals.length === 0 || mustAsk(review)
        ? []
        : [title, ...review.rivals.map((one) => one.message)],
    // Without a token the catalog is unknown, and the user is asked.
    secrets: (access) => access.forQueries(topology).catch(() => null),
    prepare: async ({ context, secrets }) => {
      const crashed = await withHost(host, context, (connection) =>
        readCrashed(topology, request, connection),
      );
      if (crashed === 'running') return { runs: true, rivals: [] };
      if (crashed === 'worker') return { runs: false, rivals: [workerRisk(request)] };
      const access = openCluster(topology, withReadToken(context, secrets));
      const rivals = await findRivals(access, { id, node: place.node.name, ...crashed });
      return { runs: false, rivals: crashed.hasCrashed ? rivals : [stoppedRisk(request), ...rivals] };
    },
    begin: async (review) => {
      if (review.runs) return { ended: { state: 'already-running' } };
      return mustAsk(review) ? { ended: { state: 'needs-confirmation', rivals: review.rivals } } : undefined;
    },
    history: () => ({ operation: 'start', title, hosts: [host.name] }),
    run: (_review, { context }) =>
      withHost(host, context, async (connection) => {
        const docker = await connection.docker();
        try {
          await docker.getContainer(id).start();
          return { state: 'started' };
        } catch (error) {
          if (dockerStatus(error) === NOT_MODIFIED) return { state: 'already-running' };
          throw dockerError(host.name, msg`cannot start ${name}`, error);
        }
      }),
  };
}
