/** Reads the port at which a host's sshd accepted this login. It differs from the document's if a port is forwarded. */
import type { Abortable } from 'node:events';
import { portRange } from '../../shared/values/index.js';
import type { HostConnection } from '../host/types.js';

/** sudo removes the variable, so this runs as the login user. @throws errors of the connection */
export async function readSshPort(
  connection: HostConnection,
  options: Abortable = {},
): Promise<number | undefined> {
  const { stdout } = await connection.script('echo "$SSH_CONNECTION"', [], options);
  return portRange(stdout.trim().split(' ')[3] ?? '')?.[0];
}
