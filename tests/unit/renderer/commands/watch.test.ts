/** What the window knows of a cluster after a check, without having watched it. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startLivePolicy } from '../../../../src/renderer/commands/watch.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { listenToLive, useLive } from '../../../../src/renderer/stores/live.js';
import { useRun } from '../../../../src/renderer/stores/run.js';
import type { Facts } from '../../../../src/shared/plan/facts.js';
import { planApply } from '../../../../src/shared/plan/index.js';
import { serialiseTopology } from '../../../../src/shared/topology/index.js';
import { healthy, liveStateOf } from '../../live/fixture.js';
import { appliedFacts, bareFacts, threeServers } from '../../plan/fixture.js';

const topology = threeServers();
const bare = bareFacts(topology);
const applied = appliedFacts(topology, bare, planApply(topology, bare));

let facts: Facts = {};

beforeEach(() => {
  const invoke = async () => ({ ok: true, value: { checks: [], facts } });
  vi.stubGlobal('window', { raftyard: { invoke } });
  useRun.getState().reset();
  useLive.getState().clear();
  useDocument.getState().open({ path: null, text: serialiseTopology(topology), layout: {} });
});
afterEach(() => {
  vi.unstubAllGlobals();
});

/** Returns what the window knows after a check that finds this. */
async function after(found: Facts): Promise<string> {
  facts = found;
  await useRun.getState().check();
  return useLive.getState().hostPresence;
}

it('reports that nothing runs only after every host was inspected and found empty', async () => {
  startLivePolicy();
  expect(useLive.getState().hostPresence).toBe('unseen');
  const away = {
    host: 'docker02',
    reachable: false,
    error: { code: 'timeout', message: '', retryable: true },
  } as const;
  expect(await after({ ...bare, docker02: away })).toBe('unseen');
  expect(await after(bare)).toBe('absent');
  expect(await after({ ...applied, docker02: away })).toBe('present');
});

it('does not treat stopped agents or an unresponsive Docker as an empty host', async () => {
  startLivePolicy();
  const changed = (change: (found: (typeof bare)[string]) => object): Facts =>
    Object.fromEntries(
      Object.entries(applied).map(([host, found]) => [
        host,
        found.reachable ? { ...found, agent: undefined, ...change(found) } : found,
      ]),
    ) as Facts;
  const stopped = changed(({ containers }) => ({
    containers: containers.map((container) => ({ ...container, running: false })),
  }));
  expect(await after(stopped)).toBe('present');
  expect(await after(changed(() => ({ docker: undefined, containers: [] })))).toBe('unseen');
});

it('does not apply a check’s result to another document opened meanwhile', async () => {
  startLivePolicy();
  facts = bare;
  const checking = useRun.getState().check();
  const other = { ...topology, id: '22222222-2222-4333-8444-555555555555' };
  useDocument.getState().open({ path: null, text: serialiseTopology(other), layout: {} });
  await checking;
  expect(useRun.getState().facts).toEqual(bare);
  expect(useLive.getState().hostPresence).toBe('unseen');
});

it('forgets a cluster permanently, ignoring updates still in flight', async () => {
  const listeners = new Map<string, (payload: unknown) => void>();
  const on = (event: string, listener: (payload: unknown) => void) => listeners.set(event, listener);
  vi.stubGlobal('window', { raftyard: { invoke: async () => ({ ok: true }), on } });
  listenToLive();
  const arrive = () => listeners.get('live:state')?.(liveStateOf(healthy()));
  const { start, stop, clear } = useLive.getState();
  await start('');
  arrive();
  expect(useLive.getState().liveState).not.toBeNull();
  void stop();
  clear();
  arrive();
  expect(useLive.getState().liveState).toBeNull();
});
