/** Reads over SSH what a host's registrar reads about its interfaces. */
import {
  type HostInterfaces,
  IPV6_FILE,
  ROUTES_FILE,
} from '../../../shared/capabilities/registrar/labels/bridges.js';
import type { HostConnection } from '../../host/types.js';

const SCRIPT = `cat ${ROUTES_FILE} ${IPV6_FILE} 2>/dev/null
printf '%s\\n' /sys/class/net/*/brif /sys/class/net/*/brif/*`;

/** @throws errors of the connection */
export async function readInterfaces(connection: HostConnection): Promise<HostInterfaces> {
  const { stdout } = await connection.script(SCRIPT);
  const lines = stdout.split('\n');
  return {
    tables: stdout,
    portsOf(name) {
      const folder = `/sys/class/net/${name}/brif`;
      if (!lines.includes(folder)) return undefined;
      return lines
        .filter((line) => line.startsWith(`${folder}/`))
        .map((line) => line.slice(folder.length + 1));
    },
  };
}
