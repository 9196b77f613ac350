/** Resolves an image name to its current digest through the hosts' Docker Engines. */

import { desiredImage } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { runReference, withoutDigest } from '../../../shared/values/index.js';
import { queryAnyHost } from '../../engine/agents/any-host.js';
import { joinReasons } from '../../engine/agents/servers.js';
import { type Registry, registryFor } from '../../engine/secrets/registry-login.js';
import type { UseCaseContext } from '../../engine/types.js';
import { manifestDigests } from '../../host/index.js';
import type { HostConnection } from '../../host/types.js';

export interface Pinned {
  /** The document's image with the digest: `hashicorp/consul:1.22@sha256:…`. */
  readonly image: string;
  readonly digest: string;
  /** Host that provided the digest. */
  readonly host: string;
  /** `registry`: current digest in the registry; `host`: digest of the host's image, if the registry cannot be queried. */
  readonly from: 'registry' | 'host';
}

const DIGEST = /^sha256:[0-9a-f]{64}$/;

/** Returns the digest from the registry through this host's Docker Engine, else that of the image pulled by this name. */
async function digestAt(
  connection: HostConnection,
  unpinned: Topology,
  registry: Registry,
): Promise<Pick<Pinned, 'digest' | 'from'>> {
  const docker = await connection.docker();
  const login = await registry.login(connection.host);
  const { from } = desiredImage(unpinned);
  try {
    const answer = (await docker
      .getImage(from)
      .distribution(login === undefined ? {} : { authconfig: login })) as {
      readonly Descriptor?: { readonly digest?: string };
    };
    const digest = answer.Descriptor?.digest;
    if (digest !== undefined && DIGEST.test(digest)) return { digest, from: 'registry' };
    throw new RaftyardError('image-unavailable', msg`the registry returned no digest`);
  } catch (refused) {
    const info = await docker
      .getImage(runReference(unpinned.image))
      .inspect()
      .catch(() => undefined);
    const [only, ...others] = info === undefined ? [] : manifestDigests(info);
    // With two digests for one image it is unclear which one the name refers to.
    if (only !== undefined && others.length === 0 && DIGEST.test(only)) return { digest: only, from: 'host' };
    throw refused;
  }
}

/**
 * Returns the document's image with the digest from the first host that can determine it. Changes nothing.
 * @throws RaftyardError image-unavailable if no host can; auth-failed, cancelled
 */
export async function pinImage(topology: Topology, context: UseCaseContext): Promise<Pinned> {
  const unpinned = { ...topology, image: withoutDigest(topology.image) };
  const registry = registryFor(unpinned, context.connector);
  const answer = await queryAnyHost(
    topology,
    context,
    (connection) => digestAt(connection, unpinned, registry),
    (text) => registry.refused(text),
  );
  if ('found' in answer) {
    const { found, host } = answer;
    return { image: `${unpinned.image}@${found.digest}`, ...found, host };
  }
  throw new RaftyardError(
    'image-unavailable',
    msg`no host can determine the digest of ${unpinned.image}: ${joinReasons(answer.reasons)}`,
    {
      hint: msg`Check the name and whether the hosts can reach the registry, or write the digest into the document as name:tag@sha256:….`,
    },
  );
}
