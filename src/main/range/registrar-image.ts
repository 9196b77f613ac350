/** Loads the registrar's image on practice hosts when a document needs it. */
import { createReadStream } from 'node:fs';
import { REGISTRAR_IMAGE } from '../../shared/capabilities/registrar/desired/image.js';
import { msg } from '../../shared/text/index.js';
import { allNodes } from '../../shared/topology/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { findPracticeHosts, type PracticeHosts } from './discovery.js';
import { execInHost, execInHostOrThrow } from './exec.js';
import { registryHas } from './images.js';
import { pulledNodeArchive, standInArchive } from './node-image.js';

async function load({ docker, hosts }: PracticeHosts, signal: AbortSignal | undefined): Promise<void> {
  const checked = hosts.map(async (host) => {
    const ids = await execInHost(docker.getContainer(host.container), [
      'docker',
      'images',
      '-q',
      REGISTRAR_IMAGE,
    ])
      // A host that is down, or whose Docker is, is reported by the preflight.
      .catch(() => null);
    return ids?.code === 0 && ids.stdout.trim() === '' ? [host] : [];
  });
  const lacking = (await Promise.all(checked)).flat();
  if (lacking.length === 0) return;
  const options = { signal, onDetail: () => undefined };
  const file = (await registryHas(docker, REGISTRAR_IMAGE))
    ? await pulledNodeArchive(docker, options)
    : await standInArchive(options);
  if (file === null) return;
  await Promise.all(
    lacking.map(({ name, container }) =>
      execInHostOrThrow(
        name,
        msg`loading the Node.js image`,
        docker.getContainer(container),
        ['docker', 'load'],
        createReadStream(file),
      ),
    ),
  );
}

/**
 * Loads the registrar's image on those hosts of a document that are practice hosts of this computer: the official image if a registry
 * has it, otherwise a stand-in. Does nothing unless the document runs registrars in the default image.
 * @throws RaftyardError command-failed, cancelled
 */
export async function preparePracticeHosts(topology: Topology, signal?: AbortSignal): Promise<void> {
  const { registerContainers } = topology;
  if (registerContainers === undefined || (registerContainers.image ?? REGISTRAR_IMAGE) !== REGISTRAR_IMAGE)
    return;
  const hosts = allNodes(topology).map(({ host }) => host);
  for (const found of await findPracticeHosts(hosts)) await load(found, signal);
}
