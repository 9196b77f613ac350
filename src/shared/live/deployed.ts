/** Whether agents are deployed and running, by their containers. Pure. */
import type { LiveDatacenter, LiveNode } from './types.js';

/** Returns whether a node has a container that can be started again. */
export const isStopped = ({ container }: LiveNode): boolean =>
  container === 'exited' || container === 'paused';

/** A node that Consul does not know is new. One that is alive without a container still runs on its previous host. */
export const isNewNode = ({ container, status, voter }: LiveNode): boolean =>
  container === 'missing' &&
  (status === 'alive' || (voter !== true && status !== 'failed' && status !== 'left'));

/** Returns whether a datacenter exists only in the document. */
export const isUndeployed = ({ nodes }: LiveDatacenter): boolean => nodes.every(isNewNode);
