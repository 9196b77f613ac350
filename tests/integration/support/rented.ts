/** Rented servers: practice hosts with a public and a private side, and a stranger's host on the public one. */

import { expect } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/secrets/index.js';
import { execInHost } from '../../../src/main/range/exec.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { afterEachFile } from '../../support/after-file.js';
import { applyTo, operationsOn, outer, range } from './range.js';

const PRIVATE_SIDE = 'raftyard-test-private-side.service';
const ECHO = 'raftyard-test-echo.service';
/** A program of each host answers on this port, over TCP and UDP. */
export const ECHO_PORT = 6001;

/** The stranger's host ends by itself, so a run that is killed leaves none. */
const STRANGER_SECONDS = 3000;

export const HOSTS = range.hosts.slice(0, 3).map(({ name }) => name);

function rangeHost(host: string) {
  const found = range.hosts.find(({ name }) => name === host);
  if (found === undefined) throw new Error(`no range host ${host}`);
  return found;
}

/** The range's network stands for the internet. */
export const publicAddress = (host: string): string => rangeHost(host).address;

/** The same address in the other half of 198.18.0.0/15, on an interface that only these hosts have. */
export const privateAddress = (host: string): string =>
  publicAddress(host).replace(/^198\.(18|19)\./, (_, second: string) =>
    second === '18' ? '198.19.' : '198.18.',
  );

const ipv6Of = (address: string): string => `fd00:5241::${address.split('.')[3]}`;

/** The IPv6 address of the public side. */
export const ipv6Address = (host: string): string => ipv6Of(publicAddress(host));

async function runIn(container: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await execInHost(outer.getContainer(container), ['sh', '-ec', script]);
  if (code !== 0) throw new Error(`${container}: ${script}\n${stdout}${stderr}`);
  return stdout.trim();
}

/** Runs a script as root on a host, without SSH. */
export const onRented = (host: string, script: string): Promise<string> =>
  runIn(rangeHost(host).container, script);

/** Runs `work` while a host has this rule of iptables, which begins with its chain. */
export async function withRule<T>(host: string, rule: string, work: () => Promise<T>): Promise<T> {
  await onRented(host, `iptables -I ${rule}`);
  return await work().finally(() => onRented(host, `iptables -D ${rule}`));
}

/** Returns a rule that drops these incoming packets as a provider's firewall does. Raftyard would open the chain INPUT. */
export const dropping = (match: string): string => `PREROUTING -t mangle ${match} -j DROP`;

/** Applies a change of address that must fail its test, and returns the error. No container may have restarted. */
export async function refusedMove(topology: Topology, secrets: ClusterSecrets): Promise<string> {
  const started = "docker ps -q | xargs -r docker inspect -f '{{.Id}} {{.State.StartedAt}}'";
  const containers = () => Promise.all(HOSTS.map((host) => onRented(host, started)));
  const before = await containers();
  const [failure] = (await applyTo(topology, { secrets })).summary.failed;
  expect(failure?.step).toContain('/address-check/');
  expect(await containers()).toEqual(before);
  return failure?.error.message ?? '';
}

/** Plans as the product does, because the certificates in `secrets` are those for the hosts' first addresses. */
export async function expectNoChange(topology: Topology, secrets: ClusterSecrets): Promise<void> {
  const { signal } = new AbortController();
  const { plan } = await operationsOn(topology, secrets).plan(
    topology,
    { kind: 'apply', options: {} },
    { signal },
  );
  expect(plan.steps.filter(changesHost).map(({ title }) => english(title))).toEqual([]);
}

/** Returns a command that prints the first address of a name. BusyBox in some images resolves names only with nslookup. */
export const firstAddress = (name: string): string =>
  `nslookup -type=a ${name} | sed -n "s/^Address: *\\([0-9.]*\\)$/\\1/p" | head -n 1`;

/** Requests a page from a service by its name, in a container. */
export async function callByName(
  host: string,
  container: string,
  name: string,
  port: number,
): Promise<'answered' | 'unresolved' | 'unanswered'> {
  const request = `address=$(${firstAddress(name)})
    if [ -z "$address" ]; then echo unresolved; else timeout 3 wget -qO- http://$address:${port}/passwd; fi`;
  const output = await onRented(host, `docker exec ${container} sh -c '${request}' || true`);
  if (output === 'unresolved') return output;
  return output.includes('root') ? 'answered' : 'unanswered';
}

export const isCalled = async (...call: Parameters<typeof callByName>): Promise<boolean> =>
  (await callByName(...call)) === 'answered';

const withIpv6 = (address: string): string =>
  `sysctl -qw net.ipv6.conf.lo.disable_ipv6=0 net.ipv6.conf.eth0.disable_ipv6=0; ip addr replace ${address}/64 dev eth0 nodad`;

/** Answers UDP from the address that was asked. */
const ECHO_PROGRAM = `import select, socket, sys
tcp = socket.create_server(("", int(sys.argv[1])), family=socket.AF_INET6, dualstack_ipv6=True)
udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
udp.bind(("", int(sys.argv[1])))
while True:
    for ready in select.select([tcp, udp], [], [])[0]:
        if ready is tcp: tcp.accept()[0].close()
        else:
            data, [(level, kind, asked)], _, peer = udp.recvmsg(99, 99)
            udp.sendmsg([data], [(level, kind, asked[:16] + bytes(4))], 0, peer)`;

/** The first unit is ordered like a network manager, which a practice host lacks. */
const setUp = (host: string): string => `cat >/usr/local/lib/echo.py <<'END'
${ECHO_PROGRAM}
END
cat >/etc/systemd/system/${PRIVATE_SIDE} <<'END'
[Unit]
After=network-pre.target
Wants=network.target
Before=network.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -ec 'ip link add private0 link eth0 up type macvlan; ip addr add ${privateAddress(host)}/24 dev private0; ${withIpv6(ipv6Address(host))}'
ExecStop=sh -c 'ip link del private0; sysctl -qw net.ipv6.conf.all.disable_ipv6=1'
[Install]
WantedBy=multi-user.target
END
cat >/etc/systemd/system/${ECHO} <<'END'
[Unit]
After=network.target
[Service]
ExecStart=python3 -I /usr/local/lib/echo.py ${ECHO_PORT}
[Install]
WantedBy=multi-user.target
END
systemctl enable -q --now ${PRIVATE_SIDE} ${ECHO}`;

const TAKE_DOWN = `systemctl disable -q --no-reload --now ${PRIVATE_SIDE} ${ECHO} || true
rm -f /etc/systemd/system/raftyard-test-* /usr/local/lib/echo.py`;

/** Gives the hosts their private side, which survives a reboot, until the end of the test file. */
export async function rentServers(): Promise<void> {
  afterFile(() => Promise.all(HOSTS.map((host) => onRented(host, TAKE_DOWN))));
  await Promise.all(HOSTS.map((host) => onRented(host, setUp(host))));
}

/** Arguments: seconds, then each target as `tcp/ADDRESS/PORT` or `udp/ADDRESS/PORT`. Prints each target that answers, and then the rounds. */
const TRY_PROGRAM = `import os, select, socket, sys, time
end, rounds = time.time() + float(sys.argv[1]), 0
while rounds == 0 or (time.time() < end and not os.path.exists("/run/stop")):
    waiting = {}
    for target in sys.argv[2:]:
        protocol, address, port = target.split("/")
        one = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM)
        one.setblocking(False)
        if one.connect_ex((address, int(port))) not in (0, 115): continue
        if protocol == "udp": one.send(bytes([0, 1, 1, 0, 0, 1] + [0] * 6) + b"\\6consul\\0\\0\\6\\0\\1")
        waiting[one] = target
    deadline = time.time() + (0.1 if float(sys.argv[1]) else 1.5)
    while waiting and time.time() < deadline:
        of = lambda kind: [one for one, target in waiting.items() if target.startswith(kind)]
        read, written, _ = select.select(of("udp"), of("tcp"), [], max(0, deadline - time.time()))
        for one in read + written:
            target = waiting.pop(one)
            if one.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0: print(target, flush=True)
            one.close()
    for one in waiting: one.close()
    if float(sys.argv[1]): time.sleep(max(0, deadline - time.time()))
    rounds += 1
print(rounds)`;

export type Target = `${'tcp' | 'udp'}/${string}/${number}`;

const tryCommand = (seconds: number, targets: readonly Target[]): string =>
  `python3 -I - ${seconds} ${targets.join(' ')} <<'END'\n${TRY_PROGRAM}\nEND`;

function answersIn(output: string): { readonly reached: string[]; readonly rounds: number } {
  const lines = output.split('\n');
  return { reached: lines.slice(0, -1).sort(), rounds: Number(lines.at(-1)) };
}

/** Returns the targets that answer the machine on which `run` runs a script. */
export const reachedThrough = async (
  run: (script: string) => Promise<string>,
  targets: readonly Target[],
): Promise<string[]> => answersIn(await run(tryCommand(0, targets))).reached;

/** Returns the targets that answer a host, or one of its containers. */
export async function reachedFrom(
  host: string,
  targets: readonly Target[],
  container?: string,
): Promise<string[]> {
  const enter =
    container === undefined ? '' : `nsenter -n -t "$(docker inspect -f '{{.State.Pid}}' ${container})" `;
  return await reachedThrough((script) => onRented(host, enter + script), targets);
}

/** A machine on the public side that is not part of the cluster. */
export class Stranger {
  private constructor(
    private readonly container: string,
    readonly address: string,
  ) {}

  /** Starts it, until the end of the test file. It has no route beyond the range. @param last the end of its address */
  static async start(last = 250): Promise<Stranger> {
    const { Image, NetworkSettings } = await outer.getContainer(rangeHost('docker01').container).inspect();
    const [network = ''] = Object.keys(NetworkSettings.Networks);
    const address = publicAddress('docker01').replace(/\d+$/, String(last));
    const name = `stranger-${last}-${network}`;
    // A run that was killed may have left one at this address.
    await outer
      .getContainer(name)
      .remove({ force: true, v: true })
      .catch(() => undefined);
    const container = await outer.createContainer({
      name,
      Image,
      Entrypoint: ['sleep', String(STRANGER_SECONDS)],
      Cmd: [],
      HostConfig: {
        NetworkMode: network,
        AutoRemove: true,
        CapAdd: ['NET_ADMIN'],
        Sysctls: { 'net.ipv6.conf.all.disable_ipv6': '0' },
      },
      NetworkingConfig: { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } },
    });
    afterFile(() => container.remove({ force: true, v: true }));
    await container.start();
    const stranger = new Stranger(container.id, address);
    await stranger.run(`ip route del default; ip addr add ${ipv6Of(address)}/64 dev eth0 nodad`);
    return stranger;
  }

  get ipv6Address(): string {
    return ipv6Of(this.address);
  }

  run(script: string): Promise<string> {
    return runIn(this.container, script);
  }

  /** Returns the targets that answer. */
  reaches(targets: readonly Target[]): Promise<string[]> {
    return reachedThrough((script) => this.run(script), targets);
  }

  /** Tries the targets ten times a second while `work` runs, and returns each answer. */
  async tryingDuring(targets: readonly Target[], work: () => Promise<unknown>) {
    await this.run('rm -f /run/stop');
    const trying = this.run(tryCommand(600, targets));
    try {
      await work();
    } finally {
      await this.run('touch /run/stop');
    }
    return answersIn(await trying);
  }
}

let cleanUps: (() => Promise<unknown>)[] = [];

function afterFile(cleanUp: () => Promise<unknown>): void {
  cleanUps.push(cleanUp);
}

afterEachFile(async () => {
  const due = cleanUps;
  cleanUps = [];
  await Promise.all(due.map((cleanUp) => cleanUp()));
});
