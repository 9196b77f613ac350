/** What root on one host writes there must not direct changes on the others. */
import { describe, expect, it } from 'vitest';
import { planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { openIn } from '../../../src/shared/plan/open-work/facts.js';
import type { OpenWork } from '../../../src/shared/plan/open-work/record.js';
import { finishHint, unfinishedText } from '../../../src/shared/plan/open-work/text.js';
import { serverSide } from '../../../src/shared/plan/server-side.js';
import { suggestionsIn } from '../../../src/shared/text/actions.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { idOf } from './outage.js';
import { deployed, nodesThatLeave, servers, stepsOfKind, withAgents, withNodes } from './six-hosts.js';

const AT = '2026-12-23T01:02:03.456Z';
const [SERVER, CLIENT, SPARE] = ['docker01', 'docker04', 'docker05'];
const topology = withNodes(servers(4), (nodes) =>
  nodes.map((node) => (node.host === CLIENT ? { ...node, role: 'client' } : node)),
);
const peers = [1, 2, 3].map((n) => `192.0.2.${n}:8300`);
const healthy = withAgents(deployed(topology), (agent) => ({
  ...agent,
  peers,
  nodeId: idOf(Number(agent.nodeName.at(-1))),
}));
const on = (facts: Facts, host: string) => facts[host] as ReachableFacts;
const record = (operation: OpenWork['operation'], more: Partial<OpenWork> = {}): OpenWork => ({
  run: 'r',
  operation,
  who: 'ann@laptop',
  at: AT,
  hosts: [],
  state: 'stopped',
  ...more,
});
const withRecord = (host: string, work: OpenWork, facts = healthy): Facts => ({
  ...facts,
  [host]: { ...on(facts, host), work: [work] },
});
function withState(host: string, more: object, facts = healthy): Facts {
  const { workdir } = on(facts, host);
  const state = { ...on(facts, SERVER).workdir.state, ...workdir.state, ...more };
  return { ...facts, [host]: { ...on(facts, host), workdir: { ...workdir, state } } } as Facts;
}
const recover = (facts: Facts) => planRecover(topology, facts, { gone: [], at: AT });
const wiping = (name: string): OpenWork =>
  record('recovery', { values: { recoveries: [], volumes: [{ host: 'docker02', name }] } });

describe('the volumes in the record of a recovery', () => {
  const { agent: _, volume, ...second } = on(healthy, 'docker02');
  const own = volume?.name ?? '';
  const left = (labels = volume?.labels ?? {}): Facts => ({
    ...healthy,
    docker02: { ...second, containers: [], volume: { name: own, labels } },
  });
  const removed = (facts: Facts) => stepsOfKind(recover(facts), 'volume-remove').map(({ action }) => action);

  it('are removed only if they are the cluster’s', () => {
    expect(removed(withRecord(SERVER, wiping(own), left()))).toEqual([{ kind: 'volume-remove', name: own }]);
    expect(removed(withRecord(SERVER, wiping(own), left({ 'raftyard.cluster': 'another' })))).toEqual([]);
    const plan = recover(withRecord(SERVER, wiping('orders-db')));
    expect(plan.steps).toEqual([]);
    expect(plan.issues.map(({ message }) => english(message)).join()).toMatch(/orders-db .* is kept/);
  });

  it.each([CLIENT, SPARE])('are not taken from %s, which has no server', (host) => {
    expect(removed(withRecord(host, wiping(own), left()))).toEqual([]);
  });
});

describe('a record on a client’s host', () => {
  it.each([
    record('destroy'),
    record('restore', { scope: 'dc1', arguments: ['/tmp/old.snap'], values: 'policies' }),
    record('secret-replacement', { values: { revoke: ['an-accessor'] } }),
    record('token-revocation', { scope: 'shop', arguments: ['shop', '--finish'] }),
    record('recovery', { arguments: ['--gone', 'node2'] }),
    record('adoption-undo'),
    record('restart', { arguments: ['--all'] }),
    record('restart', { scope: 'node1', arguments: ['node1'] }),
  ])('is named, and advises no $operation', (work) => {
    const open = openIn(topology, withRecord(CLIENT, work));
    expect(open).toMatchObject([{ operation: 'unknown', values: undefined, arguments: undefined }]);
    expect(open.map((one) => actionsOf(finishHint(one)))).toEqual([['abandon']]);
    expect(open.map((one) => english(unfinishedText(one))).join()).toContain(CLIENT);
  });

  it('still finishes a change of that host', () => {
    const hint = (work: OpenWork) =>
      openIn(topology, withRecord(CLIENT, work))
        .map((one) => english(finishHint(one)))
        .join();
    expect(hint(record('restart', { scope: 'node4', arguments: ['node4'] }))).toContain(
      'restart FILE node4)',
    );
    expect(hint(record('apply', { arguments: ['--adopt', '--limit', CLIENT] }))).toContain(
      `apply FILE --limit ${CLIENT})`,
    );
  });

  it.each<Partial<OpenWork>>([{ state: 'closed' }, { onlyApplyLeft: true }, { values: 'other' }])(
    'cannot change the servers’ copy with %j',
    (forged) => {
      const real = record('restore', { values: 'real' });
      const facts = withRecord(CLIENT, { ...real, ...forged }, withRecord(SERVER, real));
      expect(openIn(topology, facts)).toEqual([real]);
    },
  );
});

describe('the command that finishes a change', () => {
  const words = (operation: OpenWork['operation'], given: string[]) =>
    suggestionsIn(finishHint(record(operation, { arguments: given }))).flatMap((one) => one.words ?? []);

  it.each<[OpenWork['operation'], string[]]>([
    ['apply', ['--adopt', '--keep-data', '--limit', 'docker04', 'docker05']],
    ['upgrade', ['--keep-data']],
    ['destroy', ['--keep-data']],
    ['recovery', ['--abandon']],
    ['recovery', ['--gone', 'node2', '192.0.2.9', '2001:db8::9']],
    ['restore', ['C:\\My snapshots\\a.snap', '--datacenter', 'dc1']],
    ['restore', ['docker01:2026-12-23T01-02-03Z.snap']],
    ['restart', ['--all']],
    ['restart', ['node1']],
    ['token-rotation', ['shop']],
    ['token-revocation', ['shop', '--finish']],
  ])('has the arguments that %s records: %j, and no others', (operation, given) => {
    expect(words(operation, given).slice(-given.length)).toEqual(given);
    for (const option of ['--yes', '-y', '--no-snapshot', '--break-lock', '--start-empty=dc1'])
      for (const forged of [[option], [option, ...given], [...given, option], given.with(-1, option)])
        expect(words(operation, forged), forged.join(' ')).toEqual([]);
  });

  it('says why it is missing', () => {
    const hint = finishHint(record('key-rotation', { arguments: ['--all'] }));
    expect(english(hint)).toContain('arguments that Raftyard does not write');
    expect(actionsOf(hint)).toEqual(['abandon']);
  });
});

describe('the state of a host without a server', () => {
  const gone = [{ node: 'node2', id: idOf(2), since: AT }];

  it.each([CLIENT, SPARE])('cannot declare a server lost: %s', (host) => {
    expect(stepsOfKind(recover(withState(SERVER, { gone })), 'volume-remove')).toHaveLength(1);
    expect(recover(withState(host, { gone })).steps).toEqual([]);
    expect(planApply(topology, withState(host, { gone })).issues.map(({ code }) => code)).not.toContain(
      'returned',
    );
  });

  it('cannot have an unmanaged member removed', () => {
    const other = { name: 'legacy', address: '192.0.2.77' };
    const facts = withAgents(healthy, (agent) => ({
      ...agent,
      members: [...(agent.members ?? []), { ...other, alive: false, failed: true }],
    }));
    const leaving = (host: string) =>
      nodesThatLeave(planApply(topology, withState(host, { nodes: [other] }, facts)));
    expect([leaving(SERVER), leaving(CLIENT)]).toEqual([['legacy'], []]);
  });

  it('counts while the servers still know that host as a server’s', () => {
    const demoted = withNodes(topology, (nodes) =>
      nodes.map((node) => (node.host === 'docker03' ? { ...node, role: 'client' } : node)),
    );
    expect([...serverSide(demoted, healthy)].sort()).toEqual(['docker01', 'docker02', 'docker03']);
  });
});
