/** Runs mmdebstrap. A release moves from the mirrors to Debian's archive some time after its support ends. */
import { rm } from 'node:fs/promises';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg, type Text } from '../../shared/text/index.js';
import { debianSources } from './mirror.js';
import { DEBIAN_KEYRING } from './packages.js';
import { type RunOptions, runOrThrow } from './process.js';

interface Bootstrap extends Pick<RunOptions, 'env' | 'timeoutMs'> {
  /** Names the work in errors. */
  readonly what: Message;
  /** The release to install, then others that packages may come from. */
  readonly releases: readonly [string, ...string[]];
  /** The directory or tar file to create. */
  readonly target: string;
  readonly flags: readonly string[];
}

/** Creates a root file system from the mirror, or else from the archive. @throws RaftyardError command-failed, cancelled */
export async function bootstrap(
  { what, releases, target, flags, env, ...limits }: Bootstrap,
  { signal, onDetail }: Pick<RunOptions, 'signal'> & { readonly onDetail: (detail: Text) => void },
): Promise<void> {
  const failureAt = async (uri: string): Promise<RaftyardError | null> => {
    // Without explicit sources, mmdebstrap adds the security and updates suites, which disappear before the release does.
    const sources = releases.map((release) => `deb ${uri} ${release} main`);
    const argv = [`--keyring=${DEBIAN_KEYRING}`, ...flags, releases[0], target, ...sources];
    try {
      const options = { ...limits, signal, onLine: onDetail, env: { ...env, LC_ALL: 'C' } };
      await runOrThrow(what, 'mmdebstrap', argv, options);
      return null;
    } catch (error) {
      if (!(error instanceof RaftyardError) || error.code !== 'command-failed') throw error;
      await rm(target, { recursive: true, force: true });
      return error;
    }
  };
  const { mirror, archive } = await debianSources();
  const first = await failureAt(mirror);
  if (first === null) return;
  onDetail(msg`trying Debian’s archive`);
  const second = await failureAt(archive);
  if (second === null) return;
  throw new RaftyardError('command-failed', msg`${first.text}\nWith Debian’s archive: ${second.text}`, {
    hint: msg`If a download failed, check the network, or set RAFTYARD_DEBIAN_MIRROR to a mirror that has Debian ${releases[0]}.`,
  });
}
