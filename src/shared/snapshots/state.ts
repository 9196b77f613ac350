/**
 * Reads the records of a snapshot's state: a header, then for each record one byte with its type and one MessagePack value.
 * Source: https://github.com/hashicorp/consul/blob/main/agent/consul/fsm/snapshot.go
 */
import { Decoder } from '@msgpack/msgpack';
import { ArchivedCredentials } from './archived-credentials.js';
import { inside, textOf } from './record-fields.js';
import { valueEnd } from './value-end.js';

/** Consul's message types by number, named as by `consul snapshot inspect`; those that no snapshot has are left out. */
const TYPES: Readonly<Record<number, string>> = {
  0: 'Register',
  2: 'KVS',
  3: 'Session',
  4: 'ACL',
  5: 'Tombstone',
  6: 'CoordinateBatchUpdate',
  7: 'PreparedQuery',
  9: 'Autopilot',
  11: 'ACLBootstrap',
  12: 'Intention',
  13: 'ConnectCA',
  14: 'ConnectCAProviderState',
  15: 'ConnectCAConfig',
  16: 'Index',
  17: 'ACLToken',
  19: 'ACLPolicy',
  22: 'ConfigEntry',
  23: 'ACLRole',
  25: 'ACLBindingRule',
  27: 'ACLAuthMethod',
  29: 'ChunkingState',
  30: 'FederationState',
  31: 'SystemMetadata',
  32: 'ServiceVirtualIP',
  33: 'FreeVirtualIP',
  34: 'KindServiceNames',
  35: 'Peering',
  38: 'PeeringTrustBundle',
  40: 'PeeringSecret',
  42: 'Resource',
  45: 'FeatureGate',
};

/** Limits memory use; no service record is this large. */
const MAX_SERVICE = 1 << 20;
/** 32 times Consul's default limit for a value. */
const MAX_RECORD = 16 << 20;

/** Marks types that older servers may ignore. */
const IGNORABLE = 0x80;

const newDecoder = (): Decoder =>
  new Decoder({
    // Consul writes texts and binary values alike.
    rawStrings: true,
    useBigInt64: true,
    // The library rejects the map key __proto__, which a service's metadata may have.
    keyDecoder: {
      canBeCached: (length) => length === '__proto__'.length,
      decode: (bytes, at, length) =>
        String.fromCharCode(...bytes.subarray(at, at + length)).replace('__proto__', ''),
    },
  });

const joined = (first: Uint8Array, second: Uint8Array): Uint8Array => {
  if (first.length === 0) return second;
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
};

export interface ArchivedKey {
  readonly key: string;
  readonly value: Uint8Array;
  /** Unsigned 64-bit integer, in decimal. */
  readonly flags: string;
  /** ID of the session that held its lock. */
  readonly session?: string;
}

/** Returns the key of a KVS record; null if the record has an unknown form, or belongs to a namespace of Consul Enterprise. */
function archivedKey(record: unknown): ArchivedKey | null {
  const text = (field: string): string | undefined => textOf(inside(record, field));
  const [key, session, value, flags] = [
    text('Key'),
    text('Session'),
    inside(record, 'Value'),
    inside(record, 'Flags'),
  ];
  const isUnsigned = typeof flags !== 'object' && /^\d+$/.test(String(flags));
  if (key === undefined || !isUnsigned || !(value === null || value instanceof Uint8Array)) return null;
  if (['Namespace', 'Partition'].some((field) => (text(field) || 'default') !== 'default')) return null;
  return { key, value: value ?? new Uint8Array(), flags: String(flags), ...(session ? { session } : {}) };
}

/** Counts records while the state is read in pieces of any size. */
export class RecordCounter {
  readonly #decoder = newDecoder();
  readonly #counts = new Map<string, number>();
  readonly #services = new Map<string, number>();
  #caProvider: string | undefined;
  /** The beginning of a record that is not complete yet. */
  #rest: Uint8Array = new Uint8Array();
  #hasHeader = false;
  #readable = true;

  /** What `onKey` and `credentials` receive is complete only if {@link counts} is not null at the end. */
  constructor(
    readonly onKey?: (key: ArchivedKey) => void,
    readonly credentials?: ArchivedCredentials,
  ) {}

  add(piece: Uint8Array): void {
    if (!this.#readable) return;
    const bytes = joined(this.#rest, piece);
    let at = 0;
    while (at < bytes.length && this.#readable) {
      // The header has no type.
      const end = valueEnd(bytes, this.#hasHeader ? at + 1 : at);
      if (end - at > MAX_RECORD) this.#readable = false;
      else if (end > bytes.length) break;
      else if (this.#hasHeader) this.#count(bytes, at, end);
      this.#hasHeader = true;
      at = end;
    }
    this.#rest = bytes.subarray(at);
  }

  /** Returns the number of records of each type; null if the state has an unknown form. */
  get counts(): Readonly<Record<string, number>> | null {
    return this.#readable && this.#hasHeader && this.#rest.length === 0
      ? Object.fromEntries(this.#counts)
      : null;
  }

  /** Returns the number of instances of each service. */
  get services(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#services);
  }

  /** Returns the service mesh CA provider: `consul`, `vault`, …; undefined without a mesh. */
  get caProvider(): string | undefined {
    return this.#caProvider;
  }

  #count(bytes: Uint8Array, from: number, end: number): void {
    const number = (bytes[from] ?? 0) & ~IGNORABLE;
    const type = TYPES[number] ?? `type ${number}`;
    this.#counts.set(type, (this.#counts.get(type) ?? 0) + 1);
    const decodes = ArchivedCredentials.TYPES.has(type)
      ? this.credentials !== undefined
      : type === 'KVS'
        ? this.onKey !== undefined
        : (type === 'Register' || type === 'ConnectCAConfig') && end - from <= MAX_SERVICE;
    if (decodes) this.#learn(type, bytes.subarray(from + 1, end));
  }

  #learn(type: string, value: Uint8Array): void {
    let record: unknown;
    try {
      record = this.#decoder.decode(value);
    } catch {
      this.#readable = false;
    }
    if (type === 'KVS') {
      // A key that was left out would look deleted.
      const key = archivedKey(record);
      if (key === null) this.#readable = false;
      else this.onKey?.(key);
      return;
    }
    if (ArchivedCredentials.TYPES.has(type)) {
      this.credentials?.add(type, record);
      return;
    }
    const service = textOf(inside(inside(record, 'Service'), 'Service'));
    const provider = textOf(inside(record, 'Provider'));
    if (typeof service === 'string') this.#services.set(service, (this.#services.get(service) ?? 0) + 1);
    if (typeof provider === 'string') this.#caProvider = provider;
  }
}
