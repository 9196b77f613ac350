/** A host's state after its working directory has moved. */
import type { HostState } from '../facts.js';

/** Returns a path relative to a directory; undefined if it is not below it. Paths in a host's state are untrusted. */
export function relativeTo(directory: string, path: string): string | undefined {
  if (!path.startsWith(`${directory}/`)) return undefined;
  const relative = path.slice(directory.length + 1);
  return relative.split('/').every((part) => /^[\w.@+=-]+$/.test(part) && !/^\.\.?$/.test(part))
    ? relative
    : undefined;
}

/** Returns the path that a file has after its directory has moved; other paths are unchanged. */
export function movedPath(path: string, from: string, to: string): string {
  const relative = relativeTo(from, path);
  return relative === undefined ? path : `${to}/${relative}`;
}

/** Returns the keys of a host's state that name files, as they are after a move. */
export const movedFiles = (
  { files, secretFiles }: HostState,
  from: string,
  to: string,
): Pick<HostState, 'files' | 'secretFiles'> => ({
  files: files.map((file) => ({ ...file, path: movedPath(file.path, from, to) })),
  ...(secretFiles === undefined ? {} : { secretFiles: secretFiles.map((path) => movedPath(path, from, to)) }),
});

/** Returns the firewall rules that either of two records has: destroy has to remove them all. */
export const rulesOfBoth = (state: HostState, other: HostState | undefined): readonly string[] => [
  ...new Set([...state.rules, ...(other?.rules ?? [])]),
];
