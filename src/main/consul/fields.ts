/**
 * Location of each field in an agent's `/v1/agent/self` response, by Consul version. Consul does not guarantee the format of `DebugConfig`,
 * so each reader decides what a missing field means: see self.ts.
 */
import { z } from 'zod';
import { msg, type Text } from '../../shared/text/index.js';
import { writtenAt } from '../../shared/topology/lenient.js';
import { parseVersion, reaches } from '../../shared/values/index.js';
import { list } from './list.js';

interface Row {
  /** First version with the field at this location. */
  readonly since: string;
  /** First version without it. */
  readonly until?: string;
  /** Keys, separated by dots. */
  readonly at: string;
}

export interface Field<T> {
  readonly form: z.ZodType<T>;
  /** Oldest first. */
  readonly rows: readonly Row[];
}

const text = z.string();
const flag = z.boolean();
const number = z.number();
/** Go encodes an empty list as `null`. */
const words = list(text);
/** Consul's statistics are strings. */
const index = z
  .string()
  .regex(/^\d+$/)
  .transform((value) => Number(value));
const truth = z.enum(['true', 'false']).transform((value) => value === 'true');

/** Up to 0.9 the agent reports its configuration as read; since 1.0 its runtime configuration. */
const DEBUG_SINCE = '1.0.0';
/** Since 0.7 the response includes statistics. */
const STATS_SINCE = '0.7.0';
const EVER = '0.0';

const ever = (at: string): Row[] => [{ since: EVER, at }];
const stats = (at: string): Row[] => [{ since: STATS_SINCE, at: `Stats.${at}` }];
const debug = (name: string): Row[] => [{ since: DEBUG_SINCE, at: `DebugConfig.${name}` }];
/** @param since version that moved the field below `block` */
const moved = (name: string, since: string, block: string): Row[] => [
  { since: DEBUG_SINCE, until: since, at: `DebugConfig.${name}` },
  { since, at: `DebugConfig.${block}.${name}` },
];
/** Up to 0.9 the field has its name from the configuration file. */
const renamed = (before: string, name: string): Row[] => [
  { since: EVER, until: DEBUG_SINCE, at: `Config.${before}` },
  ...debug(name),
];

const field = <T>(form: z.ZodType<T>, rows: readonly Row[]): Field<T> => ({ form, rows });

/**
 * Fields that Raftyard reads. Sources: agent/config/runtime.go with its TestRuntimeConfig_Sanitize.golden, and agent/agent_endpoint.go, of
 * Consul's releases; responses of real agents in tests/fixtures/consul-answers.
 */
export const SELF = {
  datacenter: field(text, ever('Config.Datacenter')),
  nodeName: field(text, ever('Config.NodeName')),
  server: field(flag, ever('Config.Server')),

  bootstrap: field(flag, renamed('Bootstrap', 'Bootstrap')),
  streams: field(flag, [{ since: '1.9.0', at: 'DebugConfig.UseStreamingBackend' }]),
  leavesOnTerm: field(flag, debug('LeaveOnTerm')),
  bootstrapExpect: field(number, renamed('BootstrapExpect', 'BootstrapExpect')),
  advertise: field(text, renamed('AdvertiseAddr', 'AdvertiseAddrLAN')),
  advertiseWan: field(text, renamed('AdvertiseAddrWan', 'AdvertiseAddrWAN')),
  dataDir: field(text, renamed('DataDir', 'DataDir')),
  serverPort: field(number, renamed('Ports.Server', 'ServerPort')),
  gossipPort: field(number, renamed('Ports.SerfLan', 'SerfPortLAN')),
  httpPort: field(number, renamed('Ports.HTTP', 'HTTPPort')),
  /** `tcp://127.0.0.1:8500`, `unix:///run/consul.sock`. */
  httpAddresses: field(words, debug('HTTPAddrs')),
  clientAddress: field(text, [{ since: EVER, until: DEBUG_SINCE, at: 'Config.ClientAddr' }]),

  /** How long metrics are kept for Prometheus: 1.8.7 has the first of these keys, 1.10 the second. */
  prometheusRetention: field(
    z.union([
      z.object({ PrometheusRetentionTime: text }).transform((found) => found.PrometheusRetentionTime),
      z
        .object({ PrometheusOpts: z.object({ Expiration: text }) })
        .transform((found) => found.PrometheusOpts.Expiration),
    ]),
    [{ since: '1.8.0', at: 'DebugConfig.Telemetry' }],
  ),

  lastContact: field(text, stats('raft.last_contact')),
  term: field(index, stats('raft.term')),
  lastIndex: field(index, stats('raft.last_log_index')),
  lastLogTerm: field(index, stats('raft.last_log_term')),
  snapshotTerm: field(index, stats('raft.last_snapshot_term')),
  snapshotIndex: field(index, stats('raft.last_snapshot_index')),
  commitIndex: field(index, stats('raft.commit_index')),
  appliedIndex: field(index, stats('raft.applied_index')),

  gossipEncrypted: field(truth, stats('serf_lan.encrypted')),
  encryptVerifyOutgoing: field(flag, moved('EncryptVerifyOutgoing', '1.12.0', 'StaticRuntimeConfig')),
  encryptVerifyIncoming: field(flag, moved('EncryptVerifyIncoming', '1.12.0', 'StaticRuntimeConfig')),

  caFile: field(text, moved('CAFile', '1.12.0', 'TLS.InternalRPC')),
  certFile: field(text, moved('CertFile', '1.12.0', 'TLS.InternalRPC')),
  verifyOutgoing: field(flag, moved('VerifyOutgoing', '1.12.0', 'TLS.InternalRPC')),
  verifyServerHostname: field(flag, moved('VerifyServerHostname', '1.12.0', 'TLS.InternalRPC')),
  verifyIncoming: field(flag, moved('VerifyIncoming', '1.12.0', 'TLS.InternalRPC')),
  /** RPC only; VerifyIncoming covers HTTPS as well. */
  verifyIncomingRpc: field(flag, [
    { since: DEBUG_SINCE, until: '1.12.0', at: 'DebugConfig.VerifyIncomingRPC' },
  ]),

  /** The ACL system that Raftyard configures, introduced in 1.4; the legacy ACL system is not read. */
  aclsEnabled: field(flag, [
    { since: '1.4.0', until: '1.11.0', at: 'DebugConfig.ACLsEnabled' },
    { since: '1.11.0', at: 'DebugConfig.ACLResolverSettings.ACLsEnabled' },
  ]),
  /** Since 1.4; the setting was called acl_datacenter before. */
  primaryDatacenter: field(text, [{ since: '1.4.0', at: 'DebugConfig.PrimaryDatacenter' }]),
  aclDefaultPolicy: field(text, [
    { since: '1.4.0', until: '1.11.0', at: 'DebugConfig.ACLDefaultPolicy' },
    { since: '1.11.0', at: 'DebugConfig.ACLResolverSettings.ACLDefaultPolicy' },
  ]),

  dnsDomain: field(text, renamed('Domain', 'DNSDomain')),
  dnsPort: field(number, renamed('Ports.DNS', 'DNSPort')),
  dnsAddresses: field(words, debug('DNSAddrs')),
  dnsOnlyPassing: field(flag, renamed('DNSConfig.OnlyPassing', 'DNSOnlyPassing')),
  dnsAllowStale: field(flag.nullable(), renamed('DNSConfig.AllowStale', 'DNSAllowStale')),
  dnsRecordLimit: field(number, [{ since: '1.0.7', at: 'DebugConfig.DNSARecordLimit' }]),
  dnsUdpLimit: field(number, [
    { since: '0.7.0', until: DEBUG_SINCE, at: 'Config.DNSConfig.UDPAnswerLimit' },
    ...debug('DNSUDPAnswerLimit'),
  ]),
} as const;

/** Fields that only `doctor` reads. */
export const SELF_FOR_DIAGNOSIS = {
  retryJoin: field(words, debug('RetryJoinLAN')),
  retryJoinWan: field(words, debug('RetryJoinWAN')),
  wanPort: field(number, debug('SerfPortWAN')),
  recursors: field(words, debug('DNSRecursors')),
  asksForCertificate: field(flag, debug('AutoEncryptTLS')),
  issuesCertificates: field(flag, debug('AutoEncryptAllowTLS')),
  remoteScriptChecks: field(flag, debug('EnableRemoteScriptChecks')),
} as const;

/** Returns the version before the colon: `1.8.7+dfsg1:` or `0.5.2:9a9cc934`. */
export function versionOf(build: string): string {
  return build.split(':')[0] ?? '';
}

/** Fields present in every version. */
export const selfBase = z.looseObject({
  Config: z.looseObject({ Version: text }),
  Member: z.object({ Name: text, Addr: text, Port: number.optional(), Tags: z.record(text, text) }),
});

const valueAt = (answer: unknown, at: string): unknown => writtenAt(answer, at.split('.'));

/** Describes a field's problem, and the version that is known to have the field. */
export const expectedIn = (version: string | undefined, what: Text = msg`it is missing`): Text =>
  version === undefined ? what : msg`${what}, although Consul ${version} is known to return it`;

/** Reads one field of a response; null if the agent's version does not have it. */
export type ReadField = <T>(field: Field<T>) => T | null;

/**
 * Returns a reader that locates fields by the agent's reported version. Fields that do not match that version are reported to `wrong` with
 * their path. If the version cannot be parsed, the newest location that has the field is used.
 */
export function fieldReader(
  answer: z.output<typeof selfBase>,
  wrong: (at: string, what: Text) => void,
): ReadField {
  const { Version: output } = answer.Config;
  const known = parseVersion(output) === undefined ? undefined : output;
  const rowsOf = (rows: readonly Row[]): readonly Row[] =>
    known === undefined
      ? [...rows].reverse()
      : rows.filter(
          ({ since, until }) =>
            reaches(known, since) === true && (until === undefined || reaches(known, until) === false),
        );
  return ({ form, rows }) => {
    const places = rowsOf(rows);
    const [first] = places;
    if (first === undefined) return null;
    const { at } = places.find((place) => valueAt(answer, place.at) !== undefined) ?? first;
    const value = valueAt(answer, at);
    // The newest versions do not have this field.
    if (known === undefined && value === undefined && first.until !== undefined) return null;
    const parsed = form.safeParse(value);
    if (parsed.success) return parsed.data;
    wrong(at, expectedIn(known, value === undefined ? undefined : parsed.error.issues[0]?.message));
    return null;
  };
}
