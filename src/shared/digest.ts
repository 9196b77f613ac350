/** Digests that are identical on every computer and in every process; works without Node. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

interface Runtime {
  readonly process?: { getBuiltinModule?(id: string): { hash?(algorithm: string, text: string): string } };
}

/** Node's implementation, where there is one, is ten times faster; a plan hashes every file of every host. */
const native = (globalThis as Runtime).process?.getBuiltinModule?.('node:crypto');

/** Returns the SHA-256 of the text's UTF-8 bytes in lower-case hexadecimal. */
export function sha256Hex(text: string): string {
  return native?.hash?.('sha256', text) ?? bytesToHex(sha256(utf8ToBytes(text)));
}

/** Returns the data with object keys sorted by code unit. */
function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(canonical);
  if (value === null || typeof value !== 'object') return value;
  const keys = Object.keys(value).sort();
  // Without a prototype, `__proto__` is a key like any other.
  const sorted: Record<string, unknown> = keys.includes('__proto__') ? Object.create(null) : {};
  for (const key of keys) sorted[key] = canonical((value as Record<string, unknown>)[key]);
  return sorted;
}

/**
 * Returns the digest of plain JSON data. The order of keys and keys with an undefined value do not affect it.
 *
 * @throws TypeError for values without a JSON form (undefined itself, a function, a bigint).
 */
export function digestOf(value: unknown): string {
  const text: string | undefined = JSON.stringify(canonical(value));
  if (text === undefined) throw new TypeError('this value has no JSON form');
  return sha256Hex(text);
}
