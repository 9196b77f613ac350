/** The state of a container, where the live state and the list of its host's containers may differ in age. */
import { describe, expect, it } from 'vitest';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { statusLines } from '../../../src/main/features/status/cli/print.js';
import type { ListedContainer } from '../../../src/shared/capabilities/registrar/live/containers.js';
import { knownCrashesAt } from '../../../src/shared/capabilities/registrar/live/crashes.js';
import { stateText } from '../../../src/shared/capabilities/registrar/live/state-text.js';
import {
  crashCount,
  workloadsIn,
  workloadsOf,
} from '../../../src/shared/capabilities/registrar/live/workloads.js';
import { type LiveState, problem } from '../../../src/shared/live/index.js';
import { statusOf } from '../../../src/shared/live/status.js';
import type { HostSurvey } from '../../../src/shared/live/survey.js';
import { complete } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import type { Mute } from '../../../src/shared/values/mutes.js';
import { healthy, hostSurvey, liveStateOf, withReadings, withSurvey } from './fixture.js';

const PLACE = { datacenter: 'dc1', node: 'node1' };
const INSTANCE = {
  service: 'mailer',
  id: 'mailer-1',
  node: 'node1',
  address: '192.0.2.1',
  port: 80,
  tags: [],
};
const CHECK = { ...INSTANCE, name: 'http', status: 'passing', output: 'ok', serviceId: INSTANCE.id } as const;

function live(found: Partial<HostSurvey>, isRegistered = false, mutes: Mute[] = []): LiveState {
  const seen = withReadings(healthy(), {
    instances: complete(isRegistered ? [INSTANCE] : []),
    checks: complete([{ ...CHECK, ...(!isRegistered && { id: 'serfHealth', service: '', serviceId: '' }) }]),
  });
  return liveStateOf(withSurvey({ ...seen, mutes }, { hosts: [hostSurvey('node1', found)] }));
}

const CRASH = { id: 'a', name: 'shop-mailer-1', exitCode: 1 };
const mailerCrashed = (endedAt: number, mutes: Mute[] = []): LiveState =>
  live(
    {
      failedContainers: complete([
        {
          ...CRASH,
          endedAt,
          kind: 'crash',
          message: msg`crashed`,
          services: ['mailer'],
          instances: [INSTANCE.id],
        },
      ]),
    },
    false,
    mutes,
  );
const QUIET = live({});
const PASSES = live({}, true);
const CRASHED = mailerCrashed(1000);
const WORKER_CRASHED = live({
  crashedWorkers: [{ ...PLACE, ...CRASH, group: 'shop-mailer', state: 'down', endedAt: 1000 }],
});

const container = (more: Partial<ListedContainer>): ListedContainer => ({
  ...{ id: 'a', name: 'shop-mailer-1', project: 'shop', composeService: 'mailer', image: 'mailer:1' },
  ...{ state: 'running', services: [], refused: false },
  ...more,
});
const FAILED = { state: 'exited', exitCode: 1, crash: { cause: 'failed', exitCode: 1 } } as const;
const defines = [{ id: INSTANCE.id, name: 'mailer' }];
const SERVING = container({ services: [{ ...INSTANCE, name: 'mailer', status: 'passing', checkCount: 1 }] });
const DEAD = container({ ...FAILED, defines });
const STOPPED = container({ state: 'exited', exitCode: 143, defines });

/** @param atRead the live state when the containers were read */
const listingOf = (listed: readonly ListedContainer[], atRead: LiveState) => ({
  ...{ ...PLACE, host: 'host-node1', registrar: 'running' as const, stale: [] },
  containers: listed,
  knownCrashes: knownCrashesAt(atRead, PLACE),
});

const shown = (liveState: LiveState, listing?: Parameters<typeof workloadsOf>[0]['listing']): string[] =>
  workloadsOf({ ...PLACE, liveState, declared: [], listing }).map(
    (workload) =>
      `${workload.name} ${english(stateText(workload))}${workload.listed?.crash ? ', listed' : ''}`,
  );

it('an instance that a redeploy has withdrawn is not unknown until the next listing', () => {
  const claim = problem('service-redeploying', { ...PLACE, service: 'mailer' }, msg`redeploying`);
  expect(shown({ ...QUIET, problems: [claim] }, listingOf([SERVING], PASSES))).toEqual([
    'mailer Redeploying',
  ]);
  expect(shown(QUIET, listingOf([SERVING], PASSES))).toEqual(['mailer Unknown']);
});

it.each([
  ['passing', 'Passing'],
  ['critical', 'Critical'],
  ['unknown', 'Running'],
] as const)('without a server, an instance that its own agent calls %s is %s', (status, text) => {
  const listed = container({ services: [{ ...INSTANCE, name: 'mailer', status, checkCount: 1 }] });
  const problems = [problem('stale', { datacenter: 'dc1' }, msg`no server responds`)];
  // The window has the catalog only if it was open before the outage.
  for (const before of [PASSES, QUIET]) {
    const sources = { ...PLACE, liveState: { ...before, problems }, declared: [], isOutdated: true };
    const workloads = workloadsOf({ ...sources, listing: listingOf([listed], before) });
    expect(workloads.map((one) => english(stateText(one)))).toEqual([text]);
  }
});

describe('the newer reading wins', () => {
  it.each<[string, LiveState, ListedContainer[], LiveState, string[], number]>([
    ['both have the crash', CRASHED, [DEAD], CRASHED, ['mailer Crashed, listed'], 1],
    ['it crashed after the listing', PASSES, [SERVING], CRASHED, ['mailer Crashed'], 1],
    ['only the listing has the crash yet', QUIET, [DEAD], QUIET, ['mailer Crashed, listed'], 1],
    ['it was started after the listing', CRASHED, [DEAD], PASSES, ['mailer Passing'], 0],
    ['it was started, and is not registered yet', CRASHED, [DEAD], QUIET, ['mailer Unknown'], 0],
    ['Docker restarted it before the live state knew', QUIET, [DEAD], PASSES, ['mailer Passing'], 0],
    ['it was started before the listing', CRASHED, [SERVING], CRASHED, ['mailer Unknown'], 0],
    ['it crashed again after that', CRASHED, [SERVING], mailerCrashed(2000), ['mailer Crashed'], 1],
    ['it was removed before the listing', CRASHED, [], CRASHED, [], 0],
    ['it was stopped', QUIET, [STOPPED], QUIET, ['mailer Stopped (code 143)'], 0],
    ['it was stopped, and started after the listing', QUIET, [STOPPED], PASSES, ['mailer Passing'], 0],
    [
      'a worker crashed after the listing',
      QUIET,
      [container({})],
      WORKER_CRASHED,
      ['shop-mailer Crashed'],
      1,
    ],
    [
      'a worker was started before it',
      WORKER_CRASHED,
      [container({})],
      WORKER_CRASHED,
      ['shop-mailer Running'],
      0,
    ],
    ['a worker was started after it', WORKER_CRASHED, [container(FAILED)], QUIET, ['shop-mailer Unknown'], 0],
  ])('%s', (_, atRead, listed, now, states, count) => {
    const listing = listingOf(listed, atRead);
    expect([shown(now, listing), crashCount(now, [listing])]).toEqual([states, count]);
  });

  it('but a catalog that no registrar maintains does not end a crash', () => {
    expect(shown(PASSES, { ...listingOf([DEAD], PASSES), registrar: 'stopped' })).toContain(
      'mailer Crashed, listed',
    );
  });
});

it('knows a crashed worker without a listing, and gives the status only a note', () => {
  expect([shown(WORKER_CRASHED), crashCount(WORKER_CRASHED, [])]).toEqual([['shop-mailer Crashed'], 1]);
  expect(statusOf(WORKER_CRASHED)).toMatchObject({ ...statusOf(QUIET), notes: [{ code: 'worker-failed' }] });
});

it('names a crashed worker in the title of the status', () => {
  const titleOf = (state: LiveState) => statusLines(statusOf(state), styleIn('en', false))[0];
  expect(titleOf(QUIET)).toMatch(/: Consul is healthy$/);
  expect(titleOf(WORKER_CRASHED)).toMatch(/: 1 container failed · Consul is healthy$/);
});

const WORKER = { ...PLACE, ...CRASH, group: 'shop-mailer', state: 'down' } as const;
const UNHEALTHY = { crashedWorkers: [{ ...WORKER, state: 'unhealthy' as const }] };
const RECENT = { recentCrash: { endedAt: 1000, exitCode: 1, restarts: 2 } };
const MUTES_WORKER = [{ code: 'worker-failed', service: 'shop-mailer' }];

it.each<[string, LiveState, ListedContainer | undefined, string, number]>([
  ['an unhealthy worker', QUIET, container({ unhealthy: true }), 'shop-mailer Unhealthy', 1],
  ['one that is not listed', live(UNHEALTHY), undefined, 'shop-mailer Unhealthy', 1],
  [
    'a muted one',
    live(UNHEALTHY, false, MUTES_WORKER),
    container({ unhealthy: true }),
    'shop-mailer Muted',
    0,
  ],
  ['a restarted worker', QUIET, container(RECENT), 'shop-mailer Restarted', 0],
  ['a restarted service', PASSES, { ...SERVING, ...RECENT }, 'mailer Restarted', 0],
  [
    'a muted crash of a worker',
    live({ crashedWorkers: [WORKER] }, false, MUTES_WORKER),
    undefined,
    'shop-mailer Muted',
    0,
  ],
  [
    'a muted crash of a service',
    mailerCrashed(1000, [{ service: 'mailer', state: 'down' }]),
    DEAD,
    'mailer Muted, listed',
    0,
  ],
])('shows and counts %s', (_, now, listed, state, count) => {
  const listings = listed ? [listingOf([listed], now)] : [];
  expect([shown(now, listings[0]), crashCount(now, listings)]).toEqual([[state], count]);
});

it.each<[ListedContainer, string]>([
  [container({}), 'Running'],
  [container({ state: 'paused' }), 'Paused'],
  [container({ state: 'created' }), 'Not running'],
  [container({ state: 'exited', exitCode: 137 }), 'Stopped (code 137)'],
  [container(FAILED), 'Crashed'],
  [container({ state: 'restarting', crash: { cause: 'restart-loop', exitCode: 1 } }), 'Restarting'],
  [container({ ...FAILED, defines, crash: { cause: 'unknown', exitCode: 255 } }), 'Exited'],
])('gives the CLI and the window one state (%#)', (listed, state) => {
  const inWindow = workloadsOf({
    ...PLACE,
    liveState: QUIET,
    declared: [],
    listing: listingOf([listed], QUIET),
  });
  expect([...workloadsIn(listed), ...inWindow].map(stateText).map((text) => english(text))).toEqual([
    state,
    state,
  ]);
});
