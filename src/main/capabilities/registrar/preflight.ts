/** Reads the facts of a host's registrar from its Docker Engine. */

import { registrarImage } from '../../../shared/capabilities/registrar/desired/image.js';
import { registrarName } from '../../../shared/capabilities/registrar/desired/paths.js';
import { sha256Hex } from '../../../shared/digest.js';
import type { RegistrarFacts } from '../../../shared/plan/capability-data/registrar.js';
import type { Topology } from '../../../shared/topology/types.js';
import { companionFacts, companionImageFacts } from '../../engine/preflight/companion.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { readRegistrarProgram } from '../../store/registrar-program.js';

async function containerOf(engine: Engine, clusterId: string): Promise<RegistrarFacts> {
  const name = `/${registrarName(clusterId)}`;
  const listed = (await engine.containers()).find(({ Names }) => Names.includes(name));
  const info = listed === undefined ? null : await engine.container(listed.Id);
  return info === null ? {} : { container: companionFacts(info) };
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
    registrar: {
      ...found,
      ...(await companionImageFacts(engine, wanted)),
      program: sha256Hex(readRegistrarProgram()),
    },
  };
}
