/** Keeps exported servers on the log store that has their data. An export does not connect to the hosts, so it knows only the document. */
import type { DiscoveredByHost } from '../desired/discovered.js';
import { selectsWal } from '../desired/log-store.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';

/** Returns the servers whose `config` selects the WAL. The classic style omits `config`, so they get it as an option there. */
export const walServers = (topology: Topology): DiscoveredByHost =>
  new Map(
    allNodes(topology).flatMap(({ node }) =>
      selectsWal(topology, node) ? [[node.host, { upstream: [], wal: true }] as const] : [],
    ),
  );
