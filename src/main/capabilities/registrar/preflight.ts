/** Reads the facts of a host's registrar from its Docker Engine. */

import {
  registrarContainer,
  settingsTemplate,
} from '../../../shared/capabilities/registrar/desired/container.js';
import { registrarImage } from '../../../shared/capabilities/registrar/desired/image.js';
import { registrarName } from '../../../shared/capabilities/registrar/desired/paths.js';
import { ignoredVariables } from '../../../shared/capabilities/registrar/labels/variables.js';
import { CONFIG_LABEL } from '../../../shared/desired/labels.js';
import { sha256Hex } from '../../../shared/digest.js';
import type { RegistrarFacts } from '../../../shared/plan/capability-data/registrar.js';
import { gapFrom } from '../../consul/reading.js';
import { companionFacts, companionImageFacts } from '../../engine/preflight/companion.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { readRegistrarProgram } from '../../store/registrar-program.js';
import type { InspectedHost } from '../contract.js';
import { inspectContainers } from './containers.js';

async function containerOf(engine: Engine, clusterId: string): Promise<RegistrarFacts> {
  const name = `/${registrarName(clusterId)}`;
  const listed = (await engine.containers()).find(({ Names }) => Names.includes(name));
  const info = listed === undefined ? null : await engine.container(listed.Id);
  return info === null ? {} : { container: companionFacts(info) };
}

/** Returns the running containers with the services that they get, or why they cannot be read. @throws RaftyardError cancelled */
async function runningContainers(
  { topology, connection, facts }: InspectedHost,
  node: string,
): Promise<RegistrarFacts> {
  try {
    const { inspected, options, mappings } = await inspectContainers(
      topology,
      node,
      connection,
      facts.agent?.services,
    );
    const running = mappings.flatMap(({ id, name, services }, index) => {
      const container = inspected[index];
      if (container?.State?.Running !== true) return [];
      const ignoresVariables = ignoredVariables(container, options).length > 0;
      return { id, name, services: [...new Set(services.map(({ Name }) => Name))], ignoresVariables };
    });
    return { running: running.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })) };
  } catch (error) {
    return { runningProblem: gapFrom(error).reason };
  }
}

/** Returns the facts of a host's registrar; no key if it has none and needs none. @throws Docker's errors */
export async function registrarFacts(host: InspectedHost): Promise<{ readonly registrar?: RegistrarFacts }> {
  const { engine, topology, node } = host;
  if (engine === undefined) return {};
  const wanted = registrarImage(topology);
  const found = await containerOf(engine, topology.id);
  if (wanted === undefined || node === undefined)
    return found.container === undefined ? {} : { registrar: found };
  const program = sha256Hex(readRegistrarProgram());
  const { labels } = registrarContainer(node, {
    image: wanted.image,
    program,
    template: settingsTemplate(topology, node),
  });
  const isCurrent =
    found.container?.running === true && found.container.labels[CONFIG_LABEL] === labels[CONFIG_LABEL];
  const [image, running] = await Promise.all([
    companionImageFacts(engine, wanted),
    isCurrent ? {} : runningContainers(host, node.node),
  ]);
  return { registrar: { ...found, ...image, ...running, program } };
}
