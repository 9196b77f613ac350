/** Who can reach a service, and what `status` says about one on a public address. */
import { expect, it } from 'vitest';
import { statusOf } from '../../../src/shared/live/index.js';
import { type Entrance, type HostExposure, type Reach, reachOf } from '../../../src/shared/probes/reach.js';
import { complete } from '../../../src/shared/reading.js';
import { healthy, hostSurvey, liveStateOf, withSurvey } from './fixture.js';

const RULES = { ports: ['6000-6399'], admitted: ['192.0.2.1'], bridges: ['docker0'], closesRoutes: true };
const RENTED: HostExposure = { hasPublicAddress: true, rules: [RULES], hasFirewall: true };
const published = (port: number, address = '0.0.0.0', bridge = 'docker0'): Entrance => ({
  address,
  port,
  bridges: [bridge],
});
const program = (port: number, address = '0.0.0.0'): Entrance => ({ address, port });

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
  ['unreadable rules', [published(6379)], { rules: undefined }, 'unknown'],
  ['a program on loopback', [program(80, '127.0.0.1')], {}, 'host'],
  ['a program behind a firewall', [program(80)], {}, 'firewall'],
  ['a program without a firewall', [program(80, '::')], { hasFirewall: false }, 'internet'],
  ['a program and an unreadable firewall', [program(80)], { hasFirewall: undefined }, 'unknown'],
])('judges %s', (_, entrances, host, expected) => {
  expect(reachOf(entrances, { ...RENTED, ...host })?.reach).toBe(expected);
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
