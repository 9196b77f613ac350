/** Answers the prompts of `ssh` during a login, from the same sources and dialogs as the built-in client. */

import { oneLine } from '../../../shared/clean.js';
import type { RaftyardError } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import type { KeyFiles, PresentedKey } from '../ssh/host-keys.js';
import { verifyHostKey } from '../ssh/host-keys.js';
import type { Secrets } from '../ssh/secrets.js';

/** Login progress, parsed from ssh's log. */
export interface Progress {
  /** undefined before the host has shown a key, and with a key exchange that uses none (GSSAPI). */
  readonly key?: PresentedKey | undefined;
  /** `publickey`, `password` …; undefined before the host key is accepted. */
  readonly method?: string | undefined;
}

const PASSPHRASE = /^Enter passphrase for key '(.*)':/;
const NEW_KEY = /^The authenticity of host '(.*?)'[\s\S]*?^(\S+) key fingerprint is:? (SHA256:[\w+/]+)/m;
const PASSWORD = /passw|密码/i;

/** Answers the questions of one login; the questions of jump hosts get no stored secret. */
export class Answers {
  /** Why the host key was refused. */
  refusal: RaftyardError | null = null;
  #passwordGiven = false;

  constructor(
    readonly host: Host,
    readonly files: KeyFiles,
    readonly secrets: Secrets,
  ) {}

  /** @param own the prompt comes from the ssh that logs in to the host, not from one for a configured jump host */
  async to(question: string, own: boolean, { key, method }: Progress): Promise<string> {
    if (!own) return await this.#forJumpHost(question);
    if (method === undefined && NEW_KEY.test(question) && key !== undefined)
      return await this.#acceptKey(key);
    // In older versions the host controls the text of its prompts, so only the method identifies the requested secret.
    const path = method === 'publickey' ? PASSPHRASE.exec(question)?.[1] : undefined;
    if (path !== undefined) return await this.#passphrase(path);
    const byPassword =
      method === 'password' || (method === 'keyboard-interactive' && PASSWORD.test(question));
    if (!byPassword || this.#passwordGiven) return await this.#ask(question);
    this.#passwordGiven = true;
    // Stored secrets are bound to a host key.
    if (this.secrets.consents.provenKey(this.host) === '') return await this.#ask(question);
    const { user } = this.host.ssh;
    return (
      (await this.secrets.get(this.host, 'password', msg`Password for ${user}@${this.host.address}`)) ?? ''
    );
  }

  async #acceptKey(key: PresentedKey): Promise<string> {
    // OpenSSH remembers the key itself.
    const remember = (): Promise<void> => Promise.resolve();
    this.refusal = await verifyHostKey(this.host, key, this.files, this.secrets.consents, remember);
    return this.refusal === null ? 'yes' : 'no';
  }

  async #passphrase(path: string): Promise<string> {
    const { identity, password } = this.host.ssh;
    // As with the built-in client, a password in the document comes before keys that must be unlocked.
    if (identity === undefined && password !== undefined) return '';
    const passphrase = await this.secrets.passphrase(this.host, path);
    if (passphrase === null) this.secrets.forgetPassphrase(path);
    return passphrase ?? '';
  }

  async #ask(question: string): Promise<string> {
    const text: Text = oneLine(question) || msg`Answer`;
    return (await this.secrets.ask(this.host, text)) ?? '';
  }

  async #forJumpHost(question: string): Promise<string> {
    const [, name, keyType, fingerprint] = NEW_KEY.exec(question) ?? [];
    if (name === undefined || keyType === undefined || fingerprint === undefined)
      return await this.#ask(question);
    const address = name.replace(/ \(.*\)$/, '');
    const port = Number(/:(\d+)$/.exec(address)?.[1] ?? 22);
    const accepted = await this.secrets.prompts.hostKey({
      host: address,
      address,
      port,
      keyType,
      fingerprint,
    });
    return accepted ? 'yes' : 'no';
  }
}
