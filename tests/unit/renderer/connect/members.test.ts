/** What the window makes of the live state of a cluster that is connected by address. */
import { expect, it } from 'vitest';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { useLive } from '../../../../src/renderer/stores/live.js';
import { drawnDraft } from '../../../../src/renderer/stores/members.js';
import { useUi } from '../../../../src/renderer/stores/ui.js';
import { healthOf } from '../../../../src/renderer/ui/health.js';
import { clusterPresence, type LiveState } from '../../../../src/shared/live/index.js';
import { outlineOf } from '../../../../src/shared/live/outline.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { healthy, liveStateOf } from '../../live/fixture.js';

const address = 'http://127.0.0.1:8500';

function withNodes(...names: string[]): LiveState {
  const all = liveStateOf(healthy());
  return {
    ...all,
    connection: { address, agent: null, unavailable: {} },
    datacenters: all.datacenters.map((one) => ({
      ...one,
      nodes: one.nodes.filter(({ name }) => names.includes(name)),
    })),
  };
}

it('keeps the selected node while others come and go', () => {
  useDocument.getState().open({ path: null, text: `connection: { address: "${address}" }`, layout: {} });
  const selectedAfter = (...names: string[]) => {
    useLive.setState({ liveState: withNodes(...names) });
    return useUi
      .getState()
      .selection.map((item) => item.kind === 'node' && drawnDraft().datacenters[0]?.nodes[item.node]?.name);
  };
  selectedAfter('node2', 'node3');
  useUi.getState().select([{ kind: 'node', datacenter: 0, node: 0 }]);
  expect(selectedAfter('node1', 'node2', 'node3')).toEqual(['node2']);
  expect(selectedAfter('node1', 'node3')).toEqual([]);
});

it.each([[[]], [['node1']]])('has an Overview of unknown health if a token sees only %j', (names) => {
  const liveState: LiveState = {
    ...withNodes(...names),
    problems: [{ code: 'access-limited', severity: 'error', datacenter: 'dc1', message: msg`hidden` }],
  };
  const live = { liveState, hostPresence: 'unseen', watching: true } as const;
  expect(clusterPresence(live)).toBe('present');
  expect(outlineOf(liveState, true)?.health).toBe('unknown');
  expect(healthOf(live, english, String)).toMatchObject({ tone: 'muted', text: 'Health unknown' });
  const check = {
    code: 'check-critical',
    severity: 'error',
    datacenter: 'dc1',
    node: 'node1',
    service: 'web',
    message: msg`fails`,
  } as const;
  const failing = { ...liveState, problems: [...liveState.problems, check] };
  expect(healthOf({ ...live, liveState: failing }, english, String).text).toBe('Health unknown');
});
