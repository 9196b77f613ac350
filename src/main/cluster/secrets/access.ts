/**
 * Opens the store for clusters' secrets: the system's keyring if there is one, else a vault with a passphrase. The command line and the app
 * differ only in how they prompt.
 */
import { CA_CERTIFICATE, hasSecrets } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { SecretStore } from '../../store/secrets/types.js';
import { sealParts, Vault, vaultExists } from '../../store/secrets/vault.js';
import { type Change, type KeptSecrets, makeSecretsFor } from './change.js';
import { ClusterSecrets, clusterPrefix } from './index.js';
import { isOutdatedKit, outdatedKit, sealName } from './kits.js';

/** Number of passphrase attempts before unlocking fails. */
const TRIES = 3;

/** A passphrase-protected file that is opened or created. */
export type SecretFile = 'vault' | 'new-vault' | 'kit' | 'new-kit';

export interface SecretOptions {
  /** null if this system has no secure keyring. */
  readonly keyring: SecretStore | null;
  /** Path of the vault, used if there is no keyring. */
  readonly vault: string;
  /** Also looks in an existing vault for a cluster of which the keyring has no secrets. */
  readonly searchVault?: boolean;
  /**
   * Prompts for the passphrase of a file.
   * @param wrong error of the previous attempt; null on the first
   * @returns null if the user enters none
   */
  readonly passphrase: (of: SecretFile, path: string, wrong: RaftyardError | null) => Promise<string | null>;
  /** Called with every secret, so that it can be kept out of logs. */
  readonly learn?: (secret: string) => void;
}

const declined = (): RaftyardError => new RaftyardError('cancelled', msg`no passphrase was entered`);

/** Rejects a document without TLS. @throws RaftyardError usage */
export function requireTls({ secure, name }: Topology): void {
  if (secure.tls) return;
  throw new RaftyardError('usage', msg`${name} does not use TLS`, {
    hint: msg`Set secure.tls to true in the document first.`,
  });
}

/** The secret store of one caller; it is unlocked at most once. */
export class SecretAccess {
  readonly #options: SecretOptions;
  #vault: Promise<SecretStore> | null = null;
  #opened: SecretStore | null = null;
  readonly #listeners: (() => void)[] = [];

  constructor(options: SecretOptions) {
    this.#options = options;
  }

  /** Registers a listener for an opened vault or new secrets: ACL tokens may be available from then on. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Returns the secrets of a topology; undefined if it uses none, null if there is no store yet.
   * @param create creates a missing store
   * @throws RaftyardError cancelled, secrets-needed, io
   */
  async of(topology: Topology, { create }: { readonly create: boolean }): Promise<KeptSecrets> {
    if (!hasSecrets(topology)) return undefined;
    const store = (await this.#vaultWith(topology)) ?? (await (create ? this.#made() : this.#existing()));
    return await this.#from(store, topology);
  }

  /** Returns the secrets for querying a running cluster; undefined without ACLs, so that no vault is unlocked needlessly. */
  async forQueries(topology: Topology): Promise<KeptSecrets> {
    return topology.secure.acl ? await this.of(topology, { create: false }) : undefined;
  }

  /** Like {@link forQueries}, but only from a store that is already open: never prompts for a passphrase. */
  async ifUnlocked(topology: Topology): Promise<KeptSecrets> {
    return topology.secure.acl ? await this.#from(await this.#unlocked(topology), topology) : undefined;
  }

  /** Like {@link of}, but only from a store that is already open: never prompts for a passphrase. */
  async opened(topology: Topology): Promise<KeptSecrets> {
    return hasSecrets(topology) ? await this.#from(await this.#unlocked(topology), topology) : undefined;
  }

  /** Creates the secrets that a change needs, once its plan is confirmed. */
  async complete(change: Change, secrets: KeptSecrets): Promise<void> {
    await makeSecretsFor(change, secrets);
    this.#learn(secrets);
    this.#news();
  }

  /**
   * Imports the user's own CA, which signs the cluster's certificates from then on.
   * @param files PEM certificate and key, in one text or two
   * @returns its expiry date, ISO 8601
   * @throws RaftyardError usage, with the reason; conflict if the cluster has another CA
   */
  async importCa(topology: Topology, files: readonly string[]): Promise<string> {
    requireTls(topology);
    // Loaded on demand: the certificate library is large.
    const ca = await (await import('./ca.js')).readCaFiles(files, Date.now());
    const secrets = await this.of(topology, { create: true });
    await secrets?.importCa(ca);
    this.#learn(secrets);
    return secrets?.certificates.find(({ node }) => node === null)?.ends ?? '';
  }

  /** Rejects a cluster whose CA this computer does not have. @throws RaftyardError secrets-needed, cancelled, io */
  async requireCa(topology: Topology): Promise<void> {
    if ((await this.of(topology, { create: false }))?.has(CA_CERTIFICATE) === true) return;
    throw new RaftyardError('secrets-needed', msg`this computer has no CA for ${topology.name}`, {
      hint: msg`Restore the recovery kit of the cluster first${suggest('restore-kit')}.`,
    });
  }

  /** Returns the secrets of a topology with TLS; creates missing certificates. @throws RaftyardError usage, cancelled */
  async withCertificates(topology: Topology): Promise<ClusterSecrets> {
    requireTls(topology);
    const secrets = await ClusterSecrets.of(
      topology,
      (await this.#vaultWith(topology)) ?? (await this.#made()),
    );
    await secrets.make();
    this.#learn(secrets);
    return secrets;
  }

  /** Returns whether a recovery kit of the cluster was created or restored here; null if no store is open. Never prompts. */
  async hasKit({ id }: Topology): Promise<boolean | null> {
    const store = this.#options.keyring ?? this.#opened;
    return store === null ? null : sealName(id) in (await store.read(sealName('')));
  }

  /** Returns the secrets for a cluster's recovery kit, by name. @throws RaftyardError secrets-needed if it has none yet */
  async forKit(topology: Topology): Promise<Readonly<Record<string, string>>> {
    const store = (await this.#vaultWith(topology)) ?? (await this.#existing());
    const kept = (await store?.read(clusterPrefix(topology.id))) ?? {};
    if (Object.keys(kept).length > 0) return kept;
    throw new RaftyardError('secrets-needed', msg`this cluster has no keys yet`, {
      hint: msg`Keys are created when the cluster is applied.`,
    });
  }

  /**
   * Returns the seal that decrypts data encrypted for a recovery kit: from the store, else from the kit's passphrase.
   * @param salt of the kit's passphrase
   * @param kit file of the kit; null if it is missing
   * @throws RaftyardError secrets-needed, cancelled, io
   */
  async sealOf(salt: string, kit: string | null): Promise<string> {
    // Ignore a locked or broken store: the kit has its own passphrase.
    const seals = await this.#existing()
      .then((store) => store?.read(sealName('')))
      .catch(() => undefined);
    const known = Object.values(seals ?? {}).find((seal) => sealParts(seal).salt === salt);
    if (known !== undefined) return known;
    if (kit !== null) return (await this.#unlock(kit, 'kit')).seal;
    throw new RaftyardError(
      'secrets-needed',
      msg`this snapshot is encrypted, and its recovery kit is not in the same directory`,
      {
        hint: msg`Restore the recovery kit of the cluster first${suggest('restore-kit')}.`,
      },
    );
  }

  /**
   * Restores the secrets of a recovery kit into the store.
   * @param force replaces other secrets of the same cluster
   * @param cluster id of the only cluster to accept; a manipulated kit could give another cluster a CA that an attacker knows
   * @returns the number of secrets in the kit
   * @throws RaftyardError usage (several clusters or another one), conflict (other secrets, no `force`), secrets-needed, cancelled, io
   */
  async restore(
    kit: string,
    { force, cluster }: { readonly force: boolean; readonly cluster?: string },
  ): Promise<number> {
    const opened = await this.#unlock(kit, 'kit');
    const secrets = await opened.read('cluster/');
    const of = new Set(Object.keys(secrets).map((name) => name.split('/')[1]));
    if (of.size > 1)
      throw new RaftyardError('usage', msg`this recovery kit contains keys for several clusters`, {
        hint: msg`A Raftyard recovery kit contains keys for one cluster only. Do not use this kit.`,
      });
    if (cluster !== undefined && !of.has(cluster))
      throw new RaftyardError('usage', msg`this recovery kit belongs to another cluster`);
    const store = await this.#made();
    const there = await store.read('cluster/');
    const other = Object.entries(secrets).some(
      ([name, value]) => there[name] !== undefined && there[name] !== value,
    );
    if (isOutdatedKit(secrets, there) && !force) throw outdatedKit();
    if (other && !force)
      throw new RaftyardError('conflict', msg`this computer already has different keys for this cluster`, {
        hint: msg`You can replace them with the keys in the recovery kit${suggest('replace-kit')}.`,
      });
    const seals = [...of].map((id = '') => [sealName(id), opened.seal] as const);
    await store.write({ ...secrets, ...Object.fromEntries(seals) });
    this.#news();
    return Object.keys(secrets).length;
  }

  /** Returns the store; null if it is a vault that does not exist yet. @throws RaftyardError cancelled, secrets-needed, io */
  async #existing(): Promise<SecretStore | null> {
    return this.#vault === null && this.#options.keyring === null && !vaultExists(this.#options.vault)
      ? null
      : await this.#made();
  }

  /** Returns the store; creates a missing one. @throws RaftyardError cancelled, secrets-needed, io */
  async #made(): Promise<SecretStore> {
    return this.#options.keyring ?? (await this.#openVault());
  }

  /** Returns the vault if it has a cluster's secrets and the keyring has none; see `searchVault`. @throws RaftyardError cancelled, secrets-needed, io */
  async #vaultWith({ id }: Topology): Promise<SecretStore | null> {
    const { keyring, vault, searchVault } = this.#options;
    if (searchVault !== true || keyring === null || !vaultExists(vault)) return null;
    const has = async (store: SecretStore): Promise<boolean> =>
      Object.keys(await store.read(clusterPrefix(id))).length > 0;
    if (await has(keyring)) return null;
    const opened = await this.#openVault();
    return (await has(opened)) ? opened : null;
  }

  /** Returns a cluster's store if it is already open. */
  async #unlocked(topology: Topology): Promise<SecretStore | null> {
    return (this.#opened && (await this.#vaultWith(topology))) ?? this.#options.keyring ?? this.#opened;
  }

  /** Unlocks the vault, or creates it. @throws RaftyardError cancelled, secrets-needed, io */
  async #openVault(): Promise<SecretStore> {
    const { vault: path } = this.#options;
    this.#vault ??= vaultExists(path) ? this.#unlock(path, 'vault') : this.#create(path, 'new-vault');
    const opening = this.#vault;
    // Prompt again next time if it was dismissed or failed.
    opening.catch(() => {
      if (this.#vault === opening) this.#vault = null;
    });
    const opened = await opening;
    if (this.#opened !== opened) {
      this.#opened = opened;
      this.#news();
    }
    return opened;
  }

  /**
   * Saves a cluster's secrets in a recovery kit with a passphrase of its own, which also encrypts the copies that Raftyard keeps with snapshots.
   * @param content from {@link forKit}
   * @throws RaftyardError cancelled, usage, io
   */
  async createKit(
    topology: Topology,
    path: string,
    content: Readonly<Record<string, string>>,
  ): Promise<void> {
    const kit = await this.#create(path, 'new-kit', content);
    const store = (await this.#vaultWith(topology)) ?? (await this.#made());
    await store.write({ [sealName(topology.id)]: kit.seal });
  }

  /** Creates a file of secrets with a passphrase from the user. @throws RaftyardError cancelled, usage, io */
  async #create(
    path: string,
    kind: 'new-vault' | 'new-kit',
    content: Readonly<Record<string, string>> = {},
  ): Promise<Vault> {
    const passphrase = await this.#options.passphrase(kind, path, null);
    if (passphrase === null) throw declined();
    return await Vault.create(path, passphrase, content);
  }

  /** Opens a file of secrets with a passphrase from the user. @throws RaftyardError cancelled, secrets-needed, io */
  async #unlock(path: string, kind: 'vault' | 'kit'): Promise<Vault> {
    let wrong: RaftyardError | null = null;
    for (let attempt = 1; ; attempt += 1) {
      const passphrase = await this.#options.passphrase(kind, path, wrong);
      if (passphrase === null) throw declined();
      try {
        return await Vault.open(path, passphrase);
      } catch (error) {
        if (!(error instanceof RaftyardError) || error.code !== 'secrets-needed' || attempt === TRIES)
          throw error;
        wrong = error;
      }
    }
  }

  async #from(store: SecretStore | null, topology: Topology): Promise<ClusterSecrets | null> {
    if (store === null) return null;
    const secrets = await ClusterSecrets.of(topology, store);
    this.#learn(secrets);
    return secrets;
  }

  #learn(secrets: KeptSecrets): void {
    for (const secret of secrets?.all ?? []) this.#options.learn?.(secret);
  }

  #news(): void {
    for (const listener of this.#listeners) listener();
  }
}
