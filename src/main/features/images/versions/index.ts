/** Lists the versions of the document's image in its registry. Read-only; not used by plans. */

import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { english, msg } from '../../../../shared/text/index.js';
import type { Host, Topology } from '../../../../shared/topology/types.js';
import { pullReference, repositoryOf } from '../../../../shared/values/index.js';
import { queryAnyHost } from '../../../engine/agents/any-host.js';
import { joinReasons } from '../../../engine/agents/servers.js';
import { registryFor } from '../../../engine/secrets/registry-login.js';
import type { UseCaseContext } from '../../../engine/types.js';
import type { Ask } from './answer.js';
import { listVersions } from './list.js';
import { fromHere, throughHost } from './transports.js';

export interface RegistryVersions {
  /** `docker.io`, `registry.example:5000`. */
  readonly registry: string;
  /** Tags that are full versions, newest first, at most {@link MAX_VERSIONS}. */
  readonly versions: readonly string[];
  /** Host that sent the request; null: this computer. */
  readonly host: string | null;
}

export const MAX_VERSIONS = 100;

export interface VersionOptions {
  /**
   * Set for an explicit request by the user: may prompt for a password and, if this computer gets no list, query through hosts, including
   * their connection prompts.
   */
  readonly thorough?: boolean;
}

/**
 * Returns the versions in the registry that hosts pull from (the mirror, if set), queried from this computer, then through each host.
 *
 * @throws RaftyardError image-unavailable; secrets-needed if a password prompt would be required; auth-failed, cancelled
 */
export async function imageVersions(
  topology: Topology,
  { thorough = false }: VersionOptions,
  context: UseCaseContext,
): Promise<RegistryVersions> {
  const place = repositoryOf(pullReference(topology.image, topology.pull?.mirror));
  const registry = registryFor(topology, context.connector);
  const asked = async (ask: Ask, through: Host | null): Promise<readonly string[]> => {
    try {
      return await listVersions(place, ask, () => registry.login(through, { ask: thorough }));
    } catch (error) {
      registry.refused(english(toEnvelope(error).message));
      throw error;
    }
  };
  const toResult = (versions: readonly string[], host: string | null): RegistryVersions => {
    if (versions.length === 0)
      throw new RaftyardError(
        'image-unavailable',
        msg`none of the tags of ${place.repository} at ${place.registry} is a full version`,
      );
    return { registry: place.registry, versions: versions.slice(0, MAX_VERSIONS), host };
  };
  let here: RaftyardError;
  try {
    return toResult(await asked(fromHere(context.signal), null), null);
  } catch (error) {
    if (!thorough || !(error instanceof RaftyardError) || !error.retryable) throw error;
    here = error;
  }
  const answer = await queryAnyHost(topology, context, (connection) =>
    asked(throughHost(connection, context.signal), connection.host),
  );
  if ('found' in answer) return toResult(answer.found, answer.host);
  throw new RaftyardError(
    'image-unavailable',
    msg`cannot list the tags from this computer or any host: ${joinReasons([here.text, ...answer.reasons])}`,
    { retryable: true },
  );
}
