/** Finds the TCP ports on which an agent or its container listens, however it was configured. */
import { type Listening, parseListening } from '../../host/sockets.js';
import type { HostConnection } from '../../host/types.js';

/**
 * $1 a process. Prints the listening sockets that it or the other processes of its container hold, as the kernel writes them (state 0A).
 * The table is piped, because bash takes quadratic time to read it directly.
 * Source: https://docs.kernel.org/networking/proc_net_tcp.html
 */
const SCRIPT = `space=$(readlink "/proc/$1/ns/pid" | tr -cd 0-9)
[ -n "$space" ] || exit 0
if [ "$space" = "$(readlink /proc/self/ns/pid | tr -cd 0-9)" ]; then held=$(ls -l "/proc/$1/fd" 2>/dev/null)
else held=$(for pid in $(ls -l /proc/[0-9]*/ns/pid 2>/dev/null | sed -n "s|.* /proc/\\([0-9]*\\)/ns/pid -> pid:.$space.\\$|\\1|p"); do
  ls -l "/proc/$pid/fd" 2>/dev/null; done); fi
for list in tcp tcp6; do
  [ -r "/proc/$1/net/$list" ] || continue
  grep -F ' 0A ' "/proc/$1/net/$list" | while read -r _ address _ _ _ _ _ _ _ inode _; do
    case $held in *"socket:[$inode]"*) echo "$address" ;; esac
  done
done`;

/** Returns the ports; empty if the login user may not see them. */
export async function listening(connection: HostConnection, pid: number): Promise<readonly Listening[]> {
  const { stdout } = await connection.script(SCRIPT, [String(pid)], { root: 'if-possible' });
  const found = stdout.split('\n').flatMap((line) => parseListening(line) ?? []);
  return found.filter(
    (entry, index) =>
      found.findIndex(({ address, port }) => address === entry.address && port === entry.port) === index,
  );
}
