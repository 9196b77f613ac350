/** File name patterns as in glob(7). */
import { parse } from 'node:path';
import { globSync } from 'tinyglobby';

const ONLY_POSIX = { braceExpansion: false, extglob: false, globstar: false, expandDirectories: false };

/**
 * Returns the files that match an absolute path with wildcards in any part, sorted by bytes like in ssh. Wildcards do not match a leading dot.
 * @param path parts are separated by `/`
 */
export const filesMatching = (path: string): string[] =>
  // The library would read parentheses and bars as a regular expression.
  globSync(path.replace(/(?<!\\)[()|]/g, '\\$&'), {
    ...ONLY_POSIX,
    cwd: parse(path).root,
    absolute: true,
  }).sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
