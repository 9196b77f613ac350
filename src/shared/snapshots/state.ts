/**
 * Reads the records of a snapshot's state: a header, then for each record one byte with its type and one MessagePack value.
 * Sources: https://github.com/hashicorp/consul/blob/main/agent/consul/fsm/snapshot.go and
 * https://github.com/msgpack/msgpack/blob/master/spec.md
 */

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

/** Records that are read as a whole; all others are only counted. */
const WHOLE: ReadonlySet<string> = new Set(['Register', 'ConnectCAConfig']);

/** Limits memory use; no service record is this large. */
const MAX_WHOLE = 1 << 20;
/** 32 times Consul's default limit for a value. */
const MAX_KEY = 16 << 20;

/** Marks types that older servers may ignore. */
const IGNORABLE = 0x80;

type Sized = 'bytes' | 'extension' | 'array' | 'map';

/** Values whose size follows in this many bytes. */
const SIZED: Readonly<Record<number, readonly [Sized, number]>> = {
  196: ['bytes', 1],
  197: ['bytes', 2],
  198: ['bytes', 4],
  199: ['extension', 1],
  200: ['extension', 2],
  201: ['extension', 4],
  217: ['bytes', 1],
  218: ['bytes', 2],
  219: ['bytes', 4],
  220: ['array', 2],
  221: ['array', 4],
  222: ['map', 2],
  223: ['map', 4],
};

/** Number of bytes after the first one, from 0xc0 (nil) on; `SIZED` has the others. */
const FIXED: Readonly<Record<number, number>> = {
  192: 0,
  194: 0,
  195: 0,
  202: 4,
  203: 8,
  204: 1,
  205: 2,
  206: 4,
  207: 8,
  208: 1,
  209: 2,
  210: 4,
  211: 8,
  212: 2,
  213: 3,
  214: 5,
  215: 9,
  216: 17,
};

/** Returns the kind and size of a map, an array or a text that has them in its first byte; null for any other value. */
function smallSize(byte: number): readonly [Sized, number] | null {
  if (byte < 0x80 || byte >= 0xc0) return null;
  if (byte < 0x90) return ['map', byte & 0x0f];
  return byte < 0xa0 ? ['array', byte & 0x0f] : ['bytes', byte & 0x1f];
}

/** Consul writes texts and binary values alike, so both are bytes. */
type Value = Uint8Array | bigint | null | ReadonlyMap<string | undefined, Value>;

const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

const textOf = (value: Value | undefined): string | undefined =>
  value instanceof Uint8Array ? UTF8.decode(value) : undefined;

/** Returns an unsigned integer from its first byte and the others; null for any other value. */
function unsigned(first: number, others: Uint8Array): bigint | null {
  if (first < 0x80) return BigInt(first);
  return first >= 0xcc && first <= 0xcf ? others.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n) : null;
}

/** Returns a complete MessagePack value: its bytes, unsigned integers and maps, and null for everything else. */
function decoded(bytes: Uint8Array): Value {
  let at = 0;
  const number = (length: number): number => {
    let value = 0;
    for (let left = length; left > 0; left -= 1) value = value * 256 + (bytes[at++] ?? 0);
    return value;
  };
  const next = (): Value => {
    const byte = bytes[at++] ?? 0;
    const sized = SIZED[byte];
    const found = sized === undefined ? smallSize(byte) : ([sized[0], number(sized[1])] as const);
    if (found === null) {
      const from = at;
      at += FIXED[byte] ?? 0;
      return unsigned(byte, bytes.subarray(from, at));
    }
    const [what, size] = found;
    if (what === 'map') {
      const map = new Map<string | undefined, Value>();
      for (let left = size; left > 0; left -= 1) {
        const key = textOf(next());
        map.set(key, next());
      }
      return map;
    }
    if (what === 'array') for (let left = size; left > 0; left -= 1) next();
    else at += what === 'extension' ? size + 1 : size;
    return what === 'bytes' ? bytes.subarray(at - size, at) : null;
  };
  return next();
}

const joined = (first: Uint8Array, second: Uint8Array): Uint8Array => {
  if (first.length === 0) return second;
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
};

const inside = (value: Value | undefined, key: string): Value | undefined =>
  value instanceof Map ? value.get(key) : undefined;

export interface ArchivedKey {
  readonly key: string;
  readonly value: Uint8Array;
  /** Unsigned 64-bit integer, in decimal. */
  readonly flags: string;
  /** ID of the session that held its lock. */
  readonly session?: string;
}

/** Returns the key of a KVS record; null if the record has an unknown form, or belongs to a namespace of Consul Enterprise. */
function archivedKey(record: Value): ArchivedKey | null {
  const text = (field: string): string | undefined => textOf(inside(record, field));
  const [key, session, value, flags] = [
    text('Key'),
    text('Session'),
    inside(record, 'Value'),
    inside(record, 'Flags'),
  ];
  if (key === undefined || typeof flags !== 'bigint' || !(value === null || value instanceof Uint8Array))
    return null;
  if (['Namespace', 'Partition'].some((field) => (text(field) || 'default') !== 'default')) return null;
  return { key, value: value ?? new Uint8Array(), flags: String(flags), ...(session ? { session } : {}) };
}

/** Counts records while the state is read in pieces of any size. */
export class RecordCounter {
  readonly #counts = new Map<string, number>();
  readonly #services = new Map<string, number>();
  #caProvider: string | undefined;
  /** Type of the current record, and its bytes so far if it is read as a whole. */
  #type = '';
  #bytes: Uint8Array = new Uint8Array();
  /** Values to read until the current record ends; the header comes first. */
  #values = 1;
  #skip = 0;
  #size: { readonly of: Sized; missing: number; value: number } | null = null;
  #readable = true;

  /** @param onKey receives each key; they are complete only if {@link counts} is not null at the end */
  constructor(readonly onKey?: (key: ArchivedKey) => void) {}

  add(bytes: Uint8Array): void {
    let from = 0;
    for (let at = 0; at < bytes.length && this.#readable; ) {
      // The type is not part of the value.
      if (this.#complete) from = at + 1;
      const step = this.#skip > 0 ? Math.min(this.#skip, bytes.length - at) : 1;
      if (this.#skip > 0) this.#skip -= step;
      else this.#read(bytes[at] ?? 0);
      at += step;
      if (this.#complete && this.#whole) this.#learn(joined(this.#bytes, bytes.subarray(from, at)));
    }
    if (this.#complete || !this.#readable || !this.#whole) return;
    this.#bytes = joined(this.#bytes, bytes.subarray(from));
    // A key that was left out would look deleted.
    if (this.#type === 'KVS') this.#readable = this.#bytes.length <= MAX_KEY;
    else if (this.#bytes.length > MAX_WHOLE) this.#type = '';
  }

  /** Returns the number of records of each type; null if the state has an unknown form. */
  get counts(): Readonly<Record<string, number>> | null {
    return this.#complete ? Object.fromEntries(this.#counts) : null;
  }

  /** Returns the number of instances of each service. */
  get services(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#services);
  }

  /** Returns the service mesh CA provider: `consul`, `vault`, …; undefined without a mesh. */
  get caProvider(): string | undefined {
    return this.#caProvider;
  }

  /** Whether the input ends at a record boundary. */
  get #complete(): boolean {
    return this.#readable && this.#values === 0 && this.#skip === 0 && this.#size === null;
  }

  get #whole(): boolean {
    return WHOLE.has(this.#type) || (this.#type === 'KVS' && this.onKey !== undefined);
  }

  #learn(whole: Uint8Array): void {
    const record = decoded(whole);
    if (this.#type === 'KVS') {
      const key = archivedKey(record);
      if (key === null) this.#readable = false;
      else this.onKey?.(key);
      return;
    }
    const service = textOf(inside(inside(record, 'Service'), 'Service'));
    const provider = textOf(inside(record, 'Provider'));
    if (typeof service === 'string') this.#services.set(service, (this.#services.get(service) ?? 0) + 1);
    if (typeof provider === 'string') this.#caProvider = provider;
  }

  #read(byte: number): void {
    if (this.#size !== null) {
      this.#size.value = this.#size.value * 256 + byte;
      this.#size.missing -= 1;
      if (this.#size.missing > 0) return;
      const { of, value } = this.#size;
      this.#size = null;
      this.#enter(of, value);
      return;
    }
    if (this.#values === 0) {
      const type = byte & ~IGNORABLE;
      this.#type = TYPES[type] ?? `type ${type}`;
      this.#counts.set(this.#type, (this.#counts.get(this.#type) ?? 0) + 1);
      this.#values = 1;
      this.#bytes = new Uint8Array();
      return;
    }
    this.#values -= 1;
    // Small numbers are their own value; small maps, arrays and texts have their size in the first byte.
    if (byte < 0x80 || byte >= 0xe0) return;
    const small = smallSize(byte);
    const sized = SIZED[byte];
    const fixed = FIXED[byte];
    if (small !== null) this.#enter(...small);
    else if (sized !== undefined) this.#size = { of: sized[0], missing: sized[1], value: 0 };
    else if (fixed !== undefined) this.#skip = fixed;
    else this.#readable = false;
  }

  #enter(what: Sized, size: number): void {
    if (what === 'bytes') this.#skip = size;
    else if (what === 'extension') this.#skip = size + 1;
    else this.#values += what === 'map' ? 2 * size : size;
  }
}
