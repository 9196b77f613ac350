/**
 * Which tunnels a login and the members use, and their ports. The fixture is the probe's output on Debian 12, with wireguard-go on wg1,
 * OpenVPN on tun0, a VXLAN over wg1 in the bridge br0, and a policy of IPsec. A program in Python has the ports of IKE, and relays a login.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { sections } from '../../../src/main/host/script-sections.js';
import { parseListeners } from '../../../src/main/probes/network.js';
import { parseTunnels, type TunnelContext } from '../../../src/main/probes/tunnels.js';

const RECORDED = readFileSync(join(import.meta.dirname, '../../fixtures/tunnels.txt'), 'utf8');

interface Case extends Partial<TunnelContext> {
  /** The login's client address, and the interface that leads to it. */
  readonly from?: readonly [address: string, device: string];
  /** Changes the recording into that of another host. */
  readonly edit?: (text: string) => string;
}

function tunnelsOf({ from = ['192.0.2.2', 'eth0'], edit = (text) => text, ...given }: Case) {
  const [client, device] = from;
  const recorded = device === 'lo' ? RECORDED : RECORDED.replace(/^login-socket=.*/gm, '');
  const all = sections(
    edit(`${recorded}login-route=${client} from 192.0.2.1 dev ${device} uid 0 \\    cache`),
  );
  return parseTunnels(all, {
    login: { client, clientPort: 40_000, server: '192.0.2.1', port: 22 },
    advertised: ['192.0.2.1'],
    addresses: all.get('addr') ?? [],
    routes: [],
    listeners: parseListeners(new Map([['ss', all.get('socket') ?? []]])),
    containers: [],
    ...given,
  });
}

const without = (pattern: RegExp) => (text: string) => text.replace(pattern, '');
const NO_WG = /^wireguard=.*/gm;
/** The test machines' kernels lack WireGuard, so this gives wg1 that kind, and a socket without a program. */
const inKernel = (text: string): string =>
  text
    .replace(/tun type tun pi on.*? persist off/, 'wireguard')
    .replace(/users:\(\("wireguard-go".*|^device=.* wg1$/gm, '');
const WITHOUT_ROOT = /^(wireguard|device|ipsec)=.*|users:.*/gm;
const LIKE_TAILSCALE =
  'socket=tcp LISTEN 0 4096 10.8.0.1:45001 0.0.0.0:* users:(("wireguard-go",pid=1211,fd=20))\n';
const VPN_SERVER = {
  Id: '1',
  Names: ['/wg-easy'],
  Ports: [{ PublicPort: 51_830 }, { PublicPort: 51_831 }, {}],
  NetworkSettings: { Networks: { bridge: { IPAddress: '172.17.0.2', GlobalIPv6Address: '' } } },
} as unknown as Docker.ContainerInfo;
const BY_WG = ['10.8.0.2', 'wg1'] as const;
const route = (address: string, device: string): string[] => [`${address} dev ${device} src 192.0.2.1 uid 0`];

// biome-ignore format: one case per line
it.each<[string, Case, string[]]>([
  ['no tunnel for a direct login', { routes: route('192.0.2.2', 'eth0'), containers: [VPN_SERVER] }, []],
  ['WireGuard, as wg reports it', { from: BY_WG }, ['login wg1 51820']],
  ['wireguard-go without wg', { from: BY_WG, edit: without(NO_WG) }, ['login wg1 51820']],
  ['no port inside the tunnel', { from: BY_WG, edit: (text) => LIKE_TAILSCALE + without(NO_WG)(text) }, ['login wg1 51820']],
  ['the kernel’s WireGuard', { from: BY_WG, edit: inKernel }, ['login wg1 51820']],
  ['the kernel’s only unexplained socket without wg', { from: BY_WG, edit: (text) => without(NO_WG)(inKernel(text)) }, ['login wg1 51820']],
  ['candidates among several such sockets', { from: BY_WG, edit: (text) => without(/^(wireguard=|link=9).*/gm)(inKernel(text)) }, ['login wg1 8472,51820?']],
  ['OpenVPN', { from: ['10.9.0.2', 'tun0'] }, ['login tun0 1194']],
  ['candidates without root', { from: ['10.9.0.2', 'tun0'], edit: without(WITHOUT_ROOT) }, ['login tun0 500,1194,4500,51820?']],
  ['the tunnel of the address that was logged in to', { login: { client: '192.0.2.2', clientPort: 1, server: '10.8.0.1', port: 22 } }, ['login wg1 51820']],
  ['the tunnel of the advertise address', { advertised: ['10.9.0.1'] }, ['members tun0 1194']],
  ['the tunnel that leads to a member', { routes: route('203.0.113.2', 'vx1') }, ['members vx1 8472']],
  ['a VXLAN in a bridge and the tunnel beneath, but no virtual machine', { routes: route('10.7.0.2', 'br0') }, ['members wg1 51820', 'members vx0 4789']],
  ['IPsec for the login', { from: ['192.0.2.130', 'eth0'] }, ['login IPsec 500,4500']],
  ['IPsec for a member', { routes: route('192.0.2.130', 'eth0') }, ['members IPsec 500,4500']],
  ['a container that relays the login', { from: ['172.17.0.2', 'docker0'], containers: [VPN_SERVER] }, ['login wg-easy 51830,51831?']],
  ['a program that relays the login', { from: ['127.0.0.1', 'lo'] }, ['login python3 500,2222,4500?']],
  ['every tunnel if the login is unknown', { login: undefined, edit: without(/^login-route=.*/gm) }, ['unknown wg1 51820', 'unknown tun0 1194', 'unknown vx0 4789', 'unknown vx1 8472', 'unknown IPsec 500,4500']],
  ['every UDP port if the interfaces are unknown', { edit: without(/^link=.*/gm) }, ['unknown ? 500,1194,4500,4789,8472,51820?']],
])('finds %s', (_, given, expected) => {
  const used = tunnelsOf(given).filter(({ carries }) => carries !== undefined);
  expect(used.map(({ carries, name, ports, exact }) => `${carries} ${name} ${ports}${exact ? '' : '?'}`)).toEqual(expected);
});

it('lists the networks inside each tunnel, by which a plan recognizes the logins to other hosts', () => {
  expect(Object.fromEntries(tunnelsOf({}).map(({ name, networks }) => [name, networks]))).toEqual({
    wg1: ['10.8.0.1/24', '10.7.0.1/24'],
    tun0: ['10.9.0.1', '10.9.0.2/32'],
    vx0: ['10.7.0.1/24'],
    vx1: [],
    IPsec: ['192.0.2.128/25'],
  });
});
