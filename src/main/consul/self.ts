/** Parses an agent's `/v1/agent/self` response: https://developer.hashicorp.com/consul/api-docs/agent#read-configuration */
import type { DnsSettings } from '../../shared/live/index.js';
import { english } from '../../shared/text/index.js';
import { endpoint, isPort, measuredMs, parseEndpoint } from '../../shared/values/index.js';
import { fieldReader, type ReadField, SELF, selfBase } from './fields.js';

/** Returns a server's Raft state; null before 0.7, which reports no statistics. */
function raftOf(read: ReadField) {
  const contact = read(SELF.lastContact);
  const lastIndex = read(SELF.lastIndex);
  const appliedIndex = read(SELF.appliedIndex);
  if (contact === null || lastIndex === null || appliedIndex === null) return null;
  return { lastContactMs: measuredMs(contact), lastIndex, appliedIndex };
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
  return { enabled, deny: enabled && policy === 'deny', primary: read(SELF.primaryDatacenter) ?? '' };
}

/** Schema of `/v1/agent/self`: identity, encryption and ACL settings, and the Raft state of servers. */
export const selfAnswer = selfBase.transform((answer, context) => {
  const read = fieldReader(answer, (at, text) => {
    context.addIssue({ code: 'custom', path: at.split('.'), message: english(text), params: { text } });
  });
  const server = read(SELF.server) === true;
  return {
    nodeName: read(SELF.nodeName) ?? '',
    datacenter: read(SELF.datacenter) ?? '',
    server,
    version: answer.Config.Version,
    address: answer.Member.Addr,
    tags: answer.Member.Tags,
    /** null for clients. */
    raft: server ? raftOf(read) : null,
    gossip: gossipOf(read),
    tls: tlsOf(read),
    acl: aclOf(read),
  };
});
export type Self = ReturnType<typeof selfAnswer.parse>;

/** Schema of the same response, for how the agent was set up: needed to describe a cluster that Raftyard did not create. */
export const setupAnswer = selfBase.transform((answer, context) => {
  const read = fieldReader(answer, (at, text) => {
    context.addIssue({ code: 'custom', path: at.split('.'), message: english(text), params: { text } });
  });
  const httpPort = read(SELF.httpPort) ?? 0;
  const client = read(SELF.clientAddress);
  const http = read(SELF.httpAddresses) ?? (client === null ? [] : [`tcp://${endpoint(client, httpPort)}`]);
  const advertise = read(SELF.advertise) ?? '';
  const isSet = (address: string | null): address is string => address !== null && address !== '';
  const wan = read(SELF.advertiseWan);
  return {
    /** Address that the other agents use. */
    advertise: isSet(advertise) ? advertise : answer.Member.Addr,
    advertiseWan: isSet(wan) ? wan : answer.Member.Addr,
    /** Number of servers that it waited for before the first election; 1 with `-bootstrap`, 0 if it joined others. */
    expect: read(SELF.bootstrap) === true ? 1 : (read(SELF.bootstrapExpect) ?? 0),
    dataDir: read(SELF.dataDir) ?? '',
    /** Whether it serves metrics in the format of Prometheus. */
    prometheus: (read(SELF.prometheusRetention) ?? '0s') !== '0s',
    serverPort: read(SELF.serverPort) ?? 0,
    gossipPort: read(SELF.gossipPort) ?? 0,
    /** Where its HTTP API listens; empty if it is off, or on a Unix socket only. */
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

/** Schema of the same response, for the agent's DNS settings. */
export const dnsAnswer = selfBase.transform((answer, context): DnsSettings => {
  const read = fieldReader(answer, (at, text) => {
    context.addIssue({ code: 'custom', path: at.split('.'), message: english(text), params: { text } });
  });
  const { address, port } = listener(read(SELF.dnsAddresses) ?? []);
  return {
    domain: (read(SELF.dnsDomain) ?? '').replace(/\.$/, ''),
    address,
    port: port ?? read(SELF.dnsPort) ?? 0,
    onlyPassing: read(SELF.dnsOnlyPassing) === true,
    // Versions without this setting have no limit.
    recordLimit: read(SELF.dnsRecordLimit) ?? 0,
    udpLimit: read(SELF.dnsUdpLimit) ?? UDP_LIMIT_OF_OLD,
    allowStale: read(SELF.dnsAllowStale) === true,
  };
});
