/** The services that the document defines. Pure. */
import type { Draft, DraftService } from '../../shared/topology/index.js';

/** A service that is written in the same way on one or more nodes. */
export interface Definition {
  /** Changes with any of its fields. */
  readonly key: string;
  readonly name: string;
  readonly service: DraftService;
  readonly places: readonly { readonly node: string; readonly path: DraftService['path'] }[];
}

/** Returns the definitions in document order. */
export function definitionsOf({ datacenters }: Draft): readonly Definition[] {
  const found = new Map<string, Definition & { places: Definition['places'][number][] }>();
  for (const { name: node = '', services } of datacenters.flatMap(({ nodes }) => nodes))
    for (const service of services) {
      const key = JSON.stringify(service.written);
      if (!found.has(key)) found.set(key, { key, name: service.name ?? '', service, places: [] });
      found.get(key)?.places.push({ node, path: service.path });
    }
  return [...found.values()];
}

export const nodesOf = ({ places }: Definition): string[] => places.map(({ node }) => node);
