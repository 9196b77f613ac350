/** Reads the facts of a container that a capability runs beside an agent. */
import type Docker from 'dockerode';
import { desiredImage } from '../../../shared/desired/index.js';
import type { CompanionFacts, CompanionImageFacts } from '../../../shared/plan/capability-data/companion.js';
import type { Topology } from '../../../shared/topology/types.js';
import { runReference } from '../../../shared/values/index.js';
import { orNull } from '../../host/docker/errors.js';
import { manifestDigests } from '../../host/index.js';
import { registryFor } from '../secrets/registry-login.js';
import { type Engine, pullable } from './docker.js';

export function companionFacts({ Id, Image, Config, State }: Docker.ContainerInspectInfo): CompanionFacts {
  return {
    id: Id,
    image: Config.Image,
    imageId: Image,
    running: State.Running && !State.Restarting && !State.Paused,
    labels: Config.Labels ?? {},
  };
}

/** Returns the image if the host has it, and otherwise whether the host can pull it. @throws Docker's errors */
export async function companionImageFacts(
  { docker }: Engine,
  wanted: Pick<Topology, 'image' | 'pull'>,
): Promise<CompanionImageFacts> {
  const info = await orNull(docker.getImage(runReference(wanted.image)).inspect());
  if (info !== null) return { image: { id: info.Id, digests: manifestDigests(info) } };
  // Preflight sends no login, so the registry needs no source of passwords.
  const { pullProblem } = await pullable(docker, desiredImage(wanted).from, registryFor(wanted, {}));
  return pullProblem === undefined ? {} : { pullProblem };
}
