/** Metrics in the format of Prometheus. Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/telemetry */
import type { Topology } from '../topology/types.js';
import { has } from '../versions/index.js';
import type { AclPolicy, DesiredNode, Settings } from './types.js';

const TELEMETRY = {
  // An agent drops a series that was not updated for this long, and an idle leader commits only once a minute.
  prometheus_retention_time: '2m',
  // Otherwise gauge names contain the hostname, and a query cannot cover several agents.
  disable_hostname: true,
};

/** The same settings for the classic style, which has no configuration file. */
export const TELEMETRY_OPTION = `-hcl=telemetry { ${Object.entries(TELEMETRY)
  .map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
  .join(', ')} }`;

/** Returns whether a Consul version supports the Prometheus format. An agent does not start with an unknown key. */
export const hasPrometheus = (version: string | undefined): boolean =>
  has(version, 'key', 'telemetry.prometheus_retention_time');

/** Returns the settings for an agent's configuration file. Consul reads them only when it starts. */
export const telemetrySettings = ({ prometheus }: Topology, version: string | undefined): Settings =>
  prometheus === true && hasPrometheus(version) ? { telemetry: TELEMETRY } : {};

/** Returns the options of an agent without a configuration file. */
export const telemetryOptions = (
  { prometheus, bootstrap }: Topology,
  version: string | undefined,
): readonly string[] =>
  prometheus === true && hasPrometheus(version) && bootstrap === 'classic' ? [TELEMETRY_OPTION] : [];

/** Returns whether the document gives an agent these settings, in a file or as an option. */
export const wantsPrometheus = ({ container, files }: DesiredNode): boolean =>
  container.command.includes(TELEMETRY_OPTION) ||
  files.some(({ content }) => content.includes('"prometheus_retention_time"'));

/** Minimum permissions for reading metrics. Source: https://developer.hashicorp.com/consul/api-docs/agent#view-metrics */
export const PROMETHEUS_POLICY: AclPolicy = {
  name: 'raftyard-prometheus',
  description: 'Raftyard: Prometheus scrapes the agents',
  rules: 'agent_prefix "" { policy = "read" }',
};
