import { expect, it } from 'vitest';
import { crashOf, type Run } from '../../../../src/main/capabilities/registrar/crashes.js';
import type { ContainerExit } from '../../../../src/shared/capabilities/registrar/labels/exits.js';

const STARTED = 1_000_000;

interface Case extends Partial<Run['State']> {
  readonly restarts?: number;
  /** What the registrar recorded. */
  readonly exit?: Partial<ContainerExit>;
  readonly uptime?: number;
  readonly reason?: 'not-labelled' | 'one-off' | 'swarm-not-labelled';
  readonly agent?: string;
  readonly labels?: Record<string, string>;
}

function verdict({
  restarts = 0,
  exit,
  uptime = 2000,
  reason,
  labels = {},
  agent = 'consul01',
  ...state
}: Case): string | undefined {
  const State = { Status: 'exited', ExitCode: 137, StartedAt: new Date(STARTED).toISOString(), ...state };
  const crash = crashOf(
    { id: 'a', name: 'api', services: [], reasons: [{ code: reason ?? 'not-running' }] },
    { RestartCount: restarts, State, Config: { Labels: labels } } as Run,
    {
      startedAt: 0,
      writtenAt: STARTED + uptime,
      services: 0,
      containers: {},
      ...(exit && { exits: { a: { at: STARTED + 1000, requested: false, code: 137, streak: 1, ...exit } } }),
    },
    agent,
  );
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
