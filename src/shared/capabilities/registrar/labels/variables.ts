/** Explains variables that the registrar does not read. The registrar does not import this file. */
import { msg } from '../../../text/index.js';
import { readSettings } from './labels.js';
import type { InspectedContainer, MappingOptions } from './types.js';

export const USE_LABELS = msg`If the variables are meant for Consul, make them labels, or set registerContainers.variables: true.`;

/** Returns the keys of the variables that would have an effect if variables counted. */
export function ignoredVariables(container: InspectedContainer, options: MappingOptions): string[] {
  const read = new Set(readSettings(container, options).map(({ key }) => key));
  return readSettings(container, {}).flatMap(({ key, name, value }) =>
    !read.has(key) && value !== '' && /^(name|id|tags|check_\w+)$/.test(name) ? key : [],
  );
}
