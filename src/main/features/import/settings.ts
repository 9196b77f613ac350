/** Selects the part of an agent's configuration that goes into a document. Secrets never leave this file. */
import { type AgentOption, carriedOptions } from '../../../shared/consul/index.js';
import {
  type CarriedConfig,
  carriedConfig,
  mergedFiles,
} from '../../../shared/topology/agent-config/import.js';
import { parseImage } from '../../../shared/values/index.js';
import { DEFAULT_IMAGE } from '../../../shared/versions/index.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { type ImportedServices, importServices } from './services.js';

/** Sources in Raftyard's own containers whose settings are derived from other document keys. */
const RAFTYARDS = /^-hcl$|\/(raftyard|secret|services)\.json$/;

/** Keys and options of a binary that name files or services of its host: a container would not start with them. */
const HOST_BOUND = /^(log.file|log.rotate.*|(enable_)?syslog(_facility)?|pid.file|license_path)$/;

/** Keys that become `services`, `agentOptions`, the order of datacenters, or cluster settings. */
const ELSEWHERE =
  /^(services|domain|recursors?|(primary|acl)_datacenter|performance\.raft_multiplier|disable_update_check|server_rejoin_age_max|autopilot\.(?!min_quorum).*)$/;

export interface ImportedConfig extends CarriedConfig, ImportedServices, Pick<RunningAgent, 'unread'> {
  readonly agentOptions: readonly string[];
}

/** Returns the image of an agent's container, or the official one with a binary's version. */
export function imageOf({ container, version }: Pick<RunningAgent, 'container' | 'version'>): string {
  if (container !== undefined || version === undefined) return container?.image ?? DEFAULT_IMAGE;
  const { path } = parseImage(DEFAULT_IMAGE);
  const release = version.replace(/(-dev)?(\+.*)?$/, '');
  return version.includes('+ent') ? `${path}-enterprise:${release}-ent` : `${path}:${release}`;
}

export function importConfig(agent: RunningAgent): ImportedConfig {
  const { files, unread, cluster, container } = agent;
  const own = files.flatMap(({ name, config }) =>
    cluster !== undefined && RAFTYARDS.test(name) ? [] : [config],
  );
  const merged = mergedFiles(own);
  const { config, leftOut } = carriedConfig(own);
  const given = container?.options ?? agent.options;
  const isBound = (name: string): boolean => container === undefined && HOST_BOUND.test(name);
  // Raftyard's servers never leave, so every plan would warn that the key has no effect.
  const leaves = agent.config['server'] === true && config['leave_on_terminate'] === true;
  const isOmitted = (key: string): boolean => isBound(key) || (leaves && key === 'leave_on_terminate');
  const asOptions = (name: string, key = name): AgentOption[] =>
    [merged[key] ?? []].flat().map((value) => ({ name, value: String(value) }));
  const options = [
    ...given.filter(({ name }) => !isBound(name)),
    ...(given.some(({ name }) => name === 'domain') ? [] : asOptions('domain')),
    ...asOptions('recursor'),
    ...asOptions('recursor', 'recursors'),
  ];
  return {
    config: Object.fromEntries(Object.entries(config).filter(([key]) => !isOmitted(key))),
    leftOut: [
      ...leftOut.filter((key) => !ELSEWHERE.test(key)),
      ...Object.keys(config).filter(isOmitted),
      ...given.flatMap(({ name }) => (isBound(name) ? `-${name}` : [])),
    ],
    agentOptions: carriedOptions(options),
    ...importServices(merged, imageOf(agent)),
    unread,
  };
}
