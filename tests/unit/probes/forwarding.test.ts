/** The FORWARD policy of iptables beside Docker's nftables backend. */
import { expect, it } from 'vitest';
import type { InspectedHost } from '../../../src/main/capabilities/contract.js';
import { containerAccessFacts } from '../../../src/main/engine/preflight/container-access.js';
import { forwardFilterIn, readForwardFilter } from '../../../src/main/probes/forwarding.js';
import { statusOf } from '../../../src/shared/live/status.js';
import { blockingIssues, changeCount, planApply } from '../../../src/shared/plan/index.js';
import { complete } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import { healthy, hostSurvey, liveStateOf, withSurvey } from '../live/fixture.js';
import { onEach } from '../plan/moving.js';
import { deployed, servers } from '../plan/six-hosts.js';

const BRIDGES = { names: ['docker0', 'br-0123456789ab'], subnets: ['172.17.0.0/16'] };
const UFW = [
  '-A FORWARD -j ufw-before-forward',
  '-A ufw-before-forward -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT',
  '-A ufw-before-forward -p icmp -m icmp --icmp-type 8 -j ACCEPT',
  '-A ufw-before-forward -j ufw-user-forward',
  '-A ufw-before-input -i docker0 -j ACCEPT',
];

it.each([
  ['no rule', [], 'iptables'],
  ['the defaults of ufw', UFW, 'ufw'],
  ['a disabled ufw', UFW.slice(0, 1), 'iptables'],
  ['a rule of ufw for the bridge', [...UFW, '-A ufw-user-forward -i docker0 -j ACCEPT'], undefined],
  ['a rule for a VPN', ['-A FORWARD -i wg0 -j VPN', '-A VPN -j ACCEPT'], 'iptables'],
  ['a rule for all but the bridge', ['-A FORWARD ! -i docker0 -j ACCEPT'], 'iptables'],
  ['a rule for replies', ['-A FORWARD -o docker0 -m state --state ESTABLISHED -j ACCEPT'], 'iptables'],
  ['a pattern', ['-A FORWARD -o br-+ -j ACCEPT'], undefined],
  ['a rule for the subnet', ['-A FORWARD -s 172.16.0.0/12 -j ACCEPT'], undefined],
  [
    'a rule for all',
    ['-A FORWARD -j OWN', '-A OWN -j FORWARD', '-A OWN -m comment --comment "all -i x" -j ACCEPT'],
    undefined,
  ],
])('with the policy DROP and %s', (_, lines, expected) => {
  expect(forwardFilterIn(['-P FORWARD DROP', ...lines], BRIDGES)).toBe(expected);
});

it.each(['file=unreadable', '', '-P FORWARD DROP'])(
  'does not take the output "%s" for an answer',
  async (output) => {
    await expect(readForwardFilter(async () => output, [])).rejects.toThrow('cannot read');
  },
);

it('makes status unhealthy, with the repair in place of a rule that would not help', () => {
  const blocked = complete([
    { service: 'web', address: '10.0.0.1', port: 80, firewall: 'ufw', command: 'ufw allow in' },
  ]);
  const hosts = [hostSurvey('node1', { forwardFilter: complete('ufw'), blocked })];
  const { problems, warnings, healthy: isHealthy } = statusOf(liveStateOf(withSurvey(healthy(), { hosts })));
  expect([isHealthy, warnings]).toEqual([false, []]);
  expect(problems.map(({ hint = '' }) => english(hint))).toEqual([
    expect.stringContaining('`ufw default allow routed`'),
  ]);
});

it('is a warning in a plan, and blocks and changes nothing', () => {
  const topology = servers(1);
  const plan = planApply(
    topology,
    onEach(deployed(topology), (host) => ({ ...host, forwardFilter: 'iptables' })),
  );
  const issue = plan.issues.find(({ code }) => code === 'forwarding-blocked');
  expect(english(issue?.hint ?? '')).toContain('`iptables -P FORWARD ACCEPT`');
  expect([issue?.severity, blockingIssues(plan), changeCount(plan)]).toEqual(['warning', [], 0]);
});

it('is not checked in a plan if the rules cannot be read', async () => {
  const topology = servers(1);
  const { unread = {} } = await containerAccessFacts({
    topology,
    connection: { host: topology.hosts[0], script: async () => ({ stdout: '' }) },
    engine: { networks: async () => [] },
    facts: { docker: { nftables: true }, firewall: {}, workdir: {} },
  } as unknown as InspectedHost);
  const { issues } = planApply(
    topology,
    onEach(deployed(topology), (host) => ({ ...host, unread })),
  );
  expect(issues.map(({ message }) => english(message)).join()).toContain('Could not read the FORWARD policy');
});
