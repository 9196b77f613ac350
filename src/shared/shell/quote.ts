/** Shell quoting: the only way to put values into a command line. */

/** Needs no quotes in any POSIX shell, at any argument position. */
const PLAIN = /^[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+=:,./-]*$/;

/**
 * Quotes an argument for a POSIX shell: unchanged if it has only safe characters, otherwise in single quotes. Newlines, `$(…)`, quotes and
 * any Unicode are preserved.
 *
 * @throws TypeError for a NUL character, which program arguments cannot contain.
 */
export function quote(argument: string): string {
  return PLAIN.test(argument) ? argument : inQuotes(argument);
}

function inQuotes(argument: string): string {
  if (argument.includes('\0')) throw new TypeError('an argument cannot contain a NUL character');
  return `'${argument.replaceAll("'", `'\\''`)}'`;
}

/** Shell keywords at the start of a command. */
const RESERVED = new Set(
  'case do done elif else esac fi for function if in select then time until while'.split(' '),
);

/**
 * Returns a program and its arguments as one command line, each quoted by {@link quote}.
 *
 * @throws TypeError for an empty list or a NUL character.
 */
export function commandLine(argv: readonly string[]): string {
  const [program, ...rest] = argv;
  if (program === undefined) throw new TypeError('a command line needs a program');
  // At the start, `NAME=value` would be an assignment and `if` a keyword, not a program.
  const first = program.includes('=') || RESERVED.has(program) ? inQuotes(program) : quote(program);
  return [first, ...rest.map(quote)].join(' ');
}

/**
 * Shell command that extends PATH: sshd's default lacks the directories of firewall programs, and those of Docker on Synology and QNAP
 * (/usr/local/bin) and from snap.
 */
export const SEARCH_PATH = 'PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin:/snap/bin; export PATH';
