/** Reads the hosts of `--hosts-from` and of the arguments. */
import { RaftyardError } from '../../../../shared/errors.js';
import { type ListProblem, parseHostList } from '../../../../shared/features/inventory/index.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { decodeText, FILE_KINDS } from '../../../../shared/user-files.js';
import type { App } from '../../../cli/app.js';
import { findingLine } from '../../../cli/print/findings.js';
import { readBytes } from '../../../store/input-file.js';

/** A problem of the host list. For hosts on the command line, `source` is `arguments` and `line` the position among them. */
type SourceProblem = ListProblem & { readonly source: string };

const MAX_SHOWN = 20;

async function readHosts(app: App, words: readonly string[], file: string | undefined) {
  const given = parseHostList(words.join('\n'), [], { isChosen: true });
  const problems: SourceProblem[] = given.problems.map((problem) => ({ source: 'arguments', ...problem }));
  if (file === undefined) return { hosts: given.hosts, problems };
  const source = file === '-' ? 'stdin' : file;
  const bytes = await readBytes(source, FILE_KINDS.hostList, file === '-' ? app.io.raw.stdin() : undefined);
  const listed = parseHostList(decodeText(source, bytes, FILE_KINDS.hostList), given.hosts);
  return {
    hosts: [...given.hosts, ...listed.hosts],
    problems: [...problems, ...listed.problems.map((problem) => ({ source, ...problem }))],
  };
}

export function printLimited<T>(app: App, items: readonly T[], lineOf: (item: T) => string): void {
  for (const item of items.slice(0, MAX_SHOWN)) app.err.line(lineOf(item));
  if (items.length > MAX_SHOWN) app.err.line(msg`… and ${items.length - MAX_SHOWN} more`);
}

/** Returns the hosts, and prints the list's problems. @throws RaftyardError usage, with `hint` if the list has errors; io */
export async function readHostList(
  app: App,
  words: readonly string[],
  file: string | undefined,
  hint: Message,
) {
  const { hosts, problems } = await readHosts(app, words, file);
  const errors = problems.filter(({ severity }) => severity === 'error');
  const lineOf = ({ source, ...problem }: SourceProblem): string =>
    findingLine(source, { ...problem, code: 'host-list', path: [], column: 1 }, app.errStyle);
  if (!app.json && errors.length > 0) printLimited(app, errors, lineOf);
  else if (!app.json) for (const problem of problems) app.err.line(lineOf(problem));
  if (errors[0] !== undefined)
    throw new RaftyardError(
      'usage',
      app.json
        ? msg`${errors[0].source}:${String(errors[0].line)}: ${errors[0].message}`
        : msg`the host list has errors`,
      { hint },
    );
  if (hosts.length === 0 && (file !== undefined || words.length > 0))
    throw new RaftyardError('usage', msg`the list contains no hosts`);
  return { hosts, problems };
}
