/**
 * Parses an agent's `/v1/agent/self` response: https://developer.hashicorp.com/consul/api-docs/agent#read-configuration
 * A missing field that only informs gets a fallback. One that safety depends on never does: it fails the operations that need it.
 */
import { z } from 'zod';
import {
  notReported,
  type ReportedPart,
  UNREPORTED_HINT,
  type Unreported,
} from '../../shared/consul/unreported.js';
import { RaftyardError } from '../../shared/errors.js';
import type { DnsSettings } from '../../shared/live/index.js';
import { english } from '../../shared/text/index.js';
import { endpoint, isPort, measuredMs, parseEndpoint, reaches } from '../../shared/values/index.js';
import { fieldReader, type ReadField, SELF, SELF_FOR_DIAGNOSIS, selfBase } from './fields.js';

type Answer = z.output<typeof selfBase>;

/** Returns a reader that rejects the response if a field is missing. */
const requiredFields = (answer: Answer, context: z.RefinementCtx): ReadField =>
  fieldReader(answer, (at, text) => {
    context.addIssue({ code: 'custom', path: at.split('.'), message: english(text), params: { text } });
  });

/** Returns a reader that gives null for a missing field. */
const optionalFields = (answer: Answer): ReadField => fieldReader(answer, () => undefined);

/** Returns a server's Raft state; null before 0.7, which reports no statistics. */
function raftOf(read: ReadField, optional: ReadField) {
  const lastIndex = read(SELF.lastIndex);
  const appliedIndex = read(SELF.appliedIndex);
  if (lastIndex === null || appliedIndex === null) return null;
  return {
    lastContactMs: measuredMs(optional(SELF.lastContact) ?? ''),
    lastIndex,
    appliedIndex,
    commitIndex: optional(SELF.commitIndex),
    term: optional(SELF.term),
    lastLogTerm: optional(SELF.lastLogTerm),
    snapshotIndex: optional(SELF.snapshotIndex),
    snapshotTerm: optional(SELF.snapshotTerm),
  };
}

/** Returns an agent's gossip encryption settings; null if its version does not report them. */
function gossipOf(read: ReadField) {
  const encrypted = read(SELF.gossipEncrypted);
  if (encrypted === null) return null;
  return {
    encrypted,
    // Not reported before 1.0: an agent with a gossip key then sends and accepts only encrypted gossip, unless configured otherwise.
    verifyOutgoing: read(SELF.encryptVerifyOutgoing) ?? encrypted,
    verifyIncoming: read(SELF.encryptVerifyIncoming) ?? encrypted,
  };
}

/** Returns an agent's TLS settings for RPC; null if its version does not report them. */
function tlsOf(read: ReadField) {
  const caFile = read(SELF.caFile);
  const verifyOutgoing = read(SELF.verifyOutgoing);
  const verifyServerHostname = read(SELF.verifyServerHostname);
  const verifyIncoming = read(SELF.verifyIncoming);
  const ofRpc = read(SELF.verifyIncomingRpc);
  if (caFile === null || verifyOutgoing === null || verifyServerHostname === null || verifyIncoming === null)
    return null;
  return {
    configured: caFile !== '',
    verifyOutgoing,
    verifyIncoming: verifyIncoming || ofRpc === true,
    verifyServerHostname,
  };
}

/** Returns whether an agent enforces ACLs; null if its version does not report it. */
function aclOf(read: ReadField) {
  const enabled = read(SELF.aclsEnabled);
  const policy = read(SELF.aclDefaultPolicy);
  if (enabled === null || policy === null) return null;
  return { enabled, deny: enabled && policy === 'deny' };
}

/** Schema of `/v1/agent/self`: identity, encryption and ACL settings, and the Raft state of servers. */
export const selfAnswer = selfBase.transform((answer, context) => {
  const [read, optional] = [requiredFields(answer, context), optionalFields(answer)];
  let unreported: Unreported | undefined;
  /** Returns a part of the settings; null if any of its fields is missing. */
  const part = <T>(name: ReportedPart, parse: (fields: ReadField) => T): T | null => {
    const missing: string[] = [];
    const value = parse(fieldReader(answer, (at) => missing.push(at)));
    if (missing.length === 0) return value;
    unreported = { ...unreported, [name]: missing };
    return null;
  };
  const server = read(SELF.server) === true;
  const acl = part('acl', aclOf);
  const primary = part('primary', (fields) => fields(SELF.primaryDatacenter)) ?? '';
  return {
    nodeName: read(SELF.nodeName) ?? '',
    datacenter: read(SELF.datacenter) ?? '',
    server,
    version: answer.Config.Version,
    address: answer.Member.Addr,
    tags: answer.Member.Tags,
    /** null for clients. */
    raft: server ? part('raft', (fields) => raftOf(fields, optional)) : null,
    gossip: part('gossip', gossipOf),
    tls: part('tls', tlsOf),
    acl: acl && { ...acl, primary },
    dns: dnsOf(answer),
    hasRecursors: (optional(SELF_FOR_DIAGNOSIS.recursors) ?? []).length > 0,
    /** It leaves the cluster on SIGTERM, or may. */
    leaves: optional(SELF.leavesOnTerm) !== false,
    /** It answers blocking queries for a service's health by streaming. */
    ...(optional(SELF.streams) === true && { streams: true }),
    /** As the agent sees them; empty if it has none. */
    paths: {
      data: optional(SELF.dataDir) ?? '',
      ca: optional(SELF.caFile) ?? '',
      certificate: optional(SELF.certFile) ?? '',
    },
    // A part that is listed here is unknown, not disabled.
    ...(unreported === undefined ? {} : { unreported }),
  };
});
export type Self = ReturnType<typeof selfAnswer.parse>;

/** Returns whether an agent seems to be the name server of applications. */
export const isNameServer = ({ hasRecursors, dns }: Self): boolean =>
  hasRecursors === true || dns.port === 53;

/** Returns an agent's report for an operation that depends on these parts. @throws RaftyardError blocked, which names the missing fields */
export function requireReported(self: Self, ...parts: readonly ReportedPart[]): Self {
  const missing = notReported(self, parts);
  if (missing === undefined) return self;
  throw new RaftyardError('blocked', missing, { hint: UNREPORTED_HINT });
}

/** Schema of the same response, for how the agent was set up: needed to describe a cluster that Raftyard did not create. */
export const setupAnswer = selfBase.transform((answer, context) => {
  const [read, optional] = [requiredFields(answer, context), optionalFields(answer)];
  // A description without these would present a secured cluster as unsecured.
  for (const security of [gossipOf, tlsOf, aclOf]) security(read);
  // The agent's gossip entry repeats some of its settings.
  const { Tags: tags, Port: memberPort } = answer.Member;
  const bootstrap = optional(SELF.bootstrap) ?? tags['bootstrap'] === '1';
  const httpPort = optional(SELF.httpPort) ?? 0;
  const client = read(SELF.clientAddress);
  const http =
    optional(SELF.httpAddresses) ?? (client === null ? [] : [`tcp://${endpoint(client, httpPort)}`]);
  const advertise = optional(SELF.advertise) ?? '';
  const isSet = (address: string | null): address is string => address !== null && address !== '';
  const wan = read(SELF.advertiseWan);
  return {
    /** Address that the other agents use. */
    advertise: isSet(advertise) ? advertise : answer.Member.Addr,
    advertiseWan: isSet(wan) ? wan : answer.Member.Addr,
    /** Number of servers that it waited for before the first election; 1 with `-bootstrap`, 0 if it joined others. */
    expect: bootstrap ? 1 : (optional(SELF.bootstrapExpect) ?? Number(tags['expect'] ?? 0)),
    dataDir: read(SELF.dataDir) ?? '',
    /** Whether it serves metrics in the format of Prometheus. */
    prometheus: (optional(SELF.prometheusRetention) ?? '0s') !== '0s',
    serverPort: optional(SELF.serverPort) ?? Number(tags['port'] ?? 0),
    gossipPort: optional(SELF.gossipPort) ?? memberPort ?? 0,
    /** Where its HTTP API listens; empty if it is off, on a Unix socket only, or not reported. */
    http: http.flatMap((text) => {
      const place = parseEndpoint(text.replace(/^tcp:\/\//, ''));
      return place?.port === undefined || !isPort(place.port)
        ? []
        : [{ address: place.address, port: Number(place.port) }];
    }),
  };
});
export type Setup = ReturnType<typeof setupAnswer.parse>;

const LOOPBACK = '127.0.0.1';
/** Before 0.7 the limit was fixed: `maxServiceResponses` in Consul's command/agent/dns.go. */
const UDP_LIMIT_OF_OLD = 3;
const STALE_BY_DEFAULT = '0.7.0';

/** Returns the address for DNS queries over TCP: the loopback if DNS listens there, else the first listener. */
function listener(addresses: readonly string[]): { readonly address: string; readonly port?: number } {
  const found = addresses.flatMap((written) => {
    const [, host = '', port = ''] = /^tcp:\/\/\[?([0-9A-Fa-f.:]+?)\]?:(\d{1,5})$/.exec(written) ?? [];
    if (host === '') return [];
    const everywhere = host === '0.0.0.0' || host === '::';
    return [{ address: everywhere ? LOOPBACK : host, port: Number(port) }];
  });
  return found.find(({ address }) => address === LOOPBACK) ?? found[0] ?? { address: LOOPBACK };
}

/** Returns the agent's DNS settings. Consul's defaults replace those that are not reported. */
function dnsOf(answer: Answer): DnsSettings {
  const read = optionalFields(answer);
  const { address, port } = listener(read(SELF.dnsAddresses) ?? []);
  return {
    domain: (read(SELF.dnsDomain) ?? 'consul').replace(/\.$/, ''),
    address,
    port: port ?? read(SELF.dnsPort) ?? 8600,
    onlyPassing: read(SELF.dnsOnlyPassing) === true,
    // Versions without this setting have no limit.
    recordLimit: read(SELF.dnsRecordLimit) ?? 0,
    udpLimit: read(SELF.dnsUdpLimit) ?? UDP_LIMIT_OF_OLD,
    allowStale: read(SELF.dnsAllowStale) ?? reaches(answer.Config.Version, STALE_BY_DEFAULT) !== false,
  };
}

export const dnsAnswer = selfBase.transform(dnsOf);

export const debugConfigAnswer = z
  .object({ DebugConfig: z.looseObject({ NodeName: z.string(), ServerMode: z.boolean() }) })
  .transform(({ DebugConfig }) => DebugConfig);
