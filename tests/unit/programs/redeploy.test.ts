/** The shell part of `redeploy`, against a stub that plays the registrar. */
import { hostname } from 'node:os';
import { expect, it } from 'vitest';
import { REDEPLOY_MARK } from '../../../src/shared/capabilities/registrar/desired/redeploy.js';
import { FILE, hostWith, NEXT, RUNS } from './redeploy-host.js';

const RELAY =
  'docker exec -i raftyard-registrar-0123abcd node --max-semi-space-size=1 --no-opt /opt/consul/.raftyard/registrar/config/registrar.cjs /opt/consul/.raftyard/registrar/config/settings.json redeploy';

async function redeploy(args: readonly string[], docker = RUNS, ship = '') {
  const host = hostWith('bash', docker, ship);
  return { host, ...(await host.run(FILE.path, args)) };
}

it('has the line by which Raftyard recognizes it', () => {
  expect(FILE.content).toMatch(new RegExp(REDEPLOY_MARK, 'm'));
});

it.each([
  ['web ship a', 'web', 'ship a'],
  ['--wait 3 --last web,api ship --wait 4 --help', '--wait=3 --last web,api', 'ship --wait 4 --help'],
  ['web --timeout=9 -- ship -- a', 'web --timeout=9', 'ship -- a'],
  ['-- web ship', 'web', 'ship'],
])('gives the registrar only its own part of "%s"', async (line, request, command) => {
  const { code, stdout, calls } = await redeploy(line.split(' '));
  expect([code, stdout, calls]).toEqual([0, 'redeploy: a stage\n', [`${RELAY} ${request}`, command]]);
});

it('leaves the command its arguments, environment and open files', async () => {
  const report = `printf '[%s]' "$@"; echo; env | grep -i raftyard_; for one in $(seq 3 70); do [ ! -e /dev/fd/$one ] || readlink /dev/fd/$one; done | grep pipe; exit 7`;
  const { code, stdout } = await redeploy(['web', 'ship', 'a  b', '', '$(x) *'], RUNS, report);
  expect([code, stdout]).toEqual([7, 'redeploy: a stage\n[a  b][][$(x) *]\n']);
  expect(FILE.content).not.toContain('PATH=');
});

it('renews its lease while the command runs', async () => {
  const docker = `echo run; read -r a; read -r b; echo "$a $b" >"$ROOT/renewed"; ${NEXT}; next; echo exit 0`;
  const { host, code } = await redeploy(
    ['web', 'ship'],
    docker,
    'until [ -s "$ROOT/renewed" ]; do sleep 0.1; done',
  );
  expect([code, host.read('renewed')]).toEqual([0, 'renew renew\n']);
});

it('tells its process, and that of its command only to a registrar that asks', async () => {
  const docker = (run: string) =>
    `${NEXT}; echo ready; next; echo "say $line"; echo ${run}; next; echo "say $line"; echo exit 0`;
  const ship = 'echo "$PPID $$" >"$ROOT/pids"';
  const asked = await redeploy(['web', 'ship'], docker('run tell-pid'), ship);
  const [program, command] = asked.host.read('pids')?.trim().split(' ') ?? [];
  expect(asked.stdout).toBe(`redeploy: ready ${program} ${hostname()}\nredeploy: started ${command}\n`);
  expect((await redeploy(['web', 'ship'], docker('run'), ship)).stdout).toMatch(/\nredeploy: ended 0\n$/);
});

it.each([
  ['the program alone finishes the turn', 'kill $PPID; sleep 0.3; exit 7', 7],
  ['the command ends it', 'kill $$; exit 7', 143],
])('after SIGTERM to %s', async (_title, ship, code) => {
  expect((await redeploy(['web', 'ship'], RUNS, ship)).code).toBe(code);
});

it('ends with SIGTERM once its command has ended', async () => {
  const docker = `${NEXT}; echo run; next; kill "$(cat "$ROOT/pid")"; sleep 5; echo exit 0`;
  expect((await redeploy(['web', 'ship'], docker, 'echo $PPID >"$ROOT/pid"')).code).toBeNull();
});

it.each([
  ['Docker refuses', 'echo denied >&2; exit 1', 'the command was not run', 1],
  [
    'the registrar refuses',
    "echo 'warn It is the last one.'; echo exit 1",
    'redeploy: It is the last one.',
    1,
  ],
  ['Docker reports on its standard output', 'echo OCI runtime exec failed', 'OCI runtime exec failed', 1],
  ['the registrar stops during the command', 'echo run', 'the result is unknown', 2],
])('exits with 1 if %s', async (_title, docker, text, count) => {
  const { code, stderr, calls } = await redeploy(['web', 'ship'], docker);
  expect([code, stderr, calls.length]).toEqual([1, expect.stringContaining(text), count]);
});

it.each([[[]], [['web']], [['web', '--wait']], [['web', 'missing']], [['docker', 'compose', 'up']]])(
  'asks the registrar nothing for %j',
  async (args) => {
    expect(await redeploy(args)).toMatchObject({ code: 2, stdout: '', calls: [] });
  },
);

it('shows a log, and stops and removes containers without their volumes, before it is ready', async () => {
  const docker = `[ "$1" = exec ] || { echo "from $1"; exit; }
    ${NEXT}; echo log a1; echo remove a1 b2; echo ready; next; echo exit 1`;
  const { stdout, stderr, calls } = await redeploy(['--start-first', 'web', 'ship'], docker);
  expect([stdout, stderr]).toEqual(['', 'from logs\n']);
  expect(calls).toEqual([
    `${RELAY} --start-first web`,
    'docker logs --tail 20 -- a1',
    'docker stop -- a1 b2',
    'docker rm -- a1 b2',
  ]);
});

it('shows its help without Docker', async () => {
  expect(await redeploy(['--help'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('--last'),
    calls: [],
  });
});
