/** Finds and unlocks the store of a cluster: the secrets file beside its document, else the system's keyring, else the vault. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorText, RaftyardError } from '../../../shared/errors.js';
import type { Question } from '../../../shared/ipc/types.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { formsOf, type Passphrase } from '../../store/secrets/passphrase-file.js';
import type { SecretStore } from '../../store/secrets/types.js';
import { saltIn, sealFor, Vault } from '../../store/secrets/vault.js';
import { clusterPrefix } from './history.js';
import { refuseLeaked } from './retired.js';
import { isPresent, readResolved, SharedFile, sharedPathOf } from './shared-file.js';

/** Number of passphrase attempts before unlocking fails. */
const TRIES = 3;

/** A passphrase-protected file that is opened or created; `shared` is a secrets file, and `other-shared` the second version in its conflict. */
export type SecretFile = Extract<Question, { kind: 'passphrase' }>['of'];

/** Returns the path of a cluster's document; undefined if it has no file. */
export type DocumentLocator = (cluster: string) => string | undefined | Promise<string | undefined>;

export interface SecretOptions {
  /** null if this system has no secure keyring. */
  readonly keyring: SecretStore | null;
  /** Path of the vault, used if there is no keyring. */
  readonly vault: string;
  /** Also looks in an existing vault for a cluster of which the keyring has no secrets. */
  readonly searchVault?: boolean;
  /** Without it, no secrets file is used. */
  readonly documentOf?: DocumentLocator;
  /**
   * Prompts for the passphrase of a file.
   * @param wrong error of the previous attempt; null on the first
   * @returns null if the user enters none
   */
  readonly passphrase: (
    of: SecretFile,
    path: string,
    wrong: RaftyardError | null,
  ) => Promise<Passphrase | null>;
  /** Called with every secret, so that it can be kept out of logs. */
  readonly learn?: (secret: string) => void;
  /** Called with what the user should know, such as that a secrets file has changed; possibly more than once. */
  readonly notice?: (text: Message) => void;
}

/** The stores of one caller; each is unlocked at most once. */
export class Stores {
  documentOf: DocumentLocator | undefined;
  readonly #options: SecretOptions;
  readonly #onUnlock: () => void;
  #vault: Promise<SecretStore> | null = null;
  #openedVault: SecretStore | null = null;
  /** Seals of secrets files, by salt: those being unlocked, and those that are. */
  readonly #unlocking = new Map<string, Promise<string>>();
  readonly #seals = new Map<string, string>();
  /** Paths of the secrets files that were looked for and exist. */
  readonly #found = new Set<string>();
  /** Secrets files that this caller has changed, with the time. */
  readonly #written = new Map<string, number>();

  constructor(options: SecretOptions, onUnlock: () => void) {
    this.#options = options;
    this.#onUnlock = onUnlock;
    this.documentOf = options.documentOf;
  }

  /** Returns a cluster's store; null if it is a vault that does not exist yet. @throws RaftyardError cancelled, secrets-needed, conflict, io */
  async existing(id: string): Promise<SecretStore | null> {
    return (await this.shared(id)) ?? (await this.#vaultWith(id)) ?? (await this.existingLocal());
  }

  /** Returns a cluster's store; creates a missing vault. @throws RaftyardError cancelled, secrets-needed, conflict, io */
  async made(id: string): Promise<SecretStore> {
    return (await this.existing(id)) ?? (await this.madeLocal());
  }

  /** Returns a cluster's store if it is already open and readable. Never prompts. */
  async unlocked(id: string): Promise<SecretStore | null> {
    const path = await this.sharedPath(id);
    if (path === undefined)
      return (this.#openedVault && (await this.#vaultWith(id))) ?? this.#options.keyring ?? this.#openedVault;
    try {
      const seal = this.#seals.get(saltIn(path, readResolved(path)));
      const file = seal === undefined ? null : this.fileAt(path, id, seal);
      await file?.read(clusterPrefix(id));
      return file;
    } catch {
      // It counts as locked, and unlocking reports the reason.
      return null;
    }
  }

  /** Returns this computer's own store; null if it is a vault that does not exist yet. */
  async existingLocal(): Promise<SecretStore | null> {
    return this.#vault === null && this.#options.keyring === null && !existsSync(this.#options.vault)
      ? null
      : await this.madeLocal();
  }

  /** Returns this computer's own store; creates a missing vault. */
  async madeLocal(): Promise<SecretStore> {
    return this.#options.keyring ?? (await this.#openVault());
  }

  /** Returns the path of a cluster's secrets file; undefined if there is none. */
  async sharedPath(id: string): Promise<string | undefined> {
    const document = await this.documentOf?.(id);
    const path = document === undefined ? undefined : resolve(sharedPathOf(document));
    if (path === undefined || !isPresent(path)) return undefined;
    this.#found.add(path);
    return path;
  }

  /** Unlocks a cluster's secrets file; null if there is none. @throws RaftyardError cancelled, secrets-needed, conflict, usage, io */
  async shared(id: string): Promise<SharedFile | null> {
    const path = await this.sharedPath(id);
    if (path === undefined) return null;
    const file = this.fileAt(path, id, await this.sealOf(path, readResolved(path), 'shared'));
    if (file.isBehind)
      this.#options.notice?.(
        msg`${path} lacks changes that were made on this computer. Add them${suggest('merge-secrets')}, and commit the file.`,
      );
    return file;
  }

  /** Returns the secrets file at a path. */
  fileAt(path: string, id: string, seal: string): SharedFile {
    return new SharedFile(path, id, seal, () => {
      this.#written.set(path, Date.now());
      this.#options.notice?.(msg`${path} has changed. Commit it with the document.`);
    });
  }

  /** Returns when this caller last changed a secrets file; undefined if it has not. */
  writtenAt(path: string): number | undefined {
    return this.#written.get(path);
  }

  /** Returns the seal of a secrets file with this salt; unlocks one that this caller has come across. */
  async sharedSeal(salt: string): Promise<string | undefined> {
    for (const path of this.#seals.has(salt) ? [] : this.#found) {
      const text = readResolved(path);
      if (saltIn(path, text) === salt) return await this.sealOf(path, text, 'shared');
    }
    return this.#seals.get(salt);
  }

  /** Returns the seal of a secrets file with this salt, if it is already unlocked. */
  knownSeal(salt: string): string | undefined {
    return this.#seals.get(salt);
  }

  /** Remembers the seal of a secrets file. */
  remember(salt: string, seal: string): void {
    if (this.#seals.has(salt)) return;
    this.#seals.set(salt, seal);
    this.#onUnlock();
  }

  /** Returns the seal that opens a version of a secrets file. Prompts once per passphrase. @throws RaftyardError cancelled, secrets-needed, io */
  async sealOf(path: string, text: string, kind: 'shared' | 'kit' | 'snapshot'): Promise<string> {
    const salt = saltIn(path, text);
    const known = this.#seals.get(salt);
    if (known !== undefined) return known;
    const opening =
      this.#unlocking.get(salt) ??
      this.withPassphrase(kind, path, (passphrase) => sealFor(path, text, passphrase));
    this.#unlocking.set(salt, opening);
    const seal = await opening.finally(() => this.#unlocking.delete(salt));
    this.remember(salt, seal);
    return seal;
  }

  /** Opens a vault or a kit with a passphrase from the user. @throws RaftyardError cancelled, secrets-needed, io */
  open(path: string, kind: 'vault' | 'kit'): Promise<Vault> {
    return this.withPassphrase(kind, path, (passphrase) => Vault.open(path, passphrase));
  }

  /** Asks for a passphrase that seals something new. @param leaked seals whose passphrases it must not be @throws RaftyardError cancelled, usage, io */
  async newPassphrase(kind: SecretFile, path: string, leaked: readonly string[] = []): Promise<string> {
    const passphrase = await this.#ask(kind, path, null);
    for (const form of formsOf(passphrase)) await refuseLeaked(form, leaked);
    const text = typeof passphrase === 'string' ? passphrase : passphrase.decoded;
    if (text instanceof RaftyardError) throw text;
    return text;
  }

  async #ask(kind: SecretFile, path: string, wrong: RaftyardError | null): Promise<Passphrase> {
    const passphrase = await this.#options.passphrase(kind, path, wrong);
    if (passphrase === null) throw new RaftyardError('cancelled', msg`no passphrase was entered`);
    return passphrase;
  }

  /** Returns the vault if it has a cluster's secrets and the keyring has none; see `searchVault`. */
  async #vaultWith(id: string): Promise<SecretStore | null> {
    const { keyring, vault, searchVault } = this.#options;
    if (searchVault !== true || keyring === null || !existsSync(vault)) return null;
    const has = async (store: SecretStore): Promise<boolean> =>
      Object.keys(await store.read(clusterPrefix(id))).length > 0;
    if (await has(keyring)) return null;
    const opened = await this.#openVault();
    return (await has(opened)) ? opened : null;
  }

  /** Unlocks the vault, or creates it. */
  async #openVault(): Promise<SecretStore> {
    const { vault: path } = this.#options;
    this.#vault ??= existsSync(path)
      ? this.open(path, 'vault')
      : this.newPassphrase('new-vault', path).then((passphrase) => Vault.create(path, passphrase));
    const opening = this.#vault;
    // Prompt again next time if it was dismissed or failed.
    opening.catch(() => {
      if (this.#vault === opening) this.#vault = null;
    });
    const opened = await opening;
    if (this.#openedVault !== opened) {
      this.#openedVault = opened;
      this.#onUnlock();
    }
    return opened;
  }

  /** Calls `open` with a passphrase from the user, and asks again if it throws secrets-needed. */
  async withPassphrase<T>(
    kind: SecretFile,
    path: string,
    open: (passphrase: string) => Promise<T>,
  ): Promise<T> {
    let wrong: RaftyardError | null = null;
    for (let attempt = 1; attempt <= TRIES; attempt += 1) {
      const passphrase = await this.#ask(kind, path, wrong);
      for (const form of formsOf(passphrase))
        try {
          return await open(form);
        } catch (error) {
          if (!(error instanceof RaftyardError) || error.code !== 'secrets-needed') throw error;
          wrong = withInvalidBytes(error, passphrase);
        }
    }
    throw wrong;
  }
}

/** Names the invalid bytes of a passphrase file, if it has any, as the likely reason why it was wrong. */
const withInvalidBytes = (wrong: RaftyardError, passphrase: Passphrase): RaftyardError =>
  typeof passphrase === 'string' || typeof passphrase.decoded === 'string'
    ? wrong
    : new RaftyardError(wrong.code, wrong.text, { hint: errorText(passphrase.decoded), cause: wrong });
