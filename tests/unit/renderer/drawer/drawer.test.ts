import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeNamed } from '../../../../src/renderer/commands/remedies.js';
import {
  entriesOf,
  type Milestone,
  milestonesBetween,
} from '../../../../src/renderer/features/topology/drawer/events.js';
import { setApplied } from '../../../../src/renderer/stores/applied.js';
import { findingsToShow, groupFindings } from '../../../../src/renderer/stores/problems.js';
import type { RunState } from '../../../../src/renderer/stores/run.js';
import { findingText, pathLabel } from '../../../../src/renderer/ui/problem-text.js';
import type { LiveEvent } from '../../../../src/shared/live/index.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { type Finding, fromTemplate, readModel, setField } from '../../../../src/shared/topology/index.js';

const text = fromTemplate('three', { name: 'x', addresses: ['192.0.2.1', '192.0.2.2', '192.0.2.3'] });
const { draft } = readModel(setField(text, ['hosts', 2, 'name'], ''));

describe('locations in the document', () => {
  it('are described by the names that the user chose', () => {
    expect(pathLabel(draft, ['datacenters', 0, 'nodes', 1, 'host'])).toBe('node2 · host');
    expect(pathLabel(draft, ['datacenters', 0, 'nodes'])).toBe('dc1 · nodes');
    expect(pathLabel(draft, ['hosts', 0, 'ssh', 'port'])).toBe('docker01 · ssh.port');
    expect(pathLabel(draft, ['hosts', 2, 'name'])).toBe('#3 · name');
    expect(pathLabel(draft, ['image'])).toBe('image');
    expect(pathLabel(draft, [])).toBe('');
  });

  it('are part of the sentence for a host without an address', () => {
    const model = readModel(setField(text, ['hosts', 0, 'address'], ''));
    const shown = model.findings.map((finding) => english(findingText(model.draft, finding).message));
    expect(shown).toContain('docker01 needs an address');
  });

  it('are found for what a live problem names', () => {
    expect(nodeNamed(draft, { datacenter: 'dc1', node: 'node3' })).toEqual({
      kind: 'node',
      datacenter: 0,
      node: 2,
    });
    expect(nodeNamed(draft, { datacenter: 'dc1' })).toEqual({ kind: 'datacenter', datacenter: 0 });
    expect(nodeNamed(draft, { datacenter: '', host: 'docker02' })).toEqual({ kind: 'host', host: 1 });
    expect(nodeNamed(draft, { datacenter: 'dc1', node: 'stranger' })).toBeNull();
    expect(nodeNamed(draft, { datacenter: 'dc9' })).toBeNull();
  });
});

describe('the list of problems', () => {
  it('has errors first, each kind in the order of the text', () => {
    const finding = (code: string, severity: Finding['severity']): Finding => ({
      code,
      severity,
      message: msg`is not valid here`,
      path: [],
    });
    const order = groupFindings([
      finding('a', 'warning'),
      finding('b', 'error'),
      finding('c', 'warning'),
      finding('d', 'error'),
    ]);
    expect(order.map(([{ code }]) => code)).toEqual(['b', 'd', 'a', 'c']);
  });
});

it.each([[[]], [['192.0.2.1', '192.0.2.2']]])(
  'shows only real mistakes of an empty canvas with the hosts %j',
  (addresses) => {
    const blank = fromTemplate('empty', { name: 'x', addresses });
    expect(findingsToShow(readModel(blank))).toEqual([]);
    expect(findingsToShow(readModel(setField(blank, ['image'], 'not an image')))).toMatchObject([
      { path: ['image'] },
    ]);
  },
);

describe('the timeline', () => {
  const event = (at: string): LiveEvent => ({ at, kind: 'fresh', datacenter: 'dc1' });
  const milestone = (at: string): Milestone => ({ at, key: 'done', tone: 'good', values: {} });

  it('merges both sources, newest first, and keeps an entry’s key when newer ones arrive', () => {
    const before = entriesOf([event('2026-01-01T00:00:01Z')], [milestone('2026-01-01T00:00:02Z')]);
    expect(before.map(({ id }) => id)).toEqual(['run-1', 'event-1']);
    const after = entriesOf(
      [event('2026-01-01T00:00:03Z'), event('2026-01-01T00:00:01Z')],
      [milestone('2026-01-01T00:00:02Z')],
    );
    expect(after.map(({ id }) => id)).toEqual(['event-2', 'run-1', 'event-1']);
  });
});

describe('milestones of a run', () => {
  const step = (id: string, kind: string) => ({ id, action: { kind } });
  const view = {
    request: { count: 4 },
    plan: {
      kind: 'apply',
      steps: [step('f', 'firewall-open'), step('c1', 'container-run'), step('c2', 'container-run')],
    },
  };
  const state = (over: object): RunState =>
    ({ phase: 'applying', view, steps: {}, summary: null, ...over }) as unknown as RunState;
  const keys = (before: RunState, after: RunState): unknown[] =>
    milestonesBetween(before, after).map(({ key, values }) => [key, values]);

  it('begin with what is going to change', () => {
    expect(keys(state({ phase: 'idle' }), state({}))).toEqual([['apply-started', { count: 4 }]]);
    const destroy = { ...view, plan: { ...view.plan, kind: 'destroy' } };
    expect(keys(state({ phase: 'idle', view: destroy }), state({ view: destroy }))).toEqual([
      ['destroy-started', {}],
    ]);
  });

  it('say once that all containers are up, counting only those that were started', () => {
    const one = state({ steps: { c1: { state: 'done' }, c2: { state: 'running' } } });
    const both = state({ steps: { c1: { state: 'done' }, c2: { state: 'skipped' } } });
    expect(keys(state({}), one)).toEqual([]);
    expect(keys(one, both)).toEqual([['containers', { count: 1 }]]);
    expect(keys(both, state({ steps: { ...both.steps } }))).toEqual([]);
    const failed = state({ steps: { c1: { state: 'done' }, c2: { state: 'failed' } } });
    expect(keys(one, failed)).toEqual([]);
  });

  it('end with quorum, the leader’s host and the result', () => {
    setApplied(readModel(text).topology);
    onTestFinished(() => setApplied(undefined));
    const summary = { result: 'done', quorumMs: { dc1: 2040 }, leader: { dc1: 'node1' } };
    expect(keys(state({}), state({ phase: 'idle', summary }))).toEqual([
      ['quorum', { datacenter: 'dc1', seconds: '2.0', leader: 'docker01' }],
      ['done', {}],
    ]);
    const destroyed = state({ view: { ...view, plan: { ...view.plan, kind: 'destroy' } } });
    expect(keys(destroyed, { ...destroyed, summary: { result: 'done' } as never })).toEqual([
      ['destroyed', {}],
    ]);
  });
});
