/** Reads this login as a host's sshd sees it. Its port differs from the document's if a port is forwarded. */
import type { Abortable } from 'node:events';
import { isIpAddress, portRange } from '../../shared/values/index.js';
import type { HostConnection } from '../host/types.js';

export interface SshLogin {
  /** Behind a jump host, this is an address of that host. */
  readonly client: string;
  readonly clientPort: number;
  readonly server: string;
  readonly port: number;
}

/** A link-local address has its interface appended, and Dropbear prints an IPv4 address in IPv6 form. */
const plain = (address = ''): string => address.replace(/%.*$/, '').replace(/^::ffff:(?=.*\.)/i, '');

/** sudo removes the variable, so this runs as the login user. @throws errors of the connection */
export async function readSshLogin(
  connection: HostConnection,
  options: Abortable = {},
): Promise<SshLogin | undefined> {
  const { stdout } = await connection.script('echo "$SSH_CONNECTION"', [], options);
  const words = stdout.trim().split(' ');
  const port = portRange(words[3] ?? '')?.[0];
  const [client = '', server = ''] = [plain(words[0]), plain(words[2])].map((one) =>
    isIpAddress(one) ? one : '',
  );
  return port === undefined
    ? undefined
    : { client, clientPort: portRange(words[1] ?? '')?.[0] ?? 0, server, port };
}

/** @throws errors of the connection */
export const readSshPort = async (connection: HostConnection): Promise<number | undefined> =>
  (await readSshLogin(connection))?.port;
