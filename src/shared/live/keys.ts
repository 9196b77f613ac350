/** Computes changes to keys and how to undo them. Pure. */

export interface KeyContent {
  readonly base64: string;
  /** Unsigned 64-bit integer, in decimal. */
  readonly flags: string;
}

export interface StoredKey extends KeyContent {
  readonly modifyIndex: number;
  /** ID of the session that holds its lock. */
  readonly session?: string;
}

export interface KeyRequest {
  readonly key: string;
  /** null: deleted. Without flags, the key keeps its own. */
  readonly after: (Pick<KeyContent, 'base64'> & Partial<KeyContent>) | null;
  /** The value that the user last saw, in base64; null: the key did not exist. */
  readonly seen?: string | null;
}

export interface KeyChange {
  readonly key: string;
  readonly before: StoredKey | null;
  readonly after: KeyContent | null;
  /** The key was modified after the user last saw it. */
  readonly overtaken: boolean;
}

/** Changes that were written together. */
export interface KeyEdit {
  readonly id: string;
  /** ISO 8601 */
  readonly at: string;
  readonly key: string;
  readonly count: number;
}

/** https://developer.hashicorp.com/consul/docs/automate/session */
export interface KeySession {
  readonly id: string;
  readonly name: string;
  readonly node: string;
  /** Empty: it lasts as long as its checks pass. */
  readonly ttl: string;
  /** Keys that it holds. */
  readonly locks: readonly string[];
}

/** Returns the requests that change a key, each with the previous content. */
export const keyChanges = (
  requests: readonly KeyRequest[],
  stored: ReadonlyMap<string, StoredKey | null>,
): KeyChange[] =>
  requests.flatMap(({ key, after: wanted, seen }) => {
    const before = stored.get(key) ?? null;
    const after = wanted && { base64: wanted.base64, flags: wanted.flags ?? before?.flags ?? '0' };
    if (before?.base64 === after?.base64 && before?.flags === after?.flags) return [];
    return { key, before, after, overtaken: seen !== undefined && seen !== (before?.base64 ?? null) };
  });

/** Returns the requests that undo the changes. */
export const undoing = (changes: readonly KeyChange[]): KeyRequest[] =>
  changes.map(({ key, before, after }) => ({ key, after: before, seen: after?.base64 ?? null }));

/** The most operations that every version of Consul accepts in one transaction. */
export const TRANSACTION_OPERATIONS = 64;

/** Limits of a transaction, with room for its JSON. https://developer.hashicorp.com/consul/api-docs/txn */
const MAX = { operations: TRANSACTION_OPERATIONS, bytes: 400_000 };

/** Splits changes into as few transactions as Consul's limits allow. */
export function inTransactions(changes: readonly KeyChange[]): KeyChange[][] {
  const all: KeyChange[][] = [];
  const sizeOf = (some: readonly KeyChange[]): number =>
    some.reduce((sum, { key, after }) => sum + 3 * key.length + (after?.base64.length ?? 0), 0);
  for (const change of changes) {
    const last = all.at(-1);
    if (last !== undefined && last.length < MAX.operations && sizeOf([...last, change]) <= MAX.bytes)
      last.push(change);
    else all.push([change]);
  }
  return all;
}

/** Returns a value as text; null if it is not UTF-8 or has non-printable characters. */
export function textOfValue(base64: string): string | null {
  try {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    return /[^\P{Cc}\t\r\n]/u.test(text) ? null : text;
  } catch {
    return null;
  }
}
