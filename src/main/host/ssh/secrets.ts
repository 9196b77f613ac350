/** Passwords and passphrases, resolved or requested at most once per session and kept in memory only. */
import type { ParsedKey } from 'ssh2';
import { msg, type Text } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import type { ConnectorPrompts, RegistryAccount, SecretQuestion } from '../types.js';
import { type Consents, targetOf, tokenRelease } from './consents.js';
import { expandHome, readsThisComputer, resolveReference } from './references.js';

/** Secrets that a document can reference. */
export type KnownSecret = Exclude<SecretQuestion['kind'], 'answer' | 'registry' | 'token'>;

const REFERENCE: Record<KnownSecret, 'password' | 'passphrase' | 'sudoPassword'> = {
  password: 'password',
  passphrase: 'passphrase',
  'sudo-password': 'sudoPassword',
};

/** No host can have this name. */
const TYPED_TOKEN = '/token';

/** Passwords and passphrases of one connector: each is requested once, and kept in memory only. */
export class Secrets {
  readonly #known = new Map<string, Promise<string | null>>();
  /** Passphrases of key files that the document does not mention, by path: all hosts share them. */
  readonly #passphrases = new Map<string, Promise<string | null>>();
  readonly #opened: { readonly file: Buffer; readonly key: ParsedKey }[] = [];

  constructor(
    readonly prompts: ConnectorPrompts,
    readonly consents: Consents,
  ) {}

  /** Returns the secret, or null if there is none. `ask` false: only what the document references. */
  get(host: Host, kind: KnownSecret, prompt: Text, ask = true): Promise<string | null> {
    const key = `${host.name}/${kind}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const reference = host.ssh[REFERENCE[kind]];
    if (reference === undefined && !ask) return Promise.resolve(null);
    const value = this.#resolve(host, kind, prompt, reference);
    this.#known.set(key, value);
    // The cause may be fixed later (a variable set, a file created), so failures are not cached.
    value.catch(() => this.#known.delete(key));
    return value;
  }

  /** Returns the passphrase of a key file: the one that the document references, else one that the user types once. */
  passphrase(host: Host, path: string): Promise<string | null> {
    const prompt = msg`Passphrase for ${path}`;
    if (host.ssh.passphrase !== undefined) return this.get(host, 'passphrase', prompt);
    const known = this.#passphrases.get(path);
    if (known !== undefined) return known;
    const value = this.#resolve(host, 'passphrase', prompt, undefined, path);
    this.#passphrases.set(path, value);
    value.catch(() => this.#passphrases.delete(path));
    return value;
  }

  /** Returns a key that was decrypted before, by the content of its file: key derivation takes a second each time. */
  opened(file: Buffer): ParsedKey | undefined {
    return this.#opened.find((entry) => entry.file.equals(file))?.key;
  }

  keepOpened(file: Buffer, key: ParsedKey): void {
    if (this.opened(file) === undefined) this.#opened.push({ file, key });
  }

  /** Later connections get the error instead of the password: wrong attempts lock an account. */
  refuseSudo(host: Host, error: Error): void {
    const refused = Promise.reject(error);
    refused.catch(() => undefined);
    this.#known.set(`${host.name}/sudo-password`, refused);
  }

  /** Drops a passphrase that was wrong or not given. */
  forgetPassphrase(path: string): void {
    this.#passphrases.delete(path);
  }

  /** Prompts for the answer to a question of the server (a code, a token): each time, never stored. */
  ask(host: Host, prompt: Text): Promise<string | null> {
    return this.prompts.secret({ host: host.name, kind: 'answer', prompt });
  }

  /**
   * Returns the password of a registry user, shared by all hosts; null if there is none. `ask` false: never prompts.
   * @param through host that receives the password; null: this computer queries the registry itself
   */
  async registry(account: RegistryAccount, through: Host | null, ask = true): Promise<string | null> {
    const { registry, user, reference } = account;
    if (readsThisComputer(reference)) {
      const release = { reference, registry: account };
      if (!ask && !this.consents.releasedTo(through, release)) return null;
      const value = await resolveReference(reference, registry);
      await this.consents.toRelease(through, release);
      return value;
    }
    const key = `${registry}/registry`;
    const known = this.#known.get(key);
    if (known !== undefined || !ask) return (await known) ?? null;
    const value = this.prompts.secret({
      host: registry,
      kind: 'registry',
      prompt: msg`Password for ${user} at the registry ${registry}`,
      boundTo: `${user}@${registry} ${this.consents.everyHost}`,
    });
    this.#known.set(key, value);
    value.catch(() => this.#known.delete(key));
    return await value;
  }

  forgetRegistry(registry: string): void {
    this.#known.delete(`${registry}/registry`);
  }

  /** Returns the ACL token that a host's entry references; null if there is none. One typed by the user is shared by all hosts. */
  async token(host: Host, prompt: Text = msg`Cluster ACL token`): Promise<string | null> {
    const { token: reference } = host;
    if (reference === undefined) return null;
    if (readsThisComputer(reference)) {
      const value = await resolveReference(reference, host.name);
      await this.consents.toRelease(host, tokenRelease(reference, host));
      return value;
    }
    const known = this.#known.get(TYPED_TOKEN);
    if (known !== undefined) return await known;
    const value = this.prompts.secret({ host: host.name, prompt, ...this.#tokenScope });
    this.#known.set(TYPED_TOKEN, value);
    value.catch(() => this.#known.delete(TYPED_TOKEN));
    return await value;
  }

  reuseToken(token: string): void {
    this.prompts.reuse?.(this.#tokenScope, token);
  }

  get #tokenScope() {
    return { kind: 'token', boundTo: `token ${this.consents.everyHost}` } as const;
  }

  /** Drops the login secrets of a host after they were rejected. */
  forget(host: Host): void {
    for (const kind of ['password', 'passphrase', 'sudo-password'] as const)
      this.#known.delete(`${host.name}/${kind}`);
  }

  async #resolve(
    host: Host,
    kind: KnownSecret,
    prompt: Text,
    reference?: string,
    path?: string,
  ): Promise<string | null> {
    if (readsThisComputer(reference)) {
      const value = await resolveReference(reference, host.name);
      // A passphrase is used on this computer; the other secrets are sent to the host.
      if (kind !== 'passphrase') await this.consents.toRelease(host, { reference });
      return value;
    }
    // sudo usually requires the login password: do not prompt twice.
    if (kind === 'sudo-password' && reference === undefined && host.ssh.password !== undefined)
      return await this.get(host, 'password', prompt);
    const boundTo =
      kind === 'passphrase'
        ? expandHome(path ?? host.ssh.identity ?? '')
        : targetOf(host, this.consents.provenKey(host));
    return await this.prompts.secret({ host: host.name, kind, prompt, boundTo });
  }
}
