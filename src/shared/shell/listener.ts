/** Verifies on a host that a port belongs to a container, before a token is sent there. */

/** Prints the inodes of the sockets on `$port` in a socket table. */
const MATCHING = `while read -r _ address _ _ _ _ _ _ _ inode _; do
      case $address in *0100007F:$port | *7F000001:$port | *00000000:$port) [ "$inode" = 0 ] || printf '%s ' "$inode" ;; esac
    done`;

/**
 * $1 port, $2 the container's first process; further arguments are run if the check succeeds. Every socket that a connection to 127.0.0.1
 * on this port can reach must belong to a process of the container, which has its own PID namespace. Sockets that are opened or closed
 * while the processes are read (other requests to the same agent) do not count: the connection to verify stays open all the time.
 * The table is piped: bash seeks back after each line that it reads from a file, and at each seek the kernel generates the table again.
 * Snapshot timers contain this text, so a change of it is a planned update of their script.
 * Source: https://docs.kernel.org/networking/proc_net_tcp.html
 */
export const REQUEST_LISTENER_CHECK = `port=$(printf %04X "$1"); space=$(readlink "/proc/$2/ns/pid") || exit 86
[ "$space" != "$(readlink /proc/self/ns/pid)" ] || exit 86
number=$(printf %s "$space" | tr -cd 0-9)
sockets() {
  for list in /proc/net/tcp /proc/net/tcp6; do
    [ -r "$list" ] || continue
    grep -F ":$port " "$list" | ${MATCHING}
  done
}
before=$(sockets)
held=$(for pid in $(ls -l /proc/[0-9]*/ns/pid 2>/dev/null | sed -n "s|.* /proc/\\([0-9]*\\)/ns/pid -> pid:.$number.\\$|\\1|p"); do
  ls -l "/proc/$pid/fd" 2>/dev/null; done)
after=" $(sockets)"
found=
for inode in $before; do
  case $held in *"socket:[$inode]"*) found=1; continue ;; esac
  case $after in *" $inode "*) exit 86 ;; esac
done
[ -n "$found" ] || exit 86
shift 2; [ $# = 0 ] || exec "$@"`;

/** Exit code of the check if another program has the port. */
export const FOREIGN_LISTENER = 86;
