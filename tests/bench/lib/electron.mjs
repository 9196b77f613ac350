/** An Electron app without a debugger, and what its processes use. Linux only. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { display, hasDisplay } from '../../../scripts/lib/display.mjs';
import { electronRuntime } from '../../../scripts/lib/electron.mjs';
import { installElectronPackages } from '../../../scripts/lib/electron-packages.mjs';
import { Stop } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';

const PROBE = fileURLToPath(new URL('probe.cjs', import.meta.url));
const GIVE_UP_MS = 90_000;
/** Clock tick of /proc/PID/stat. */
const TICK_MS = 10;

/** Returns the processor time and the proportional set size of a process and its descendants. */
async function usageOf(pid) {
  const all = (await output('ps', ['-eo', 'pid=,ppid='])).split('\n').map((line) => line.trim().split(/ +/));
  const family = new Set([String(pid)]);
  const usage = { cpuMs: 0, mb: 0 };
  for (const id of family) {
    for (const [child, parent] of all) if (parent === id) family.add(child);
    const read = (file) => readFileSync(`/proc/${id}/${file}`, 'utf8');
    // Its own time, and that of children that have ended.
    for (const ticks of read('stat').split(') ').at(-1).split(' ').slice(11, 15))
      usage.cpuMs += ticks * TICK_MS;
    usage.mb += (/^Pss: +(\d+)/m.exec(read('smaps_rollup'))[1] * 1024) / 1e6;
  }
  return usage;
}

/** Returns Electron's version, and `withApp`, which runs an app with a home folder for the duration of a callback. */
export async function electron() {
  await installElectronPackages({ display: !hasDisplay() });
  const [{ executable, version }, { env }] = await Promise.all([electronRuntime(), display()]);
  const flags = process.getuid() === 0 ? ['--no-sandbox'] : [];
  const withApp = async (args, home, work) => {
    const began = Date.now();
    const child = spawn(executable, [...flags, '-r', PROBE, ...args], {
      env: { ...process.env, ...env, RAFTYARD_HOME: home, LANG: 'en_US.UTF-8' },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const ended = once(child, 'exit');
    const evaluate = async (code, inMain) => {
      child.send({ code, inMain });
      const [{ value }] = await once(child, 'message', { signal: AbortSignal.timeout(GIVE_UP_MS) }).catch(
        () => {
          throw new Stop(`No answer from the window within ${GIVE_UP_MS / 1000} s: ${code}`);
        },
      );
      return value;
    };
    const inPage = (code, ...values) => evaluate(`(${code})(...${JSON.stringify(values)})`, false);
    /** The code's first argument is Electron's module. */
    const inMain = (code, ...values) =>
      evaluate(`(electron) => (${code})(electron, ...${JSON.stringify(values)})`, true);
    const exit = async () => {
      if (child.connected) child.send({ exit: true });
      await ended;
    };
    try {
      return await work({ began, inPage, inMain, exit, usage: () => usageOf(child.pid) });
    } finally {
      if (child.connected) child.disconnect();
      await ended;
    }
  };
  return { version, withApp };
}

/** Runs in the page. Returns the time of day after the first frame that has the element. */
export async function painted(selector) {
  do await new Promise(requestAnimationFrame);
  while (document.querySelector(selector) === null);
  await new Promise((done) => setTimeout(done));
  return Date.now();
}
