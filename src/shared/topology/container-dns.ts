import type { Topology } from './types.js';

/** Returns whether a document makes Consul's DNS Docker's default on every host, so that no container has to opt in. */
export const isForAllContainers = ({ dns }: Topology): boolean =>
  dns?.containers === true && dns.restartDocker === true;
