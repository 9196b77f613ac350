/** Recognizes the document of an earlier revision, of which the hosts keep only a digest. */
import { readTopology } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import { deployedDigest, documentChanges, type KeyChange } from './changes.js';
import { opensPorts } from './rollback.js';
import type { Revision, RevisionEntry } from './types.js';

/** Returns a revision whose predecessors have the digests that another one knows. Earlier releases recorded none. */
export function withDigests(revision: Revision, known: Revision | undefined): Revision {
  if (known === undefined) return revision;
  const digestOf = ({ id }: RevisionEntry): string | undefined => {
    const listed = [known, ...known.earlier].find((one) => one.id === id)?.digest;
    if (listed !== undefined || id !== known.id) return listed;
    const { topology } = readTopology(known.document);
    return topology && deployedDigest(topology);
  };
  const earlier = revision.earlier.map((entry) => {
    const digest = entry.digest ?? digestOf(entry);
    return digest === undefined ? entry : { ...entry, digest };
  });
  return { ...revision, earlier };
}

export interface OlderMatch {
  /** The latest revision that deployed the same as the document. */
  readonly revision: RevisionEntry;
  /** What has changed since. */
  readonly undone: readonly KeyChange[];
  /** Whether the document opens a port that the current revision keeps closed. */
  readonly opensPorts: boolean;
}

/** Returns the earlier revision that a document matches; undefined if there is none, or if it matches the current one too. */
export function olderMatch(
  topology: Topology,
  current: Revision,
  seen: Revision | undefined,
): OlderMatch | undefined {
  if (current.earlier.length === 0) return undefined;
  const digest = deployedDigest(topology);
  // The current revision can have this digest too, and still differ by a bare `registerContainers: true`.
  const revision = withDigests(current, seen).earlier.find((one) => one.digest === digest);
  const theirs = revision && readTopology(current.document).topology;
  if (revision === undefined || theirs === undefined) return undefined;
  const undone = documentChanges(topology, theirs);
  return undone.length === 0 ? undefined : { revision, undone, opensPorts: opensPorts(theirs, topology) };
}
