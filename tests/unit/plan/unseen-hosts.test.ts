/** Hosts that are skipped or unreachable may have data, or be the destination of a move. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, type PlanOptions, planApply } from '../../../src/shared/plan/index.js';
import { skippedHosts } from '../../../src/shared/plan/limit.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { bareFacts } from './fixture.js';
import { deployed, servers, withAgents, withNodes, withUnreachable } from './six-hosts.js';

const node = (name: string, host: number, role: Node['role'] = 'server'): Node => ({
  name,
  host: `docker0${host}`,
  role,
  bootstrap: false,
  container: `consul-${name}`,
  agentOptions: [],
});
const cluster = (...nodes: Node[]): Topology => withNodes(servers(1), () => nodes);
const three = (prefix: string, first: number, role?: Node['role']): Node[] =>
  [0, 1, 2].map((n) => node(`${prefix}${n + 1}`, first + n, role));
const without = (facts: Facts, ...hosts: number[]): Facts =>
  hosts.reduce((all, host) => withUnreachable(all, `docker0${host}`), facts);

function blockers(topology: Topology, facts: Facts, options: PlanOptions = {}): string[] {
  const seen = { ...facts, ...Object.fromEntries(skippedHosts(topology, options.limit)) };
  return blockingIssues(planApply(topology, seen, options)).map(({ code }) => code);
}

describe('new servers, while the old ones become clients', () => {
  const running = deployed(cluster(...three('s', 1)));
  const after = cluster(...three('s', 1, 'client'), ...three('n', 4));

  it('are refused if the limit leaves out the old ones', () => {
    expect(blockers(after, running, { limit: ['docker04', 'docker05', 'docker06'] })).toEqual([
      'limit-refused',
    ]);
  });

  it('are refused if the old ones are unreachable', () => {
    expect(blockers(after, without(running, 1, 2, 3))).toEqual(['old-servers-unavailable']);
  });

  it('are refused if the only reachable old one has no leader', () => {
    const facts = withAgents(without(running, 2, 3), ({ members: _, ...agent }) => ({
      ...agent,
      leader: '',
    }));
    expect(blockers(after, facts)).toContain('old-servers-unavailable');
  });

  it('are refused in a first apply with an unreachable client, unless the user starts them empty', () => {
    const facts = without(bareFacts(after), 1);
    expect(blockers(after, facts)).toEqual(['old-servers-unavailable']);
    expect(blockers(after, facts, { startEmpty: ['dc1'] })).toEqual([]);
  });
});

describe('a node that moves', () => {
  const running = deployed(cluster(...three('s', 1), node('web', 4, 'client')));
  const after = cluster(...three('s', 1), node('web', 5, 'client'));

  it('needs its new host in the limit', () => {
    expect(blockers(after, running, { limit: ['docker04'] })).toEqual(['limit-refused']);
    expect(blockers(after, running, { limit: ['docker04', 'docker05'] })).toEqual([]);
  });

  it.each([
    ['a client', after, running],
    ['a voter', cluster(node('s1', 1), node('s2', 2), node('s3', 5)), deployed(cluster(...three('s', 1)))],
    ['the only server', cluster(node('s1', 5)), deployed(cluster(node('s1', 1)))],
  ])('is not removed while its new host is unreachable: %s', (_, topology, facts) => {
    const issues = blockingIssues(planApply(topology, without(facts, 5)));
    expect(issues).toMatchObject([{ code: 'node-still-member' }]);
    expect(JSON.stringify(issues)).toContain('docker05');
  });

  it('has its old host cleaned up once it is a member on the new one', () => {
    const { docker04 } = running;
    const facts = { ...deployed(after), ...(docker04 === undefined ? {} : { docker04 }) };
    expect(blockers(after, without(facts, 5))).toEqual([]);
  });
});
