/** `raftyard doctor`: checks this computer's prerequisites. Changes nothing, and connects to no cluster host. */
import { execFile } from 'node:child_process';
import { accessSync, constants, existsSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { type Message, msg, sizeText, type Text } from '../../../shared/text/index.js';
import type { App } from '../../cli/app.js';
import { EXIT } from '../../cli/exit.js';
import type { ColouredWord } from '../../cli/print/style.js';
import { localDocker } from '../../host/index.js';
import { raftyardHome } from '../../store/paths.js';

interface Finding {
  /** `warning`: required by some features; `problem`: required for every change to a cluster. */
  readonly state: 'ok' | 'warning' | 'problem';
  readonly message: Text;
  readonly hint?: Message;
}

const STATES: Readonly<Record<Finding['state'], ColouredWord>> = {
  ok: ['green', msg`ok:`],
  warning: ['yellow', msg`warning:`],
  problem: ['red', msg`problem:`],
};
const ENOUGH_BYTES = 1024 ** 3;

/** Returns a program's output; null if it is missing or fails. */
const printedBy = ({ io, signal }: App, program: string, ...argv: string[]): Promise<string | null> =>
  promisify(execFile)(program, argv, { env: io.env, signal, timeout: 10_000 }).then(
    ({ stdout, stderr }) => `${stdout}${stderr}`.trim(),
    () => null,
  );

const CHECKS: Readonly<Record<string, (app: App) => Promise<Finding | null>>> = {
  async disk() {
    const home = raftyardHome();
    const hint = msg`Keys, journals and snapshots are stored there. Set RAFTYARD_HOME to use another directory.`;
    let folder = home;
    while (!existsSync(folder) && dirname(folder) !== folder) folder = dirname(folder);
    const unwritable: Finding = { state: 'problem', message: msg`cannot write to ${home}`, hint };
    try {
      accessSync(folder, constants.W_OK);
      const { bavail, bsize } = statfsSync(folder);
      if (bavail === 0 || !statSync(folder).isDirectory()) return unwritable;
      const message = msg`${sizeText(bavail * bsize)} free in ${home}`;
      return bavail * bsize < ENOUGH_BYTES ? { state: 'warning', message, hint } : { state: 'ok', message };
    } catch {
      return unwritable;
    }
  },
  async openssh(app) {
    const version = await printedBy(app, 'ssh', '-V');
    if (version !== null) return { state: 'ok', message: version };
    return {
      state: 'warning',
      message: msg`ssh is not installed`,
      hint: msg`Install the OpenSSH client if you log in with certificates, security keys or ProxyCommand. Other methods do not need it.`,
    };
  },
  async docker() {
    try {
      return { state: 'ok', message: `Docker Engine ${(await (await localDocker()).version()).Version}` };
    } catch {
      return {
        state: 'warning',
        message: msg`Docker Engine is not responding on this computer`,
        hint: msg`Install or start Docker to fetch images for hosts without registry access.`,
      };
    }
  },
  /** macOS and Windows always have one. https://specifications.freedesktop.org/secret-service/ */
  async keyring(app) {
    if (process.platform !== 'linux') return null;
    const names = (method: string) =>
      printedBy(
        app,
        'dbus-send',
        '--session',
        '--print-reply',
        '--dest=org.freedesktop.DBus',
        '/',
        `org.freedesktop.DBus.${method}`,
      );
    // Without an address, dbus-send would start a bus.
    const listed = app.io.env['DBUS_SESSION_BUS_ADDRESS']
      ? await Promise.all(['ListNames', 'ListActivatableNames'].map(names))
      : [];
    if (/"org\.(freedesktop\.secrets|kde\.kwalletd\d?)"/.test(listed.join()))
      return { state: 'ok', message: msg`a keyring is available in this session` };
    return {
      state: 'warning',
      message: msg`no keyring was found in this session`,
      hint: msg`Without GNOME Keyring or KWallet, the app does not save passwords. It stores keys in a passphrase-protected vault, as the command line does.`,
    };
  },
};

/** Prints a line for each check; exit code 1 only if Raftyard cannot work here. */
export async function doctor(app: App): Promise<number> {
  const all = await Promise.all(
    Object.entries(CHECKS).map(async ([check, run]) => {
      const finding = await run(app);
      return finding === null ? [] : [{ check, ...finding }];
    }),
  );
  app.signal.throwIfAborted();
  const findings = all.flat();
  if (app.json) app.result<'doctor'>(findings);
  else
    for (const { state, message, hint } of app.style.say(findings)) {
      app.out.line(`${app.style(...STATES[state])} ${message}`);
      if (hint !== undefined) app.out.line(`    ${hint}`);
    }
  return findings.some(({ state }) => state === 'problem') ? EXIT.failed : EXIT.good;
}
