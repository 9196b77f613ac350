/** Starts or ends maintenance of a selection of instances, or deregisters them. */

import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import type { InstancesChanged } from '../../../../shared/ipc/instances.js';
import type { InstanceAction, InstanceName, Via } from '../../../../shared/live/instance-changes.js';
import { recordedTitles } from '../../../../shared/run/history.js';
import { type Message, msg, namesOr } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { withdraw } from '../../../capabilities/registrar/withdraw.js';
import { atAgent, type ManagementAccess, openManagement } from '../../../engine/access/management.js';
import type { Operation } from '../../../engine/runner/operation.js';
import type { ClusterSecrets } from '../../../engine/secrets/index.js';
import { forEachAtOnce } from '../../../lib/concurrent.js';
import { stopIfAborted } from '../../../lib/wait.js';
import { setMaintenance } from '../mode.js';
import { reviewInstances } from './review.js';

const CHANGES_AT_ONCE = 4;

type Reviewed = InstanceName & { readonly via: Via };

interface InstancesRequest {
  readonly action: InstanceAction;
  /** Of a maintenance; may be empty. */
  readonly reason: string;
  readonly instances: readonly Reviewed[];
  onProgress(done: number): void;
}

function titleOf(action: InstanceAction, instances: readonly InstanceName[]): Message {
  const which = namesOr(
    instances.map(({ id, node }) => msg`${id} on ${node}`),
    msg`${instances.length} instances`,
  );
  if (action === 'deregister') return msg`Deregister ${which}`;
  return action === 'start-maintenance'
    ? msg`Put ${which} into maintenance`
    : msg`Take ${which} out of maintenance`;
}

async function changeOne(
  access: ManagementAccess,
  secrets: ClusterSecrets | undefined | null,
  { action, reason }: InstancesRequest,
  { datacenter, node, id, via }: Reviewed,
): Promise<void> {
  const on = action === 'start-maintenance';
  if (via === 'catalog') await atAgent(access, { datacenter }, (api) => api.deregisterInCatalog(node, id));
  else if (action !== 'deregister' && access.hosts !== null)
    await setMaintenance(access.topology, { node, service: id, on, reason }, access.context, secrets);
  else
    await atAgent(access, { datacenter, node }, async (api, name) => {
      // A load balancer can lead to another agent, which may have an instance with the same ID.
      if (name !== node) throw new RaftyardError('conflict', msg`${name} answered instead of ${node}`);
      if (action === 'deregister') await withdraw(api, node, (one) => one.id === id);
      else await api.setMaintenance(id, on, reason);
    });
}

/** Returns the hosts that store the record of a change: those of the instances' agents, or of the servers for the catalog. */
const hostsOf = ({ routes }: ManagementAccess, instances: readonly Reviewed[]): string[] =>
  routes.flatMap(({ node }) =>
    node !== null &&
    instances.some((one) =>
      one.via === 'agent'
        ? one.node === node.name
        : node.role === 'server' && one.datacenter === node.datacenter,
    )
      ? node.host
      : [],
  );

const keyOf = ({ datacenter, node, id }: InstanceName): string => JSON.stringify([datacenter, node, id]);

/**
 * Changes the instances that a review showed. One that fails does not stop the others. Like maintenance of a single node, it takes no
 * lock; the review refuses to deregister what an apply registers.
 */
export function define(
  topology: Topology,
  request: InstancesRequest,
): Operation<Awaited<ReturnType<typeof reviewInstances>>, InstancesChanged> {
  const { action, instances } = request;
  const title = titleOf(action, instances);
  const attempted: Reviewed[] = [];
  return {
    confirmation: action === 'deregister' ? [title] : [],
    secrets: (access) => access.forQueries(topology),
    // An agent or a container may have come back since the user saw the review.
    prepare: ({ context, secrets }) =>
      reviewInstances(openManagement(topology, context, secrets), action, instances),
    history: () => ({
      operation: action === 'deregister' ? action : 'maintenance',
      title,
      hosts: [],
      startsLater: true,
    }),
    run: async (review, { context, secrets, history }) => {
      const access = openManagement(topology, context, secrets);
      const verdicts = new Map(review.instances.map((one) => [keyOf(one), one]));
      const failed: InstancesChanged['failed'][number][] = [];
      let changed = 0;
      try {
        await forEachAtOnce(instances, CHANGES_AT_ONCE, async (one) => {
          stopIfAborted(context);
          try {
            const verdict = verdicts.get(keyOf(one));
            if (verdict?.via !== one.via)
              throw new RaftyardError('conflict', msg`it has changed since the review`, {
                ...(verdict?.note && { hint: verdict.note }),
              });
            attempted.push(one);
            history.start();
            await changeOne(access, secrets, request, one);
            changed += 1;
          } catch (error) {
            // Declining a question, such as whether to accept another cluster, ends the whole change.
            if (toEnvelope(error).code === 'cancelled') throw error;
            failed.push({ ...one, error: toEnvelope(error) });
          }
          request.onProgress(changed + failed.length);
        });
      } finally {
        history.update({
          ...recordedTitles([titleOf(action, attempted)]),
          hosts: hostsOf(access, attempted),
        });
      }
      return { changed, failed };
    },
    outcome: ({ changed }) =>
      changed === 0
        ? { result: 'failed', changed }
        : { result: changed < attempted.length ? 'partial' : 'done', changed: 1 },
  };
}
