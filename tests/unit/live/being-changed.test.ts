/** An agent that is down while a change of Raftyard runs. */
import { expect, it } from 'vitest';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { Alerts, type LiveProblemCode, problem, statusOf } from '../../../src/shared/live/index.js';
import { awaitsChange, overlapsChange } from '../../../src/shared/live/rules/being-changed.js';
import type { HostHealth } from '../../../src/shared/live/survey.js';
import type { WorkSummary } from '../../../src/shared/plan/open-work/rules.js';
import { complete } from '../../../src/shared/reading.js';
import { unmetIn } from '../../../src/shared/settled/unmet.js';
import { msg } from '../../../src/shared/text/index.js';
import {
  failed,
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

const found = (code: LiveProblemCode) => problem(code, { datacenter: 'dc1', node: 'node2' }, msg`found`);

it.each<[LiveProblemCode, Partial<WorkSummary>, boolean]>([
  ['container-not-running', {}, true],
  ['not-a-voter', {}, true],
  ['resolver-down', { state: 'locked' }, false],
  ['docker-unavailable', { state: 'locked' }, false],
  ['no-leader', {}, true],
  ['no-leader', { state: 'locked' }, false],
  ['container-not-running', { state: 'stopped' }, false],
  ['container-not-running', { scope: 'node3' }, false],
  ['name-down', {}, false],
  ['service-crashed', {}, false],
])('lets the alert for %s wait for a change with %j: %s', (code, change, waits) => {
  expect(awaitsChange(found(code), clusterWith([], change))).toBe(waits);
});

it("lets only Consul's warnings wait for a run of another computer", () => {
  const waits = (code: LiveProblemCode) =>
    awaitsChange({ ...found(code), severity: 'warning' }, clusterWith([], { state: 'locked' }));
  expect([waits('container-not-running'), waits('name-down')]).toEqual([true, false]);
});

it('waits for no change once a host is lost', () => {
  const seen = withHost(clusterWith([], {}), 'node2', { login: failed('no route to host') });
  expect([awaitsChange(found('node-failed'), seen), overlapsChange(seen)]).toEqual([false, false]);
});

it.each([
  [-60_000, false],
  [500, true],
  [86_400_000, false],
])('finds that a change which ended %i ms after a reading began overlaps it: %s', (afterMs, overlaps) => {
  const seen = healthy();
  const health = complete({ changedAt: new Date(seen.startedAt + afterMs).toISOString() } as HostHealth);
  expect(overlapsChange(withSurvey(seen, { hosts: [hostSurvey('node1', { health })] }))).toBe(overlaps);
});
