/** Request handlers for the cluster's keys: recovery kits, the user's own CA, and credentials for other tools. */

import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { requireTls } from '../../../engine/index.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import { fileName, freePath } from '../../../features/export/ipc/index.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { readPemText } from '../../../store/input-file.js';
import type { ClusterOperations } from '../../cluster.js';
import { prepareReplacement, reviewReplacement } from '../../rotate/review.js';
import { writeHostSecrets } from '../for-hosts.js';
import { writeCertificates, writePrometheusFiles } from '../operations.js';
import { type Reclaim, reviewReclaim } from '../reclaim/index.js';

/** Maximum number of CA files read; a certificate and a key are enough. */
const MAX_FILES = 4;

export function secretHandlers(cluster: ClusterOperations, tasks: Tasks, dialogs: Dialogs) {
  const { secrets } = cluster;
  /** The recovery kit that the user chose last: the only one that may replace keys. */
  let chosenKit: string | null = null;
  let reviewed: { readonly text: string; readonly reclaim: Reclaim } | null = null;
  /** Asks for a directory, and returns the path of a new one in it; null if dismissed. */
  const newFolder = async ({ name }: Topology, what: string): Promise<string | null> => {
    const parent = await dialogs.chooseFolder();
    return parent === null ? null : freePath(parent, `${fileName(name)}-${what}`);
  };
  /** Asks for a certificate and its key, and returns their contents; null if dismissed. */
  const choosePems = async (topology: Topology): Promise<string[] | null> => {
    requireTls(topology);
    const paths = await dialogs.openCa();
    return paths && (await Promise.all(paths.slice(0, MAX_FILES).map(readPemText)));
  };
  const saveForHosts = async (
    topology: Topology,
    createCa: boolean,
    what: string,
    write: typeof writeCertificates,
  ) => {
    if (!createCa) await secrets.requireCa(topology);
    const out = await newFolder(topology, what);
    if (out === null) return null;
    const { directory, files } = await write(cluster, topology, { out, force: false });
    return { path: directory, files: files.length };
  };
  const replaceSecrets = (topology: Topology, replace: () => Promise<void>): Promise<void> =>
    cluster.run('secrets-replace', topology, { replace }, { signal: new AbortController().signal });
  return {
    'secrets:kit': async ({ text }) => {
      const topology = topologyOf(text);
      const kept = await secrets.forKit(topology);
      const path = await dialogs.saveAs(`${topology.name}-recovery-kit`, 'json');
      if (path === null) return null;
      await secrets.createKit(topology, path, kept);
      return { path };
    },
    'secrets:state': ({ id }) => secrets.state(id),
    'secrets:share': async ({ text }) => ({ path: (await secrets.share(topologyOf(text))).file }),
    'secrets:merge': async ({ text, withOther = false }) => {
      const topology = topologyOf(text);
      const other = withOther ? await dialogs.openKit() : undefined;
      if (other === null) return null;
      const { file, secrets: _count, ...outcome } = await secrets.merge(topology, other);
      return { path: file, ...outcome };
    },
    'secrets:review-reclaim': ({ task, text }) =>
      tasks.run(task, async (signal) => {
        reviewed = null;
        const reclaim = await reviewReclaim(cluster, topologyOf(text), signal);
        reviewed = { text, reclaim };
        return reclaim.review;
      }),
    'secrets:reclaim': async ({ text }) => {
      if (reviewed?.text !== text)
        throw new RaftyardError('conflict', msg`the document has changed since the hosts were read`, {
          hint: msg`Close this dialog, and begin again.`,
        });
      const { reclaim } = reviewed;
      await replaceSecrets(topologyOf(text), () => reclaim.keep());
      reviewed = null;
    },
    'secrets:review-replacement': ({ task, text }) =>
      tasks.run(task, (signal) => reviewReplacement(cluster, topologyOf(text), signal)),
    'secrets:prepare-replacement': ({ text }) => prepareReplacement(cluster, topologyOf(text)),
    'secrets:ca': async ({ text }) => {
      const topology = topologyOf(text);
      const files = await choosePems(topology);
      return files && (await secrets.importCa(topology, files));
    },
    'secrets:supply': async ({ text, node }) => {
      const topology = topologyOf(text);
      const files = await choosePems(topology);
      return files && { ends: await secrets.supply(topology, node, files) };
    },
    'secrets:restore': async ({ text, replace = false }) => {
      const topology = topologyOf(text);
      if (!replace) chosenKit = await dialogs.openKit();
      else if (chosenKit === null) throw new RaftyardError('usage', msg`choose a recovery kit first`);
      const kit = chosenKit;
      if (kit === null) return null;
      let count = 0;
      const restore = async (): Promise<void> => {
        count = await secrets.restore(kit, { force: replace, cluster: topology.id });
      };
      await (replace ? replaceSecrets(topology, restore) : restore());
      return { secrets: count };
    },
    'secrets:certificates': async ({ text, createCa = false }) => {
      const topology = topologyOf(text);
      requireTls(topology);
      return await saveForHosts(topology, createCa, 'certificates', writeCertificates);
    },
    'secrets:hosts': ({ text, createCa = false }) =>
      saveForHosts(topologyOf(text), createCa, 'secrets', writeHostSecrets),
    'secrets:prometheus': async ({ text, renew }) => {
      const topology = topologyOf(text);
      const out = await newFolder(topology, 'prometheus-credentials');
      if (out === null) return null;
      const { directory, files } = await writePrometheusFiles(cluster, topology, {
        out,
        force: false,
        renew,
      });
      return { path: directory, files: files.length };
    },
  } satisfies SomeHandlers;
}
