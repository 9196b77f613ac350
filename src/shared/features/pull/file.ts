/** Merges two edited versions of one file as Pull does. Pure. */
import { RaftyardError } from '../../errors.js';
import { commentsOf } from '../../topology/compare.js';
import type { Fields } from '../../topology/lenient.js';
import { readTopology } from '../../topology/read.js';
import { writeHost } from '../../topology/serialise.js';
import type { Topology } from '../../topology/types.js';
import { mergeDocuments } from './index.js';
import { differences, mergeValues } from './three-way.js';
import { clusterValues, type Spelling, spellingFor } from './values.js';

/** Returns a document's values with its format, SSH settings and `expect`. */
const allValues = (topology: Topology, spelling: Spelling): Fields => ({
  ...clusterValues(topology, spelling),
  version: topology.version,
  hosts: topology.hosts.map(writeHost),
  connection: topology.connection,
  expect: topology.expect,
});

function pulled(base: string, ours: string, theirs: string): string | undefined {
  try {
    return mergeDocuments({ base, ours, theirs }).text;
  } catch (error) {
    if (error instanceof RaftyardError) return undefined;
    throw error;
  }
}

/**
 * Returns a text with the changes of both versions; null if they conflict. Pull keeps the comments, SSH settings and `expect` of one side
 * only, so each side is tried, and a result counts only if it loses nothing.
 */
export function mergeVersions(base: string, ours: string, theirs: string): string | null {
  const [old, mine, other] = [base, ours, theirs].map((text) => readTopology(text).topology);
  if (old === undefined || mine === undefined || other === undefined) return null;
  const spelling = spellingFor(mine, other, old);
  const valuesOf = (topology: Topology): Fields => allValues(topology, spelling);
  const { merged, conflicts } = mergeValues(valuesOf(old), valuesOf(mine), valuesOf(other), () => undefined);
  if (conflicts.length > 0) return null;
  const known = new Set(commentsOf(base));
  const added = [ours, theirs].flatMap(commentsOf).filter((comment) => !known.has(comment));
  const isComplete = (text: string): boolean => {
    const comments = new Set(commentsOf(text));
    const { topology } = readTopology(text);
    const hasAllValues = topology !== undefined && differences(valuesOf(topology), merged).length === 0;
    return hasAllValues && added.every((one) => comments.has(one));
  };
  const results = [pulled(base, theirs, ours), pulled(base, ours, theirs)];
  return results.find((text) => text !== undefined && isComplete(text)) ?? null;
}
