/** A redeploy leaves one event. */
import { expect, it } from 'vitest';
import { eventMessage } from '../../../../src/renderer/ui/events.js';
import type { LiveEvent, ObservedCheck } from '../../../../src/shared/live/index.js';
import { RedeployEvents } from '../../../../src/shared/live/redeploy-events.js';
import type { HostSurvey } from '../../../../src/shared/live/survey.js';
import { complete, unavailable } from '../../../../src/shared/reading.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { claimId } from '../../../../src/shared/values/claims.js';
import { healthy, hostSurvey, withReadings, withSurvey } from '../../live/fixture.js';

const check = (serviceId: string, status: ObservedCheck['status'], output = ''): ObservedCheck => ({
  node: 'node2',
  id: `check-${serviceId}`,
  name: 'check',
  service: 'web',
  serviceId,
  status,
  output,
});
const claim = (phase: string) => check(claimId('0123456789abcdef', 0), 'passing', phase);
const [WAITING, TURN, FAILED] = [claim('waiting'), claim('turn'), claim('failed')];
const CRITICAL = check('web-1', 'critical');
const NODE_DOWN = { ...check('', 'critical'), id: 'serfHealth', service: '' };

type Host = (at: number) => Partial<HostSurvey>;

/** @param containers the tag and the start of each */
const running =
  (...containers: [tag: string, startedAt: number][]): Host =>
  (at) => ({
    failedContainers: complete([], at),
    startedInstances: containers.map(([tag, startedAt]) => ({
      id: 'web-1',
      service: 'web',
      at: startedAt,
      image: `registry.example:5000/web:${tag}`,
    })),
  });
const [OLD, NEW, NOTHING] = [running(['1.4.0', 1]), running(['1.5.0', 2]), running()];
const UNREAD: Host = (at) => ({ failedContainers: unavailable({ cause: 'failed', reason: 'timeout' }, at) });
const CRASHED: Host = (at) => {
  const container = { id: 'b', name: 'web-1', services: ['web'], instances: [], message: msg`crash` };
  const image = 'registry.example:5000/web:1.5.0';
  return { failedContainers: complete([{ ...container, image, kind: 'crash' }], at), startedInstances: [] };
};

/** A list is a reading of the checks, and a function a reading of the host. */
type Step = ObservedCheck[] | Host;

const STEP_MS = 10_000;

function watch(steps: readonly Step[]) {
  const redeploys = new RedeployEvents();
  let [seen, now] = [healthy(), Date.now()];
  const events = steps.flatMap((step) => {
    now += STEP_MS;
    seen = Array.isArray(step)
      ? withReadings(seen, { checks: complete(step, now) })
      : withSurvey(seen, { hosts: [hostSurvey('node2', step(now))] });
    return redeploys.next(seen, now);
  });
  const hides = (kind: LiveEvent['kind'], more: Partial<LiveEvent> = { node: 'node2' }): boolean =>
    redeploys.isStep({ at: '', datacenter: 'dc1', service: 'web', kind, ...more }, now);
  return { texts: events.map((event) => english(eventMessage(event))), hides };
}

const CHANGE = 'web 1.4.0 → 1.5.0 on node2';
const FAILURE = 'The redeploy of web on node2 failed';

// biome-ignore format: one case per line
it.each<[string, Step[], string[]]>([
  ['a new version', [OLD, [WAITING], [TURN], OLD, NOTHING, NEW, [], NEW, NEW], [CHANGE]],
  ['a version whose claim was missed', [OLD, NOTHING, NEW, NEW], [CHANGE]],
  ['a version that starts beside the old one', [OLD, running(['1.4.0', 1], ['1.5.0', 2]), NEW], [CHANGE]],
  ['the same tag', [OLD, [TURN], [], running(['1.4.0', 2])], ['web was redeployed on node2, and runs 1.4.0']],
  ['an old image that was first read during the turn', [[TURN], OLD, [], NEW], [CHANGE]],
  ['an unknown old image', [[TURN], NEW, [], NEW], ['web was redeployed on node2, and runs 1.5.0']],
  ['an unknown new image', [OLD, [TURN], [], UNREAD, NEW], ['The redeploy of web on node2 ended; its image could not be read']],
  ['a command without effect', [OLD, [TURN], [], OLD], ['The redeploy of web on node2 ended without a new container']],
  ['a failed command', [OLD, [TURN], [FAILED], OLD, [FAILED], [], OLD], [FAILURE]],
  ['a failure whose claim was missed', [OLD, [TURN], [CRITICAL], NEW, NEW], [`${FAILURE}: 1.4.0 → 1.5.0`]],
  ['a crash', [OLD, [TURN], CRASHED, [], CRASHED], [`${FAILURE}: 1.4.0 → 1.5.0`]],
  ['a lost host', [OLD, [TURN], [TURN, NODE_DOWN], [TURN, NODE_DOWN], [TURN, NODE_DOWN]], [FAILURE]],
  ['nothing for a host that only waited', [OLD, [WAITING], [], OLD], []],
  ['nothing for a service that the host lacks', [NOTHING, [TURN], [], NOTHING], []],
  ['nothing for a restart', [OLD, NOTHING, running(['1.4.0', 2])], []],
])('records %s', (_, steps, expected) => {
  expect(watch(steps).texts).toEqual(expected);
});

it('hides its own steps, but no failure elsewhere or after its success', () => {
  const during = watch([OLD, [TURN]]).hides;
  expect([during('check-critical'), during('check-passing'), during('name-gone', {})]).toEqual([
    true,
    true,
    true,
  ]);
  expect([during('check-critical', { node: 'node1' }), during('node-failed')]).toEqual([false, false]);
  const after = watch([OLD, [TURN], [], NEW]).hides;
  expect([after('check-passing'), after('service-crashed')]).toEqual([true, false]);
});
