/** The step that saves a snapshot of Consul's state before an upgrade or a deletion. */
import { basename, dirname, join } from 'node:path';
import { RaftyardError } from '../../../../shared/errors.js';
import type { RunningServer, SnapshotSource } from '../../../../shared/plan/snapshot-source.js';
import type { SnapshotReason } from '../../../../shared/snapshots/label.js';
import { english, type Message, msg, suggest } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { newSnapshotPath } from '../../../store/snapshots/index.js';
import { errorText } from '../../agents/servers.js';
import { afterNextEntry } from '../../snapshots/access.js';
import { saveSnapshot } from '../../snapshots/save.js';
import { type Action, type StepContext, stopIfCancelled } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** Returns a document in which the source's servers are the only nodes, so that no other agent is queried. */
function onlySource(topology: Topology, { server, through }: SnapshotSource): Topology {
  const datacenters = [...(through === undefined ? [] : [through]), server].map(
    ({ datacenter, node, host, container }) => ({
      name: datacenter,
      nodes: [{ name: node, host, container, role: 'server' as const, bootstrap: false, agentOptions: [] }],
    }),
  );
  return { ...topology, datacenters };
}

/** Returns the file for diverged data: in a folder of its own, so that it never counts as the cluster's latest snapshot. */
function divergedPath({ id, name }: Topology, { node, datacenter }: RunningServer): string {
  const path = newSnapshotPath({ cluster: { id, name }, datacenter, takenAt: new Date().toISOString() });
  // The name comes from a label on the host.
  return join(dirname(path), 'diverged', `${node.replace(/[^\w-]/g, '_')}-${basename(path)}`);
}

function reasonOf({ run }: StepContext, source: SnapshotSource | undefined): SnapshotReason {
  const { operation } = run;
  if (
    operation === 'destroy' ||
    operation === 'recovery' ||
    operation === 'adoption' ||
    operation === 'upgrade'
  )
    return `before-${operation}`;
  // An apply upgrades too, if the image was edited.
  return source === undefined ? 'before-upgrade' : 'before-change';
}

/**
 * Saves and verifies a snapshot of a datacenter on this computer. The document kept with it has the image and the ACLs of that moment.
 * @throws RaftyardError with the reason, and how to continue without a snapshot; cancelled
 */
export async function saveRunSnapshot(
  { datacenter, image, acl, source }: Action<'snapshot'>,
  context: StepContext,
): Promise<StepResult> {
  const { topology, connector, signal, connection, secrets } = context;
  const document = { ...topology, image, secure: { ...topology.secure, acl } };
  try {
    const onGap = (note: Message): void => context.output(`${english(note)}\n`);
    const keys = await secrets?.forRunSnapshot(onGap);
    const out = source?.diverged === true ? divergedPath(topology, source.server) : undefined;
    const save = () =>
      saveSnapshot(
        source === undefined ? document : onlySource(document, source),
        { datacenter, keys, document, out, onGap, stale: source?.stale, reason: reasonOf(context, source) },
        { connector, signal },
        acl ? secrets : undefined,
      );
    const saved = await (source?.diverged && source.stale ? afterNextEntry(signal, save) : save());
    context.apply.snapshots?.set(context.step.id, saved.path);
    context.output(`${saved.path}\n`);
    return 'done';
  } catch (error) {
    stopIfCancelled(context);
    throw new RaftyardError(
      error instanceof RaftyardError ? error.code : 'internal',
      msg`no snapshot of ${datacenter} could be saved, so no agent was stopped: ${errorText(error)}`,
      {
        host: connection.host.name,
        hint:
          source === undefined
            ? msg`Fix this and apply again. To upgrade with no means of rolling back, skip the snapshot${suggest('no-snapshot')}.`
            : msg`Nothing was deleted. Fix this and try again, or continue without a snapshot${suggest('no-snapshot')}.`,
        cause: error,
      },
    );
  }
}
