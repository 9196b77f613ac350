/**
 * Decrypts the versions in a secrets file with conflict markers, which have different passphrases if one side has changed it. Earlier
 * releases wrote the salt on a line of its own. Git merges that line cleanly, which leaves one ciphertext with the other's salt.
 */
import type { SecretValues } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { stagesOf } from '../../store/secrets/git-stages.js';
import {
  openWithSeal,
  saltIn,
  saltOfVault,
  sealFor,
  sealParts,
  withSaltOf,
} from '../../store/secrets/vault.js';
import { localCopies } from './shared-file.js';
import type { Stores } from './stores.js';

export interface Version {
  readonly entries: SecretValues;
  readonly seal: string;
}

export interface Versions {
  /** In the order of the file. */
  readonly all: readonly [Version, ...Version[]];
  /** For the merged file. */
  readonly seal: string;
  /** Which of two passphrases that is: the new one or, if that cannot be told, the one that was entered first. */
  readonly passphrase?: 'new' | 'first';
}

/** Opens a version with one of the salts that it may have: by a seal that is already known, else by the passphrase. */
async function tryToOpen(
  stores: Stores,
  path: string,
  candidates: readonly string[],
  passphrase?: string,
): Promise<Version | undefined> {
  for (const text of new Set(candidates)) {
    const salt = saltIn(path, text);
    try {
      const seal = stores.knownSeal(salt) ?? (passphrase && (await sealFor(path, text, passphrase)));
      if (!seal) continue;
      const entries = openWithSeal(path, text, seal);
      stores.remember(salt, seal);
      return { entries, seal };
    } catch (error) {
      if (!(error instanceof RaftyardError) || error.code !== 'secrets-needed') throw error;
    }
  }
  return undefined;
}

const opensNoVersion = (path: string): RaftyardError =>
  new RaftyardError('secrets-needed', msg`this passphrase opens none of the remaining versions in ${path}`, {
    hint: msg`Try again. If the passphrase is correct, git has mixed the versions: take one with git checkout, save the other with git show, and merge that file.`,
  });

/**
 * Decrypts the versions of a cluster's secrets file. Takes two passphrases in either order.
 * @throws RaftyardError secrets-needed, cancelled, io
 */
export async function openVersions(
  stores: Stores,
  id: string,
  path: string,
  [ours, theirs]: readonly [string, string?],
  kind: 'shared' | 'kit',
): Promise<Versions> {
  if (theirs === undefined) {
    const seal = await stores.sealOf(path, ours, kind);
    return { all: [{ entries: openWithSeal(path, ours, seal), seal }], seal };
  }
  const stages = await stagesOf(path);
  const intact = [...stages, ...localCopies(id).map(({ text }) => text)].flatMap((text) =>
    text === undefined || saltOfVault(text) === undefined ? [] : text,
  );
  const sides = [ours, theirs].map((text) => [text, ...intact].map((other) => withSaltOf(path, text, other)));
  /** By side, in the order in which they were opened. */
  const opened = new Map<number, Version>();
  const openRest = async (passphrase?: string): Promise<void> => {
    const before = opened.size;
    for (const [side, candidates] of sides.entries()) {
      const version = opened.get(side) ?? (await tryToOpen(stores, path, candidates, passphrase));
      if (version !== undefined) opened.set(side, version);
    }
    if (passphrase !== undefined && opened.size === before) throw opensNoVersion(path);
  };
  await openRest();
  for (;;) {
    const [our, their] = [opened.get(0), opened.get(1)];
    if (our !== undefined && their !== undefined) {
      const [first = our] = opened.values();
      const all = [our, their] as const;
      if (our.seal === their.seal) return { all, seal: our.seal };
      const newer = withNewSalt(all, saltOfVault(stages[0]), [saltIn(path, ours), saltIn(path, theirs)]);
      return { all, seal: (newer ?? first).seal, passphrase: newer === undefined ? 'first' : 'new' };
    }
    await stores.withPassphrase(opened.size === 0 ? kind : 'other-shared', path, openRest);
  }
}

/**
 * Returns the only version whose salt has changed; undefined if that is unknown.
 * @param base the salt of the common ancestor
 * @param written the salts between the markers: if they are equal, git has taken the changed one for both
 */
function withNewSalt(
  versions: readonly Version[],
  base: string | undefined,
  written: readonly string[],
): Version | undefined {
  const [changed, other] = versions.filter(({ seal }) => {
    const { salt } = sealParts(seal);
    return base === undefined ? written.every((one) => one === salt) : salt !== base;
  });
  return other === undefined ? changed : undefined;
}
