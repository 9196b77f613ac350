/** Use cases called by the command line; loaded on demand, so that `--help` stays fast. */
import type { Caller } from '../engine/index.js';
import type { ClusterOperations } from '../operations/cluster.js';
import type { rangeAvailability, rangeDown, rangeStatus, rangeTopology, rangeUp } from '../range/index.js';

export interface RangeServices {
  readonly rangeAvailability: typeof rangeAvailability;
  readonly rangeUp: typeof rangeUp;
  readonly rangeStatus: typeof rangeStatus;
  readonly rangeDown: typeof rangeDown;
  readonly rangeTopology: typeof rangeTopology;
}

export interface Services {
  /** Program and arguments that remove the twin clusters of a killed process. */
  readonly tidyCommand?: readonly string[];
  /** Returns whether {@link cluster} has chosen the app's keyring instead of the vault, as a desktop package's command can. */
  usesKeyring?(): boolean;
  cluster(caller: Caller): Promise<ClusterOperations>;
  range(): Promise<RangeServices>;
}

export const services: Services = {
  tidyCommand: [process.execPath, process.argv[1] ?? '', 'range', 'tidy'],
  cluster: async (caller) =>
    new (await import('../operations/cluster.js')).ClusterOperations({
      ...caller,
      prepareHosts: async (topology, signal) =>
        (await import('../range/index.js')).preparePracticeHosts(topology, signal),
    }),
  range: () => import('../range/index.js'),
};
