import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { withLock } from '../store/file-lock.js';
import { cachePath } from './paths.js';
import { run, runOrThrow, which } from './process.js';

/** A program or file that the range needs, and the Debian package that contains it. */
export type Need = ({ readonly program: string } | { readonly file: string }) & { readonly package: string };

/** Ubuntu does not install it by default, and its apt does not trust Debian's keys. */
export const DEBIAN_KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

export const ENGINE_NEEDS: readonly Need[] = [
  { program: 'dockerd', package: 'docker.io' },
  { program: 'iptables', package: 'iptables' },
  { program: 'ip', package: 'iproute2' },
];
export const IMAGE_NEEDS: readonly Need[] = [
  { program: 'mmdebstrap', package: 'mmdebstrap' },
  { file: DEBIAN_KEYRING, package: 'debian-archive-keyring' },
];

/** Returns whether an os-release file describes Debian or a derivative (Ubuntu …). */
export function isDebianLike(osRelease: string): boolean {
  const value = (key: string) =>
    (new RegExp(`^${key}=(.*)$`, 'm').exec(osRelease)?.[1] ?? '').replaceAll(/["']/g, '').split(/\s+/);
  return [...value('ID'), ...value('ID_LIKE')].some((id) => id === 'debian' || id === 'ubuntu');
}

async function missingOf(needs: readonly Need[]): Promise<string[]> {
  const found = await Promise.all(
    needs.map(async (need) =>
      'file' in need ? existsSync(need.file) : (await which(need.program)) !== null,
    ),
  );
  return needs.filter((_, index) => !found[index]).map((need) => need.package);
}

const hasApt = async (): Promise<boolean> =>
  isDebianLike(await readFile('/etc/os-release', 'utf8').catch(() => '')) &&
  (await which('apt-get')) !== null;

/** Returns whether the programs are installed, or {@link ensurePrograms} can install them. */
export async function canProvide(needs: readonly Need[]): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  return (await missingOf(needs)).length === 0 || (process.getuid?.() === 0 && (await hasApt()));
}

/**
 * Installs missing packages with apt-get.
 * @throws RaftyardError blocked if it cannot: not Linux, not Debian, or not root
 */
export async function ensurePrograms(
  needs: readonly Need[],
  why: Message,
  options: { signal?: AbortSignal | undefined; onLine?: (line: string) => void } = {},
): Promise<void> {
  const missing = () => missingOf(needs);
  const wanted = await missing();
  if (wanted.length === 0) return;
  const names = wanted.join(' ');
  if (process.platform !== 'linux') {
    throw new RaftyardError('blocked', msg`${why} needs programs that exist only on Linux: ${names}`);
  }
  if (!(await hasApt())) {
    throw new RaftyardError('blocked', msg`${why} needs packages that are not installed: ${names}`, {
      hint: msg`Install the equivalents of these Debian packages, start Docker, then run this again: ${names}.`,
    });
  }
  if (process.getuid?.() !== 0) {
    throw new RaftyardError('blocked', msg`${why} needs packages that only root can install: ${names}`, {
      hint: msg`Run sudo apt-get install --no-install-recommends ${names}, then try again as a user with access to Docker.`,
    });
  }
  await withLock(join(cachePath(), 'apt.lock'), () => install(missing, options), { signal: options.signal });
}

async function install(
  missing: () => Promise<string[]>,
  options: { signal?: AbortSignal | undefined; onLine?: (line: string) => void },
): Promise<void> {
  const wanted = await missing(); // another range may have installed it while we waited
  if (wanted.length === 0) return;
  // policy-rc.d semantics: RUNLEVEL=1 keeps the packages' own services from starting on a machine whose administrator did not request a
  // system-wide engine; Raftyard starts its own.
  const env = { DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1', LC_ALL: 'C' };
  const wait = ['-o', 'DPkg::Lock::Timeout=300'];
  const argv = [...wait, 'install', '-y', '--no-install-recommends', ...wanted];
  const first = await run('apt-get', argv, { ...options, env });
  if (first.code === 0) return;
  // Package lists are missing or outdated.
  await runOrThrow(msg`updating the package lists`, 'apt-get', [...wait, 'update'], { ...options, env });
  await runOrThrow(msg`installing ${wanted}`, 'apt-get', argv, { ...options, env });
}
