/** Name lookups. */

import type { LookupResult } from '../../../shared/live/lookup.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { AskOptions, ClusterOperations } from '../../cluster/index.js';
import { type LookupOptions, lookUp } from './resolve.js';

/** Resolves a name by DNS and HTTP. */
export const lookUpName = (
  cluster: ClusterOperations,
  topology: Topology,
  name: string,
  agent: LookupOptions,
  options: AskOptions,
): Promise<LookupResult> =>
  cluster.ask(topology, (context) => lookUp(topology, name, agent, context), options);
