/** Finds the TCP ports on which a container's processes listen, however they were configured. */
import { canonicalAddress } from '../../../shared/values/index.js';
import type { HostConnection } from '../../host/types.js';

export interface Listening {
  /** As in the container's network namespace. */
  readonly address: string;
  readonly port: number;
}

/**
 * $1 the container's first process. Prints the listening sockets that its processes hold, as the kernel writes them (state 0A).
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

/** `0100007F:2134` → 127.0.0.1 and 8500: words of 32 bits in the processor's byte order, little-endian on amd64 and arm64. */
export function parseListening(line: string): Listening | undefined {
  const [, hex = '', port = ''] = /^([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4})$/.exec(line.trim()) ?? [];
  if (hex === '') return undefined;
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => (word.match(/../g) ?? []).reverse());
  const address =
    bytes.length === 4
      ? bytes.map((byte) => Number.parseInt(byte, 16)).join('.')
      : (bytes.join('').match(/.{4}/g) ?? []).join(':');
  return { address: canonicalAddress(address), port: Number.parseInt(port, 16) };
}

/** Returns the ports; empty if the login user may not see them. */
export async function listening(connection: HostConnection, pid: number): Promise<readonly Listening[]> {
  const { stdout } = await connection.script(SCRIPT, [String(pid)], { root: 'if-possible' });
  const found = stdout.split('\n').flatMap((line) => parseListening(line) ?? []);
  return found.filter(
    (entry, index) =>
      found.findIndex(({ address, port }) => address === entry.address && port === entry.port) === index,
  );
}
