/** Looks up the files that preflight found on a host. */
import type { FileFacts, ReachableFacts } from '../facts.js';

/** Returns the facts of a file; undefined if it does not exist. */
export const fileAt = ({ workdir }: ReachableFacts, path: string): FileFacts | undefined =>
  workdir.files.find((file) => file.path === path);

/** Returns the SHA-256 of a file; undefined if it does not exist. */
export const digestAt = (facts: ReachableFacts, path: string): string | undefined =>
  fileAt(facts, path)?.sha256;
