/** Request handlers for the cluster's keys: recovery kits, and the user's own CA. */
import type { ClusterOperations } from '../../cluster/index.js';
import { requireTls } from '../../cluster/index.js';
import { topologyOf } from '../../cluster/topology-of.js';
import type { Dialogs } from '../../ipc/dialogs.js';
import type { SomeHandlers } from '../../ipc/gateway.js';
import { readSmall } from '../../store/small-file.js';

/** Maximum number of CA files read; a certificate and a key are enough. */
const MAX_FILES = 4;

/** Returns the handlers. */
export function secretHandlers({ secrets }: ClusterOperations, dialogs: Dialogs) {
  return {
    'secrets:kit': async ({ text }) => {
      const topology = topologyOf(text);
      const kept = await secrets.forKit(topology);
      const path = await dialogs.saveAs(`${topology.name}-recovery-kit`, 'json');
      if (path === null) return null;
      await secrets.createKit(topology, path, kept);
      return { path };
    },
    'secrets:ca': async ({ text }) => {
      const topology = topologyOf(text);
      requireTls(topology);
      const paths = await dialogs.openCa();
      if (paths === null) return null;
      const files = await Promise.all(paths.slice(0, MAX_FILES).map(readSmall));
      return { ends: await secrets.importCa(topology, files) };
    },
    'secrets:restore': async ({ text }) => {
      const path = await dialogs.openKit();
      return path === null
        ? null
        : { secrets: await secrets.restore(path, { force: false, cluster: topologyOf(text).id }) };
    },
  } satisfies SomeHandlers;
}
