/** The parsers that find the next hop of a DNS query, and the names that a program uses. */

import { describe, expect, it } from 'vitest';
import { FORWARDERS, parseRedirects } from '../../../../src/main/features/lookup/path/forwarders.js';
import { namesIn } from '../../../../src/main/features/lookup/path/survey.js';
import { parseResolver } from '../../../../src/main/probes/resolv-conf.js';

describe('a forwarder’s configuration', () => {
  it.each<[keyof typeof FORWARDERS, string, string[], string[]]>([
    [
      'dnsmasq',
      'server=/consul/corp/127.0.0.1#8600\nserver=192.0.2.1\nstop-dns-rebind',
      ['consul 127.0.0.1 8600', 'corp 127.0.0.1 8600', ' 192.0.2.1 53'],
      ['rebind'],
    ],
    ['dnsmasq', '-k\n-S\n/consul./::1#8600\n--server=/lan/', ['consul ::1 8600'], []],
    [
      'unbound',
      'auto-trust-anchor-file: "root.key"\nstub-zone:\n name: "consul"\n stub-addr: 127.0.0.1@8600',
      ['consul 127.0.0.1 8600'],
      ['dnssec', 'no-loopback'],
    ],
    [
      'unbound',
      'trust-anchor-file: a\ndomain-insecure: "consul."\ndo-not-query-localhost: no\nforward-zone:\n name: consul\n forward-addr: 192.0.2.1',
      ['consul 192.0.2.1 53'],
      [],
    ],
    [
      'named',
      'options { forwarders { 192.0.2.1; }; };\n// zone "old" { forwarders { 192.0.2.2; }; };\nzone "consul" IN {\n type forward;\n forwarders { 127.0.0.1 port 8600; };\n};',
      [' 192.0.2.1 53', 'consul 127.0.0.1 8600'],
      ['dnssec'],
    ],
    [
      'coredns',
      'consul:53 {\n errors {\n }\n forward . 127.0.0.1:8600 [fd00::1]:8600 {\n }\n}\n.:53 {\n forward . /etc/resolv.conf 192.0.2.1\n}',
      ['consul 127.0.0.1 8600', 'consul fd00::1 8600', ' 192.0.2.1 53'],
      [],
    ],
    [
      'systemd-resolve',
      'DNS=192.0.2.9\nDNSSEC=yes\ndns Global: 127.0.0.1:8600\ndns Link 2 (eth0): 192.0.2.1\ndomain Global: ~consul',
      [' 127.0.0.1 8600', 'consul 127.0.0.1 8600', ' 192.0.2.1 53'],
      ['dnssec'],
    ],
    [
      'dnsmasq',
      'server="192.0.2.1" # see /etc/hosts\n  server = /consul/127.0.0.1#8600 # a/b\n  dnssec',
      [' 192.0.2.1 53', 'consul 127.0.0.1 8600'],
      ['dnssec'],
    ],
    [
      'unbound',
      "stub-zone: # name: old\n name: 'consul'\n stub-addr: 192.0.2.1 # stub-addr: 192.0.2.2",
      ['consul 192.0.2.1 53'],
      ['no-loopback'],
    ],
    [
      'named',
      '/* zone "old" {\n forwarders { 192.0.2.2; }; }; */\nzone "consul" { forwarders { # local\n192.0.2.1; }; };',
      ['consul 192.0.2.1 53'],
      ['dnssec'],
    ],
    ['coredns', 'consul { # was {\n forward . 192.0.2.1 # 192.0.2.2\n}', ['consul 192.0.2.1 53'], []],
    [
      'systemd-resolve',
      'DNS=192.0.2.9\nDNS=\n DNS = 127.0.0.1:8600\nDomains="~consul"',
      [' 127.0.0.1 8600', 'consul 127.0.0.1 8600'],
      [],
    ],
  ])('of %s has its routes and filters (%#)', (name, text, routes, filters) => {
    const found = FORWARDERS[name].parse(text);
    expect(found.routes.map(({ domain, address, port }) => `${domain} ${address} ${port}`)).toEqual(routes);
    expect(found.filters).toEqual(filters);
  });
});

it('reads the iptables rules that send port 53 to another port', () => {
  expect(
    parseRedirects([
      '-A OUTPUT -d 127.0.0.1/32 -p udp -m udp --dport 53 -j REDIRECT --to-ports 8600',
      '-A PREROUTING -p tcp -m tcp --dport 53 -j DNAT --to-destination 192.0.2.1:8600',
      '-A DOCKER_OUTPUT -d 127.0.0.11/32 -p udp -m udp --dport 53 -j DNAT --to-destination 127.0.0.11:40000',
      '-A OUTPUT -p udp -m udp --dport 53 -j DROP',
    ]),
  ).toEqual([
    { chain: 'OUTPUT', protocol: 'udp', network: '127.0.0.1/32', port: 8600 },
    { chain: 'PREROUTING', protocol: 'tcp', address: '192.0.2.1', port: 8600 },
  ]);
});

it('reads a resolv.conf as the C library does', () => {
  expect(
    parseResolver(['search old', 'search Service.Consul. lan', 'options ndots:5 rotate', 'nameserver $(id)']),
  ).toMatchObject({
    nameservers: ['127.0.0.1'],
    search: ['service.consul', 'lan'],
    ndots: 5,
    rotate: true,
  });
});

it.each([
  [
    ['URL=postgres://shop:secret@DB.service.consul:5432/shop', 'a.node.east.corp.'],
    ['db.service.consul', 'a.node.east.corp'],
  ],
  [
    [
      'CONSUL_TLS_SERVER_NAME=consul.service.consul',
      '-Dlog.shop.service.consul=debug',
      'api.service.example.com',
    ],
    [],
  ],
  [['--resolver=127.0.0.1:8600', 'web.service.consul'], []],
])('keeps only the names that %j resolves through its name servers', (texts, names) => {
  expect(namesIn(texts, ['corp'])).toEqual(names);
});
