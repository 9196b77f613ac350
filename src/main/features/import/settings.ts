/** Selects the part of an agent's configuration that goes into a document. Secrets never leave this file. */
import { type CarriedConfig, carriedConfig } from '../../../shared/topology/agent-config/import.js';
import type { RunningAgent } from './discovery.js';

/** Sources in Raftyard's own containers whose settings are derived from other document keys. */
const RAFTYARDS = /^-hcl$|\/(raftyard|secret|services)\.json$/;

export type ImportedConfig = CarriedConfig & Pick<RunningAgent, 'unread'>;

export function importConfig({ files, unread, cluster }: RunningAgent): ImportedConfig {
  const own = files.filter(({ name }) => cluster === undefined || !RAFTYARDS.test(name));
  return { ...carriedConfig(own.map(({ config }) => config)), unread };
}
