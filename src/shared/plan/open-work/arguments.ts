/** Checks the arguments in a host's record, before they become part of a command that Raftyard advises. */

import { isApplicationName } from '../../topology/applications.js';
import { isHostEntryName, isIpAddress, isNodeName } from '../../values/index.js';
import type { WorkSummary } from './rules.js';

/** Returns whether these are arguments that an operation records. */
type Form = (words: readonly string[]) => boolean;

const none: Form = (words) => words.length === 0;

const only =
  (option: string): Form =>
  (words) =>
    words.length === 1 && words[0] === option;

const listAfter =
  (option: string, isValue: (word: string) => boolean): Form =>
  ([first, ...values]) =>
    first === option && values.length > 0 && values.every(isValue);

const apply: Form = (words) => {
  const limit = words.includes('--limit') ? words.indexOf('--limit') : words.length;
  const [flags, hosts] = [words.slice(0, limit), words.slice(limit)];
  if (!flags.every((word) => word === '--adopt' || word === '--keep-data')) return false;
  return none(hosts) || listAfter('--limit', isHostEntryName)(hosts);
};

/** A server that the document does not have is named by its address. */
const gone = listAfter('--gone', (word) => isNodeName(word) || isIpAddress(word));

const node: Form = ([name = '', ...rest]) => isNodeName(name) && none(rest);

const application =
  (more: Form): Form =>
  ([name = '', ...rest]) =>
    isApplicationName(name) && more(rest);

/** A path of any operating system, or the name of a snapshot on a host. */
const snapshot: Form = ([source = '', ...rest]) =>
  /^[^-\s]/.test(source) &&
  (none(rest) || (rest.length === 2 && listAfter('--datacenter', isNodeName)(rest)));

const FORMS: Partial<Record<WorkSummary['operation'], readonly Form[]>> = {
  apply: [apply],
  upgrade: [apply],
  images: [apply],
  'docker-install': [apply],
  destroy: [only('--keep-data')],
  recovery: [only('--abandon'), gone],
  restore: [snapshot],
  restart: [only('--all'), node],
  'token-rotation': [application(none)],
  'token-revocation': [application(only('--finish'))],
};

/** Returns a record's arguments; undefined if its operation never records such ones. */
export function checkedArguments({
  operation,
  arguments: words = [],
}: WorkSummary): readonly string[] | undefined {
  const forms = [none, ...(FORMS[operation] ?? [])];
  return forms.some((fits) => fits(words)) ? words : undefined;
}
