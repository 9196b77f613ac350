/** Tests TCP and UDP ports from a host. */
import type { HostConnection } from './types.js';

/** Limit for one round of probes, including the start of its shell on a busy host. */
export const PROBE_MS = 60_000;

/**
 * Copies its input in one write, which makes one datagram. With `obs` instead, the dd of uutils before 0.10.0 corrupts what follows a short
 * read (uutils/coreutils#13458).
 */
export const ONE_DATAGRAM = 'dd bs=1400 iflag=fullblock';

/** A condition: the host's dd knows that option, which old versions of BusyBox do not. */
export const HAS_ONE_DATAGRAM = `${ONE_DATAGRAM} </dev/null >/dev/null 2>&1`;

/**
 * Probes ports in parallel. $1 the UDP packet for printf, then each port as `tcp/ADDRESS/PORT` or `udp/ADDRESS/PORT`. Prints those that
 * answer within three seconds and then `tested`, or `untested` if the host lacks the means. Any UDP answer comes from an agent; agents
 * silently drop packets that are not a valid ping of their pool. A port followed by `=PACKET` gets that packet instead.
 *
 * Under sshd, bash reads ~/.bashrc unless it has --norc. Its printf flushes at each line feed, which would split an encrypted packet, so dd
 * collects the bytes into one datagram. A bash without /dev/udp cannot open the loopback's either.
 */
export const PORT_PROBES = `
unset BASH_ENV ENV
for program in bash dd sleep; do command -v "$program" >/dev/null 2>&1 || { echo untested; exit 0; }; done
${HAS_ONE_DATAGRAM} || { echo untested; exit 0; }
LC_ALL=C exec bash --norc -c 'exec 2>/dev/null
(exec 3<>/dev/udp/127.0.0.1/8301) || { echo untested; exit 0; }
probes=
for port; do
  (
    exec 3<>"/dev/\${port%=*}" || exit
    case $port in *=*) packet=\${port#*=} ;; *) packet=$0 ;; esac
    case $port in udp/*) printf "$packet" | ${ONE_DATAGRAM} >&3; read -r -d "" -n 1 -t 3 <&3 || exit ;; esac
    printf "%s\\n" "$port"
  ) &
  probes="$probes $!"
done
(sleep 3; kill $probes) >/dev/null </dev/null &
watchdog=$!
wait $probes
kill $watchdog
echo tested' "$@"`;

/** Returns bytes in the octal notation of the shell's `printf`. */
export const octal = (packet: Buffer): string =>
  [...packet].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/** Runs {@link PORT_PROBES}, and returns its lines. */
export async function sendProbes(
  connection: HostConnection,
  packet: Buffer,
  ports: readonly string[],
): Promise<ReadonlySet<string>> {
  const { stdout } = await connection.script(PORT_PROBES, [octal(packet), ...ports], { timeoutMs: PROBE_MS });
  return new Set(stdout.split('\n'));
}
