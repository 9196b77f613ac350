/** Builds the text of a program that runs unattended on a host, from its `.sh` files. */
import LIBRARY from './library.sh?raw';
import { quote, SEARCH_PATH } from './quote.js';

export { LIBRARY };

/** The variables that a program gets, by name. A list needs bash. None may be a secret, because plans and exports show them. */
export type ProgramValues = Readonly<Record<string, string | number | readonly string[]>>;

function assignment(name: string, value: ProgramValues[string]): string {
  const word = typeof value === 'object' ? `(${value.map(quote).join(' ')})` : quote(String(value));
  // Exported scripts pass ShellCheck, which doubts that these characters are meant literally.
  const note = /[$`\\]/.test(word) ? '# shellcheck disable=SC1003,SC2016\n' : '';
  return `${note}${name}=${word}\n`;
}

/** Returns one assignment for each value, on lines of their own. */
export const assignments = (values: ProgramValues): string =>
  Object.entries(values)
    .map(([name, value]) => assignment(name, value))
    .join('');

/** Leaves out the comments that begin with `##`, so that changing one is no update on hosts. */
const withoutNotes = (source: string): string => source.replace(/^[ \t]*##.*\n/gm, '');

/** Returns files that only define functions, after their values, for a script that is built around them. */
export const functionsText = (values: ProgramValues, ...sources: readonly string[]): string =>
  assignments(values) + sources.map(withoutNotes).join('');

function withHeader(source: string, header: string, functions: readonly string[]): string {
  const end = source.indexOf('\n\n') + 1;
  const written = `# Written by Raftyard.\n${header}`;
  const rest = [...functions, source.slice(end + 1)].map(withoutNotes);
  return [withoutNotes(source.slice(0, end)), written, ...rest].join('\n');
}

/**
 * Returns a program as a host gets it: the opening comment of its file, a header with its values, the library and any further functions,
 * and the rest of its file.
 * @param source its opening comment ends at the first empty line
 * @param functions files that only define functions, which the program shares with other scripts
 */
export function programText(
  source: string,
  values: ProgramValues,
  functions: readonly string[] = [],
): string {
  return withHeader(source, `${SEARCH_PATH}\n${assignments(values)}`, [LIBRARY, ...functions]);
}

/** Returns a program that users call. It gets neither a search path nor the library, so that it leaves their environment as it is. */
export const userProgramText = (source: string, values: ProgramValues): string =>
  withHeader(source, assignments(values), []);
