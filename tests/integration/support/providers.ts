/**
 * Puts each practice host at a provider of its own: behind one-to-one NAT without hairpin, and a security group.
 *
 *     host ── lan [provider] wan ── [internet: a bridge] ── [outside: the operator and a stranger]
 *
 * Each pair of brackets is a network namespace that is named after the range, and has no default route. A provider also takes its host's
 * place on the range's network, for SSH only, so that the range's own document still logs in.
 */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { bridgeName } from '../../../src/main/range/network.js';
import { internetAddresses } from './internet.js';
import { outer, range, reboot, until } from './range.js';
import { onRented, reachedThrough, type Target } from './rented.js';

/** Every host has this address, so no two share a private network. */
export const NAT_PRIVATE_ADDRESS = '10.0.4.11';
const GATEWAY = '10.0.4.1';
export const OUTSIDE_ADDRESS = '203.0.113.250';
const UNIT = 'raftyard-test-provider.service';

/** A port or a range of ports, such as `tcp/8300:8302`, and optionally the only source that may use it. */
export type GroupRule = `${'tcp' | 'udp'}/${string}` | `${'tcp' | 'udp'}/${string} from ${string}`;

export const CONSUL_PORTS: readonly GroupRule[] = ['tcp/8300:8302', 'udp/8301:8302', 'tcp/8600', 'udp/8600'];

/** Returns the public address of a host. None of its interfaces has it. */
export const natAddress = (host: string): string => internetAddresses(host)[0];

/** Its name depends on the home directory, which a test may change while a command runs. */
const BRIDGE = bridgeName(range.name);

const namespace = (name: string): string => `${BRIDGE}-${name}`;
const INTERNET = namespace('internet');
const OUTSIDE = namespace('outside');
const entering = (space: string): string => `--net=/run/netns/${space}`;

const execute = promisify(execFile);

const run = async (script: string): Promise<string> => (await execute('sh', ['-ec', script])).stdout.trim();

const runIn = async (space: string, script: string): Promise<string> =>
  (await execute('nsenter', [entering(space), 'sh', '-ec', script])).stdout.trim();

/** Runs a script in a host's provider, whose interfaces are `lan` and `wan`. */
export const atProvider = (host: string, script: string): Promise<string> => runIn(namespace(host), script);

/** Runs a script on the machine of the operator and the stranger. */
export const fromOutside = (script: string): Promise<string> => runIn(OUTSIDE, script);

/** Returns the targets that answer a stranger. */
export const reachedFromOutside = (targets: readonly Target[]): Promise<string[]> =>
  reachedThrough(fromOutside, targets);

/** Returns the program and the arguments that run Raftyard on the operator's machine, for a test that spawns it. */
export const operatorCommand = (...args: string[]): [string, string[]] => [
  'nsenter',
  [entering(OUTSIDE), process.execPath, resolve('bin/raftyard.js'), '--lang', 'en', ...args],
];

/** Runs Raftyard on the operator's machine, which reaches the hosts at their public addresses. */
export const operator = (...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> =>
  new Promise((done) => {
    execFile(...operatorCommand(...args), { maxBuffer: 32e6 }, (error, stdout, stderr) =>
      done({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr }),
    );
  });

/** Returns the script that creates a namespace with this address on the internet. */
const onInternet = (name: string, address: string): string => `ip netns add ${namespace(name)}
ip -n ${INTERNET} link add ${name} up master internet type veth peer name wan netns ${namespace(name)}
ip -n ${namespace(name)} -batch - <<END
link set lo up
addr add ${address}/24 dev wan
link set wan up
END`;

const translation = (host: string, rangeAddress: string): string => `sysctl -qw net.ipv4.ip_forward=1
sysctl -qw net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.default.send_redirects=0
iptables-restore <<END
*nat
-A PREROUTING -d ${natAddress(host)} -j DNAT --to ${NAT_PRIVATE_ADDRESS}
-A PREROUTING -i range -d ${rangeAddress} -p tcp --dport 22 -j DNAT --to ${NAT_PRIVATE_ADDRESS}
-A POSTROUTING -s ${NAT_PRIVATE_ADDRESS} -j SNAT --to ${natAddress(host)}
COMMIT
*filter
:INPUT DROP
:FORWARD DROP
:hairpin -
:group -
-A FORWARD -i lan -o lan -j hairpin
-A FORWARD -m conntrack --ctdir REPLY -j ACCEPT
-A FORWARD -i lan -o wan -j ACCEPT
-A FORWARD -p tcp --dport 22 -o lan -j ACCEPT
-A FORWARD -m conntrack --ctstate RELATED -j ACCEPT
-A FORWARD -i wan -j group
-A hairpin -j DROP
COMMIT
END`;

/** It is ordered like a network manager. A real server also has the device for tunnels. */
const NETWORK_UNIT = `cat >/etc/systemd/system/${UNIT} <<'END'
[Unit]
After=network-pre.target
Wants=network.target
Before=network.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -ec 'ip addr flush dev eth0; ip addr add ${NAT_PRIVATE_ADDRESS}/24 dev eth0; ip route add default via ${GATEWAY}'
ExecStart=sh -ec 'mkdir -p /dev/net; [ -e /dev/net/tun ] || mknod -m 666 /dev/net/tun c 10 200'
[Install]
WantedBy=multi-user.target
END
systemctl enable -q --no-reload ${UNIT}`;

function inspect(host: string) {
  const found = range.hosts.find(({ name }) => name === host);
  if (found === undefined) throw new Error(`no range host ${host}`);
  return outer.getContainer(found.container).inspect();
}

/** Moves the far end of a host's link, which each boot creates on the range's network, into its provider. */
async function plugIn(host: string): Promise<void> {
  const { State } = await inspect(host);
  const [own]: { link_index: number }[] = JSON.parse(
    await run(`nsenter -n -t ${State.Pid} ip -j link show eth0`),
  );
  const links: { ifindex: number; ifname: string }[] = JSON.parse(
    await run(`ip -j link show master ${BRIDGE}`),
  );
  const farEnd = links.find(({ ifindex }) => ifindex === own?.link_index);
  if (farEnd === undefined) throw new Error(`${host} has no link to the range's network`);
  await atProvider(host, 'ip link del lan 2>/dev/null || true');
  await run(`ip link set ${farEnd.ifname} netns ${namespace(host)} name lan`);
  await atProvider(host, `ip addr add ${GATEWAY}/24 dev lan; ip link set lan up`);
}

const untilBooted = (host: string): Promise<unknown> =>
  until(`the boot of ${host}`, 120_000, async () => {
    const states = await onRented(host, 'systemctl is-active ssh docker || true');
    return states === 'active\nactive';
  });

/** Reboots a host that is at a provider. After `reboot` alone, it would have no network. */
export async function rebootAtProvider(host: string): Promise<void> {
  await reboot(host);
  await plugIn(host);
  await untilBooted(host);
}

/** Replaces the rules of a host's security group, which always admits SSH and replies. A rule that goes also cuts its open connections. */
export function admit(host: string, rules: readonly GroupRule[]): Promise<string> {
  const lines = rules.map((rule) => {
    const [target = '', source = '0.0.0.0/0'] = rule.split(' from ');
    const [protocol, ports] = target.split('/');
    return `-A group -s ${source} -p ${protocol} --dport ${ports} -j ACCEPT\n`;
  });
  return atProvider(
    host,
    `iptables-restore --noflush <<END\n*filter\n:group -\n${lines.join('')}COMMIT\nEND`,
  );
}

/** Sets whether a host reaches its own public address through its provider. */
export const setHairpin = (host: string, isOn: boolean): Promise<string> =>
  atProvider(host, `iptables -R hairpin 1 -j ${isOn ? 'ACCEPT' : 'DROP'}`);

/** Returns the name of the provider's link on the range's network. Such a name has at most 15 characters. */
const rangeLink = (host: string): string => `${BRIDGE.slice(0, 12)}-${host.slice(-2)}`;

async function createProvider(host: string): Promise<void> {
  const [endpoint] = Object.values((await inspect(host)).NetworkSettings.Networks);
  if (endpoint === undefined) throw new Error(`${host} is not running`);
  // With the host's MAC address, this computer's ARP cache stays right.
  await run(`${onInternet(host, natAddress(host))}
ip link add ${rangeLink(host)} up master ${BRIDGE} type veth peer name range address ${endpoint.MacAddress} netns ${namespace(host)}`);
  await atProvider(
    host,
    `${translation(host, endpoint.IPAddress)}\nip addr add ${endpoint.IPAddress}/24 dev range; ip link set range up`,
  );
}

const ALL_HOSTS = range.hosts.map(({ name }) => name);

/** A namespace goes some time after its name, so its link on the range's network is deleted first. */
const removeNamespaces = (): Promise<string> =>
  run(
    [
      ...ALL_HOSTS.map((host) => `ip link del ${rangeLink(host)}`),
      ...[...ALL_HOSTS.map(namespace), OUTSIDE, INTERNET].map((space) => `ip netns del ${space}`),
    ]
      .map((command) => `${command} 2>/dev/null || true`)
      .join('\n'),
  );

/** Reboots the hosts at their providers, whose security groups have these rules. Call `leaveProviders` after the tests. */
export async function moveToProviders(rules: readonly GroupRule[], hosts = ALL_HOSTS): Promise<void> {
  // A run that was killed may have left them.
  await removeNamespaces();
  await run(`ip netns add ${INTERNET}
ip -n ${INTERNET} link add internet up type bridge
${onInternet('outside', OUTSIDE_ADDRESS)}`);
  await Promise.all(
    hosts.map(async (host) => {
      await createProvider(host);
      await admit(host, rules);
      await onRented(host, NETWORK_UNIT);
      await rebootAtProvider(host);
    }),
  );
}

/** Reboots the hosts on the range's network, and removes the providers. */
export async function leaveProviders(hosts = ALL_HOSTS): Promise<void> {
  await removeNamespaces();
  await Promise.all(
    hosts.map(async (host) => {
      await onRented(host, `rm -f /etc/systemd/system/${UNIT} /etc/systemd/system/*/${UNIT}`);
      await reboot(host);
      await untilBooted(host);
    }),
  );
}

/** Sets the MTU between a host's provider and the internet. The provider fragments a larger packet, or tells its sender. */
export const setPathMtu = (host: string, bytes: number): Promise<string> =>
  atProvider(host, `ip link set wan mtu ${bytes}; ip route flush cache`);

/** Runs `work` while a host's provider silently drops larger UDP packets, in both directions. */
export async function withoutLargePackets<T>(
  host: string,
  bytes: number,
  work: () => Promise<T>,
): Promise<T> {
  const rule = `FORWARD -p udp -m length --length ${bytes + 1}:65535 -j DROP`;
  await atProvider(host, `iptables -I ${rule}`);
  return await work().finally(() => atProvider(host, `iptables -D ${rule}`));
}

/** Prints every frame of the provider, on any interface, until its input ends. */
const CAPTURE_PROGRAM = `import select, socket, sys
frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
frames.setsockopt(socket.SOL_SOCKET, 33, 1 << 26)  # SO_RCVBUFFORCE
print("ready", file=sys.stderr, flush=True)
while frames in select.select([frames, sys.stdin], [], [])[0]:
    sys.stdout.buffer.write(frames.recv(1 << 17))`;

/** Returns all bytes that a host's provider sees while `work` runs, also those that it then drops. */
export async function captureDuring(host: string, work: () => Promise<unknown>): Promise<Buffer> {
  const capture = spawn('nsenter', [entering(namespace(host)), 'python3', '-I', '-c', CAPTURE_PROGRAM]);
  const captured = buffer(capture.stdout);
  const [said] = await once(capture.stderr, 'data');
  if (!String(said).startsWith('ready')) throw new Error(`the capture did not start: ${said}`);
  await work().finally(() => capture.stdin.end());
  return await captured;
}
