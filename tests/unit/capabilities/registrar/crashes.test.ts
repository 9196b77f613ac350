import { expect, it } from 'vitest';
import {
  composeNames,
  failureOf,
  listedFailure,
  type Run,
  staysDown,
} from '../../../../src/main/capabilities/registrar/crashes.js';
import { listed } from '../../../../src/main/capabilities/registrar/listing.js';
import type { ContainerExit } from '../../../../src/shared/capabilities/registrar/labels/exits.js';
import { remarksOf } from '../../../../src/shared/capabilities/registrar/live/remarks.js';
import { workloadsIn } from '../../../../src/shared/capabilities/registrar/live/workloads.js';
import { english } from '../../../../src/shared/text/index.js';

const STARTED = 1_000_000;

interface Case extends Partial<Run['State']> {
  readonly restarts?: number;
  /** What the registrar recorded. */
  readonly exit?: Partial<ContainerExit>;
  readonly uptime?: number;
  readonly reason?: 'not-labelled' | 'one-off' | 'swarm-not-labelled';
  readonly agent?: string;
  readonly labels?: Record<string, string>;
  readonly more?: Partial<Run>;
}

function readingsOf({
  restarts = 0,
  exit,
  uptime = 2000,
  reason,
  labels = {},
  agent = 'consul01',
  more,
  ...state
}: Case) {
  const State = { Status: 'exited', ExitCode: 137, StartedAt: new Date(STARTED).toISOString(), ...state };
  return [
    { id: 'a', name: 'api', services: [], reasons: [{ code: reason ?? 'not-running' }] },
    { RestartCount: restarts, State, Config: { Labels: labels }, ...more } as Run,
    {
      startedAt: 0,
      writtenAt: STARTED + uptime,
      services: 0,
      containers: {},
      ...(exit && { exits: { a: { at: STARTED + 1000, requested: false, code: 137, streak: 1, ...exit } } }),
    },
    agent,
  ] as const;
}

function verdict(given: Case): string | undefined {
  const [mapping, run, status, agent] = readingsOf(given);
  const failure = failureOf(mapping, run, { status, agent, inspected: [] });
  const crash = failure && listedFailure(failure).crash;
  return crash && `${crash.cause} ${crash.error ?? crash.exitCode}`;
}

const NO_ADDRESS = `endpoint api (${'0a'.repeat(32)}): bind:\ncannot assign requested address\u001b[2J`;
const NOT_STARTED = 'start-failed endpoint api: bind: cannot assign requested address';

const BETWEEN = { Status: 'running', ExitCode: 0, restarts: 3, exit: { at: STARTED - 1, streak: 3 } };

it.each<[string, Case, string | undefined]>([
  ['exited unasked', { exit: {} }, 'failed 137'],
  ['ran out of memory unseen', { OOMKilled: true }, 'out-of-memory 137'],
  ['loops under an earlier registrar', { Status: 'restarting', restarts: 3 }, 'restart-loop 137'],
  ['runs between two crashes', BETWEEN, 'restart-loop 137'],
  ['has left its loop', { ...BETWEEN, uptime: 60_000 }, undefined],
  ['was started by hand after a loop', { ...BETWEEN, restarts: 0 }, undefined],
  ['was restarted once', { ...BETWEEN, exit: { streak: 1 } }, undefined],
  ['ended in a power cut', { ExitCode: 255 }, 'unknown 255'],
  ['was stopped only in an earlier run', { exit: { at: 1, requested: true } }, 'unknown 137'],
  ['was stopped', { exit: { requested: true } }, undefined],
  ['was stopped after a child ran out of memory', { OOMKilled: true, exit: { requested: true } }, undefined],
  ['obeyed SIGTERM unseen', { ExitCode: 143 }, undefined],
  ['has finished', { ExitCode: 0, exit: { code: 0 } }, undefined],
  ['is being removed', { Status: 'removing', exit: {} }, undefined],
  [
    'failed to start after a reboot',
    { Error: NO_ADDRESS, ExitCode: 0, exit: { requested: true } },
    NOT_STARTED,
  ],
  ['failed its first start', { Status: 'created', Error: NO_ADDRESS, ExitCode: 128 }, NOT_STARTED],
  ['was only created', { Status: 'created', Error: '', ExitCode: 0 }, undefined],
  ['is a job of Compose', { reason: 'one-off', exit: {} }, undefined],
])('judges a container that %s', (_, given, expected) => {
  expect(verdict(given)).toBe(expected);
});

it.each<[string, Case, string | undefined]>([
  ['exited unasked', { ExitCode: 1, exit: { code: 1 } }, 'failed 1'],
  ['failed to start', { Error: NO_ADDRESS }, NOT_STARTED],
  ['ran out of memory', { OOMKilled: true }, 'out-of-memory 137'],
  ['keeps restarting', { Status: 'restarting', restarts: 3 }, 'restart-loop 137'],
  ['runs between two crashes', BETWEEN, 'restart-loop 137'],
  ['is restarted before its exit is recorded', { Status: 'restarting', restarts: 1 }, 'failed 137'],
  ['exited unseen', { ExitCode: 1 }, undefined],
  ['ended in a power cut', { ExitCode: 255 }, undefined],
  ['was killed by `docker stop`', { exit: { requested: true } }, undefined],
  ['obeyed a SIGTERM that Docker did not send', { ExitCode: 143, exit: { code: 143 } }, undefined],
  ['has finished', { ExitCode: 0, exit: { code: 0 } }, undefined],
  ['is a job of Compose', { labels: { 'com.docker.compose.oneoff': 'True' }, exit: {} }, undefined],
  ['is Raftyard’s', { labels: { 'raftyard.cluster': 'a' }, exit: {} }, undefined],
  ['is an agent of another tool', { agent: 'api', exit: {} }, undefined],
  ['is a task of Swarm', { reason: 'swarm-not-labelled', exit: {} }, undefined],
])('needs proof for a container without a label that %s', (_, given, expected) => {
  expect(verdict({ reason: 'not-labelled', ...given })).toBe(expected);
});

/** Returns a container without a label as it is listed. */
function worker(given: Case) {
  const [mapping, run, status, agent] = readingsOf({ reason: 'not-labelled', ...given });
  const judged = {
    ...composeNames(run),
    failure: failureOf(mapping, run, { status, agent, inspected: [] }),
    ...(staysDown(mapping, run, agent) && { noRestartPolicy: true as const }),
  };
  return listed({ ...mapping, ...judged, image: 'api', state: run.State.Status }, undefined, status);
}

const HOUR = 3_600_000;
const RUNS = { Status: 'running', Running: true, ExitCode: 0 };
const RESTARTED = { ...RUNS, restarts: 200, exit: { at: STARTED - 100, code: 1 } };
const healthOf = (Status: string) => ({ ...RUNS, Health: { Status, FailingStreak: 0, Log: [] } });
const TYPO = { ExitCode: 127, exit: { code: 127 } };
const OF_IMAGE = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'web' };
const OF_COMPOSE = { ...OF_IMAGE, 'com.docker.compose.oneoff': 'False' };

it.each<[string, Case, string]>([
  ['fails its HEALTHCHECK', healthOf('unhealthy'), 'api unhealthy'],
  ['waits for its HEALTHCHECK', healthOf('starting'), 'api running'],
  [
    'was stopped, which Docker calls unhealthy',
    { ...healthOf('unhealthy'), Status: 'exited' },
    'api stopped',
  ],
  ['is unhealthy after a crash', { ...RESTARTED, ...healthOf('unhealthy') }, 'api unhealthy'],
  ['has just crashed, as it does every 310 seconds', RESTARTED, 'api restarted'],
  ['crashed almost an hour ago', { ...RESTARTED, uptime: HOUR - 1000 }, 'api restarted'],
  ['crashed an hour ago', { ...RESTARTED, uptime: HOUR }, 'api running'],
  ['was started by hand after a crash', { ...RESTARTED, restarts: 0 }, 'api restarted'],
  ['was restarted on request', { ...RUNS, exit: { requested: true } }, 'api running'],
  ['loops', BETWEEN, 'api crashed'],
  ['has run for a minute of its loop', { ...BETWEEN, uptime: 60_000 }, 'api restarted'],
  ['restarts by design', { ...RESTARTED, exit: { code: 0, streak: 0 } }, 'api running'],
  ['is an interactive shell', { ...TYPO, more: { Config: { StdinOnce: true } } }, 'api stopped'],
  [
    'is a detached shell',
    { ...TYPO, more: { Path: '/bin/bash', Config: { OpenStdin: true } } },
    'api stopped',
  ],
  [
    'is a program with a terminal',
    { ...TYPO, more: { Path: 'node', Config: { OpenStdin: true } } },
    'api crashed',
  ],
  ['was started by Compose', { ...RUNS, labels: OF_COMPOSE }, 'shop-web running'],
  ['has only the labels of an image that Compose built', { ...RUNS, labels: OF_IMAGE }, 'api running'],
])('gives a row and a state to a container that %s', (_, given, expected) => {
  expect(workloadsIn(worker(given)).map(({ name, state }) => `${name} ${state}`)).toEqual([expected]);
});

it.each<[Case, string]>([
  [RESTARTED, 'api crashed at 1970-01-01 00:16 UTC with exit code 1, and Docker has restarted it 200 times.'],
  [BETWEEN, 'api keeps restarting (exit code 137).'],
])('advises only the log of a container that Docker restarts (%#)', (given, fault) => {
  expect(english(worker(given).reason ?? '')).toBe(`${fault} See \`docker logs api\` on the host.`);
});

it.each<[string, Case, number]>([
  ['has no restart policy', { more: { HostConfig: { RestartPolicy: { Name: 'no' } } } }, 1],
  ['has one', { more: { HostConfig: { RestartPolicy: { Name: 'unless-stopped' } } } }, 0],
  ['is removed when it ends', { more: { HostConfig: { AutoRemove: true } } }, 0],
  ['has ended', { Status: 'exited', Running: false }, 0],
  ['is no service', { labels: {} }, 0],
])('says whether a container that %s stays down after a reboot', (_, given, count) => {
  expect(remarksOf(worker({ ...RUNS, labels: OF_COMPOSE, ...given }))).toHaveLength(count);
});

it('does not call a container restarted that crashed after its inspection', () => {
  const running = { ...RUNS, FinishedAt: '0001-01-01T00:00:00Z' };
  expect(worker({ ...running, exit: { at: STARTED + 1 } }).recentCrash).toBeUndefined();
  expect(worker(RESTARTED).recentCrash).toBeDefined();
});
