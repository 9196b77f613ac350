/** Starts or ends maintenance of a selection of instances, or deregisters them. */
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import type { InstancesChanged } from '../../../../shared/ipc/instances.js';
import type { InstanceAction, InstanceName, Via } from '../../../../shared/live/instance-changes.js';
import { type Message, msg, namesOr } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { withdraw } from '../../../capabilities/registrar/withdraw.js';
import { atAgent, type ManagementAccess, openManagement } from '../../../engine/access/management.js';
import { OperationRecord } from '../../../engine/runner/recorded.js';
import type { ClusterSecrets } from '../../../engine/secrets/index.js';
import { forEachAtOnce } from '../../../lib/concurrent.js';
import { stopIfAborted } from '../../../lib/wait.js';
import type { ClusterOperations } from '../../cluster.js';
import { setMaintenance } from '../mode.js';
import { reviewInstances } from './review.js';

const CHANGES_AT_ONCE = 4;

type Reviewed = InstanceName & { readonly via: Via };

interface InstancesRequest {
  readonly action: InstanceAction;
  /** Of a maintenance; may be empty. */
  readonly reason: string;
  readonly instances: readonly Reviewed[];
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

/**
 * Changes the instances that a review showed, and records that in the history. One that fails does not stop the others.
 * @throws RaftyardError secrets-needed, cancelled, and errors of the review
 */
export async function changeInstances(
  cluster: ClusterOperations,
  topology: Topology,
  request: InstancesRequest,
  signal: AbortSignal,
  onProgress: (done: number) => void,
): Promise<InstancesChanged> {
  const { action, instances } = request;
  if (action === 'deregister') await cluster.confirmProduction(topology, [titleOf(action, instances)]);
  const secrets = await cluster.secrets.forQueries(topology);
  return await cluster.connections.use(topology, signal, async (context) => {
    const access = openManagement(topology, context, secrets);
    // An agent or a container may have come back since the user saw the review.
    const now = (await reviewInstances(access, action, instances)).instances;
    const keyOf = ({ datacenter, node, id }: InstanceName): string => JSON.stringify([datacenter, node, id]);
    const verdicts = new Map(now.map((one) => [keyOf(one), one]));
    const changed: Reviewed[] = [];
    const failed: InstancesChanged['failed'][number][] = [];
    const began = new Date();
    try {
      await forEachAtOnce(instances, CHANGES_AT_ONCE, async (one) => {
        stopIfAborted(context);
        try {
          const verdict = verdicts.get(keyOf(one));
          if (verdict?.via !== one.via)
            throw new RaftyardError('conflict', msg`it has changed since the review`, {
              ...(verdict?.note && { hint: verdict.note }),
            });
          await changeOne(access, secrets, request, one);
          changed.push(one);
        } catch (error) {
          // Declining a question, such as whether to accept another cluster, ends the whole change.
          if (toEnvelope(error).code === 'cancelled') throw error;
          failed.push({ ...one, error: toEnvelope(error) });
        }
        onProgress(changed.length + failed.length);
      });
    } finally {
      const nodes = new Set(changed.flatMap(({ node, via }) => (via === 'agent' ? node : [])));
      const inCatalog = new Set(
        changed.flatMap(({ datacenter, via }) => (via === 'catalog' ? datacenter : [])),
      );
      const hosts = access.routes.flatMap(({ node }) =>
        node !== null && (nodes.has(node.name) || (node.role === 'server' && inCatalog.has(node.datacenter)))
          ? node.host
          : [],
      );
      const operation = action === 'deregister' ? action : 'maintenance';
      if (changed.length > 0)
        await new OperationRecord(topology, context, operation, titleOf(action, changed), began).endOn(
          'done',
          hosts,
        );
    }
    return { changed: changed.length, failed };
  });
}
