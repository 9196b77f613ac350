/** Checks this computer's prerequisites. Changes nothing, and connects to no cluster host. */
import { execFile } from 'node:child_process';
import { accessSync, constants, existsSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { Prerequisite } from '../../../shared/ipc/doctor.js';
import { keepCase, msg, sizeText } from '../../../shared/text/index.js';
import { localDocker } from '../../host/index.js';
import { raftyardHome } from '../../store/paths.js';

type Finding = Omit<Prerequisite, 'check'>;

interface Caller {
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
}

const ENOUGH_BYTES = 1024 ** 3;

/** Returns a program's output; null if it is missing or fails. */
const printedBy = ({ env, signal }: Caller, program: string, ...argv: string[]): Promise<string | null> =>
  promisify(execFile)(program, argv, { env, signal, timeout: 10_000 }).then(
    ({ stdout, stderr }) => `${stdout}${stderr}`.trim(),
    () => null,
  );

const CHECKS: Readonly<Record<string, (caller: Caller) => Promise<Finding | null>>> = {
  async disk() {
    const home = raftyardHome();
    const hint = msg`Secrets, journals and snapshots are stored there. Set RAFTYARD_HOME to use another directory.`;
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
  async openssh(caller) {
    const version = await printedBy(caller, 'ssh', '-V');
    if (version !== null) return { state: 'ok', message: version };
    return {
      state: 'warning',
      message: keepCase(msg`ssh is not installed`),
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
  async keyring(caller) {
    if (process.platform !== 'linux') return null;
    const names = (method: string) =>
      printedBy(
        caller,
        'dbus-send',
        '--session',
        '--print-reply',
        '--dest=org.freedesktop.DBus',
        '/',
        `org.freedesktop.DBus.${method}`,
      );
    // Without an address, dbus-send would start a bus.
    const listed = caller.env['DBUS_SESSION_BUS_ADDRESS']
      ? await Promise.all(['ListNames', 'ListActivatableNames'].map(names))
      : [];
    if (/"org\.(freedesktop\.secrets|kde\.kwalletd\d?)"/.test(listed.join()))
      return { state: 'ok', message: msg`a keyring is available in this session` };
    return {
      state: 'warning',
      message: msg`no keyring was found in this session`,
      hint: msg`Without GNOME Keyring or KWallet, the app does not save passwords. It stores secrets in a passphrase-protected vault, as the command line does.`,
    };
  },
};

/** Returns the result of each check that applies to this system. */
export async function checkComputer(caller: Caller): Promise<readonly Prerequisite[]> {
  const all = await Promise.all(
    Object.entries(CHECKS).map(async ([check, run]) => {
      const finding = await run(caller);
      return finding === null ? [] : [{ check, ...finding }];
    }),
  );
  caller.signal.throwIfAborted();
  return all.flat();
}
