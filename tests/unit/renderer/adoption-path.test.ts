import { expect, it } from 'vitest';
import { memberList } from '../../../src/renderer/features/hosts/member-list.js';
import { checkGroups, issueGroups } from '../../../src/renderer/features/plan/issue-groups.js';
import { parseHostList } from '../../../src/shared/features/inventory/index.js';
import { lossIssue } from '../../../src/shared/operations/adopt/losses.js';
import { ADOPT_CONTAINER } from '../../../src/shared/plan/host/issues.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from '../plan/fixture.js';

it('proposes each machine of the members once, servers first', () => {
  const node = (name: string, last: number, more = {}) =>
    ({ name, address: `192.0.2.${last}`, role: 'client', status: 'alive', ...more }) as const;
  const list = memberList([
    node('web', 1),
    node('beside-web', 1),
    node('gone', 2, { status: 'left' }),
    node('a, b', 3),
    node('one', 4, { role: 'server' }),
  ]);
  const { hosts, problems } = parseHostList(list, []);
  expect(problems).toEqual([]);
  expect(hosts).toMatchObject([
    { name: 'one', address: '192.0.2.4' },
    { name: 'web', address: '192.0.2.1' },
    { address: '192.0.2.3' },
  ]);
  expect(memberList([])).toBe('');
});

it('shows the same loss of two nodes in one row, and different ones apart', () => {
  const topology = threeServers();
  const facts = bareFacts(topology);
  const loss = (node: number, check: string) =>
    lossIssue(
      { name: `node${node}`, host: `docker0${node}` },
      { name: `check:${check}`, text: msg`${check} ${node}` },
    );
  const plan = { ...planApply(topology, facts), issues: [loss(1, 'disk'), loss(2, 'load'), loss(3, 'disk')] };
  const groups = issueGroups({ plan, request: requestOf({ topology, facts, plan }, 'adoption') });
  expect(groups.map((group) => group.map(({ node }) => node))).toEqual([['node1', 'node3'], ['node2']]);
});

it('shows the changed settings of all nodes in one row, although their values differ', () => {
  const topology = threeServers();
  const facts = bareFacts(topology);
  const issues = [1, 2, 3].map((n) => ({
    severity: 'confirm' as const,
    code: 'adoption-settings' as const,
    host: `docker0${n}`,
    node: `node${n}`,
    message: msg`${`node${n}`}: ${msg`these settings change: ${`retry_join ["192.0.2.${n}"] → []`}`}`,
  }));
  const plan = { ...planApply(topology, facts), issues };
  const request = requestOf({ topology, facts, plan }, 'adoption');
  expect(issueGroups({ plan, request })).toEqual([issues]);
});

it('shows the notes on bootstrap flags in one row, although nodes and hosts have different names', () => {
  const topology = threeServers();
  const facts = bareFacts(topology);
  const issues = [1, 2].map((n) => ({
    severity: 'note' as const,
    code: 'at-next-re-creation' as const,
    host: `docker0${n}`,
    message: msg`${`node${n}`}: the bootstrap flags differ from the document; this has no effect until the container is next recreated`,
  }));
  const plan = { ...planApply(topology, facts), issues };
  expect(issueGroups({ plan, request: requestOf({ topology, facts, plan }, 'apply') })).toEqual([issues]);
});

it('shows equal host checks in one row from two hosts on, and different ones apart', () => {
  const disk = (host: string, free: number) =>
    ({ host, check: 'disk', severity: 'warning', message: msg`${free} MB` }) as const;
  const container = (host: string) =>
    ({
      host,
      check: 'container',
      severity: 'blocker',
      message: msg`${`consul-${host}`} exists`,
      hint: ADOPT_CONTAINER,
    }) as const;
  const groups = checkGroups([disk('a', 1), container('a'), disk('b', 2), container('b'), disk('c', 1)]);
  expect(groups.map((group) => group.map(({ host, check }) => `${host} ${check}`))).toEqual([
    ['a container', 'b container'],
    ['a disk', 'c disk'],
    ['b disk'],
  ]);
});
