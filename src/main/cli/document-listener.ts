/** Tells the running command about each document that it parses. */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Hosts } from '../../shared/text/by-host.js';
import type { Topology } from '../../shared/topology/types.js';

export const documentListener = new AsyncLocalStorage<
  (topology: Topology, file: string, hosts: Hosts) => void
>();
