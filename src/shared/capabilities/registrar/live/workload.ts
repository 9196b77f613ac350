/** What runs on a node, and its states. Pure. */
import type { PortReach } from '../../../probes/reach.js';
import type { ListedContainer } from './containers.js';
import type { Crash } from './crashes.js';

/** `exited`: it ended with an error, but nothing proves a crash. `unhealthy`: a worker that fails its HEALTHCHECK. `gone`: it failed, and then left the catalog. */
export const FAILURES = ['crashed', 'exited', 'unhealthy', 'critical', 'gone', 'unregistered'] as const;

/** Worst first. `restarted`: it runs, but has crashed within the last hour. `none`: a service without a check. `running`: a container without a service. */
export const STATES = [
  ...FAILURES,
  'restarted',
  'warning',
  'unknown',
  'muted',
  'maintenance',
  'redeploying',
  'waiting',
  'planned',
  'none',
  'running',
  'passing',
  'stopped',
] as const;
export type WorkloadState = (typeof STATES)[number];

export const isFailure = (state: WorkloadState): boolean => STATES.indexOf(state) < FAILURES.length;

/** Returns whether a state is amber, but no failure. */
export const isWarning = (state: WorkloadState): boolean => state === 'restarted' || state === 'warning';

type Stated = { readonly state: WorkloadState };

export const byState = (a: Stated, b: Stated): number => STATES.indexOf(a.state) - STATES.indexOf(b.state);

/** Returns the one that stands for several replicas, or for the services of a container. */
export const worstOf = <Item extends Stated>(all: readonly Item[]): Item | { readonly state: 'unknown' } =>
  all.toSorted(byState)[0] ?? { state: 'unknown' };

/** An instance of a service, or a container that provides none. */
export interface Workload {
  /** Its service, or else its Compose project and service, or else its container. Replicas have the same name. */
  readonly name: string;
  readonly isService: boolean;
  readonly state: WorkloadState;
  /** Its container's name, if that is known. */
  readonly container?: string | undefined;
  /** Its container, if that was read. */
  readonly listed?: ListedContainer | undefined;
  /** The ID of its service instance. */
  readonly instance?: string | undefined;
  /** The published ports of a container without a service. */
  readonly ports?: readonly number[];
  /** One for each port; absent if its container was not read. */
  readonly reaches?: readonly Partial<PortReach>[] | undefined;
  readonly crash?: Crash | undefined;
}
