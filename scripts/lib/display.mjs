/** Provides a display: the user's own, or a virtual one on headless machines. */
import { spawn } from 'node:child_process';
import { platform } from 'node:os';
import { has, Stop } from './run.mjs';

const START_MS = 15_000;
const SCREEN = '1600x1000x24';

/** Returns whether there is a real display: always outside Linux, and on Linux if the environment names one. */
export function hasDisplay(env = process.env) {
  return platform() !== 'linux' || Boolean(env.DISPLAY || env.WAYLAND_DISPLAY);
}

/** Returns the display number that Xvfb writes to file descriptor 3 once it listens. */
function number(child, said) {
  return new Promise((done, fail) => {
    let text = '';
    const timer = setTimeout(() => fail(new Stop(`Xvfb did not start: ${said() || 'no output'}`)), START_MS);
    const end = (settle, value) => {
      clearTimeout(timer);
      settle(value);
    };
    child.stdio[3].on('data', (chunk) => {
      text += chunk;
      if (/^\d+\n/.test(text)) end(done, Number.parseInt(text, 10));
    });
    child.once('error', (error) => end(fail, new Stop(`Cannot run Xvfb: ${error.message}`)));
    child.once('close', (code) => end(fail, new Stop(`Xvfb exited (${code}): ${said()}`)));
  });
}

/**
 * Gives programs a display.
 * @param {string} [screen] width, height and depth of an Xvfb
 * @returns {Promise<{ env: Record<string, string>, own: boolean, stop: () => Promise<void> }>} env: to be
 *   added to a program's environment; own: whether an Xvfb was started for it; stop: ends it
 * @throws {Stop} where there is neither a display nor Xvfb
 */
export async function display(screen = SCREEN) {
  if (hasDisplay()) return { env: {}, own: false, stop: async () => {} };
  if (!has('Xvfb')) throw new Stop('No display is available, and Xvfb is not installed.');
  // With -displayfd, Xvfb picks a free number itself, so concurrent instances cannot collide.
  const argv = ['-displayfd', '3', '-screen', '0', screen, '-nolisten', 'tcp', '-noreset'];
  const child = spawn('Xvfb', argv, { stdio: ['ignore', 'ignore', 'pipe', 'pipe'] });
  let said = '';
  const [, , errors, numbers] = /** @type {import('node:net').Socket[]} */ (
    /** @type {unknown} */ (child.stdio)
  );
  errors.on('data', (chunk) => {
    said = (said + chunk).slice(-2_000);
  });
  const kill = () => child.kill('SIGTERM');
  // An Xvfb must not outlive a script that ends by itself or by an exception.
  process.once('exit', kill);
  /** @returns {Promise<void>} */
  const stop = () =>
    new Promise((done) => {
      process.removeListener('exit', kill);
      if (child.exitCode !== null || child.signalCode !== null) return done();
      child.ref();
      child.once('exit', () => done());
      kill();
    });
  try {
    const taken = await number(child, () => said.trim());
    child.unref();
    errors.unref();
    numbers.unref();
    return { env: { DISPLAY: `:${taken}` }, own: true, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
