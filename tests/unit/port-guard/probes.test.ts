/** What the probes conclude from a host's NAT rules, routes and addresses. */
import { expect, it } from 'vitest';
import { containerSourceOn, containerSources } from '../../../src/main/probes/container-source.js';
import { parseMasquerade } from '../../../src/main/probes/masquerade.js';

const DOCKER = [
  '-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE',
  '-A POSTROUTING -s 172.18.0.0/16 ! -o br-0123456789ab -j SNAT --to-source 192.0.2.1',
  '-A POSTROUTING -s 172.19.0.0/16 ! -o shop0 -j MASQUERADE',
  '-A POSTROUTING -s 172.17.0.2/32 -d 172.17.0.2/32 -p tcp -m tcp --dport 80 -j MASQUERADE',
  '-A POSTROUTING -o docker_gwbridge -m addrtype --src-type LOCAL -j MASQUERADE',
];
const NFT_DOCKER = [
  'table ip nat {',
  '\t\toifname != "docker0" ip saddr 172.17.0.0/16 counter packets 0 bytes 0 masquerade',
  'table ip docker-bridges {',
  '\t\toifname != "any0" ip saddr 172.20.0.0/16 counter masquerade comment "MASQUERADE"',
];

// biome-ignore format: one case per line
it.each<[string, string, string[], number[]]>([
  ['a plain Docker host', '4', DOCKER, []],
  ['a plain Docker host with nftables', 'nft', NFT_DOCKER, []],
  ['a rule for its own address', '4', ['-A POSTROUTING -s 192.0.2.1/32 -j SNAT --to-source 192.0.2.9'], []],
  ['a NAT gateway', '4', [...DOCKER, '-A POSTROUTING -o eth0 -j MASQUERADE'], [4]],
  ['a VPN server', '4', ['-A POSTROUTING -s 10.8.0.0/24 ! -o wg0 -j MASQUERADE'], [4]],
  ['virtual machines', '4', ['-A LIBVIRT_PRT -s 192.168.122.0/24 ! -d 192.168.122.0/24 -j MASQUERADE'], [4]],
  ['everything but its own address', '4', ['-A POSTROUTING ! -s 192.0.2.1/32 -j MASQUERADE'], [4]],
  ['everything but the way to its containers', '4', ['-A POSTROUTING ! -o docker0 -j MASQUERADE'], [4]],
  ['a gateway for IPv6', '6', ['-A POSTROUTING -s fd00::/64 -j MASQUERADE'], [6]],
  ['firewalld', 'nft', [...NFT_DOCKER, 'table inet firewalld {', '\t\tmeta nfproto 2 oifname != "lo" masquerade'], [4]],
  ['a table for both families', 'nft', ['table inet nat {', '\t\toifname "eth0" masquerade'], [4, 6]],
  ['a rule that only mentions it', 'nft', ['table inet filter {', '\t\tct status snat accept comment "no masquerade here"'], []],
])('finds in which families a host masquerades: %s', (_, section, lines, families) => {
  const all = new Map([['masquerade-read', ['yes']], [`masquerade-${section}`, lines]]);
  expect(parseMasquerade(all, ['shop0'], ['192.0.2.1'])).toEqual(families);
});

it('does not know whether a host masquerades without root', () => {
  expect(parseMasquerade(new Map())).toBeUndefined();
});

const addr = [
  '2: eth0    inet 203.0.113.5/24 brd 203.0.113.255 scope global eth0\\       valid_lft forever',
  '2: eth0    inet 10.0.0.5/24 scope global eth0\\       valid_lft forever',
  '2: eth0    inet 10.0.0.6/24 scope global secondary eth0\\       valid_lft forever',
  '3: wg0    inet 10.8.0.9/32 scope global wg0\\       valid_lft forever',
  '3: wg0    inet 10.8.0.2/32 scope global wg0\\       valid_lft forever',
];

it.each([
  ['10.8.0.1 dev wg0 src 10.8.0.2 uid 0', '10.8.0.9'],
  ['10.0.0.7 dev eth0 src 10.0.0.6 uid 0', '10.0.0.5'],
  ['10.1.0.7 via 10.0.0.1 dev eth0 src 10.0.0.6 uid 0', '10.0.0.5'],
  ['198.51.100.7 via 203.0.113.1 dev eth0 src 10.0.0.6 uid 0', '203.0.113.5'],
  ['2001:db8::1 dev eth0 src 2001:db8::2 metric 256', undefined],
])('finds the address of containers on the route %s', (route, source) => {
  expect(containerSourceOn(new Map([['addr', addr]]))(route, route.split(' ')[0] ?? '')).toBe(source);
});

it('lists the address of containers for each route, the narrowest first', () => {
  const route = ['default via 203.0.113.1 dev eth0', '10.8.0.0/24 dev wg0 scope link src 10.8.0.2'];
  expect(containerSources(new Map(Object.entries({ addr, route })))).toEqual([
    { network: '10.8.0.0/24', address: '10.8.0.9' },
    { network: '0.0.0.0/0', address: '203.0.113.5' },
  ]);
});
