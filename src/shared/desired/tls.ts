/** TLS between agents: the certificates of a cluster, and the TLS settings of its agents. */

import { type ImageFamily, parseAgentCommand } from '../consul/index.js';
import { wanAddress } from '../topology/create.js';
import { type KeptSettings, keptSettingsOf } from '../topology/kept-security.js';
import type { HostRuntime } from '../topology/runtime.js';
import type { ApiExposure, Role, Topology } from '../topology/types.js';
import { has } from '../versions/index.js';
import type { Settings, Stage } from './types.js';

/** Names of the cluster's CA in the secret store. */
export const CA_CERTIFICATE = 'tls-ca';
export const CA_KEY = 'tls-ca-key';
/** What some hosts may still have as their CA file, after a change without rounds; they get the current one. */
export const FORMER_CA = 'tls-ca-former';
/** Prefix of the names of the agents' certificates; the node's name follows. */
export const CERTIFICATE_PREFIX = 'tls-cert/';

/** Returns the names of a node's certificate and key in the secret store. */
export const certificateNames = (node: string): Pick<CertificateSpec, 'certificate' | 'key'> => ({
  certificate: `${CERTIFICATE_PREFIX}${node}`,
  key: `tls-key/${node}`,
});

/** https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#https_port */
export const HTTPS_PORT = 8501;

/** Agent properties that TLS depends on. */
export interface TlsAgent {
  readonly node: string;
  readonly role: Role;
  readonly datacenter: string;
  readonly advertise: string;
  readonly wanAddress: string;
  readonly family: ImageFamily;
  readonly api: ApiExposure;
  /** Agent options; only `-domain` matters here. */
  readonly options: readonly string[];
  /** Present in an adopted cluster. */
  readonly kept?: KeptSettings;
  /** Files of its host that another program renews. */
  readonly renewed?: HostRuntime['tls'];
}

/** A certificate that Raftyard issues for an agent. */
export interface CertificateSpec {
  readonly node: string;
  /** Names of certificate and key in the secret store. */
  readonly certificate: string;
  readonly key: string;
  /** Common name, and first of {@link names}. */
  readonly name: string;
  /** DNS names. */
  readonly names: readonly string[];
  /** IP addresses. */
  readonly addresses: readonly string[];
}

/** Returns whether an agent uses auto-encrypt (1.5 and later), with which clients obtain and renew certificates from the servers. */
const hasAutoEncrypt = ({ family, kept }: TlsAgent): boolean =>
  kept?.autoEncrypt ?? has(family.version, 'key', 'auto_encrypt');

/**
 * Returns whether Consul supports the `tls` block. The older keys are deprecated but still read, so they are safer if the version is
 * unknown.
 */
const hasTlsBlock = (family: ImageFamily): boolean => has(family.version, 'key', 'tls');

function domainOf(options: readonly string[]): string {
  const last = parseAgentCommand(options).findLast(({ name }) => name === 'domain')?.value;
  return (last ?? 'consul').replace(/\.$/, '');
}

/**
 * Returns the certificate that an agent needs from the cluster's CA; undefined if it gets one from the servers by auto-encrypt, or from its host.
 * `verify_server_hostname` checks the name of a server.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/tls#tls_internal_rpc_verify_server_hostname
 */
export function certificateOf(agent: TlsAgent): CertificateSpec | undefined {
  const { node, role, datacenter, advertise, wanAddress, kept } = agent;
  if (agent.renewed !== undefined) return undefined;
  if (role === 'client' && (hasAutoEncrypt(agent) || kept?.certificate === false)) return undefined;
  const name = `${role}.${datacenter}.${domainOf(agent.options)}`;
  return {
    node,
    ...certificateNames(node),
    name,
    names: [name, `${node}.${name}`, 'localhost'],
    addresses: [...new Set([advertise, wanAddress, '127.0.0.1'])],
  };
}

/** Returns the paths of the files, which are the same on the host and in the container. */
export const tlsPaths = (
  directory: string,
): { readonly ca: string; readonly certificate: string; readonly key: string } => ({
  ca: `${directory}/ca.pem`,
  certificate: `${directory}/agent.pem`,
  key: `${directory}/agent-key.pem`,
});

/**
 * Returns an agent's TLS settings at a stage. HTTPS clients need no certificate: an HTTPS API on loopback protects no less than plain HTTP
 * there, and an exposed one is for browsers, which have none.
 *
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/tls and, before 1.12, its section on deprecated
 * options; auto_encrypt: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/encryption#auto_encrypt
 */
export function tlsSettings(agent: TlsAgent, stage: Stage, directory: string): Settings {
  const { role, family, api, kept = {}, renewed } = agent;
  const server = role === 'server';
  const paths = tlsPaths(directory);
  const files = {
    ca_file: renewed?.ca ?? paths.ca,
    ...(renewed && { cert_file: renewed.certificate, key_file: renewed.key }),
    ...(certificateOf(agent) === undefined ? {} : { cert_file: paths.certificate, key_file: paths.key }),
  };
  const {
    verifyOutgoing = stage >= 2,
    verifyServerHostname = stage >= 3,
    verifyIncoming = stage >= 3,
  } = kept;
  const grpc = {
    ...(kept.verifyIncomingGrpc && { verify_incoming: true }),
    ...(kept.grpcAutoCert && { use_auto_cert: true }),
  };
  const checks: Settings = hasTlsBlock(family)
    ? {
        tls: {
          defaults: { ...files, verify_outgoing: verifyOutgoing },
          internal_rpc: {
            verify_server_hostname: verifyServerHostname,
            ...(server ? { verify_incoming: verifyIncoming } : {}),
          },
          ...(kept.verifyIncomingHttps && { https: { verify_incoming: true } }),
          ...(Object.keys(grpc).length > 0 && { grpc }),
        },
      }
    : {
        ...files,
        verify_outgoing: verifyOutgoing,
        verify_server_hostname: verifyServerHostname,
        ...(server ? { verify_incoming_rpc: verifyIncoming } : {}),
        ...(kept.verifyIncomingHttps && { verify_incoming_https: true }),
      };
  return {
    ...checks,
    ...(kept.serverName !== undefined && { server_name: kept.serverName }),
    ...autoEncrypt(agent, stage),
    ...(server ? { ports: { https: HTTPS_PORT } } : {}),
    // Only the encrypted port is exposed.
    ...(api === 'exposed' ? { addresses: { http: '127.0.0.1' } } : {}),
  };
}

/** Returns the auto-encrypt settings; for clients from the second round on, since some servers may not issue certificates before. */
function autoEncrypt(agent: TlsAgent, stage: Stage): Settings {
  if (!hasAutoEncrypt(agent)) return {};
  if (agent.role === 'server') return { auto_encrypt: { allow_tls: true } };
  const { dnsSan, ipSan } = agent.kept ?? {};
  const names = { ...(dnsSan && { dns_san: dnsSan }), ...(ipSan && { ip_san: ipSan }) };
  return stage >= 2 ? { auto_encrypt: { tls: true, ...names } } : {};
}

/** Returns a topology's agents with the properties that TLS depends on, in document order. */
export function tlsAgents(topology: Topology, familyOn: (host: string) => ImageFamily): TlsAgent[] {
  const hosts = new Map(topology.hosts.map((host) => [host.name, host]));
  return topology.datacenters.flatMap((datacenter) =>
    datacenter.nodes.map((node) => {
      const host = hosts.get(node.host) ?? { advertise: '', runtime: undefined };
      return {
        node: node.name,
        role: node.role,
        datacenter: datacenter.name,
        advertise: host.advertise,
        wanAddress: wanAddress(host),
        family: familyOn(node.host),
        api: topology.api,
        options: [...topology.agentOptions, ...node.agentOptions],
        ...(host.runtime?.tls && { renewed: host.runtime.tls }),
        ...(topology.keptSecurity && { kept: keptSettingsOf(topology, node) }),
      };
    }),
  );
}
