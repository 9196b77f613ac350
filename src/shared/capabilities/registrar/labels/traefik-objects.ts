/** Reads and compares the routers, services and middlewares that tags define for Traefik. The registrar uses this too, so it has no messages. */
import { groupBy } from '../../../group-by.js';
import { DISABLED, objectOf, pairOf } from './traefik.js';

export interface Option {
  /** The Consul service that has the tag. */
  readonly service: string;
  /** Such as `http.routers.web`. */
  readonly object: string;
  /** The rest of the key in lower case, such as `rule`. */
  readonly path: string;
  readonly key: string;
  readonly value: string;
}

export const optionsOf = (service: string, tags: readonly string[]): Option[] =>
  tags.flatMap((tag) => {
    const [object, [key, value]] = [objectOf(tag), pairOf(tag)];
    return object === undefined
      ? []
      : { service, object, path: key.split('.').slice(4).join('.').toLowerCase(), key, value };
  });

/** Returns what all instances must have in common in one object. They may differ only in their server. */
export function settingsOf(options: readonly Option[]): string {
  const shared = options.filter(({ path }) => !path.startsWith('loadbalancer.server.'));
  return [...new Set(shared.map(({ path, value }) => `${path}=${value}`))].sort().join('\n');
}

/** Returns the objects that two instances both define, but differently. Traefik drops those. */
export function differingObjects(ownTags: readonly string[], otherTags: readonly string[]): string[] {
  const isEitherDisabled = [...ownTags, ...otherTags].some((tag) => DISABLED.test(tag));
  if (isEitherDisabled) return [];
  const objectsIn = (tags: readonly string[]) => groupBy(optionsOf('', tags), ({ object }) => object);
  const others = objectsIn(otherTags);
  return [...objectsIn(ownTags)].flatMap(([object, own]) => {
    const other = others.get(object);
    const differs = other !== undefined && settingsOf(other) !== settingsOf(own);
    return differs ? object : [];
  });
}
