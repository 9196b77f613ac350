/** The env file of an application. Values are unquoted and have no `$`, `#` or blank, so `docker run` and Compose read them alike. */

import { API_PORT } from '../../../consul/index.js';
import { secretPlaceholder } from '../../../desired/paths.js';
import { hostOf } from '../../../topology/create.js';
import { httpApiOf } from '../../../topology/listen.js';
import type { Topology } from '../../../topology/types.js';
import { bracketed, endpoint, parseEndpoint } from '../../../values/index.js';
import { type BridgeOnHost, containerEndpoint } from '../../port-guard/desired/api-endpoint.js';
import { applicationToken } from './acl.js';

/** Returns the directory of the env files on a host. */
export const envDirectory = (workdir: string): string => `${workdir}/applications`;

/** Returns the path of an application's env file on a host. */
export const envPath = (workdir: string, application: string): string =>
  `${envDirectory(workdir)}/${application}.env`;

/** Returns the first line of a cluster's env files, which identifies them. */
export const envMarker = (clusterId: string): string => `# Written by Raftyard for the cluster ${clusterId}`;

/** Returns the `host:port` of a host's agent for applications: the one for containers if there is one, else the host's own. */
export const agentAddress = (topology: Topology, facts: BridgeOnHost): string =>
  containerEndpoint(topology, facts) ??
  httpApiOf(topology.hosts.find(({ name }) => name === facts.host) ?? {}) ??
  endpoint('127.0.0.1', API_PORT);

/** Spring reads the token for discovery and the one for configuration separately. */
const TOKEN_VARIABLES = [
  'CONSUL_HTTP_TOKEN',
  'SPRING_CLOUD_CONSUL_TOKEN',
  'SPRING_CLOUD_CONSUL_CONFIG_ACL_TOKEN',
  'SPRING_CLOUD_CONSUL_DISCOVERY_ACL_TOKEN',
];

/**
 * Returns the content of an env file on a host, with a placeholder for the token if the cluster has ACLs.
 * @param address `host:port`. It gets no scheme, which python-consul refuses.
 */
export function envTemplate(
  topology: Topology,
  application: string,
  hostName: string,
  address: string,
): string {
  const { id, secure, hostVariables } = topology;
  const { address: host = '', port = API_PORT } = parseEndpoint(address) ?? {};
  const token = secretPlaceholder(applicationToken(application));
  return [
    envMarker(id),
    `CONSUL_HTTP_ADDR=${address}`,
    `SPRING_CLOUD_CONSUL_HOST=${bracketed(host)}`,
    `SPRING_CLOUD_CONSUL_PORT=${port}`,
    ...(hostVariables
      ? [`HOST_ADDRESS=${hostOf(topology, hostName).advertise}`, `HOST_NAME=${hostName}`]
      : []),
    ...(secure.acl ? TOKEN_VARIABLES.map((name) => `${name}=${token}`) : []),
    '',
  ].join('\n');
}
