/** File name patterns as in glob(7). */
import { existsSync, readdirSync } from 'node:fs';

const CLASSES: Readonly<Record<string, string>> = {
  alnum: '\\p{L}\\p{N}',
  alpha: '\\p{L}',
  digit: '0-9',
  lower: '\\p{Ll}',
  punct: '\\p{P}\\p{S}',
  space: '\\s',
  upper: '\\p{Lu}',
  xdigit: '0-9A-Fa-f',
};
/** An escaped character, a set such as `[!a-c[:digit:]]`, or any other character. */
const TOKEN = /\\(.)|\[([!^]?)(\]?(?:\[:[a-z]+:\]|[^\]])*)\]|(.)/gsu;

/** Returns the expression for one part of a path; null if it can match nothing, such as `[z-a]`. */
function partExpression(pattern: string): RegExp | null {
  const literal = (char: string): string => char.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&');
  const source = pattern.replace(
    TOKEN,
    (_, escaped?: string, negation?: string, members?: string, char = '') => {
      if (escaped !== undefined) return literal(escaped);
      if (members === undefined) return char === '*' ? '.*' : char === '?' ? '.' : literal(char);
      const set = members.replace(/\[:([a-z]+):\]|[\\^[\]]/g, (one, name?: string) =>
        name === undefined ? `\\${one}` : (CLASSES[name] ?? ''),
      );
      return `[${negation === '' ? '' : '^'}${set}]`;
    },
  );
  try {
    return new RegExp(`^${source}$`, 'su');
  } catch {
    return null;
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/**
 * Returns the existing files that match an absolute path with wildcards in any part, sorted by bytes like in ssh. Wildcards do not match a
 * leading dot.
 * @param path parts are separated by `/`
 */
export function filesMatching(path: string): string[] {
  let found = [''];
  for (const [index, part] of path.split('/').entries()) {
    const isWild = /[*?[]/.test(part);
    const expression = isWild ? partExpression(part) : null;
    if (isWild && expression === null) return [];
    found = found.flatMap((folder) => {
      const into = (name: string): string => (index === 0 ? name : `${folder}/${name}`);
      if (expression === null) return [into(part.replace(/\\(.)/gsu, '$1'))];
      return namesIn(`${folder}/`)
        .filter((name) => expression.test(name) && (part.startsWith('.') || !name.startsWith('.')))
        .map(into);
    });
  }
  return found
    .filter((file) => existsSync(file))
    .sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
}
