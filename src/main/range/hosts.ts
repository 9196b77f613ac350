import { createReadStream, existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createConnection, createServer } from 'node:net';
import { basename } from 'node:path';
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { msg, type Text } from '../../shared/text/index.js';
import { dockerError, dockerStatus } from '../host/docker/errors.js';
import { pollUntil } from '../lib/wait.js';
import type { ConsulArchive } from './consul-images.js';
import { execInHost, execInHostOrThrow } from './exec.js';
import { homeId } from './paths.js';
import type { Credentials, RangeStateHost } from './state.js';
import { STRICT_SYSCTLS, strictCommands, strictNameServer } from './strict.js';
import { HOME_LABEL, RANGE_LABEL } from './types.js';

/** Returns the name servers of a resolv.conf that other network namespaces can reach: none on loopback. */
export function reachableServers(text: string): string {
  return text
    .split('\n')
    .filter((line) => /^nameserver\s+\S+\s*$/.test(line) && !/^nameserver\s+(127\.|::1\s*$|fe80:)/.test(line))
    .map((line) => `${line.trim()}\n`)
    .join('');
}

/**
 * Returns resolv.conf lines for practice hosts. Docker's own resolver (127.0.0.11) depends on firewall rules inside the host's network
 * namespace, and firewalld, which starts there, removes them.
 */
export async function nameservers(): Promise<string> {
  for (const file of ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf']) {
    const servers = reachableServers(await readFile(file, 'utf8').catch(() => ''));
    if (servers !== '') return servers;
  }
  return '';
}

/** Returns resolv.conf lines for the servers behind Docker's resolver, which it lists in a comment. Windows has no resolv.conf of its own. */
export function upstreamServers(containerResolvConf: string): string {
  const listed = /^# ExtServers: \[(.*)\]$/m.exec(containerResolvConf)?.[1] ?? '';
  const addresses = listed.match(/\d+(\.\d+){3}/g) ?? [];
  return reachableServers(addresses.map((address) => `nameserver ${address}`).join('\n'));
}

export interface HostPlan {
  readonly range: string;
  readonly image: string;
  readonly network: string;
  /** Block the hosts' outbound network access. */
  readonly isolated: boolean;
  /** The range is for tests; see strict.ts. */
  readonly strict: boolean;
  readonly cgroupVersion: '1' | '2';
  /** The engine runs in a virtual machine. */
  readonly virtual: boolean;
  readonly credentials: Credentials;
}

/** File that marks a host's set-up as complete. */
const SETUP_MARK = '/etc/raftyard-range';
const IMAGES_MARK = '/var/lib/docker/raftyard-range-images';

export const volumeName = (host: RangeStateHost) => host.container;

/** From 256 on, systemd starts on cgroup v1 only with this word on its command line; earlier versions ignore it. */
const LEGACY = 'SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1';

/**
 * Removes the default route, which works on every engine. The host can then reach only its own network, including this computer, which logs
 * in from there. An internal Docker network would have no published SSH port.
 */
const WITHOUT_ROUTE =
  'while ip route del default 2>/dev/null; do :; done; test -z "$(ip route show default)"';

/**
 * Keeps a route for sshd's replies only. An engine in a virtual machine may forward published ports from an address outside the hosts'
 * network, which a host without a default route could not answer.
 */
const SSH_REPLIES = `gateway=$(ip route show default | sed -n 's/^default via \\([^ ]*\\).*/\\1/p')
[ -z "$gateway" ] || { ip route replace default via "$gateway" table 22 && ip rule add ipproto tcp sport 22 table 22; }
`;

const isolation = ({ virtual }: HostPlan): string => `${virtual ? SSH_REPLIES : ''}${WITHOUT_ROUTE}`;

/** Returns the command of a host's container, which runs at every boot. */
function bootCommand(host: RangeStateHost, plan: HostPlan): string[] {
  const v1 = plan.cgroupVersion === '1';
  const init = v1 ? ['/sbin/init', LEGACY] : ['/sbin/init'];
  const before = [
    ...(v1 ? [] : ['mount -o remount,rw /sys/fs/cgroup']),
    ...(plan.strict ? strictCommands(host) : []),
    // Tests reboot hosts through the engine. A twin is left to startHost, so that its tests see the isolation that users get.
    ...(plan.strict && !plan.isolated ? [`${isolation(plan)} || exit 1`] : []),
  ];
  return before.length === 0 ? init : ['/bin/sh', '-c', [...before, `exec ${init.join(' ')}`].join('; ')];
}

/**
 * Returns the options of a practice host's container. Its privileges are broad, but not `--privileged`, which fails on machines that lack
 * CAP_SYS_RESOURCE themselves. cgroup v1: systemd needs the machine's hierarchy; v2: a private namespace, which the engine mounts read-only
 * and the boot command remounts writable.
 */
export function containerOptions(host: RangeStateHost, plan: HostPlan): Docker.ContainerCreateOptions {
  const v1 = plan.cgroupVersion === '1';
  const labels = { [RANGE_LABEL]: plan.range, [HOME_LABEL]: homeId() };
  const hostConfig: Docker.HostConfig & { CgroupnsMode: 'host' | 'private' } = {
    CapAdd: ['ALL'],
    CapDrop: ['SYS_RESOURCE'],
    SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined'],
    // `systempaths=unconfined` on the command line.
    MaskedPaths: [],
    ReadonlyPaths: [],
    CgroupnsMode: v1 ? 'host' : 'private',
    Binds: v1 ? ['/sys/fs/cgroup:/sys/fs/cgroup:rw'] : [],
    Tmpfs: { '/run': 'exec', '/run/lock': '', '/tmp': 'exec' },
    Mounts: [
      {
        Type: 'volume',
        Source: volumeName(host),
        Target: '/var/lib/docker',
        VolumeOptions: { Labels: labels, NoCopy: true, DriverConfig: { Name: 'local', Options: {} } },
      },
    ],
    NetworkMode: plan.network,
    PortBindings: { '22/tcp': [{ HostIp: '127.0.0.1', HostPort: String(host.sshPort) }] },
    RestartPolicy: { Name: 'no' },
    ...(plan.strict ? { Sysctls: STRICT_SYSCTLS } : {}),
  };
  return {
    name: host.container,
    Image: plan.image,
    Hostname: host.name,
    Labels: labels,
    StopSignal: 'SIGRTMIN+3',
    Env: ['container=docker'],
    Cmd: bootCommand(host, plan),
    ExposedPorts: { '22/tcp': {} },
    HostConfig: hostConfig,
    NetworkingConfig: {
      EndpointsConfig: { [plan.network]: { IPAMConfig: { IPv4Address: host.address } } },
    },
  };
}

/** Returns whether a loopback port is free. */
export function portIsFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)));
  });
}

/**
 * Returns a free port below the kernel's ephemeral ports (32768 and up): the host keeps it for life, so a short-lived connection must not
 * take it while the host reboots.
 */
export async function pickPort(first: number, taken: ReadonlySet<number>): Promise<number> {
  for (let i = 0; i < 10_000; i++) {
    const port = 20_000 + ((first + i) % 10_000);
    if (!taken.has(port) && (await portIsFree(port))) return port;
  }
  throw new RaftyardError('blocked', msg`no loopback port between 20000 and 29999 is free`);
}

async function find(
  docker: Docker,
  host: RangeStateHost,
  range: string,
): Promise<'none' | 'stopped' | 'running'> {
  try {
    const info = await docker.getContainer(host.container).inspect();
    if (info.Config.Labels[RANGE_LABEL] !== range || info.Config.Labels[HOME_LABEL] !== homeId()) {
      throw new RaftyardError(
        'conflict',
        msg`a container named ${host.container} exists and does not belong to this range`,
        {
          host: host.name,
          hint: msg`Choose another --name for the range, or remove that container.`,
        },
      );
    }
    return info.State.Running ? 'running' : 'stopped';
  } catch (error) {
    if (dockerStatus(error) === 404) return 'none';
    throw dockerError(host.name, msg`cannot inspect the host`, error);
  }
}

/** Creates and starts a host, if it is missing or stopped. @throws RaftyardError docker-failed, conflict, command-failed */
export async function startHost(docker: Docker, host: RangeStateHost, plan: HostPlan): Promise<void> {
  const found = await find(docker, host, plan.range);
  const container = docker.getContainer(host.container);
  try {
    if (found === 'none') await docker.createContainer(containerOptions(host, plan));
    if (found !== 'running') await container.start();
  } catch (error) {
    throw dockerError(host.name, msg`cannot start the host`, error);
  }
  // The engine restores the route whenever it starts the host.
  if (plan.isolated)
    await execInHostOrThrow(host.name, msg`isolating the host`, container, ['sh', '-c', isolation(plan)]);
}

/** Returns whether sshd answers on the published loopback port. */
function sshAnswers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: '127.0.0.1', port });
    const end = (good: boolean) => {
      socket.destroy();
      resolve(good);
    };
    socket.setTimeout(2_000, () => end(false));
    socket.once('data', (data) => end(data.toString('latin1').startsWith('SSH-2.0')));
    socket.once('error', () => end(false));
    socket.once('close', () => end(false));
  });
}

/** Waits for the boot on the host first: frequent requests through the engine would slow it down. */
const UNITS_ACTIVE = 'timeout 3 systemctl is-system-running --wait >/dev/null 2>&1; systemctl is-active "$@"';

/** Waits for systemd units, and for sshd to respond. @param timeoutMs for all together @throws RaftyardError timeout */
export async function waitForHost(
  docker: Docker,
  host: RangeStateHost,
  units: readonly string[],
  signal: AbortSignal | undefined,
  timeoutMs = 120_000,
): Promise<void> {
  const container = docker.getContainer(host.container);
  const last = await pollUntil(
    { everyMs: 200, withinMs: timeoutMs, signal },
    async (): Promise<Text | null> => {
      try {
        const up = await execInHost(container, ['sh', '-c', UNITS_ACTIVE, 'sh', ...units]);
        if (up.code === 0 && (await sshAnswers(host.sshPort))) return null;
        return `${units.join(', ')}: ${up.stdout.trim().replaceAll('\n', ', ')}`;
      } catch (error) {
        const state = await container.inspect().catch(() => null);
        if (state !== null && !state.State.Running) {
          const logs = await container.logs({ stdout: true, stderr: true, tail: 5 }).catch(() => '');
          const text = logs
            .toString()
            .replaceAll(/[^\x20-\x7e\n]/g, '')
            .trim();
          throw new RaftyardError(
            'docker-failed',
            msg`the host stopped with exit code ${state.State.ExitCode}: ${text}`,
            { host: host.name },
          );
        }
        return (error as Error).message;
      }
    },
  );
  if (last === null) return;
  throw new RaftyardError('timeout', msg`the host is not up after ${timeoutMs / 1000} s: ${last}`, {
    host: host.name,
    retryable: true,
  });
}

const SETUP = `set -eu
IFS= read -r key
IFS= read -r password
for user in root op nodocker; do
  home=$(getent passwd "$user" | cut -d: -f6)
  install -d -m 0700 -o "$user" -g "$user" "$home/.ssh"
  printf '%s\\n' "$key" >"$home/.ssh/authorized_keys"
  chown "$user:$user" "$home/.ssh/authorized_keys"
  chmod 0600 "$home/.ssh/authorized_keys"
done
# The password is random, so it needs no hash that slows down every sudo.
printf 'pw:%s\\n' "$password" | chpasswd -c SHA512
cat >/etc/raftyard-resolv.conf
[ ! -s /etc/raftyard-resolv.conf ] || cat /etc/raftyard-resolv.conf >/etc/resolv.conf
: >${SETUP_MARK}
`;

/** Installs keys and password, once per host; returns the host's public ed25519 key. */
export async function setUpHost(
  docker: Docker,
  host: RangeStateHost,
  { credentials, strict }: HostPlan,
): Promise<string> {
  const container = docker.getContainer(host.container);
  const done = await execInHost(container, ['test', '-e', SETUP_MARK]);
  if (done.code !== 0) {
    const { stdout: resolver } = await execInHost(container, ['cat', '/etc/resolv.conf']);
    const servers = strict
      ? `nameserver ${strictNameServer(host)}\n`
      : (await nameservers()) || upstreamServers(resolver);
    const input = `${credentials.publicKey}\n${credentials.password}\n${servers}`;
    await execInHostOrThrow(host.name, msg`setting up the users`, container, ['sh', '-c', SETUP], input);
  }
  const path = '/etc/ssh/ssh_host_ed25519_key.pub';
  const text = await execInHostOrThrow(host.name, msg`reading the host key`, container, ['cat', path]);
  const [type = '', key = ''] = text.trim().split(/\s+/);
  if (type !== 'ssh-ed25519' || key === '') {
    throw new RaftyardError('internal', msg`${path} does not hold an ed25519 host key`, { host: host.name });
  }
  return `${type} ${key}`;
}

/**
 * Loads the Consul images into the host's own engine if they are missing or outdated.
 * @throws RaftyardError usage if an archive given to the range no longer exists; command-failed
 */
export async function sideLoad(
  docker: Docker,
  host: RangeStateHost,
  archives: readonly ConsulArchive[],
): Promise<void> {
  const container = docker.getContainer(host.container);
  // The first archives are loaded last: they win if two contain the same name.
  for (const archive of archives.toReversed()) {
    const mark = `${IMAGES_MARK}/${basename(archive.file)}`;
    const inspect = ['docker', 'image', 'inspect', '-f', '{{.Id}}', ...archive.references];
    const there = await execInHost(container, ['test', '-e', mark]);
    const has = await execInHost(container, inspect);
    if (there.code === 0 && has.code === 0) continue;
    if (!existsSync(archive.file)) {
      throw new RaftyardError(
        'usage',
        msg`the Consul file provided for the range no longer exists: ${archive.file}`,
        {
          host: host.name,
          hint: msg`Provide it again: raftyard range up --consul FILE`,
        },
      );
    }
    const file = createReadStream(archive.file);
    await execInHostOrThrow(host.name, msg`loading the Consul images`, container, ['docker', 'load'], file);
    await execInHostOrThrow(host.name, msg`looking for the Consul images`, container, inspect);
    await execInHostOrThrow(host.name, msg`recording the images`, container, ['mkdir', '-p', IMAGES_MARK]);
    await execInHostOrThrow(host.name, msg`recording the images`, container, ['touch', mark]);
  }
}
