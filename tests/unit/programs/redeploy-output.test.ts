/** What `redeploy` does with its command's streams, and when its caller goes. tests/integration has the cases with Docker and sshd. */
import { describe, expect, it } from 'vitest';
import { FILE, hostWith, NEXT } from './redeploy-host.js';
import type { Shell } from './stubbed-host.js';

/** Lets the command run, records its end, and then prints on both streams. */
const TURN = `${NEXT}; echo ready; next; echo run; next; echo "$line" >ended
echo 'say passes'; echo 'warn a warning'; echo "exit \${line#ended }"`;

const until = (file: string): string => `until [ -e ${file} ]; do sleep 0.05; done`;
/** A reader that leaves when the command has begun. */
const LEAVES = `{ ${until('begun')}; exec <&-; : >gone; }`;
/** Calls the program in a process group of its own, as a terminal or sshd does. */
const IN_GROUP = `setsid bash ${FILE.path} web ship`;
/** For the command, whose parent leads that group. */
const signalGroup = (signal: string): string => `kill -${signal} -$PPID`;
const REDEPLOY = `bash ${FILE.path} web ship`;

const numbers = (count: number): string =>
  Array.from({ length: count }, (_, index) => `${index + 1}\n`).join('');

/** Runs a caller's script. Its code is that of the last part of a pipeline that has failed. */
async function jobWith(tools: Shell, script: string, ship: string, docker = TURN) {
  const host = hostWith(tools, docker, ship);
  host.stub({ sleep: 'sleep "$1"' });
  host.write('/job', `#!/bin/bash\nset -o pipefail\n${script}`);
  return { host, ...(await host.run('/job')) };
}

describe('the program', () => {
  const job = jobWith.bind(undefined, 'bash');

  it('finishes the command and the turn after SIGHUP to all of its processes', async () => {
    const { code, stdout } = await job(IN_GROUP, `${signalGroup('HUP')}; echo on; exit 7`);
    expect([code, stdout]).toEqual([7, 'on\nredeploy: passes\n']);
  });

  it('keeps its lease after SIGHUP, and follows the checks after another', async () => {
    const docker = `${NEXT}; read -r a; echo run; ${until('hung-up')}; read -r a; read -r b; read -r c; echo "$a $b $c" >renewed
      next; kill -HUP 0; echo 'say passes'; echo exit 0`;
    const ship = `${signalGroup('HUP')}; : >hung-up; ${until('renewed')}`;
    const { host, code, stdout } = await job(IN_GROUP, ship, docker);
    expect([code, stdout, host.read('renewed')]).toEqual([0, 'redeploy: passes\n', 'renew renew renew\n']);
  });

  it('passes on a SIGTERM to all of its processes, as from timeout', async () => {
    const ship = `trap 'echo stopped; exit 7' TERM; ${signalGroup('TERM')}; sleep 10; echo never`;
    expect((await job(IN_GROUP, ship)).stdout).toMatch(/^stopped\n/);
  });

  it('waits for the command although its caller exports job control', async () => {
    const { code } = await job(`env SHELLOPTS=monitor ${REDEPLOY}`, 'sleep 0.3; exit 7');
    expect(code).toBe(7);
  });

  it('runs a script without a first line in bash', async () => {
    const script = `echo '[[ a ]] && exit 7' >plain; chmod +x plain; bash ${FILE.path} web ./plain`;
    expect((await job(script, '')).code).toBe(7);
  });

  /** Lets something happen once the program listens, and then offers to run the command. */
  const askAfter = (event: string): string =>
    `${NEXT}; ${event}; echo ready; next; echo run; next; echo exit 0`;
  const afterLeaving = (line: string): string => askAfter(`: >begun; ${until('gone')}; echo ${line}`);

  it.each([
    ['SIGHUP', IN_GROUP, askAfter('kill -HUP 0')],
    ['a write to a closed pipe', `${REDEPLOY} | ${LEAVES}`, afterLeaving('say a stage')],
    ['such a write without SIGPIPE', `trap '' PIPE; ${REDEPLOY} | ${LEAVES}`, afterLeaving('say a stage')],
    ['a failed write of a warning', `${REDEPLOY} 2>/dev/full`, askAfter('echo warn a warning')],
  ])('runs nothing after %s before the command', async (_event, script, docker) => {
    const { code, calls } = await job(script, '', docker);
    expect(code).toBeGreaterThan(0);
    expect(calls).not.toContain('ship');
  });

  it('runs the command in spite of an early SIGHUP under nohup', async () => {
    const { code, calls } = await job(`setsid /usr/bin/nohup ${REDEPLOY}`, '', askAfter('kill -HUP 0'));
    expect([code, calls]).toEqual([0, expect.arrayContaining(['ship'])]);
  });
});

describe.each(['bash', 'busybox'] as const)('the streams, with the tools beside %s', (tools) => {
  const job = jobWith.bind(undefined, tools);

  it.each([
    ['both streams', `${REDEPLOY} 2>&1 | ${LEAVES}`],
    ['stdout', `${REDEPLOY} 2>/dev/null | ${LEAVES}`],
    ['stderr', `${REDEPLOY} 2>&1 >/dev/null | ${LEAVES}`],
  ])('finishes the command and the turn after the loss of %s', async (_streams, script) => {
    const ship = `set -e; : >begun; ${until('gone')}; seq 50000; seq 50000 >&2; exit 7`;
    const { host, code } = await job(script, ship);
    expect([code, host.read('ended')]).toEqual([7, 'ended 7\n']);
  });

  it('ends the command and the turn with Ctrl-C, and prints the last words of the command', async () => {
    const ship = `trap 'sleep 0.3; echo canceled; trap - INT; kill -INT $$' INT
      echo begun; ${until('seen')}; ${signalGroup('INT')}; sleep 10; echo never`;
    const { host, code, stdout } = await job(`${IN_GROUP} | { read -r; : >seen; cat; }`, ship);
    expect([code, stdout, host.read('ended')]).toEqual([130, 'canceled\n', undefined]);
  });

  it('leaves the command its input, and keeps the streams apart and their bytes unchanged', async () => {
    const { code, stdout, stderr } = await job(`printf 'a\\0b' | ${REDEPLOY}`, 'cat; printf c >&2');
    expect([code, stdout, stderr]).toEqual([0, 'a\0bredeploy: passes\n', 'credeploy: a warning\n']);
  });

  it('passes on an unfinished line at once', async () => {
    const script = `${REDEPLOY} | { read -r -N 5 prompt; echo "$prompt" >seen; cat; }`;
    const { host, code } = await job(script, `printf Sure?; ${until('seen')}`);
    expect([code, host.read('seen')]).toEqual([0, 'Sure?\n']);
  });

  it('keeps the order of streams that have one destination', async () => {
    const ship = 'for one in $(seq 1 2 400); do echo $one; echo $((one + 1)) >&2; done';
    const { stdout } = await job(`${REDEPLOY} 2>&1`, ship);
    expect(stdout).toBe(`${numbers(400)}redeploy: passes\nredeploy: a warning\n`);
  });

  it('has printed everything for a slow reader when it exits', async () => {
    const script = `{ ${REDEPLOY}; echo next; } | { ${until('ended')}; sleep 0.5; cat; }`;
    const { stdout } = await job(script, 'seq 18000');
    expect(stdout).toBe(`${numbers(18_000)}redeploy: passes\nnext\n`);
  });

  it('waits for no background child, whose later output still arrives', async () => {
    const docker = `${TURN}; cat >/dev/null; : >disconnected`;
    const ship = `{ ${until('disconnected')}; echo late; } 2>/dev/null &`;
    const script = `{ ${REDEPLOY}; echo "exited with $?"; } 2>/dev/null | cat`;
    const { stdout, calls } = await job(script, ship, docker);
    expect(calls.filter((call) => call.startsWith('sleep')).length).toBeLessThan(100);
    expect(stdout.split('\n').sort()).toEqual(['', 'exited with 0', 'late', 'redeploy: passes']);
  });

  it('closes a stream that a background child does not keep', async () => {
    const { code, stdout } = await job(`${REDEPLOY} | cat`, 'sleep 600 >/dev/null &');
    expect([code, stdout]).toEqual([0, 'redeploy: passes\n']);
  });

  it('works without stderr', async () => {
    const { code, stdout } = await job(`${REDEPLOY} 2>&-`, 'echo shipped');
    expect([code, stdout]).toEqual([0, 'shipped\nredeploy: passes\n']);
  });
});
