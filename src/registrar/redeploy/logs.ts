/** Says which images a failed release has, and where their logs are. Pure. */
import { containerName } from '../../shared/capabilities/registrar/labels/ports.js';
import type { MappingOptions } from '../../shared/capabilities/registrar/labels/types.js';
import type { StartedContainers } from './exits.js';
import { type Instance, imageOf } from './instances.js';
import { wasOf } from './release.js';

const lineFor = (name: string, image: string): string =>
  `The container ${name} has the image ${image}. See its log: docker logs --tail 50 ${name}`;

/**
 * Returns a line for each container that the command has brought for the services.
 * @param failing instances that get a line too, although they may be older
 */
export function logLines(
  started: Pick<StartedContainers, 'all'>,
  services: readonly string[],
  options: MappingOptions,
  failing: readonly Instance[] = [],
): string[] {
  const meant = started.all.filter(({ container }) =>
    services.some((name) => wasOf(name, container, options)),
  );
  // Otherwise the command may have failed in a migration, or given its container a wrong name.
  const lines = (meant.length > 0 ? meant : started.all).map(({ container, isRemoved }) =>
    isRemoved
      ? `The container ${containerName(container)} had the image ${imageOf(container)}. It was removed, so "docker logs" cannot show its log.`
      : lineFor(containerName(container), imageOf(container)),
  );
  return [...new Set([...lines, ...failing.map(({ container, image }) => lineFor(container.name, image))])];
}
