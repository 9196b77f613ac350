/** Scrape configuration for the agents. Source: https://prometheus.io/docs/prometheus/latest/configuration/configuration/ */
import { API_PORT } from '../../consul/index.js';
import { type DesiredNode, HTTPS_PORT } from '../../desired/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, endpoint, isLoopback } from '../../values/index.js';
import type { ExportInput } from '../nodes.js';

/** The queries look back one minute, and need several samples in it. */
export const INTERVAL = '15s';
/** Placeholder for the user's Prometheus. Names below .invalid never resolve (RFC 6761), so nothing is sent until it is replaced. */
export const RECEIVER = 'prometheus.invalid:9090';

/** Returns the job of a cluster: by its ID, so that clusters can share a Prometheus, and keep their series when they are renamed. */
export const jobOf = ({ id }: Topology): string => `consul-${id.slice(0, 8)}`;

/** Returns the names of the files next to prometheus.yml. They include the job name, so that one cluster is never sent another's token. */
export function scrapeFiles(topology: Topology) {
  const job = jobOf(topology);
  return { rules: `${job}-rules.yml`, token: `${job}-token`, ca: `${job}-ca.pem` };
}

/** Returns the labels of an agent's series. `node` and `datacenter` are avoided: Consul uses them for the subject of a series. */
export const labelsOf = ({ node, datacenter, role }: DesiredNode) => ({
  instance: `${node}.${datacenter}`,
  dc: datacenter,
  role,
});

/** Returns whether scraping needs an ACL token: of Raftyard's ACLs, or of those of an adopted cluster. */
export const needsToken = ({ secure, hosts }: Topology): boolean =>
  secure.acl || hosts.some(({ token }) => token !== undefined);

/** Returns where other machines reach an agent's API; undefined if only its own host does. */
export function remoteAddress(
  { api, secure, datacenters }: Topology,
  { role, httpApi, advertise, wanAddress }: DesiredNode,
): string | undefined {
  if (api !== 'exposed') return undefined;
  // One Prometheus cannot be in the LAN of several datacenters.
  const address = datacenters.length > 1 ? wanAddress : advertise;
  // With TLS, only servers expose an API. Their certificates name both addresses.
  if (secure.tls) return role === 'server' ? endpoint(address, HTTPS_PORT) : undefined;
  if (httpApi === undefined) return endpoint(address, API_PORT);
  return isLoopback(addressOf(httpApi)) ? undefined : httpApi;
}

const scrapeJob = (topology: Topology) => ({
  job_name: jobOf(topology),
  scrape_interval: INTERVAL,
  metrics_path: '/v1/agent/metrics',
  params: { format: ['prometheus'] },
  ...(needsToken(topology) ? { authorization: { credentials_file: scrapeFiles(topology).token } } : {}),
});

/** Returns the configuration of the Prometheus server: the rules, and the agents that it reaches itself. */
export function serverConfig({ topology, nodes }: ExportInput): object {
  const static_configs = nodes.flatMap((node) => {
    const address = remoteAddress(topology, node);
    return address === undefined ? [] : { targets: [address], labels: labelsOf(node) };
  });
  const tls = topology.secure.tls
    ? { scheme: 'https', tls_config: { ca_file: scrapeFiles(topology).ca } }
    : {};
  return {
    rule_files: [scrapeFiles(topology).rules],
    scrape_configs: static_configs.length === 0 ? [] : [{ ...scrapeJob(topology), ...tls, static_configs }],
  };
}

/** Returns the configuration of a Prometheus in agent mode, which scrapes its own host and forwards the samples. */
export const forwarderConfig = (topology: Topology, node: DesiredNode): object => ({
  scrape_configs: [
    {
      ...scrapeJob(topology),
      static_configs: [
        { targets: [node.httpApi ?? endpoint('127.0.0.1', API_PORT)], labels: labelsOf(node) },
      ],
    },
  ],
  remote_write: [{ url: `http://${RECEIVER}/api/v1/write` }],
});
