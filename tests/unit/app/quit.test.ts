import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { App } from 'electron';
import { describe, expect, it } from 'vitest';
import { quitGracefully } from '../../../src/main/app/quit.js';
import { Tasks } from '../../../src/main/ipc/tasks.js';

/** A stand-in for the quit behaviour of Electron's app. */
class StandInApp extends EventEmitter {
  gone = false;

  quit(): void {
    let held = false;
    this.emit('will-quit', { preventDefault: () => (held = true) });
    this.gone = !held;
  }
}

const start = (log: string[], isOpen = () => false, maxMs?: number) => {
  const app = new StandInApp();
  const tasks = new Tasks({ send: () => undefined });
  const close = async () => void log.push('connections closed');
  const isRunning = () => tasks.running;
  quitGracefully(app as unknown as App, { isRunning, end: () => tasks.end(), isOpen, close }, maxMs);
  return { app, tasks };
};

/** A step that finishes after cancellation, like a container replacement. */
const step = (log: string[]) => async (signal: AbortSignal) => {
  while (!signal.aborted) await sleep(1);
  await sleep(30);
  log.push('lock given back');
};

describe('quitting the app', () => {
  it('waits for operations on hosts, and then closes the connections', async () => {
    const log: string[] = [];
    const { app, tasks } = start(log);
    const run = tasks.run('apply', step(log));
    app.quit();
    app.quit();
    expect(app.gone).toBe(false);
    await run;
    await expect.poll(() => app.gone).toBe(true);
    expect(log).toEqual(['lock given back', 'connections closed']);
  });

  it('is not delayed when nothing is running', () => {
    const log: string[] = [];
    const { app } = start(log);
    app.quit();
    expect([app.gone, log]).toEqual([true, ['connections closed']]);
  });

  it('does not wait forever, and is abandoned if the window reopens', async () => {
    const { app, tasks } = start([], undefined, 20);
    void tasks.run('apply', () => new Promise(() => undefined));
    app.quit();
    await expect.poll(() => app.gone).toBe(true);
    const log: string[] = [];
    const other = start(log, () => true);
    const run = other.tasks.run('apply', step(log));
    other.app.quit();
    await run;
    await sleep(20);
    expect([other.app.gone, log]).toEqual([false, ['lock given back']]);
  });
});
