/** An agent that is down while a change of Raftyard runs. */
import { expect, it } from 'vitest';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { Alerts, statusOf } from '../../../src/shared/live/index.js';
import type { WorkSummary } from '../../../src/shared/plan/open-work/rules.js';
import { complete } from '../../../src/shared/reading.js';
import { unmetIn } from '../../../src/shared/settled/unmet.js';
import {
  healthy,
  hostSurvey,
  leaderAt,
  liveStateOf,
  onAllServers,
  withHost,
  withLeader,
  withSurvey,
} from './fixture.js';

/** Returns a cluster in which these agents' containers have stopped. */
function clusterWith(stopped: readonly string[], change: Partial<WorkSummary>): Evidence {
  const seen = stopped.reduce<Evidence>(
    (all, node) => withHost(all, node, { container: complete({ state: 'exited' }) }),
    healthy(),
  );
  const at = new Date(seen.startedAt).toISOString();
  const work = complete<WorkSummary[]>([
    { run: 'r', operation: 'restart', who: 'ann', at, state: 'running', ...change },
  ]);
  return withSurvey(seen, { hosts: [hostSurvey('node1', { work })] });
}

const stateWith = (...given: Parameters<typeof clusterWith>) => liveStateOf(clusterWith(...given));

it.each<[string, string[], Partial<WorkSummary>, boolean]>([
  ['one server in a rolling restart', ['node2'], {}, true],
  ['one server in a restart from another computer', ['node2'], { state: 'locked' }, true],
  ['two servers', ['node2', 'node3'], {}, false],
  ['a server that the change leaves alone', ['node2'], { scope: 'node3' }, false],
  ['a server after the restart was killed', ['node2'], { state: 'stopped' }, false],
  ['a server while another agent is stopped on purpose', ['node2'], { operation: 'stop' }, false],
  ['a server during a change of keys', ['node2'], { operation: 'keys' }, false],
])('judges %s', (_, stopped, change, isExcused) => {
  const { healthy, problems, warnings } = statusOf(stateWith(stopped, change));
  expect(healthy).toBe(isExcused);
  expect(isExcused ? warnings : problems).toContainEqual(
    expect.objectContaining({ code: 'container-not-running', node: 'node2' }),
  );
});

it('tells a watcher of the problem if the agent stays down after the change', () => {
  const alerts = new Alerts();
  const states = ['running', 'running', 'stopped', 'stopped', 'stopped'] as const;
  const told = states.flatMap(
    (state, index) => alerts.next(stateWith(['node2'], { state }), index * 5000, () => [])?.began ?? [],
  );
  expect(told.flatMap(({ code, severity }) => (code === 'container-not-running' ? severity : []))).toEqual([
    'warning',
    'error',
  ]);
});

it('still makes the change itself wait for the agent', () => {
  const unmet = unmetIn(clusterWith(['node2'], {}));
  expect(unmet).toContainEqual(expect.objectContaining({ node: 'node2', lasts: true }));
});

it.each([
  ['running', 'warning'],
  ['stopped', 'error'],
] as const)('judges servers that name different leaders, with a restart that is %s', (state, severity) => {
  const seen = onAllServers(clusterWith([], { state }), (view) =>
    withLeader(view, leaderAt(view.node === 'node1' ? 'node1' : 'node2'), 1500),
  );
  expect(liveStateOf(seen).problems).toContainEqual(
    expect.objectContaining({ code: 'leader-disputed', severity }),
  );
});

it('excuses nothing for a diagnosis', () => {
  expect(statusOf(liveStateOf({ ...clusterWith(['node2'], {}), showsRestarts: true })).healthy).toBe(false);
});
