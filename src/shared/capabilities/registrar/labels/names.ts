/** Guesses which containers a user has in mind when a service is missing. */
import { readSettings } from './labels.js';
import { containerName } from './ports.js';
import type { InspectedContainer } from './types.js';

/** Returns the names under which a user may look for a container's service, in lower case: those of its labels and variables, its own, and Compose's. */
export const namesOf = (container: InspectedContainer): string[] =>
  [
    ...readSettings(container, {}).flatMap(({ name, value }) => (name === 'name' ? value : [])),
    containerName(container),
    container.Config?.Labels?.['com.docker.compose.service'] ?? '',
  ].flatMap((name) => (name === '' ? [] : name.toLowerCase()));
