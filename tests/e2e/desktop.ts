/** Desktop services that a test machine lacks: GNOME Keyring and the dunst notification server, each on its own message bus. */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { inject } from 'vitest';
import { until } from '../integration/support/range.js';
import { ownOf } from '../support/lane.js';
import { temporaryFolder } from '../support/temporary.js';

const run = promisify(execFile);

export interface Service {
  /** The environment in which the app finds it. */
  readonly env: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill();
  await ended;
}

/** Resolves with the program's first output; rejects if it exits or times out before that. */
function firstWords(child: ChildProcess, what: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`${what} says nothing`)), 10_000);
    child.once('error', reject);
    child.once('exit', (code) => reject(new Error(`${what} ended with ${code}`)));
    child.stdout?.once('data', (chunk: Buffer) => {
      clearTimeout(timer);
      resolve(chunk.toString().trim());
    });
  });
}

/** Returns whether a bus name has an owner. */
async function owned(bus: string, name: string): Promise<boolean> {
  const question = ['--dest=org.freedesktop.DBus', '/', 'org.freedesktop.DBus.NameHasOwner'];
  const { stdout } = await run('dbus-send', [
    `--bus=${bus}`,
    '--print-reply=literal',
    ...question,
    `string:${name}`,
  ]);
  return stdout.includes('true');
}

/** Starts a bus and a daemon that takes a name there. @throws Error when one of them does not start */
async function service(name: string, program: string, args: readonly string[], input = ''): Promise<Service> {
  const folder = temporaryFolder('raftyard-desktop-');
  const runtime = join(folder, 'run');
  mkdirSync(runtime, { mode: 0o700 });
  const bus = spawn(
    'dbus-daemon',
    ['--session', '--nofork', '--print-address=1', `--address=unix:path=${join(folder, 'bus')}`],
    { stdio: ['ignore', 'pipe', 'ignore'] },
  );
  const env = {
    DBUS_SESSION_BUS_ADDRESS: await firstWords(bus, 'dbus-daemon'),
    XDG_CURRENT_DESKTOP: 'GNOME',
    XDG_RUNTIME_DIR: runtime,
  };
  const daemon = spawn(program, args, {
    env: {
      ...process.env,
      ...ownOf(inject('window').screens),
      ...env,
      HOME: folder,
      XDG_DATA_HOME: join(folder, 'data'),
    },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  daemon.stdin?.end(input);
  try {
    await until(program, 60_000, () => owned(env.DBUS_SESSION_BUS_ADDRESS, name));
  } catch (error) {
    await end(daemon);
    await end(bus);
    throw error;
  }
  return {
    env,
    close: async () => {
      await end(daemon);
      await end(bus);
    },
  };
}

/** Starts an unlocked keyring. */
export const keyring = (): Promise<Service> =>
  service(
    'org.freedesktop.secrets',
    'gnome-keyring-daemon',
    ['--foreground', '--unlock', '--components=secrets'],
    'the login password of this test',
  );

/** A server that shows notifications until they are clicked or closed. */
export async function notifications() {
  const server = await service(
    'org.freedesktop.Notifications',
    'dunst',
    ['-config', '-'],
    '[urgency_normal]\ntimeout = 0\n',
  );
  const control = async (...args: string[]): Promise<string> =>
    (await run('dunstctl', args, { env: { ...process.env, ...server.env } })).stdout;
  return {
    ...server,
    click: () => control('action'),
    shown: async () => Number(await control('count', 'displayed')),
    /** Closes all notifications, and returns the texts or the titles of all that were shown. */
    async read(part: 'body' | 'summary' = 'body'): Promise<string[]> {
      await control('close-all');
      const field = new RegExp(`"${part}"[^}]*?"data"\\s*:\\s*"([^"]*)"`, 'g');
      return [...(await control('history')).matchAll(field)].map(([, text = '']) => text);
    },
  };
}
