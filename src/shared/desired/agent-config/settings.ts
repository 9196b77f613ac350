/** An agent's `config` on its host: one file, and a label that records what the container was started with. */
import { digestOf } from '../../digest.js';
import { configOf, effectiveConfig } from '../../topology/agent-config/keys.js';
import { type ConsulConfig, isMapping } from '../../topology/agent-config/values.js';
import type { Node, Topology } from '../../topology/types.js';
import { reaches } from '../../values/index.js';

/** Consul reads a directory in lexical order, so `raftyard.json` overrides this file. */
export const settingsPath = (workdir: string): string => `${workdir}/config/raftyard-settings.json`;

/** Contains the container's start time from before a file is written until its agent has reloaded it. */
export const reloadDuePath = (workdir: string): string => `${workdir}/.raftyard/reload-due`;

/** `key=digest,…` for each setting that a container was created with. */
export const SETTINGS_LABEL = 'raftyard.settings';

/** Returns the settings for the file. Checks go into the services file instead, where they get a token. */
const withoutChecks = ({ check: _check, checks: _checks, ...settings }: ConsulConfig): ConsulConfig =>
  settings;

/** Returns the file; none for an empty configuration. */
export function settingsFiles(workdir: string, config: ConsulConfig = {}) {
  const settings = withoutChecks(config);
  return Object.keys(settings).length === 0
    ? []
    : [{ path: settingsPath(workdir), mode: 0o644, content: `${JSON.stringify(settings, null, 2)}\n` }];
}

/**
 * Settings that `consul reload` applies, with the first version that does. Sources: `reloadConfigInternal` in Consul's agent/agent.go, and
 * its change log. Where a setting was backported, the later release line is listed: a restart is never wrong.
 */
export const RELOADABLE: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '0.8.5': 'log_level watches node_meta',
    '1.0.0': 'discard_check_output telemetry.prefix_filter',
    '1.2.0': 'limits.rpc_rate limits.rpc_max_burst',
    '1.5.0': 'dns_config config_entries',
    '1.7.0': 'limits.http_max_conns_per_client',
    '1.8.4': 'cache',
    '1.10.0':
      'limits.rpc_max_conns_per_client raft_snapshot_threshold raft_snapshot_interval raft_trailing_logs',
    '1.14.0': 'limits.rpc_client_timeout xds',
    '1.15.0': 'limits.request_limits',
    '1.16.1': 'enable_debug',
  }).flatMap(([since, keys]) => keys.split(' ').map((key) => [key, since] as const)),
);

/** Returns whether a version of Consul applies a setting on reload; false if the version is unknown. */
function isReloadable(key: string, version: string | undefined): boolean {
  const since = RELOADABLE.get(key);
  return since !== undefined && reaches(version, since) === true;
}

/** Blocks of which only some keys are reloadable. */
const MIXED: readonly string[] = ['limits', 'telemetry'];

/** Returns the value of {@link SETTINGS_LABEL} as a label; none for an empty configuration. */
export function settingsLabels(config: ConsulConfig = {}): Readonly<Record<string, string>> {
  const digests = Object.entries(withoutChecks(config))
    .flatMap(([key, value]) =>
      MIXED.includes(key) && isMapping(value)
        ? Object.entries(value).map(([inner, item]) => [`${key}.${inner}`, item] as const)
        : [[key, value] as const],
    )
    .map(([key, value]) => `${key}=${digestOf(value).slice(0, 12)}`);
  return digests.length === 0 ? {} : { [SETTINGS_LABEL]: digests.sort().join(',') };
}

type Labelled = { readonly labels: Readonly<Record<string, string>> };

/** Returns the settings that differ between two containers, and that this version of Consul reads only when it starts. */
export function restartKeys(existing: Labelled, desired: Labelled, version: string | undefined): string[] {
  const [have = [], want = []] = [existing, desired].map(({ labels }) => labels[SETTINGS_LABEL]?.split(','));
  const differing = [...have, ...want].filter((entry) => !have.includes(entry) || !want.includes(entry));
  return [...new Set(differing.map((entry) => entry.split('=')[0] ?? ''))]
    .filter((key) => !isReloadable(key, version))
    .sort();
}

/**
 * Returns the topology with one `config` on each node, and none above it.
 * @param change receives a node's merged cluster, role and node settings
 */
export function mapConfigs(
  topology: Topology,
  change: (config: ConsulConfig, node: Node) => ConsulConfig = (config) => config,
): Topology {
  const { config: _cluster, serverConfig: _servers, clientConfig: _clients, ...rest } = topology;
  const changed = (node: Node): Node => {
    const { config: _own, ...bare } = node;
    return { ...bare, ...configOf(change(effectiveConfig(topology, node), node)) };
  };
  return {
    ...rest,
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map(changed),
    })),
  };
}
