/**
 * Passphrase-protected file of secrets: scrypt (memory-hard, RFC 7914) derives the key, AES-256-GCM encrypts and authenticates, both from
 * OpenSSL through Node. The names of secrets are encrypted as well.
 */

import { createCipheriv, createDecipheriv, randomBytes, scrypt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { decodeLeniently, FILE_KINDS, tooLarge } from '../../../shared/user-files.js';
import { jsonAs } from '../../lib/json.js';
import { replaceFile } from '../atomic.js';
import { cannotWrite, fileError } from '../file-error.js';
import { withLock } from '../file-lock.js';
import { readBytesSync } from '../input-file.js';
import { damaged } from '../json-file.js';
import type { Changes, SecretStore } from './types.js';
import { COST } from './vault-cost.js';

/** Upper limits for parameters read from a file: a manipulated file must not exhaust memory. */
const MAX = { N: 2 ** 20, r: 16, p: 4 } as const;
const KEY_BYTES = 32;
/** For new vaults: short ones can be guessed. */
export const MIN_PASSPHRASE = 10;

const base64 = z.string().regex(/^[A-Za-z0-9+/]+={0,2}$/);
const kdfSchema = z.strictObject({
  name: z.literal('scrypt'),
  N: z
    .int()
    .min(2 ** 14)
    .max(MAX.N),
  r: z.int().min(1).max(MAX.r),
  p: z.int().min(1).max(MAX.p),
  salt: base64,
});
const vaultFile = z.strictObject({
  raftyardVault: z.literal(1),
  kdf: kdfSchema,
  cipher: z.literal('aes-256-gcm'),
  nonce: base64,
  tag: base64,
  data: base64,
});
type VaultFile = z.infer<typeof vaultFile>;
type Kdf = VaultFile['kdf'];

/** A seal: the key derived from a passphrase, with its derivation parameters. It encrypts without the passphrase, and is just as secret. */
const sealSchema = z.strictObject({ kdf: kdfSchema, key: base64 });

const secrets = z.record(z.string(), z.string());
type Secrets = Readonly<Record<string, string>>;

function derive(passphrase: string, { N, r, p, salt }: Kdf): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    // Different systems may encode the same typed characters differently: normalize them.
    scrypt(
      passphrase.normalize('NFKC'),
      Buffer.from(salt, 'base64'),
      KEY_BYTES,
      { N, r, p, maxmem: 256 * N * r * p + 1024 },
      (error, key) => (error === null ? resolve(key) : reject(error)),
    );
  });
}

/** Additional authenticated data, so that weakened key derivation parameters are detected. */
const header = (kdf: Kdf): Buffer =>
  Buffer.from(JSON.stringify(['raftyardVault', 1, kdf.name, kdf.N, kdf.r, kdf.p, kdf.salt, 'aes-256-gcm']));

function seal(key: Buffer, kdf: Kdf, content: Secrets): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  cipher.setAAD(header(kdf));
  const data = Buffer.concat([cipher.update(JSON.stringify(content), 'utf8'), cipher.final()]);
  const file: VaultFile = {
    raftyardVault: 1,
    kdf,
    cipher: 'aes-256-gcm',
    nonce: nonce.toString('base64'),
    tag: cipher.getAuthTag().toString('base64'),
    data: data.toString('base64'),
  };
  // One line, so that git cannot combine one version's salt with another's ciphertext.
  return `${JSON.stringify(file)}\n`;
}

function unseal(path: string, key: Buffer, file: VaultFile): Secrets {
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, Buffer.from(file.nonce, 'base64'), {
      authTagLength: 16,
    });
    decipher.setAAD(header(file.kdf));
    decipher.setAuthTag(Buffer.from(file.tag, 'base64'));
    const text = Buffer.concat([decipher.update(Buffer.from(file.data, 'base64')), decipher.final()]);
    return secrets.parse(JSON.parse(text.toString('utf8')));
  } catch (cause) {
    throw new RaftyardError('secrets-needed', msg`cannot open ${path} with this passphrase`, {
      hint: msg`Try again. If the passphrase is correct, the file was modified: use a backup or a recovery kit.`,
      cause,
    });
  }
}

/** Reads the text of a vault, a kit or a secrets file. @throws RaftyardError io */
export function readVaultText(path: string): string {
  try {
    // Invalid bytes are damage, which parsing reports with its own remedy.
    return decodeLeniently(readBytesSync(path, FILE_KINDS.vault));
  } catch (error) {
    throw fileError(msg`cannot read ${path}`, error);
  }
}

function parseVault(path: string, text: string): VaultFile {
  try {
    return vaultFile.parse(JSON.parse(text));
  } catch (cause) {
    throw damaged(msg`${path} is not a Raftyard vault, or is damaged`, path, cause);
  }
}

const readVault = (path: string): VaultFile => parseVault(path, readVaultText(path));

const sealText = (kdf: Kdf, key: Buffer): string => JSON.stringify({ kdf, key: key.toString('base64') });

const newKdf = (): Kdf => ({ name: 'scrypt', ...COST, salt: randomBytes(16).toString('base64') });

/** Returns the salt that identifies the passphrase of a vault's text. @throws RaftyardError io */
export const saltIn = (path: string, text: string): string => parseVault(path, text).kdf.salt;

/** Like {@link saltIn}; undefined if the text is not that of a vault. */
export const saltOfVault = (text: string | undefined): string | undefined =>
  jsonAs(vaultFile, text)?.kdf.salt;

/** Returns a vault's text with the salt and cost of another one. @throws RaftyardError io */
export const withSaltOf = (path: string, text: string, other: string): string =>
  JSON.stringify({ ...parseVault(path, text), kdf: parseVault(path, other).kdf });

/** Returns the seal that opens a vault's text. @throws RaftyardError secrets-needed for a wrong passphrase; io */
export async function sealFor(path: string, text: string, passphrase: string): Promise<string> {
  const file = parseVault(path, text);
  const key = await derive(passphrase, file.kdf);
  unseal(path, key, file);
  return sealText(file.kdf, key);
}

/** Returns a seal for a new file. @throws RaftyardError usage if the passphrase is too short */
export async function newSeal(passphrase: string): Promise<string> {
  const problem = passphraseProblem(passphrase);
  if (problem !== null) throw new RaftyardError('usage', problem);
  const kdf = newKdf();
  return sealText(kdf, await derive(passphrase, kdf));
}

/** Returns the seal of a vault of which only the salt is left. The passphrase is not verified. */
export async function sealWithSalt(salt: string, passphrase: string): Promise<string> {
  const kdf = { ...newKdf(), salt };
  return sealText(kdf, await derive(passphrase, kdf));
}

/** Returns whether a seal was derived from a passphrase. */
export async function isSealOf(of: string, passphrase: string): Promise<boolean> {
  const { key, kdf } = sealSchema.parse(JSON.parse(of));
  return (await derive(passphrase, kdf)).equals(Buffer.from(key, 'base64'));
}

/** Returns whether a file is a vault without secrets, which the length of its ciphertext shows. */
export function isEmptyVault(path: string): boolean {
  try {
    return Buffer.byteLength(readVault(path).data, 'base64') === '{}'.length;
  } catch {
    return false;
  }
}

/** Decrypts a vault's text. @throws RaftyardError secrets-needed if the seal does not fit; io */
export const openWithSeal = (path: string, text: string, of: string): Secrets =>
  unseal(path, sealParts(of).key, parseVault(path, text));

/** Returns the key of a seal, and the salt that identifies its passphrase. */
export function sealParts(of: string): { readonly key: Buffer; readonly salt: string } {
  const { key, kdf } = sealSchema.parse(JSON.parse(of));
  return { key: Buffer.from(key, 'base64'), salt: kdf.salt };
}

/** Returns the content of a vault file that can be opened with a seal's passphrase. @param of from {@link Vault.seal} */
export function sealedVault(of: string, content: Secrets): string {
  const { key, kdf } = sealSchema.parse(JSON.parse(of));
  return seal(Buffer.from(key, 'base64'), kdf, content);
}

/** Returns why a passphrase is not acceptable for a new vault; null if it is. */
export function passphraseProblem(passphrase: string): Message | null {
  return [...passphrase].length < MIN_PASSPHRASE
    ? msg`a passphrase needs at least ${MIN_PASSPHRASE} characters; a few words are easy to remember`
    : null;
}

const lockOf = (path: string): string => `${path}.lock`;

/** Secrets in a file that is encrypted with a passphrase (scrypt and AES-GCM). */
export class Vault implements SecretStore {
  #key: Buffer;
  #kdf: Kdf;

  private constructor(
    readonly place: string,
    key: Buffer,
    kdf: Kdf,
  ) {
    this.#key = key;
    this.#kdf = kdf;
  }

  /**
   * Opens a vault. Deliberately takes about half a second.
   * @throws RaftyardError secrets-needed for a wrong passphrase; io if the file cannot be read or is not a vault
   */
  static async open(path: string, passphrase: string): Promise<Vault> {
    const file = readVault(path);
    const key = await derive(passphrase, file.kdf);
    unseal(path, key, file);
    return new Vault(path, key, file.kdf);
  }

  /**
   * Creates a vault with the given secrets, readable only by its owner.
   * @throws RaftyardError usage if the passphrase is too short; io if the file exists or cannot be written
   */
  static async create(path: string, passphrase: string, content: Secrets = {}): Promise<Vault> {
    const problem = passphraseProblem(passphrase);
    if (problem !== null) throw new RaftyardError('usage', problem);
    return await withLock(lockOf(path), async () => {
      if (existsSync(path)) throw new RaftyardError('io', msg`${path} already exists and is not overwritten`);
      const kdf = newKdf();
      const key = await derive(passphrase, kdf);
      await save(path, seal(key, kdf, content));
      return new Vault(path, key, kdf);
    });
  }

  /** Lets {@link sealedVault} encrypt with this vault's passphrase, which it does not contain. */
  get seal(): string {
    return sealText(this.#kdf, this.#key);
  }

  async read(prefix: string): Promise<Secrets> {
    const all = unseal(this.place, this.#key, readVault(this.place));
    return Object.fromEntries(Object.entries(all).filter(([name]) => name.startsWith(prefix)));
  }

  async write(changes: Changes): Promise<void> {
    await this.change('', () => changes);
  }

  async change(prefix: string, changesOf: (present: Secrets) => Changes): Promise<void> {
    await this.#rewrite(prefix, changesOf);
  }

  /** Encrypts the vault under a new passphrase, with these changes. @throws RaftyardError usage if it is too short; io */
  async changePassphrase(passphrase: string, changesOf: (present: Secrets) => Changes): Promise<void> {
    const { key, kdf } = sealSchema.parse(JSON.parse(await newSeal(passphrase)));
    await this.#rewrite('', changesOf, { key: Buffer.from(key, 'base64'), kdf });
  }

  async #rewrite(
    prefix: string,
    changesOf: (present: Secrets) => Changes,
    next?: { readonly key: Buffer; readonly kdf: Kdf },
  ): Promise<void> {
    // The lock keeps concurrent Raftyard processes from losing each other's changes.
    await withLock(lockOf(this.place), async () => {
      const all = new Map(Object.entries(await this.read('')));
      const present = Object.fromEntries([...all].filter(([name]) => name.startsWith(prefix)));
      for (const [name, value] of Object.entries(changesOf(present)))
        if (value === null) all.delete(name);
        else all.set(name, value);
      const { key, kdf } = next ?? { key: this.#key, kdf: this.#kdf };
      await save(this.place, seal(key, kdf, Object.fromEntries(all)));
      [this.#key, this.#kdf] = [key, kdf];
    });
  }
}

async function save(path: string, text: string): Promise<void> {
  if (text.length > FILE_KINDS.vault.maxBytes) throw tooLarge(path, FILE_KINDS.vault);
  await replaceFile(path, text, 0o600).catch(cannotWrite(path));
}
