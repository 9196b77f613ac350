/** Keeps revoked tokens from becoming current secrets. */
import { aclObjects, MANAGEMENT_TOKEN, type SecretValues } from '../../../shared/desired/index.js';
import { KEPT_TOKEN_PREFIX } from '../../../shared/desired/kept-security.js';
import type { Topology } from '../../../shared/topology/types.js';
import { sha256 } from '../../lib/sha256.js';
import { type Contents, formerOf, REVOKED, tidyFormer } from './history.js';

const lists = (contents: Contents, digest: string): boolean =>
  formerOf(contents, REVOKED).some(({ value }) => value === digest);

/** Returns whether one version of the secrets has a token whose revocation only the other version knows of. */
export function missedRevocation(version: Contents, name: string, other: Contents): boolean {
  const value = version.values[name];
  if (value === undefined || value === other.values[name]) return false;
  const digest = sha256(value);
  return lists(other, digest) && !lists(version, digest);
}

/** What one run knows of the hosts' list of revoked tokens. */
export class Revocations {
  #digests = new Set<string>();
  #isKnown = true;
  /** The digests of the tokens that this run has revoked. */
  readonly #added = new Set<string>();
  /** Names of the stored tokens that Consul has and that the document does not need. Their revocation may have been interrupted. */
  readonly #leftover = new Set<string>();

  constructor(private readonly values: () => SecretValues) {}

  /** Notes the digests on the list, or null if no host's list could be read. */
  note(digests: Iterable<string> | null): void {
    this.#digests = new Set(digests);
    this.#isKnown = digests !== null;
  }

  /** Notes a token that this run has added to the list. */
  add(secret: string): void {
    this.#added.add(sha256(secret));
  }

  has(secret: string): boolean {
    return this.#digests.has(sha256(secret));
  }

  mayHave(secret: string): boolean {
    return !this.#isKnown || this.has(secret);
  }

  /**
   * Returns whether a token that Raftyard writes to Consul is stored with a revoked secret, as after restoring an old kit on a new computer.
   * It counts as missing in a plan, and the apply replaces it.
   */
  covers(name: string): boolean {
    const isWritten =
      name.startsWith('acl-') && name !== MANAGEMENT_TOKEN && !name.startsWith(KEPT_TOKEN_PREFIX);
    const secret = this.values()[name];
    return isWritten && !this.#leftover.has(name) && secret !== undefined && this.has(secret);
  }

  /** Keeps the revoked tokens that Consul has yet to delete in the store. @param used Consul's tokens by name */
  noteUsed(topology: Topology, used: ReadonlyMap<string, { readonly secret: string }>): void {
    const revoked = [...used].filter(
      ([name, { secret }]) => this.covers(name) && secret === this.values()[name],
    );
    const wanted = revoked.length === 0 ? [] : aclObjects(topology).tokens.map(({ secret }) => secret);
    for (const [name] of revoked) if (!wanted.includes(name)) this.#leftover.add(name);
  }

  /** Adds the list to a store's contents, because kits are restored and files merged without the hosts. */
  copiedInto(contents: Contents): Contents {
    const known = [...this.#digests, ...this.#added].map((value) => ({ value, until: 0 }));
    if (known.length === 0) return contents;
    const former = tidyFormer(REVOKED, [...formerOf(contents, REVOKED), ...known], undefined);
    return { ...contents, history: { ...contents.history, [REVOKED]: { changed: 0, former } } };
  }
}
