/** Finds the file of a cluster's document in the app, whose requests carry only a document's text. */
import { clusterIdOf } from '../store/drafts.js';
import { readTopologyFile } from '../store/topology-file.js';

/**
 * Returns a function that finds the most recently opened or saved document of a cluster.
 * @param recent paths, the most recent first
 */
export function documentLocator(
  recent: () => readonly string[],
): (cluster: string) => Promise<string | undefined> {
  /** The last ID that each file had: one with a merge conflict or another syntax error still belongs to its cluster. */
  const known = new Map<string, { readonly text: string | null; readonly id: string | null }>();
  return async (cluster) => {
    // The list can be cleared while a document is open.
    for (const path of new Set([...recent(), ...known.keys()])) {
      const before = known.get(path);
      const text = await readTopologyFile(path).catch(() => null);
      const read = text === null || text === before?.text ? null : await clusterIdOf(text);
      const id = read ?? before?.id ?? null;
      known.set(path, { text, id });
      if (id === cluster) return path;
    }
    return undefined;
  };
}
