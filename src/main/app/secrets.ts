/** Stores secrets that the user agreed to keep: encrypted with the system's keyring, or for this run only. */
import { join } from 'node:path';
import { z } from 'zod';
import type { SecretKeeper } from '../ipc/questions.js';
import { writeFileAtomic } from '../store/atomic.js';
import { readPersistentFile } from '../store/json-file.js';
import type { Encryption } from '../store/secrets/keyring.js';
import { write } from './log.js';

/** Returns the secrets in a file; null if it cannot be read: it is then not overwritten, and secrets are stored for this session only. */
function keptIn(path: string): Readonly<Record<string, string>> | null {
  try {
    return readPersistentFile(path, z.record(z.string(), z.string())) ?? {};
  } catch (error) {
    write('error', `secrets are stored for this session only: ${String(error)}`);
    return null;
  }
}

export class KeyringSecrets implements SecretKeeper {
  readonly durable: boolean;
  readonly #path: string;
  readonly #keyring: Encryption | null;
  #kept: Readonly<Record<string, string>>;

  constructor(folder: string, keyring: Encryption | null) {
    this.#keyring = keyring;
    this.#path = join(folder, 'secrets.json');
    const kept = keyring === null ? null : keptIn(this.#path);
    this.durable = kept !== null;
    if (kept === null) {
      this.#kept = {};
      return;
    }
    // Older versions stored secrets by host name, which any document can use; these are dropped and asked for again.
    const bound = Object.entries(kept).filter(([name]) => name.includes(' '));
    this.#kept = Object.fromEntries(bound);
    if (bound.length < Object.keys(kept).length) this.#write(this.#kept);
  }

  get(name: string): Promise<string | null> | null {
    const kept = this.#kept[name];
    return kept === undefined || this.#keyring === null ? null : this.#decrypt(this.#keyring, name, kept);
  }

  async #decrypt(keyring: Encryption, name: string, kept: string): Promise<string | null> {
    try {
      return await keyring.decryptString(Buffer.from(kept, 'base64'));
    } catch {
      // The keyring was reset: secrets encrypted before are lost, and asked for again.
      this.forget(name);
      return null;
    }
  }

  async set(name: string, secret: string): Promise<void> {
    const encrypted = await this.#keyring?.encryptString(secret);
    if (encrypted !== undefined) this.#write({ ...this.#kept, [name]: encrypted.toString('base64') });
  }

  forget(name?: string): void {
    this.#write(
      Object.fromEntries(Object.entries(this.#kept).filter(([one]) => name !== undefined && one !== name)),
    );
  }

  #write(kept: Readonly<Record<string, string>>): void {
    this.#kept = kept;
    if (!this.durable) return;
    writeFileAtomic(this.#path, JSON.stringify(kept), 0o600).catch((error: unknown) =>
      write('error', `cannot store secrets: ${String(error)}`),
    );
  }
}
