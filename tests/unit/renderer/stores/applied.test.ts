/** What the window takes for applied and running, across runs and documents. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startLivePolicy } from '../../../../src/renderer/commands/watch.js';
import { editedNodes } from '../../../../src/renderer/lib/pending-changes.js';
import { appliedVersion, followApplied, useApplied } from '../../../../src/renderer/stores/applied.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { useLive } from '../../../../src/renderer/stores/live.js';
import { isDeploying } from '../../../../src/renderer/stores/problems.js';
import { useRun } from '../../../../src/renderer/stores/run.js';
import { beginVisit, followVisit, useVisit } from '../../../../src/renderer/stores/visit.js';
import type { OpenedDocument } from '../../../../src/shared/ipc/index.js';
import { outlineOf } from '../../../../src/shared/live/outline.js';
import { planDestroy } from '../../../../src/shared/operations/destroy/plan.js';
import { planApply } from '../../../../src/shared/plan/index.js';
import type { PlannedOperation } from '../../../../src/shared/plan/operation.js';
import { requestOf } from '../../../../src/shared/plan/request/index.js';
import type { ApplySummary } from '../../../../src/shared/run/types.js';
import { readTopology, serialiseTopology, type Topology } from '../../../../src/shared/topology/index.js';
import { healthy, liveStateOf } from '../../live/fixture.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';

const topology = { ...threeServers(), id: 'abcdef12-2222-4333-8444-555555555555' };
const edited = { ...topology, image: 'hashicorp/consul:1.16.3' };
const other = { ...topology, id: '22222222-2222-4333-8444-555555555555' };
const state = outlineOf(liveStateOf(healthy()), false);

function open(text: string, more: Partial<OpenedDocument> = {}) {
  const document = { path: 'shop.raftyard', text, layout: {}, ...more };
  useDocument.getState().open(document);
  return beginVisit(document);
}

function start(operation: PlannedOperation, of: Topology): void {
  const plan = (operation === 'destroy' ? planDestroy : planApply)(of, bareFacts(of), {});
  const request = requestOf({ topology, facts: {}, plan }, operation);
  const view = {
    plan,
    request,
    operation,
    checks: [],
    changes: 1,
    applicable: true,
    hostPresence: 'absent',
  } as const;
  useRun.setState({ view, text: serialiseTopology(of), summary: null, phase: 'applying' });
}

const finish = (): void => useRun.setState({ phase: 'idle', summary: { result: 'done' } as ApplySummary });

startLivePolicy();
let subscriptions: (() => void)[] = [];
beforeEach(() => {
  vi.stubGlobal('window', { raftyard: { invoke: async () => ({ ok: true }) } });
  useRun.setState({ phase: 'idle', view: null });
  useLive.setState({ watching: false, hostPresence: 'unseen' });
  subscriptions = [followApplied(), followVisit()];
});
afterEach(() => {
  for (const stop of subscriptions) stop();
  vi.unstubAllGlobals();
});

it.each(['apply', 'destroy'] as const)('ignores the %s of another cluster', (operation) => {
  open(serialiseTopology(other));
  useVisit.setState({ state });
  start(operation, edited);
  expect(isDeploying(useRun.getState())).toBe(false);
  finish();
  expect(useLive.getState()).toMatchObject({ watching: false, hostPresence: 'unseen' });
  expect(useVisit.getState().state).toBe(state);
  expect(useApplied.getState().topology?.id).toBe(other.id);
});

it.each(['apply', 'key-rotation', 'token-reset'] as const)(
  'follows a finished %s, whatever the case of the ID',
  (operation) => {
    open(serialiseTopology(topology).replace(topology.id, topology.id.toUpperCase()));
    start(operation, edited);
    finish();
    expect(useApplied.getState().topology?.image).toBe(edited.image);
  },
);

it('forgets the cluster when the document gets another ID', () => {
  open(serialiseTopology(topology));
  useVisit.setState({ state });
  useLive.setState({ watching: true });
  useDocument.getState().edit((text) => text.replace(topology.id, other.id));
  expect(useVisit.getState().state).toBeNull();
  expect(useLive.getState().watching).toBe(false);
  expect(useApplied.getState().topology?.id).toBe(other.id);
});

it('remembers saved edits as unapplied, until the window or the command line applies them', () => {
  open(serialiseTopology(topology));
  const applied = appliedVersion();
  const lastVisit = {
    cluster: topology.id,
    view: '',
    connected: null,
    state,
    nextStepsHidden: false,
    applied,
  };
  const reopened = (as: Topology, appliedAt = '2020-01-01T00:00:00.000Z') => {
    open(serialiseTopology(as), { lastVisit, appliedAt });
    return useApplied.getState().earlier !== undefined;
  };
  expect(reopened({ ...topology, name: 'renamed' })).toBe(false);
  expect(reopened(edited, '2999-01-01T00:00:00.000Z')).toBe(false);
  expect(reopened(edited)).toBe(true);
  expect(appliedVersion()).toEqual(applied);
  start('apply', edited);
  finish();
  expect(useApplied.getState().earlier).toBeUndefined();
});

it('opens a cluster that was deployed from this computer on the Overview', () => {
  expect(open(serialiseTopology(topology))).toBe('topology');
  expect(open(serialiseTopology(topology), { appliedAt: '2020-01-01T00:00:00.000Z' })).toBe('overview');
});

it('distinguishes an added service from an applied one', () => {
  const text = serialiseTopology(topology).replace(
    /^( *)- name: node1\n/m,
    '$&$1  services: [{ name: web, port: 80 }]\n',
  );
  const after = readTopology(text).topology as Topology;
  expect(editedNodes(topology, after)('node1', 'web')).toBe(true);
  expect(editedNodes(topology, after)('node1')).toBe(false);
  expect(editedNodes(after, after)('node1', 'web')).toBe(false);
});
