/** An agent's `DebugConfig` in a form that can be stored, shown and compared. Source: Consul's agent/config/runtime.go */
import { digestOf } from '../../../../shared/digest.js';
import { isSecret } from '../../../../shared/topology/agent-config/secrets.js';
import { entriesOf, folded } from '../../../../shared/topology/agent-config/values.js';
import { fields, isFields, list } from '../../../../shared/topology/lenient.js';
import { durationMs } from '../../../../shared/values/index.js';

type Fields = Readonly<Record<string, unknown>>;

/** JSON by dotted field name. Empty values are absent, and one that may be secret is a digest. */
type Values = Readonly<Record<string, string>>;

/** By subject: `agent`, `service:ID`, `check:ID`, or `registered:ID` for a check from the API. */
export type EffectiveSettings = Readonly<Record<string, Values>>;

/** The differences that need no announcement. */
const HARMLESS: readonly (readonly [field: RegExp, when?: (old: Values) => boolean])[] = [
  // The same data and certificates in another place. The handover verifies the Raft log.
  [/(^|\.)(DataDir|CAFile|CAPath|CertFile)$|^RaftLogStoreConfig\.Backend$/],
  // Another build of the same version.
  [/^(Revision|BuildDate|Version(Prerelease|Metadata))$/],
  // Used only until a cluster has formed, or an agent has joined it.
  [/^(Bootstrap|Autopilot|RetryJoin(Interval|MaxAttempts))/],
  // Inputs and copies of fields that are compared.
  [
    /^(ClientAddrs|(HTTPS?|DNS|GRPC(TLS)?)Port|UnixSocket\w+|ACLDatacenter|Cloud\.Node\w+|Telemetry\.\w+\.\w+Definitions)$/,
  ],
  // Unused by clients.
  [
    /^(ConsulRaft|Server(Port|Rejoin)|RPC(Bind|Advertise)|Serf\w+WAN|RetryJoinWAN|VerifyIncomingRPC|TLS\.InternalRPC\.VerifyIncoming)/,
    (old) => old['ServerMode'] === 'false',
  ],
  // Unused without ACLs.
  [/^ACL(?!sEnabled)/, (old) => old['ACLsEnabled'] === 'false'],
  // Raftyard adds to the notes of a service's checks, and writes out the name that Consul gives an unnamed one.
  [/^Notes$/],
  [/^Name$/, (old) => old['Name'] === undefined],
];

export const isHarmless = (field: string, old: Values): boolean =>
  HARMLESS.some(([pattern, when]) => pattern.test(field) && (when?.(old) ?? true));

/** Free-form fields, whose secrets Consul does not hide. */
const PRIVATE =
  /Header|Body|Args|Notes|Circonus|OptionsJSON|^(Watches|ConnectCAConfig|ConfigEntry|Proxy\.|Connect\.)/;

/** The path, query or user of a URL. */
const PRIVATE_URL = /:\/\/[^"]*(@|\?|\/[^"/]{20})/;

const DIGEST = '#';

/** Returns a field's value as in {@link Values}. */
export function storedValue(field: string, value: unknown): string | undefined {
  const text = JSON.stringify(value ?? null);
  if (['null', '""', '[]'].includes(text)) return undefined;
  if (typeof value === 'number' || typeof value === 'boolean') return text;
  const isPrivate =
    PRIVATE.test(field) ||
    PRIVATE_URL.test(text) ||
    [...entriesOf({ [folded(field)]: value })].some(isSecret);
  return isPrivate ? DIGEST + digestOf(value) : text;
}

/** Consul spells durations in its own way, and gives each listener its network. */
function comparable(stored = ''): string | number {
  if (!stored.startsWith('["')) return stored === '[]' ? '' : (durationMs(stored.slice(1, -1)) ?? stored);
  return asSet(JSON.parse(stored.replace(/"(tcp|udp):\/\//g, '"'))).join(' ');
}

export const isSameValue = (a: string | undefined, b: string | undefined): boolean =>
  comparable(a) === comparable(b);

/** Returns a stored value for a message. */
export const shownValue = (stored = '""'): string =>
  stored.startsWith(DIGEST) ? '***' : stored.replace(/^(.{200}).+/, '$1…');

/** Returns the values below a mapping by their dotted keys. A list is one value. */
export const leavesOf = (mapping: Fields, prefix = ''): [string, unknown][] =>
  Object.entries(mapping).flatMap(([key, value]): [string, unknown][] =>
    isFields(value) ? leavesOf(value, `${prefix}${key}.`) : [[prefix + key, value]],
  );

export const valuesOf = (mapping: Fields): Values =>
  Object.fromEntries(
    leavesOf(mapping).flatMap(([field, value]) => {
      const stored = storedValue(field, value);
      return stored === undefined ? [] : [[field, stored]];
    }),
  );

/** Returns the ID that Consul gives a service's check without one. */
export const numberedCheck = (service: string, index: number, count: number): string =>
  count === 1 ? `service:${service}` : `service:${service}:${index + 1}`;

const asSet = (items: unknown): string[] => [...new Set(list(items).map(String))].sort();

/** Returns join addresses without the usual ports and the agent's own address. */
export const peersOf = (addresses: unknown, own: unknown): string[] =>
  asSet(list(addresses).map((peer) => String(peer).replace(/^\[?(.*?)\]?:830[12]$/, '$1'))).filter(
    (peer) => peer !== own,
  );

function addressFrom(bytes: readonly number[]): string {
  const hex = Buffer.from(bytes).toString('hex');
  return /^(0{20}ffff)?.{8}$/.test(hex) ? bytes.slice(-4).join('.') : hex.replace(/.{4}(?!$)/g, '$&:');
}

/** Returns the agent's own fields, with one form for settings that can be written in several. */
function agentFields(config: Fields): Fields {
  const {
    Services: _services,
    Checks: _checks,
    VerifyIncoming,
    StartJoinAddrsLAN,
    StartJoinAddrsWAN,
    ...rest
  } = config;
  const peers = (pool: string, more: unknown): string[] =>
    peersOf([...list(rest[`RetryJoin${pool}`]), ...list(more)], rest[`AdvertiseAddr${pool}`]);
  const listeners = Object.entries(rest).filter(
    ([field]) => field.endsWith('Addrs') && Array.isArray(rest[field]),
  );
  return {
    ...rest,
    ...Object.fromEntries(listeners.map(([field, places]) => [field, asSet(places)])),
    ...(VerifyIncoming === true && { VerifyIncomingRPC: true, VerifyIncomingHTTPS: true }),
    AutoEncryptIPSAN: list(rest['AutoEncryptIPSAN']).map((bytes) => addressFrom(list(bytes).map(Number))),
    PrimaryDatacenter: rest['PrimaryDatacenter'] || rest['Datacenter'],
    RetryJoinLAN: peers('LAN', StartJoinAddrsLAN),
    RetryJoinWAN: peers('WAN', StartJoinAddrsWAN),
  };
}

export function effectiveSettings(config: Fields): EffectiveSettings {
  const byId = (definitions: unknown) =>
    new Map(
      list(definitions)
        .map(fields)
        .map(({ ID, ...rest }) => [String(ID || rest['Name']), rest]),
    );
  const all: Record<string, Values> = { agent: valuesOf(agentFields(config)) };
  for (const [id, { Check: _unused, Checks, ...service }] of byId(config['Services'])) {
    all[`service:${id}`] = valuesOf(service);
    const checks = list(Checks).map(fields);
    for (const [index, { CheckID, ...check }] of checks.entries())
      all[`check:${CheckID || numberedCheck(id, index, checks.length)}`] = valuesOf({
        ...check,
        ServiceID: id,
      });
  }
  for (const [id, check] of byId(config['Checks'])) all[`check:${id}`] = valuesOf(check);
  return all;
}
