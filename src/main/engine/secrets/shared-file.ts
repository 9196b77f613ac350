/**
 * The secrets file: one cluster's secrets in an encrypted file beside its document, for a team to commit. It has the format of a vault.
 *
 * Git can replace the file at any time, also with a version that lacks a key that the cluster already uses. Every change is therefore
 * first written to an encrypted copy on this computer, and reads merge the two. The copy also holds what concerns only this computer.
 *
 * The whole file is encrypted, which hides the names of nodes and applications. It is one line, so that git cannot merge it.
 */
import { createHmac } from 'node:crypto';
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { SecretValues } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { sha256 } from '../../lib/sha256.js';
import { writeFileAtomic } from '../../store/atomic.js';
import { cannotWrite } from '../../store/file-error.js';
import { withLock } from '../../store/file-lock.js';
import { raftyardHome } from '../../store/paths.js';
import { versionsIn } from '../../store/secrets/conflict-markers.js';
import type { Changes, SecretStore } from '../../store/secrets/types.js';
import { openWithSeal, readVaultText, sealedVault, sealParts } from '../../store/secrets/vault.js';
import { clusterPrefix, contentsOf, entriesOf } from './history.js';
import { holdersName, mergedHolders } from './holders.js';
import { sealName } from './kits.js';
import { merged } from './merge.js';
import { isRetired, retiredName } from './retired.js';

/** The entry that tells a secrets file from a vault or a kit; its value is the cluster's ID. */
const OWNER = 'secrets-file-of';

/** Returns the path of a document's secrets file. */
export const sharedPathOf = (document: string): string => `${document}.secrets`;

/** Returns whether anything is at a path. A broken link counts, so that it is reported instead of ignored. */
export const isPresent = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

/** Returns whether decrypted entries are those of a secrets file. */
export const isSharedFile = (entries: SecretValues): boolean => OWNER in entries;

const copiesFolder = (): string => join(raftyardHome(), 'secrets-files');
const copyPrefix = (id: string): string => sha256(id).slice(0, 16);

const copyPaths = (id: string): string[] =>
  (existsSync(copiesFolder()) ? readdirSync(copiesFolder()) : [])
    .filter((name) => name.startsWith(copyPrefix(id)) && name.endsWith('.json'))
    .map((name) => join(copiesFolder(), name));

/** Returns whether this computer has ever written to a secrets file of a cluster. */
export const hasUsedSharedFile = (id: string): boolean => copyPaths(id).length > 0;

/** Returns this computer's copies of a cluster's secrets file: one for each passphrase that it has had. @throws RaftyardError io */
export const localCopies = (id: string): readonly { readonly path: string; readonly text: string }[] =>
  copyPaths(id).map((path) => ({ path, text: readVaultText(path) }));

/** Returns the text of a secrets file, which may have conflict markers. @throws RaftyardError io */
export function readSharedText(path: string): string {
  // A link from a repository could point to this computer's vault.
  if (isPresent(path) && !lstatSync(path).isFile())
    throw new RaftyardError('io', msg`${path} is not a regular file`);
  return readVaultText(path);
}

/** Returns the versions in a secrets file: two if it has conflict markers. @throws RaftyardError io */
export const readVersions = (path: string): ReturnType<typeof versionsIn> => versionsIn(readSharedText(path));

/** Returns whether a secrets file has conflict markers. @throws RaftyardError io */
export const hasConflict = (path: string): boolean => readVersions(path).length > 1;

/** Returns the text of a secrets file. @throws RaftyardError conflict if it has conflict markers; io */
export function readResolved(path: string): string {
  const [text, other] = readVersions(path);
  if (other === undefined) return text;
  throw new RaftyardError('conflict', msg`${path} has a merge conflict`, {
    hint: msg`Merge both versions${suggest('merge-secrets')}. Do not choose one: each may have secrets that the cluster uses.`,
  });
}

/** Rejects entries that are not those of a cluster's secrets file. @throws RaftyardError usage */
export function requireSharedFile(path: string, id: string, entries: SecretValues): void {
  if (entries[OWNER] !== id)
    throw new RaftyardError('usage', msg`${path} is not the secrets file of this cluster`, {
      hint: msg`If it was copied with the document of another cluster, move it away.`,
    });
}

/** Returns one cluster's secrets and approved hosts from two sets of entries, merged. */
export function mergedEntries(id: string, ours: SecretValues, theirs: SecretValues): SecretValues {
  const hosts = mergedHolders(ours[holdersName(id)], theirs[holdersName(id)]);
  return {
    ...entriesOf(id, merged(contentsOf(id, ours), contentsOf(id, theirs))),
    ...(hosts === undefined ? {} : { [holdersName(id)]: hosts }),
  };
}

const only = (entries: SecretValues, wanted: (name: string) => boolean): SecretValues =>
  Object.fromEntries(Object.entries(entries).filter(([name]) => wanted(name)));

const withEntries = (present: SecretValues, changes: Changes): SecretValues =>
  Object.fromEntries(
    Object.entries({ ...present, ...changes }).filter(
      (entry): entry is [string, string] => entry[1] !== null,
    ),
  );

async function save(path: string, text: string): Promise<void> {
  await writeFileAtomic(path, text, 0o600).catch(cannotWrite(path));
}

/** An unlocked secrets file. */
export class SharedFile implements SecretStore {
  readonly #id: string;
  readonly #seal: string;
  readonly #copy: string;
  readonly #onWrite: () => void;
  #lastRead: SecretValues = {};

  /** @param onWrite called when the file has changed, and needs to be committed */
  constructor(
    readonly place: string,
    id: string,
    seal: string,
    onWrite: () => void,
  ) {
    this.#id = id;
    this.#seal = seal;
    this.#onWrite = onWrite;
    // Named by the key, so that a file with another passphrase neither reads nor replaces this copy.
    const ofKey = createHmac('sha256', sealParts(seal).key).update('copy').digest('hex').slice(0, 16);
    this.#copy = join(copiesFolder(), `${copyPrefix(id)}-${ofKey}.json`);
  }

  /** Whether the file lacks changes that were made on this computer. @throws RaftyardError conflict, usage, secrets-needed, io */
  get isBehind(): boolean {
    const file = this.#readFile();
    return !this.#sameSecrets(file, this.#withCopy(file));
  }

  async read(prefix: string): Promise<SecretValues> {
    // Snapshots are encrypted for the file's passphrase, which every operator has.
    const all = { ...this.#withCopy(this.#readFile()), [sealName(this.#id)]: this.#seal };
    return only(all, (name) => name.startsWith(prefix));
  }

  async write(changes: Changes): Promise<void> {
    await this.change('', () => changes);
  }

  async change(prefix: string, changesOf: (present: SecretValues) => Changes): Promise<void> {
    await this.#locked(async () => {
      let failure: unknown;
      try {
        this.#readFile();
      } catch (error) {
        // Consul may already have the new secret, so the copy must get it in any case.
        failure = error;
      }
      const present = this.#withCopy(this.#lastRead);
      const changes = changesOf(only(present, (name) => name.startsWith(prefix)));
      const next = withEntries(present, changes);
      // Approved hosts alone do not change the file: `status` records them too.
      const isSecret = Object.keys(changes).some((name) => name.startsWith(clusterPrefix(this.#id)));
      if (isSecret) this.#refuseRetired(next);
      await save(this.#copy, sealedVault(this.#seal, next));
      if (failure !== undefined) throw failure;
      if (isSecret && !this.#sameSecrets(this.#lastRead, next)) await this.#writeFile(next);
    });
  }

  /**
   * Brings the file up to date with this computer's copy and other entries.
   * @param options.rewrite the file is missing or has conflict markers, and `entries` replace it
   * @returns whether the file changed
   */
  async absorb(entries: SecretValues, { rewrite = false } = {}): Promise<boolean> {
    return await this.#locked(async () => {
      const file = rewrite ? entries : this.#readFile();
      const known = this.#withCopy(file);
      const next = { ...this.#local(known), ...mergedEntries(this.#id, known, entries) };
      if (!rewrite && this.#sameSecrets(file, next)) return false;
      this.#refuseRetired(next);
      await save(this.#copy, sealedVault(this.#seal, next));
      await this.#writeFile(next);
      return true;
    });
  }

  /**
   * Rewrites the file under another passphrase, with changes. This computer's old copy learns only that its passphrase is retired, so that
   * nothing is written under it if git brings the old file back.
   */
  async handOver(next: SharedFile, changesOf: (present: SecretValues) => Changes): Promise<void> {
    await this.#locked(async () => {
      const present = this.#withCopy(this.#readFile());
      const changes = changesOf({ ...present, [sealName(this.#id)]: this.#seal });
      await next.absorb(withEntries(present, changes), { rewrite: true });
      await next.write(only(this.#local(present), (name) => name !== holdersName(this.#id)));
      const retired = { [`${clusterPrefix(this.#id)}${retiredName(this.#seal)}`]: this.#seal };
      await save(this.#copy, sealedVault(this.#seal, { ...present, ...retired }));
    });
  }

  #refuseRetired(entries: SecretValues): void {
    if (isRetired(entries, this.#seal))
      throw new RaftyardError(
        'conflict',
        msg`${this.place} has the passphrase that leaked, so no secret is written to it`,
        {
          hint: msg`Get the current file from your team, or merge it, which sets a new passphrase${suggest('merge-secrets')}.`,
        },
      );
  }

  /** The lock is beside the copy, to leave nothing in the repository. */
  #locked<T>(work: () => Promise<T>): Promise<T> {
    return withLock(`${this.#copy}.lock`, work);
  }

  #readFile(): SecretValues {
    const entries = openWithSeal(this.place, readResolved(this.place), this.#seal);
    requireSharedFile(this.place, this.#id, entries);
    this.#lastRead = entries;
    return entries;
  }

  async #writeFile(entries: SecretValues): Promise<void> {
    const shared = mergedEntries(this.#id, entries, {});
    // An empty list would tell other computers that no host has the secrets yet.
    const content = only(shared, (name) => name !== holdersName(this.#id) || shared[name] !== '[]');
    await save(this.place, sealedVault(this.#seal, { [OWNER]: this.#id, ...content }));
    this.#onWrite();
  }

  #withCopy(file: SecretValues): SecretValues {
    const copy = existsSync(this.#copy)
      ? openWithSeal(this.#copy, readVaultText(this.#copy), this.#seal)
      : {};
    return { ...this.#local(copy), ...mergedEntries(this.#id, file, copy) };
  }

  #local(entries: SecretValues): SecretValues {
    return only(entries, (name) => !name.startsWith('cluster/'));
  }

  #sameSecrets(a: SecretValues, b: SecretValues): boolean {
    const text = (entries: SecretValues): string =>
      JSON.stringify(entriesOf(this.#id, contentsOf(this.#id, entries)));
    return text(a) === text(b);
  }
}
