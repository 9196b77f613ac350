/** `redeploy` on a real terminal, which `script` provides, and in the job of an interactive shell. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, symlinkSync } from 'node:fs';
import { describe, type ExpectStatic, it, type TestContext } from 'vitest';
import { FILE, hostWith, NEXT } from './redeploy-host.js';
import { POSIX_SHELLS, type Shell } from './stubbed-host.js';

const TURN = `${NEXT}; echo ready; next; echo run; next; echo "$line" >ended
echo 'say passes'; echo "exit \${line#ended }"`;

const [CTRL_C, CTRL_Q, CTRL_S, CTRL_Z] = ['\x03', '\x11', '\x13', '\x1a'];
const MEGABYTE = 'seq 170000';
const PATIENCE = { timeout: 40_000 };

const until = (file: string): string => `until [ -e ${file} ]; do sleep 0.05; done`;
const BEGIN = `: >begun; ${until('go')}`;

interface Typed {
  /** The text of a script for `sh`. */
  readonly ship: string;
  readonly hasSetsid?: boolean;
}

/** Types a release into a shell on a new terminal, and waits until its command has begun. */
async function release(tools: Shell, { ship, hasSetsid = true }: Typed, context: TestContext) {
  const expect: ExpectStatic = context.expect;
  const host = hostWith(tools, TURN, '');
  host.write('/release', ship);
  host.write('/path', '#!/bin/sh\ndirname "$(command -v bash)"');
  const folder = (await host.run('/path')).stdout.trim();
  host.stub({ sleep: null });
  for (const tool of readdirSync(folder))
    if (hasSetsid || tool !== 'setsid') symlinkSync(`${folder}/${tool}`, host.path(`stubs/${tool}`));
  chmodSync(host.path(FILE.path), 0o755);

  const terminal = spawn('/usr/bin/script', ['-qc', 'exec bash --norc -i', '/dev/null'], {
    cwd: host.root,
    env: { PATH: host.path('stubs'), ROOT: host.root, SHELL: '/bin/sh', TERM: 'dumb' },
  });
  context.onTestFinished(() => {
    host.write('/go', '');
    terminal.kill('SIGKILL');
  });
  let screen = '';
  terminal.stdout.on('data', (part) => {
    screen += String(part).replaceAll('\r', '');
  });
  const type = (keys: string) => terminal.stdin.write(keys);
  const file = (name: string) => expect.poll(() => host.read(name), PATIENCE);
  type(`.${FILE.path} web sh -c '. ./release'\n`);
  await file('begun').toBe('');
  return {
    host,
    type,
    file,
    screen: () => expect.poll(() => screen, PATIENCE),
    go: () => host.write('/go', ''),
    async lose() {
      terminal.kill('SIGKILL');
      await once(terminal, 'exit');
    },
  };
}

describe.concurrent.each(POSIX_SHELLS)('a release on a terminal, with %s', { timeout: 90_000 }, (tools) => {
  it('outlasts its loss, in a program that listens for SIGHUP again', async (context) => {
    // Node.js resets ignored signals, as docker does. Version 20 would abort at its exit if its input were the lost terminal.
    const migration = `fs.writeFileSync('begun', ''); setInterval(() => fs.existsSync('go') && process.exit(), 500)`;
    const ship = `set -e; ${process.execPath} -e "${migration}" </dev/null; ${MEGABYTE}; ${MEGABYTE} >&2; exit 7`;
    const { lose, go, file } = await release(tools, { ship }, context);
    await lose();
    go();
    await file('ended').toBe('ended 7\n');
  });

  it('discards output while it is blocked, and prints again afterwards', async (context) => {
    const ship = `${BEGIN}; ${MEGABYTE}; : >printed; until [ -e seen ]; do echo again; sleep 0.2; done`;
    const { host, type, go, file, screen } = await release(tools, { ship }, context);
    type(CTRL_S);
    go();
    await file('printed').toBe('');
    type(CTRL_Q);
    await screen().toContain('again\n');
    host.write('/seen', '');
    await screen().toContain('redeploy: passes\n');
  });

  it('ends the turn and itself although it stays blocked', async (context) => {
    const ship = `${BEGIN}; ${MEGABYTE}; echo $PPID >pid; exit 7`;
    const { host, type, go, file } = await release(tools, { ship }, context);
    type(CTRL_S);
    go();
    await file('ended').toBe('ended 7\n');
    await context.expect.poll(() => existsSync(`/proc/${Number(host.read('pid'))}`), PATIENCE).toBe(false);
  });

  it('shows all output in its order', async (context) => {
    const ship = `: >begun; echo first >&2; ${MEGABYTE}; echo 完 >&2`;
    const { screen } = await release(tools, { ship }, context);
    const numbers = Array.from({ length: 170_000 }, (_, index) => index + 1).join('\n');
    await screen().toSatisfy((text: string) => text.includes(`first\n${numbers}\n完\nredeploy: passes\n`));
  });

  describe.each([true, false])('and setsid: %s', (hasSetsid) => {
    it('shows a prompt, ignores Ctrl-Z, and gives the script its answer', async (context) => {
      const ship = ': >begun; printf Sure?; read -r answer; [ -t 0 ] && exit "$answer"';
      const { type, file, screen } = await release(tools, { ship, hasSetsid }, context);
      await screen().toContain('Sure?');
      type(`${CTRL_Z}7\n`);
      await file('ended').toBe('ended 7\n');
      await screen().toContain('redeploy: passes');
    });

    it('ends the script and its child with Ctrl-C', async (context) => {
      const ship = `trap 'echo canceled $?; exit 1' INT; sh -c ': >begun; exec sleep 60'; echo never`;
      const { type, screen } = await release(tools, { ship, hasSetsid }, context);
      type(CTRL_C);
      await screen().toContain('canceled 130\n');
    });
  });
});
