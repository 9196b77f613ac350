/** Operations on the image of a document. None of them changes a cluster. */

import { desiredImage } from '../../../shared/desired/index.js';
import { registrarImage } from '../../../shared/features/registrar/image.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { UseCases } from '../../cluster/operations/use-cases.js';
import { registryFor } from '../../cluster/secrets/registry-login.js';
import type { Connections } from '../../cluster/sessions/connections.js';
import type { FetchOptions } from './fetch.js';
import type { Pinned } from './pin.js';
import type { RegistryVersions } from './versions/index.js';

/** The image operations of one caller. */
export class ImageOperations {
  constructor(
    private readonly connections: Connections,
    private readonly use: UseCases,
  ) {}

  /** Returns the topology's image with its current digest. @throws RaftyardError image-unavailable … */
  pin(topology: Topology, signal: AbortSignal): Promise<Pinned> {
    return this.connections.use(topology, signal, (context) => this.use.pinImage(topology, context));
  }

  /** Like {@link pin}, for the registrar's image; undefined if the document has no registrar. */
  async pinRegistrar(topology: Topology, signal: AbortSignal): Promise<Pinned | undefined> {
    const registrar = registrarImage(topology);
    if (registrar === undefined) return undefined;
    const { pull: _, ...rest } = topology;
    return await this.connections.use(topology, signal, (context) =>
      this.use.pinImage({ ...rest, ...registrar }, context),
    );
  }

  /** Returns the image versions in its registry. @param thorough may prompt for the password and query through hosts */
  versions(topology: Topology, thorough: boolean, signal: AbortSignal): Promise<RegistryVersions> {
    return this.connections.use(topology, signal, (context) =>
      this.use.imageVersions(topology, { thorough }, context),
    );
  }

  /** Pulls the topology's image, and the registrar's, with the local Docker into one archive. @returns its path */
  async fetch(
    topology: Topology,
    options: Pick<FetchOptions, 'architecture' | 'target' | 'replace' | 'signal' | 'onNote'>,
  ): Promise<string> {
    return await this.connections.use(topology, options.signal, async ({ connector }) => {
      const sourceOf = async (wanted: Pick<Topology, 'image' | 'pull'>) => ({
        reference: wanted.image,
        from: desiredImage(wanted).from,
        login: await registryFor(wanted, connector).login(null),
      });
      const registrar = registrarImage(topology);
      return await this.use.fetchImage({
        ...options,
        ...(await sourceOf(topology)),
        ...(registrar === undefined ? {} : { also: await sourceOf(registrar) }),
      });
    });
  }
}
