/** Reads the facts of a host's registrar from its Docker Engine. */

import { registrarImage } from '../../../shared/capabilities/registrar/desired/image.js';
import { registrarName } from '../../../shared/capabilities/registrar/desired/paths.js';
import { desiredImage } from '../../../shared/desired/index.js';
import { sha256Hex } from '../../../shared/digest.js';
import type { RegistrarFacts } from '../../../shared/plan/capability-data/registrar.js';
import type { Topology } from '../../../shared/topology/types.js';
import { runReference } from '../../../shared/values/index.js';
import { type Engine, pullable } from '../../cluster/preflight/docker.js';
import { registryFor } from '../../cluster/secrets/registry-login.js';
import { orNull } from '../../host/docker/errors.js';
import { manifestDigests } from '../../host/index.js';
import { readRegistrarProgram } from '../../store/registrar-program.js';

async function containerOf(engine: Engine, clusterId: string): Promise<RegistrarFacts> {
  const name = `/${registrarName(clusterId)}`;
  const listed = (await engine.containers()).find(({ Names }) => Names.includes(name));
  const info = listed === undefined ? null : await engine.container(listed.Id);
  if (info === null) return {};
  const { Running, Restarting, Paused } = info.State;
  return {
    container: {
      id: info.Id,
      image: info.Config.Image,
      imageId: info.Image,
      running: Running && !Restarting && !Paused,
      labels: info.Config.Labels ?? {},
    },
  };
}

async function imageOf(
  { docker }: Engine,
  wanted: Pick<Topology, 'image' | 'pull'>,
): Promise<RegistrarFacts> {
  const info = await orNull(docker.getImage(runReference(wanted.image)).inspect());
  if (info !== null) return { image: { id: info.Id, digests: manifestDigests(info) } };
  // Preflight sends no login, so the registry needs no source of passwords.
  const { pullProblem } = await pullable(docker, desiredImage(wanted).from, registryFor(wanted, {}));
  return pullProblem === undefined ? {} : { pullProblem };
}

/**
 * Returns the facts of a host's registrar; no key if it has none and needs none.
 * @param hasNode the document has a node on this host
 * @throws Docker's errors
 */
export async function registrarFacts(
  engine: Engine,
  topology: Topology,
  hasNode: boolean,
): Promise<{ readonly registrar?: RegistrarFacts }> {
  const wanted = hasNode ? registrarImage(topology) : undefined;
  const found = await containerOf(engine, topology.id);
  if (wanted === undefined) return found.container === undefined ? {} : { registrar: found };
  return {
    registrar: { ...found, ...(await imageOf(engine, wanted)), program: sha256Hex(readRegistrarProgram()) },
  };
}
