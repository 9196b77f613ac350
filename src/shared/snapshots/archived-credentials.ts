/**
 * Collects the tokens and the Connect CA root from the records of a snapshot's state.
 * Source: https://github.com/hashicorp/consul/blob/main/agent/structs/acl.go and connect_ca.go
 */
import { grantsControl } from '../values/acl-privileges.js';
import { inside, textOf } from './record-fields.js';

export interface ArchivedToken {
  readonly accessor: string;
  readonly secret: string;
  readonly description: string;
  /** It can change ACLs or the Raft configuration, or read the gossip keys. */
  readonly privileged: boolean;
  /** It is not replicated from the primary datacenter. */
  readonly local: boolean;
  /** In milliseconds since the epoch; 0 if unknown. */
  readonly createdAt: number;
}

/** Go counts seconds from the year 1. https://pkg.go.dev/time#Time.MarshalBinary */
const SECONDS_BEFORE_1970 = 62_135_596_800;

/** Returns a time in whole milliseconds since the epoch; 0 if it is not set. */
function millisecondsOf(time: unknown): number {
  if (!(time instanceof Uint8Array) || time.length < 15) return 0;
  const view = new DataView(time.buffer, time.byteOffset);
  const seconds = Number(view.getBigInt64(1)) - SECONDS_BEFORE_1970;
  return Math.max(0, seconds * 1000 + Math.floor(view.getInt32(9) / 1e6));
}

function hasExpired(time: unknown, now: number): boolean {
  const expiry = millisecondsOf(time);
  return expiry > 0 && expiry < now;
}

const textAt = (record: unknown, field: string): string => textOf(inside(record, field)) ?? '';

/** Returns the IDs of the policies and roles of a token or role. */
const linksOf = (record: unknown): string[] =>
  ['Policies', 'Roles'].flatMap((field) => {
    const links = inside(record, field);
    return Array.isArray(links) ? links.map((link) => textAt(link, 'ID')) : [];
  });

export class ArchivedCredentials {
  static readonly TYPES: ReadonlySet<string> = new Set(['ACLToken', 'ACLPolicy', 'ACLRole', 'ConnectCA']);
  readonly #tokens: (ArchivedToken & { readonly links: readonly string[] })[] = [];
  readonly #roles = new Map<string, readonly string[]>();
  readonly #privilegedPolicies = new Set<string>();
  /** ID of the active root of the Connect CA; undefined without one. */
  connectRoot: string | undefined;

  constructor(readonly now = Date.now()) {}

  add(type: string, record: unknown): void {
    const id = textAt(record, 'ID');
    // Tokens from before Consul 1.4 have a type and rules of their own.
    const privileged = textAt(record, 'Type') === 'management' || grantsControl(textAt(record, 'Rules'));
    if (type === 'ConnectCA' && inside(record, 'Active') === true) this.connectRoot = id;
    else if (type === 'ACLRole') this.#roles.set(id, linksOf(record));
    else if (type === 'ACLPolicy' && privileged) this.#privilegedPolicies.add(id);
    else if (type === 'ACLToken' && !hasExpired(inside(record, 'ExpirationTime'), this.now))
      this.#tokens.push({
        accessor: textAt(record, 'AccessorID'),
        secret: textAt(record, 'SecretID'),
        description: textAt(record, 'Description'),
        privileged,
        local: inside(record, 'Local') === true,
        createdAt: millisecondsOf(inside(record, 'CreateTime')),
        links: linksOf(record),
      });
  }

  /** Returns the tokens that have not expired. */
  get tokens(): readonly ArchivedToken[] {
    return this.#tokens.map(({ links, ...token }) => ({
      ...token,
      privileged:
        token.privileged ||
        links.flatMap((id) => this.#roles.get(id) ?? id).some((id) => this.#privilegedPolicies.has(id)),
    }));
  }
}
