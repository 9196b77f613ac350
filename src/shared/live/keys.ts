/** Computes changes to keys and how to undo them. Pure. */

export interface KeyContent {
  readonly base64: string;
  /** Unsigned 64-bit integer, in decimal. */
  readonly flags: string;
}

export interface StoredKey extends KeyContent {
  readonly modifyIndex: number;
  readonly createIndex?: number | undefined;
  /** How often its lock was acquired. */
  readonly lockIndex?: number | undefined;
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
  /** ID of the edit that this one undid as a whole. */
  readonly reverts?: string | undefined;
  /** What it did to the key that was asked for. */
  readonly change?: KeyChange | undefined;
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

export const sameContent = (a: KeyContent | null, b: KeyContent | null): boolean =>
  a?.base64 === b?.base64 && a?.flags === b?.flags;

export const changeKind = ({ before, after }: KeyChange): 'new' | 'changed' | 'deleted' =>
  before === null ? 'new' : after === null ? 'deleted' : 'changed';

/** Returns the requests that change a key, each with the previous content. */
export const keyChanges = (
  requests: readonly KeyRequest[],
  stored: ReadonlyMap<string, StoredKey | null>,
): KeyChange[] =>
  requests.flatMap(({ key, after: wanted, seen }) => {
    const before = stored.get(key) ?? null;
    const after = wanted && { base64: wanted.base64, flags: wanted.flags ?? before?.flags ?? '0' };
    if (sameContent(before, after)) return [];
    return { key, before, after, overtaken: seen !== undefined && seen !== (before?.base64 ?? null) };
  });

/** Returns the requests that undo the changes. */
export const undoing = (changes: readonly KeyChange[]): KeyRequest[] =>
  changes.map(({ key, before, after }) => ({ key, after: before, seen: after?.base64 ?? null }));

/** The most operations that every version of Consul accepts in one transaction. */
export const TRANSACTION_OPERATIONS = 64;

/** Returns a value as text; null if it is not UTF-8 or has non-printable characters. */
export function textOfValue(base64: string): string | null {
  try {
    const binary = atob(base64);
    // ASCII needs no decoding, which is most of the time of a large review.
    const text = /[\x80-\xff]/.test(binary)
      ? new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
          Uint8Array.from(binary, (character) => character.charCodeAt(0)),
        )
      : binary;
    return /[^\P{Cc}\t\r\n]/u.test(text) ? null : text;
  } catch {
    return null;
  }
}
