/** Strict ranges, which the tests use: their hosts lack the conveniences of a container that would hide a fault. */
import type { RangeStateHost } from './state.js';

/** Returns whether new ranges are strict. A variable also reaches the ranges that a test starts through the CLI or the app. */
export const wantsStrict = (): boolean => process.env['RAFTYARD_RANGE_STRICT'] === '1';

/** Linux's default. Docker lowers it to 0 in a container, where any user can then bind port 53. */
export const STRICT_SYSCTLS = { 'net.ipv4.ip_unprivileged_port_start': '1024' };

/** Generates the host keys without RSA's, which takes a third of the processor time of a first boot. */
const HOST_KEYS = [
  "sed -i '/ssh-keygen -A/d' /etc/systemd/system/ssh.service.d/raftyard-range.conf",
  `for type in ed25519 ecdsa; do key=/etc/ssh/ssh_host_"$type"_key; [ -e "$key" ] || ssh-keygen -q -t "$type" -N '' -f "$key"; done`,
];

/** Does what `loginctl enable-linger` does. Otherwise each login after a pause starts root's service manager again. */
const LINGER = 'mkdir -p /var/lib/systemd/linger && touch /var/lib/systemd/linger/root';

/** systemd runs its generators at every reload. Most set up disks, consoles and boot options, which these hosts do not have. */
const FEWER_GENERATORS = "find /lib/systemd/system-generators -type f ! -name '*sysv*' -delete";

/** Docker starts several Go programs for each container, and they spend much of their short lives collecting garbage. */
const FEWER_COLLECTIONS = ['docker', 'containerd'].map((unit) => {
  const folder = `/lib/systemd/system/${unit}.service.d`;
  return `mkdir -p ${folder} && printf '[Service]\\nEnvironment=GOGC=400\\n' >${folder}/raftyard-gc.conf`;
});

/**
 * Gives a host one processor, like a small virtual machine: its many short programs then need about a quarter less processor time. Hosts
 * take turns, as do the ranges `NAME`, `NAME-2` and so on.
 */
function onOneProcessor(container: string): string {
  const [, range = '1', host = '0'] = /(?:-(\d))?-docker(\d+)$/.exec(container) ?? [];
  return `taskset -pc $((${Number(range) + Number(host)} % $(nproc))) $$ >/dev/null 2>&1`;
}

/** Returns a strict host's name server: an unused address of the range, so that no query is meant for a real server. */
export const strictNameServer = ({ address }: RangeStateHost): string => address.replace(/\d+$/, '253');

/** Returns the commands that a strict host runs before systemd. The first host gets bash as `sh`, as on RHEL and Fedora. */
export const strictCommands = (host: RangeStateHost): string[] => [
  ...(host.name === 'docker01' ? ['ln -sf bash /bin/sh'] : []),
  ...HOST_KEYS,
  LINGER,
  FEWER_GENERATORS,
  ...FEWER_COLLECTIONS,
  onOneProcessor(host.container),
  // Docker rewrites the file at each start, and programs can run before the host's own unit does.
  `echo nameserver ${strictNameServer(host)} >/etc/resolv.conf`,
  // Queries then fail at once, instead of waiting for an answer to ARP.
  `ip route add throw ${strictNameServer(host)}`,
];
