/** Samples a host's sockets, to tell which process, service or container an address and port belong to. */
import { type Caller, MAX_ENTRIES, type Sockets } from '../../../../shared/doctor/load/evidence.js';
import { groupBy } from '../../../../shared/group-by.js';
import { visibleIn } from '../../../../shared/reading.js';
import { SEARCH_PATH } from '../../../../shared/shell/quote.js';
import { endpoint, isLoopback, sameAddress } from '../../../../shared/values/index.js';
import { attempt } from '../../../consul/reading.js';
import { type Sections, sections } from '../../../host/script-sections.js';
import { inTime } from '../../../lib/wait.js';
import type { Machine } from '../inspect/machine.js';

/**
 * Arguments: the seconds to sample for, a filter for the sockets of callers, and one for the agents' ends of their API connections. To name a
 * socket's process, ss first reads all of /proc, and by then a short connection is gone. The kernel reports the cgroup with the socket, but
 * ss then reads the whole tree of cgroups. So lasting sockets are named every two seconds, and left out of the quick samples in between.
 * A container with a network of its own reaches other hosts under its host's address, but keeps its source port, so its sockets are listed too.
 */
const SCRIPT = `${SEARCH_PATH}
exec 2>/dev/null
now() { read -r now _ </proc/uptime; now=\${now%.*}; }
sample() { found=$(ss -Htun "$1" state established state close-wait state closed "$2"); [ -n "$found" ] && echo "$found" | sed 's/^/seen=/'; }
processes() {
  grep -H -e '^0::' -e ':name=systemd:' /proc/[0-9]*/cgroup | sed -n '1,10000s|^/proc/\\([0-9]*\\)/cgroup:[^/]*|cgroup=\\1 |p'
  grep -H '' /proc/[0-9]*/comm | sed -n '1,5000s|^/proc/\\([0-9]*\\)/comm:|program=\\1 |p'
}
inside() {
  for pid in $containers; do
    nsenter -t "$pid" -n ss -Htun state established state close-wait state closed "$1" | sed "s/^/seen=/; s/$/ pid=$pid/"
  done
}
containers=$(grep -lE 'docker[-/][0-9a-f]{12}' /proc/[0-9]*/cgroup | cut -d / -f 3 | while read -r pid; do
  [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ] || [ "/proc/$pid/ns/net" -ef "/proc/$last/ns/net" ] || { echo "$pid"; last=$pid; }
done | head -n 20)
processes
now; end=$((now + $1)); next=0
{
  ss -Htn state established state close-wait "$3" | sed 's/^/open=tcp /'
  ss -Hunp state established state closed | sed 's/^/open=udp /'
  while
    if [ "$now" -ge "$next" ]; then
      inside "$2"; sample -p "$2"; next=$((now + 2))
      new=$(echo "$found" | awk '/pid=/ && ++count <= 300 { sub(/.*:/, "", $5); printf " and sport != :%s", $5 }')
    elif sample --cgroup "$2$new"; then sleep 0.3; fi
    now; [ "$now" -lt "$end" ]
  do sleep 0.02 || sleep 1; done
} | awk '{ $3 = $4 = 0 } !known[$0]++ && ++count <= 20000'
[ "$1" -eq 0 ] || processes
exit 0`;

const DOCKER_MS = 4000;
/** The programs of a login and of the script above. */
const HELPERS = /^(sshd(-session)?|sudo|(ba|da|a)?sh|sleep|grep|sed)$/;
/** Any program that is started from a login can be in these. */
const OF_LOGINS = /^(sshd?|user@\d+)\.service$/;

type Owner = Omit<Caller, 'address' | 'host'>;

export interface Place {
  readonly address: string;
  readonly port: number;
}

interface Socket {
  readonly protocol: string;
  readonly state: string;
  readonly local: Place;
  readonly peer: Place;
  readonly pid: number | undefined;
  readonly program: string | undefined;
  readonly cgroup: string | undefined;
}

interface Container {
  readonly id: string;
  readonly name: string;
  readonly addresses: readonly string[];
}

/** What was seen on one host. */
export interface HostSockets {
  readonly host: string;
  readonly addresses: readonly string[];
  readonly containers: readonly Container[];
  /** The sockets at the first sample. */
  readonly open: readonly Socket[];
  /** By protocol and local port, as `tcp 41234`. */
  readonly owners: ReadonlyMap<string, Owner>;
}

/** Parses `10.0.0.1:53`, `127.0.0.53%lo:53` or `[::ffff:10.0.0.1]:53`. */
export function placeOf(text: string): Place {
  const at = text.lastIndexOf(':');
  const address = text
    .slice(0, Math.max(0, at))
    .replace(/%[^\]]*|[[\]]/g, '')
    .replace(/^::ffff:(?=\d+\.)/, '');
  return { address, port: Number(text.slice(at + 1)) || 0 };
}

function socketOf(line: string): Socket {
  const [protocol = '', state = '', , , local = '', peer = ''] = line.split(' ');
  const pid = Number(/\bpid=(\d+)/.exec(line)?.[1]) || undefined;
  return {
    protocol,
    state,
    local: placeOf(local),
    peer: placeOf(peer),
    pid,
    program: /users:\(\("([^"]*)"/.exec(line)?.[1],
    cgroup: /\bcgroup:(\/\S*)/.exec(line)?.[1],
  };
}

export function socketsIn(
  all: Sections,
  containers: readonly Container[],
): Pick<HostSockets, 'open' | 'owners'> {
  const byPid = (name: string): [number, string][] =>
    (all.get(name) ?? []).map((line) => [Number.parseInt(line, 10), line.slice(line.indexOf(' ') + 1)]);
  const programs = new Map(byPid('program'));
  const cgroups = new Map(byPid('cgroup').filter(([, path]) => path !== '/'));
  const members = groupBy(
    [...cgroups].filter(([pid]) => !HELPERS.test(programs.get(pid) ?? 'sh')),
    ([, path]) => path,
  );
  const ownerOf = (socket: Socket): Owner => {
    const cgroup = cgroups.get(socket.pid ?? 0) ?? socket.cgroup ?? '';
    const [only, ...others] = members.get(cgroup) ?? [];
    const pid = socket.pid ?? (others.length === 0 ? only?.[0] : undefined);
    const program = socket.program ?? programs.get(pid ?? 0);
    const container = containers.find(({ id }) => cgroup.includes(id))?.name;
    const unit = /[^/]+\.service$/.exec(cgroup)?.[0];
    return {
      ...(container ? { container } : unit && !OF_LOGINS.test(unit) && { unit }),
      ...(program && { program, pid }),
    };
  };
  // A sample that names the process replaces one that does not.
  const seen = (all.get('seen') ?? [])
    .map(socketOf)
    .sort((a, b) => Number(a.pid !== undefined) - Number(b.pid !== undefined));
  const open = (all.get('open') ?? []).map(socketOf);
  const owners = [...seen, ...open].map(
    (one) => [`${one.protocol} ${one.local.port}`, ownerOf(one)] as const,
  );
  return { open, owners: new Map(owners.filter(([, owner]) => Object.keys(owner).length > 0)) };
}

async function containersOn({ connection }: Machine): Promise<Container[]> {
  const listed = await inTime(
    DOCKER_MS,
    attempt(connection.docker().then((docker) => docker.listContainers())),
  );
  return ((listed && visibleIn(listed)) ?? []).map(({ Id, Names, NetworkSettings }) => ({
    id: Id,
    name: Names[0]?.replace(/^\//, '') ?? Id.slice(0, 12),
    addresses: Object.values(NetworkSettings?.Networks ?? {}).flatMap((one) =>
      [one.IPAddress, one.GlobalIPv6Address].filter(Boolean),
    ),
  }));
}

/** Samples for so long, and at least once. Without ss, only addresses are known. @throws RaftyardError cancelled */
export async function sampleSockets(
  machine: Machine,
  ports: { readonly api: readonly number[]; readonly dns: readonly number[] },
  ms: number,
  signal: AbortSignal,
): Promise<HostSockets> {
  const filter = (ends: readonly string[], all: readonly number[]): string =>
    `( ${ends.flatMap((end) => all.map((port) => `${end} = :${port}`)).join(' or ')} )`;
  // A UDP socket that is not connected has no peer port.
  const args = [
    String(Math.ceil(ms / 1000)),
    filter(['dport'], [...ports.api, ...ports.dns, 0]),
    filter(['sport'], ports.api),
  ];
  const [ran, containers] = await Promise.all([
    attempt(machine.connection.script(SCRIPT, args, { root: 'if-possible', signal })),
    containersOn(machine),
  ]);
  return {
    host: machine.connection.host.name,
    addresses: machine.facts.addresses,
    containers,
    ...socketsIn(sections(visibleIn(ran)?.stdout ?? ''), containers),
  };
}

export type Identify = (protocol: string, from: Place) => Caller;

/** Returns the function that identifies the callers of an agent on this host. */
export function identifier(host: string, all: readonly HostSockets[]): Identify {
  const own = all.find((one) => one.host === host);
  return (protocol, { address, port }) => {
    const has = ({ addresses }: Pick<Container, 'addresses'>): boolean =>
      addresses.some((one) => sameAddress(one, address));
    const container = own?.containers.find(has)?.name;
    if (container !== undefined) return { address, host, container };
    // Every Docker host has the same address on its bridge.
    const source = isLoopback(address) || (own && has(own)) ? own : all.find(has);
    if (source === undefined) return isLoopback(address) ? { address, host } : { address };
    return { address, host: source.host, ...source.owners.get(`${protocol} ${port}`) };
  };
}

/** Returns the largest groups of items first. */
export const largestGroups = <T>(items: readonly T[], key: (item: T) => string): [T, ...T[]][] =>
  [...groupBy(items, key).values()].sort((a, b) => b.length - a.length).slice(0, MAX_ENTRIES);

/** Returns who holds the connections to an agent's API, and for which recursors the agent waits. */
export function socketsOfAgent(
  { host, open, owners }: HostSockets,
  pid: number,
  apiPorts: readonly number[],
  identify: Identify,
): Sockets {
  const accepted = open.filter(({ protocol, local }) => protocol === 'tcp' && apiPorts.includes(local.port));
  const held = accepted.filter(({ state }) => state === 'ESTAB');
  const lasting = new Set(
    open.map(({ local, peer }) => `tcp ${apiPorts.includes(local.port) ? peer.port : local.port}`),
  );
  const brief = [...owners].flatMap(([key, owner]) =>
    key.startsWith('tcp') && !lasting.has(key) && !HELPERS.test(owner.program ?? '') ? owner : [],
  );
  const [reconnecting = []] = largestGroups(
    brief,
    ({ container, unit, program }) => `${container ?? unit ?? program}`,
  );
  const recursors = open.flatMap((one) =>
    one.protocol === 'udp' && one.pid === pid && one.peer.port > 0
      ? endpoint(one.peer.address, one.peer.port)
      : [],
  );
  return {
    held: largestGroups(
      held.map(({ peer }) => identify('tcp', peer)),
      (one) => `${one.host ?? one.address} ${one.container ?? one.unit ?? one.pid}`,
    ).map((own) => ({ caller: own[0], count: own.length })),
    abandoned: accepted.length - held.length,
    reconnecting: reconnecting.length > 2 ? { address: '', host, ...reconnecting[0] } : undefined,
    waiting: largestGroups(recursors, (one) => one).map((own) => ({ recursor: own[0], count: own.length })),
  };
}
