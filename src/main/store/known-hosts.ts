/** Reads known_hosts files as described in sshd(8); writes only Raftyard's own. */
import { createHash, createHmac } from 'node:crypto';
import type { Text } from '../../shared/text/index.js';
import { matchesPattern } from '../../shared/values/ssh-patterns.js';
import { writeFileAtomic } from './atomic.js';
import { withLock } from './file-lock.js';
import { addLines, textOf } from './lines.js';

export interface KnownKey {
  readonly type: string;
  /** Base64 of the key blob. */
  readonly key: string;
  readonly revoked: boolean;
  /** File and line, for messages. */
  readonly from: Text;
}

/** Returns `SHA256:…` as ssh-keygen prints it. */
export function fingerprint(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

/** Returns `host` for port 22, else `[host]:port`; in lower case, as ssh writes and hashes it. */
export function hostPattern(address: string, port: number): string {
  const name = address.toLowerCase();
  return port === 22 ? name : `[${name}]:${port}`;
}

function hashedMatch(field: string, name: string): boolean {
  const [, , salt, hash] = field.split('|');
  if (salt === undefined || hash === undefined) return false;
  return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash;
}

function matches(field: string, name: string): boolean {
  if (field.startsWith('|1|')) return hashedMatch(field, name);
  let found = false;
  for (const pattern of field.split(',')) {
    if (pattern.startsWith('!')) {
      if (matchesPattern(pattern.slice(1), name, 'i')) return false;
    } else if (matchesPattern(pattern, name, 'i')) found = true;
  }
  return found;
}

/** Returns the keys for a host in a known_hosts text. Unreadable lines and certificate authorities are skipped. */
export function parseKnownHosts(text: string, name: string, file: string): KnownKey[] {
  return text.split(/\r?\n/).flatMap((line, index): KnownKey[] => {
    const fields = line.trim().split(/\s+/);
    if (line.trim() === '' || line.trim().startsWith('#')) return [];
    const marker = fields[0]?.startsWith('@') === true ? fields.shift() : undefined;
    const [hosts, type, key] = fields;
    if (marker === '@cert-authority' || hosts === undefined || type === undefined || key === undefined)
      return [];
    if (!matches(hosts, name)) return [];
    return [{ type, key, revoked: marker === '@revoked', from: `${file}:${index + 1}` }];
  });
}

/** Returns the keys that known_hosts files have for an address and port; missing files have none. */
export function readKnownHosts(files: readonly string[], address: string, port: number): KnownKey[] {
  return files.flatMap((file) => parseKnownHosts(textOf(file), hostPattern(address, port), file));
}

/** Adds a key to Raftyard's own known_hosts file. */
export async function trustKey(
  file: string,
  address: string,
  port: number,
  type: string,
  key: string,
): Promise<void> {
  await addLines(file, [`${hostPattern(address, port)} ${type} ${key}`]);
}

/**
 * Removes a host that no longer exists from Raftyard's own known_hosts file, so that a practice host recreated on the same port is not
 * reported as an attack.
 * @param keep lines with this key (`type base64`) stay
 */
export async function forgetHost(file: string, address: string, port: number, keep?: string): Promise<void> {
  await withLock(`${file}.lock`, async () => {
    const lines = textOf(file).split('\n');
    const mine = `${hostPattern(address, port)} `;
    const left = lines.filter((line) => !line.startsWith(mine) || line === `${mine}${keep ?? ''}`);
    if (left.length < lines.length) await writeFileAtomic(file, left.join('\n'), 0o600);
  });
}
