/** Docker from snap has a root file system of its own. Pure. */
import type { DesiredNode } from '../../desired/types.js';
import { type Message, msg, offering } from '../../text/index.js';
import type { ReachableFacts } from '../facts.js';
import type { PlanIssue } from '../types.js';

/**
 * The host's directories that snapd shares with a snap. Mounting any other fails, or gives the container an empty directory.
 * Sources: https://github.com/canonical/docker-snap/issues/188 and https://github.com/canonical/docker-snap/issues/189
 */
const SHARED = /^\/(etc|home|media|mnt|root|run|usr\/src|var\/(log|snap|tmp))(\/|$)/;
/** Only root can change it, and it survives updates of the snap. */
const USABLE_WORKDIR = '/var/snap/docker/common/consul';

/** Returns the blocker for a node whose container could not mount its files; null if it can, or mounts none. */
export function snapProblem(
  { host, workdir, container }: DesiredNode,
  { docker }: ReachableFacts,
): (PlanIssue & { readonly message: Message; readonly hint: Message }) | null {
  if (docker?.kind !== 'snap' || SHARED.test(workdir)) return null;
  if (!container.mounts.some(({ source }) => source.startsWith(`${workdir}/`))) return null;
  return {
    severity: 'blocker',
    code: 'snap-workdir',
    host,
    message: msg`Docker was installed from snap, and cannot mount the working directory ${workdir}`,
    hint: offering(
      msg`Set workdir to ${USABLE_WORKDIR} in the document, or replace the snap with the package docker.io or docker-ce.`,
      'workdir',
    ),
  };
}
