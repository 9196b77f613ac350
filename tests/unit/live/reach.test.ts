/** Who can reach a service, and what `status` says about one on a public address. */
import { describe, expect, it } from 'vitest';
import { statusOf } from '../../../src/shared/live/index.js';
import { publicFindings } from '../../../src/shared/live/rules/public-services.js';
import { type MemberFacts, membersAmong } from '../../../src/shared/probes/members.js';
import {
  type Entrance,
  type HostExposure,
  NO_MEMBERS,
  type Reach,
  reachOf,
} from '../../../src/shared/probes/reach.js';
import { hostReachNotes, reachText } from '../../../src/shared/probes/reach-text.js';
import { complete } from '../../../src/shared/reading.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import type { Host } from '../../../src/shared/topology/types.js';
import { healthy, hostSurvey, liveStateOf, withSurvey } from './fixture.js';

const RULES = { ports: ['6000-6399'], admitted: ['192.0.2.1'], bridges: ['docker0'], closesRoutes: true };
const RENTED: HostExposure = { hasPublicAddress: true, rules: [RULES], hasFirewall: true };
const published = (port: number, address = '0.0.0.0', bridge = 'docker0'): Entrance => ({
  address,
  port,
  bridges: [bridge],
});
const shielded = (address: string): Entrance => ({ ...published(80, address), isShielded: true });
const program = (port: number, address = '0.0.0.0'): Entrance => ({ address, port });
const chosen = (port: number, ...choices: string[]): Entrance => ({ ...published(port), choices });
const onLan = (address: string): Entrance => ({ ...published(6379), direct: [{ network: 'lan', address }] });
const MEMBERS = { ...NO_MEMBERS, addresses: new Set(['192.0.2.1']) };
const OPENED = { ...RULES, openings: [{ port: '6379', from: ['192.0.2.50'] }] };

// biome-ignore format: one case per line
it.each<[string, Entrance[], Partial<HostExposure>, Reach]>([
  ['a published port, whatever the firewall says', [published(80)], {}, 'internet'],
  ['a published port without a public address', [published(80)], { hasPublicAddress: false }, 'network'],
  ['a port on a private address', [published(80, '10.0.0.1')], {}, 'network'],
  ['a private port', [published(6379)], {}, 'cluster'],
  ['a private port that admits networks', [program(6379)], { rules: [{ ...RULES, admitted: ['10.0.0.0/8'] }] }, 'networks'],
  ['a private port that is published a second time', [published(6379), published(7379)], {}, 'internet'],
  ['a private port on a bridge that the rules lack', [published(6379, '0.0.0.0', 'new0')], {}, 'network'],
  ['a private port with an open route', [published(6379)], { rules: [{ ...RULES, closesRoutes: false }] }, 'network'],
  ['a private port that admits one outside address', [published(6379)], { rules: [{ ...RULES, admitted: ['192.0.2.1', '192.0.2.9'] }] }, 'networks'],
  ['a port with from', [published(6379)], { rules: [OPENED] }, 'addresses'],
  ['the neighbor of a port with from', [published(6380)], { rules: [OPENED] }, 'cluster'],
  ['a chosen port that is private only until a restart', [chosen(6379, '6300-6400')], {}, 'internet'],
  ['a chosen port whose whole range is private', [chosen(6380, '6380-6399')], {}, 'cluster'],
  ['a chosen port whose range takes two entries', [chosen(6379, '6300-6400')], { rules: [{ ...RULES, ports: ['6000-6399', '6400'] }] }, 'cluster'],
  ['a chosen port that may become one with from', [chosen(6300, '6300-6399')], { rules: [OPENED] }, 'addresses'],
  ['a port that was chosen from an earlier range', [chosen(7000, '6300-6399')], {}, 'internet'],
  ['a private port of a container on a macvlan network', [onLan('192.168.1.7')], {}, 'network'],
  ['the same with a public address', [onLan('203.0.113.7')], {}, 'internet'],
  ['SCTP on a private port', [{ ...published(6379), isUnfiltered: true }], {}, 'internet'],
  ['a port that is published on loopback', [published(80, '127.0.0.1')], {}, 'network'],
  ['a port on loopback that Docker shields', [shielded('127.0.0.1'), shielded('::1')], {}, 'host'],
  ['the same without readable private ports', [shielded('127.0.0.1')], { rules: undefined }, 'host'],
  ['the same, published a second time', [shielded('127.0.0.1'), shielded('0.0.0.0')], {}, 'internet'],
  ['the same on a macvlan network', [{ ...onLan('192.168.1.7'), ...shielded('127.0.0.1') }], {}, 'network'],
  ['a program on loopback at a port with from', [program(6379, '127.0.0.1')], { rules: [OPENED] }, 'host'],
  ['unreadable rules', [published(6379)], { rules: undefined }, 'unknown'],
  ['a program on loopback', [program(80, '127.0.0.1')], {}, 'host'],
  ['a program behind a firewall', [program(80)], {}, 'firewall'],
  ['a program without a firewall', [program(80, '::')], { hasFirewall: false }, 'internet'],
  ['a program and an unreadable firewall', [program(80)], { hasFirewall: undefined }, 'unknown'],
])('judges %s', (_, entrances, host, expected) => {
  expect(reachOf(entrances, { ...RENTED, ...host }, MEMBERS)?.reach).toBe(expected);
});

it('names who else is admitted', () => {
  const textWith = (admitted: string[]): string => {
    const found = reachOf([published(6379)], { ...RENTED, rules: [{ ...OPENED, admitted }] }, MEMBERS);
    return english(reachText(found?.reach ?? 'unknown', found?.admitted));
  };
  expect(textWith(['192.0.2.1'])).toBe('private, and open to 192.0.2.50');
  expect(textWith(['192.0.2.1', '2001:db8::9'])).toBe('private to the cluster and 192.0.2.50, 2001:db8::9');
});

it('offers to close only fixed ports', () => {
  expect(reachOf([published(80), chosen(32_768, '32768-60999')], RENTED, MEMBERS)).toEqual({
    reach: 'internet',
    openPorts: [80],
    chosenPorts: [32_768],
  });
  const [finding] = publicFindings('docker01', [
    { service: 'web', ports: [], chosen: ['32768'], muted: false },
  ]);
  expect(finding?.privatePorts).toEqual([]);
  expect(english(finding?.hint ?? '')).toMatch(/^Docker chooses .* publish a fixed port[^\d]*$/);
  expect(actionsOf(finding?.hint ?? '')).toEqual([]);
});

describe('the other members', () => {
  const rules = { ...RULES, admitted: ['192.0.2.1', '192.0.2.2', '10.0.0.2'] };
  const hostAt = (name: string, address: string) => ({ name, address, advertise: address }) as Host;
  const plain: MemberFacts = {
    addresses: ['10.0.0.2'],
    bridgeAddresses: [],
    masquerades: [],
    rules: [rules],
  };
  const reachOn = (name: string, facts: MemberFacts | undefined, admitted = rules.admitted) => {
    const membersOf = membersAmong([
      { host: hostAt('home', '192.0.2.1'), facts: { ...plain, addresses: [] } },
      { host: hostAt('other', '192.0.2.2'), facts },
    ]);
    return reachOf([published(6379)], { ...RENTED, rules: [{ ...rules, admitted }] }, membersOf(name));
  };
  const guarding = { ...rules, guardedTargets: rules.admitted };

  // biome-ignore format: one case per line
  it.each<[string, Partial<MemberFacts>, Reach]>([
    ['has an admitted address only on its interface', {}, 'cluster'],
    ['has lost an admitted address', { addresses: [] }, 'networks'],
    ['masquerades behind an earlier guard', { masquerades: [4] }, 'network'],
    ['masquerades without a guard', { masquerades: [4], rules: [] }, 'network'],
    ['masquerades, and guards other ports', { masquerades: [4], rules: [{ ...guarding, ports: ['5432'] }] }, 'network'],
    ['masquerades, and guards the port', { masquerades: [4], rules: [guarding] }, 'cluster'],
    ['masquerades to an address that is not admitted', { masquerades: [6], addresses: ['10.0.0.2', 'fd00::2'] }, 'cluster'],
  ])('decide the reach if one %s', (_, facts, expected) => {
    expect(reachOn('home', { ...plain, ...facts })?.reach).toBe(expected);
  });

  // biome-ignore format: one case per line
  it.each<[string, Partial<MemberFacts>, string[], string, Reach]>([
    ['the gateway does not guard', {}, [], '0.0.0.0', 'network'],
    ['the gateway guards', {}, ['198.51.100.1'], '0.0.0.0', 'cluster'],
    ['lies in a guarded network', {}, ['198.51.100.0/24'], '0.0.0.0', 'cluster'],
    ['is on a bridge of its containers', { bridgeAddresses: ['198.51.100.1'] }, [], '0.0.0.0', 'cluster'],
    ['has the other IP version', { addresses: ['2001:db8::1'] }, [], '::', 'cluster'],
    ['the port is not published on', {}, [], '192.0.2.1', 'cluster'],
    ['the port is published on', {}, [], '198.51.100.1', 'network'],
  ])('decide the reach at a further address that %s', (_, own, alsoAt, bound, expected) => {
    const guard = { ...rules, guardedTargets: [...rules.admitted, ...alsoAt] };
    const membersOf = membersAmong([
      { host: hostAt('home', '192.0.2.1'), facts: { ...plain, addresses: ['198.51.100.1'], ...own } },
      { host: hostAt('other', '192.0.2.2'), facts: { ...plain, masquerades: [4], rules: [guard] } },
    ]);
    const found = reachOf([published(6379, bound)], { ...RENTED, rules: [rules] }, membersOf('home'));
    expect(found?.reach).toBe(expected);
  });

  it('are named as gateways, except for their own ports', () => {
    const gateway: MemberFacts = { ...plain, masquerades: [4] };
    expect(hostReachNotes([reachOn('home', gateway) ?? {}]).map((note) => english(note))).toEqual([
      expect.stringMatching(/^other masquerades for other machines/),
    ]);
    expect(reachOn('other', gateway)).toEqual({ reach: 'cluster', openPorts: [] });
  });

  it('leave a port private if one cannot be read, and are named', () => {
    for (const facts of [undefined, { ...plain, masquerades: undefined }])
      expect(reachOn('home', facts, ['192.0.2.1', '192.0.2.2'])).toEqual({
        reach: 'cluster',
        openPorts: [],
        uncheckedHosts: ['other'],
      });
  });
});

it('fails for a labeled port that is not closed', () => {
  const publicServices = complete([{ service: 'db', ports: [], unclosed: ['5432'], muted: false }]);
  const status = statusOf(
    liveStateOf(withSurvey(healthy(), { hosts: [hostSurvey('node4', { publicServices })] })),
  );
  expect(status).toMatchObject({
    healthy: false,
    notes: [],
    problems: [{ code: 'port-not-closed', service: 'db' }],
  });
});

it('notes an open service without failing, unless it is muted', () => {
  const publicServices = complete([
    { service: 'redis', ports: ['6379'], muted: false },
    { service: 'web', ports: ['443'], muted: true },
  ]);
  const evidence = withSurvey(healthy(), { hosts: [hostSurvey('node4', { publicServices })] });
  const status = statusOf(liveStateOf(evidence));
  expect(status.notes).toMatchObject([{ code: 'service-public', severity: 'note', service: 'redis' }]);
  expect(status.healthy).toBe(true);
});
