/** Reads a host's tunnels: their ports, and whether this login or the members' traffic runs through them. */
import type Docker from 'dockerode';
import { cleanField } from '../../shared/clean.js';
import type { Tunnel } from '../../shared/plan/capability-data/port-guard.js';
import type { ListenerFacts } from '../../shared/plan/facts.js';
import { SEARCH_PATH } from '../../shared/shell/quote.js';
import { insideOf, isIpAddress, isLinkLocal, isLoopback, sameAddress } from '../../shared/values/index.js';
import { nameOf } from '../host/docker/name.js';
import { LINES_FUNCTION, type Sections } from '../host/script-sections.js';
import { parseListeners } from './network.js';
import type { SshLogin } from './ssh-port.js';

/**
 * Read-only; only root sees the ports of WireGuard and the owners of sockets and devices. It reads no key.
 * $1, $2, $3: the login's client address, client port and server address; then further addresses of members.
 */
export const TUNNELS_SCRIPT = `LC_ALL=C; export LC_ALL
${SEARCH_PATH}
${LINES_FUNCTION}exec 2>/dev/null
links=$(ip -o -d link show | grep -v '   veth ')
lines link "$links"
route=$(ip -o route get "$1" from "$3")
lines login-route "$route"
case $route in local*) lines login-socket "$(ss -tnp "sport = :$2")" ;; esac
shift 3
for address do lines member-route "$(ip -o route get "$address")"; done
for address in $(printf '%s\\n' "$links" | sed -n 's/.* remote \\([0-9a-f.:]*\\) .*/\\1/p'); do
  lines outer-route "$(ip -o route get "$address")"
done
lines wireguard "$(wg show all listen-port)"
lines ipsec "$(ip -o xfrm policy | grep 'dir out .*tmpl ')"
sockets=$(ss -lntup)
lines socket "$sockets"
case $links in *'   tun '*)
  for pid in $(printf '%s\\n' "$sockets" | grep -o 'pid=[0-9]*' | sort -u); do
    lines device "$(grep -rh '^iff:' "/proc/\${pid#pid=}/fdinfo" | sed "s/^iff:[[:space:]]*/$pid /")"
  done
esac
exit 0
`;

/** What preflight already knows of the host. */
export interface TunnelContext {
  readonly login: SshLogin | undefined;
  /** The addresses that the host's agent advertises. */
  readonly advertised: readonly string[];
  /** The lines of `ip -o addr`, and those of `ip -o route get` for the members. */
  readonly addresses: readonly string[];
  readonly routes: readonly string[];
  readonly listeners: readonly ListenerFacts[];
  readonly containers: readonly Docker.ContainerInfo[];
}

/** IKE, and ESP inside UDP. */
const IPSEC_PORTS = [500, 4500];
const DHCP_CLIENT_PORTS = [68, 546];
const NOT_TUNNELS = ['consul', 'coredns', 'docker-proxy', 'dockerd'];

const wordAfter = (word: string, line = ''): string | undefined =>
  new RegExp(`(?:^|\\s)${word} ([^\\s\\\\]+)`).exec(line)?.[1];

const distinct = (ports: readonly number[]): number[] => [...new Set(ports)].sort((a, b) => a - b);

const portsOf = (listeners: readonly ListenerFacts[]): number[] =>
  distinct(listeners.flatMap(({ address, port }) => (isLoopback(address) ? [] : port)));

const pidsIn = (line: string): string[] => line.match(/pid=\d+/g) ?? [];

const socketsOf = (all: Sections, pids: readonly string[]): ListenerFacts[] => {
  const lines = (all.get('socket') ?? []).filter((line) => pidsIn(line).some((pid) => pids.includes(pid)));
  return parseListeners(new Map([['ss', lines]]));
};

/** Returns the ports that a tunnel of an unknown program may have. */
const anyPort = ({ listeners }: TunnelContext): number[] =>
  portsOf(
    listeners.filter(({ protocol, port, process = '' }) =>
      protocol === 'udp'
        ? !NOT_TUNNELS.includes(process) && !DHCP_CLIENT_PORTS.includes(port)
        : /vpn|ocserv|pptp/.test(process),
    ),
  );

interface Link {
  readonly name: string;
  /** The interface that a VLAN or the like is on. */
  readonly parent: string | undefined;
  /** Absent unless it is a kind of tunnel that has a port. */
  readonly kind: string | undefined;
  readonly line: string;
}

function linksOf(all: Sections): Link[] {
  return (all.get('link') ?? []).flatMap((line) => {
    const [, name, parent] = /^\d+: ([^\s:@]+)(?:@(\S+))?: /.exec(line) ?? [];
    const kind = /\\\s+(?:link\/)?(wireguard|vxlan|geneve|tun|ovpn|xfrm|vti|ppp)(?:6|-dco)?\s/.exec(
      line,
    )?.[1];
    const isOfVirtualMachine = / tun type tap .*vnet_hdr on/.test(line);
    return name === undefined ? [] : { name, parent, line, kind: isOfVirtualMachine ? undefined : kind };
  });
}

const addressesOf = ({ addresses }: TunnelContext) =>
  addresses.flatMap((line) => {
    const [, name, address, peer, bits = ''] =
      /^\d+:\s+([^\s@]+)\S*\s+inet6?\s+([\da-f.:]+)(?: peer ([\da-f.:]+))?(\/\d+)?/.exec(line) ?? [];
    if (name === undefined || address === undefined || isLinkLocal(address)) return [];
    return { name, address, networks: peer === undefined ? [address + bits] : [address, peer + bits] };
  });

type Addresses = ReturnType<typeof addressesOf>;

const ownersOf = (addresses: Addresses, address = ''): string[] =>
  addresses.flatMap((one) => (sameAddress(one.address, address) ? one.name : []));

/** Returns some interfaces and all those that their packets pass, such as the VXLAN in a bridge and the WireGuard beneath that. */
function withLower(
  names: readonly (string | undefined)[],
  links: readonly Link[],
  addresses: Addresses,
  all: Sections,
) {
  const found = new Set(names);
  found.delete(undefined);
  for (const name of found) {
    const { parent, line } = links.find((link) => link.name === name) ?? {};
    const outer = all.get('outer-route')?.find((route) => route.split(' ')[0] === wordAfter('remote', line));
    const lower = [
      parent,
      wordAfter('dev', line),
      wordAfter('dev', outer),
      ...ownersOf(addresses, wordAfter('local', line)),
      ...links.flatMap((link) => (wordAfter('master', link.line) === name ? link.name : [])),
    ];
    for (const one of lower) if (one !== undefined) found.add(one);
  }
  return found;
}

type Ports = Pick<Tunnel, 'ports' | 'exact'>;

const listenedOn = ({ listeners }: TunnelContext, ports: readonly number[]): number[] =>
  portsOf(listeners.filter(({ protocol, port }) => protocol === 'udp' && ports.includes(port)));

/** Returns the ports of a tunnel that the kernel or `wg` reports; undefined if they do not. */
function reportedPorts(
  { name, kind, line }: Link,
  all: Sections,
  context: TunnelContext,
): number[] | undefined {
  if (kind === 'xfrm' || kind === 'vti') return listenedOn(context, IPSEC_PORTS);
  const ofWg = all.get('wireguard')?.find((one) => one.split(/\s+/)[0] === name);
  const port = Number(wordAfter('dstport', line) ?? ofWg?.split(/\s+/)[1]);
  return port > 0 && port <= 65_535 ? [port] : undefined;
}

/** Returns the sockets of the program behind a tunnel. Those of the kernel have no program. */
function ownSockets({ name, kind }: Link, all: Sections, { listeners }: TunnelContext): ListenerFacts[] {
  if (kind === 'ovpn') return listeners.filter(({ process = '' }) => process.startsWith('openvpn'));
  if (kind === 'tun')
    return socketsOf(
      all,
      (all.get('device') ?? []).filter((one) => one.split(' ')[1] === name).flatMap(pidsIn),
    );
  return kind === 'ppp'
    ? []
    : listeners.filter(({ protocol, process }) => protocol === 'udp' && process === undefined);
}

function portsOfLink(link: Link, links: readonly Link[], all: Sections, context: TunnelContext): Ports {
  const reported = reportedPorts(link, all, context);
  if (reported !== undefined) return { ports: reported, exact: true };
  const taken = links.flatMap((other) => reportedPorts(other, all, context) ?? []);
  const addresses = addressesOf(context);
  // A socket on the tunnel's own address, such as the peer API of Tailscale, is inside the tunnel.
  const ports = portsOf(
    ownSockets(link, all, context).filter(
      ({ address, port }) => !taken.includes(port) && !ownersOf(addresses, address).includes(link.name),
    ),
  );
  if (ports.length > 0) return { ports, exact: ports.length === 1 };
  return { ports: anyPort(context).filter((port) => !taken.includes(port)), exact: false };
}

/** IPsec needs no interface: its policies name the destinations. */
function ipsecOf(all: Sections, context: TunnelContext, routes: readonly string[]): Tunnel[] {
  const networks = (all.get('ipsec') ?? []).flatMap((line) => wordAfter('dst', line) ?? []);
  if (networks.length === 0) return [];
  const isInside = insideOf(networks);
  const { login } = context;
  const ofLogin = login === undefined ? 'unknown' : isInside(login.client) ? 'login' : undefined;
  const hasMembers = routes.some((route) => isInside(route.split(' ')[0] ?? ''));
  const carries = ofLogin !== 'login' && hasMembers ? 'members' : ofLogin;
  return [
    {
      name: 'IPsec',
      ports: listenedOn(context, IPSEC_PORTS),
      exact: true,
      networks,
      ...(carries && { carries }),
    },
  ];
}

/** Returns the container or the program of this host from which the login comes, such as a VPN server without a device on the host. */
function relaysOf(all: Sections, { login, containers }: TunnelContext): Tunnel[] {
  const relay = { exact: false, networks: [], carries: 'login' } as const;
  const sockets = socketsOf(all, (all.get('login-socket') ?? []).flatMap(pidsIn));
  const ofContainers = containers
    .filter(({ NetworkSettings }) =>
      Object.values(NetworkSettings?.Networks ?? {}).some(({ IPAddress, GlobalIPv6Address }) =>
        [IPAddress, GlobalIPv6Address].some(
          (one) => isIpAddress(one ?? '') && sameAddress(one, login?.client ?? ''),
        ),
      ),
    )
    .map(({ Id, Names, Ports }) => ({
      ...relay,
      name: cleanField(nameOf({ Name: Names[0] ?? Id }), 100),
      ports: distinct((Ports ?? []).flatMap(({ PublicPort }) => PublicPort ?? [])),
    }));
  return [{ ...relay, name: sockets[0]?.process ?? '?', ports: portsOf(sockets) }, ...ofContainers];
}

/** Returns the tunnels that have a port. If the interfaces cannot be read, any UDP port may be that of a tunnel. */
export function parseTunnels(all: Sections, context: TunnelContext): Tunnel[] {
  const { login, advertised } = context;
  const links = linksOf(all);
  const addresses = addressesOf(context);
  const passed = (names: readonly (string | undefined)[]) => withLower(names, links, addresses, all);
  const loginRoute = wordAfter('dev', all.get('login-route')?.[0]);
  const routes = [...context.routes, ...(all.get('member-route') ?? [])];
  const ofLogin = passed([loginRoute, ...ownersOf(addresses, login?.server)]);
  const ofMembers = passed([
    ...routes.map((route) => wordAfter('dev', route)),
    ...advertised.flatMap((address) => ownersOf(addresses, address)),
  ]);
  const carriedBy = (name: string): Pick<Tunnel, 'carries'> => {
    if (ofLogin.has(name)) return { carries: 'login' };
    if (ofMembers.has(name)) return { carries: 'members' };
    return loginRoute === undefined ? { carries: 'unknown' } : {};
  };
  const devices = links
    .filter(({ kind }) => kind !== undefined)
    .map((link) => ({
      name: cleanField(link.name, 15),
      ...portsOfLink(link, links, all, context),
      ...carriedBy(link.name),
      networks: addresses.flatMap(({ name, networks }) => (passed([name]).has(link.name) ? networks : [])),
    }));
  const unread: Tunnel = {
    name: '?',
    ports: anyPort(context),
    exact: false,
    carries: 'unknown',
    networks: [],
  };
  return [
    ...(links.length === 0 ? [unread] : devices),
    ...ipsecOf(all, context, routes),
    ...relaysOf(all, context),
  ].filter(({ ports }) => ports.length > 0);
}
