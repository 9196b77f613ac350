/**
 * A host's record is written before its files. Until a run succeeds, the record also lists the digests that it replaced, so that a file
 * whose write failed is not taken for a manual edit.
 */
import { z } from 'zod';
import type { HostState } from '../../../shared/plan/facts.js';

type Files = HostState['files'];
type Found = readonly { readonly path: string; readonly sha256?: string | undefined }[];

const files = z.array(z.object({ path: z.string(), sha256: z.string() })).catch([]);
const has = (list: Found, file: Files[number]): boolean =>
  list.some(({ path, sha256 }) => path === file.path && sha256 === file.sha256);

/** Returns the digests of a state file that a new record replaces, with those of unfinished runs; undefined if there are none. */
export function replacedFiles(before: Readonly<Record<string, unknown>>, recorded: Files): Files | undefined {
  const replaced = [...files.parse(before['replacedFiles']), ...files.parse(before['files'])].filter(
    (file) => !has(recorded, file) && recorded.some(({ path }) => path === file.path),
  );
  return replaced.length === 0 ? undefined : replaced;
}

/** Returns a state with the previous digest of each file that has not been rewritten yet. */
export function withUnwrittenFiles(state: HostState, replaced: unknown, found: Found): HostState {
  const unwritten = files.parse(replaced).filter((file) => has(found, file));
  return {
    ...state,
    files: state.files.map((file) => unwritten.find(({ path }) => path === file.path) ?? file),
  };
}
