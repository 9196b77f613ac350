/** Tells the resolver's watchdog that an agent is stopped on purpose. */
import type Docker from 'dockerode';
import { keptStoppedPath } from '../../../shared/desired/lock-paths.js';
import type { HostConnection } from '../../host/types.js';

/** Arguments: the list, and its new line. The watchdog lets everyone who may use Docker write to the list. */
const APPEND = `[ ! -e "$1" ] || printf '%s\\n' "$2" >>"$1"`;

/**
 * The entry names this run of the container, so it ends with the next start, whoever makes that.
 * @throws errors of the connection
 */
export async function keepStopped(
  connection: HostConnection,
  clusterId: string,
  { Id, State }: Pick<Docker.ContainerInspectInfo, 'Id' | 'State'>,
): Promise<void> {
  // A failed write must not prevent the stop. The watchdog still leaves an agent alone that did not stop together with the resolver.
  await connection.script(APPEND, [keptStoppedPath(clusterId), `${Id} ${State.StartedAt}`], {
    root: 'if-possible',
  });
}
