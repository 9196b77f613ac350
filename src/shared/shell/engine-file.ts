/**
 * Reads and edits the two files that configure the DNS servers of a Docker Engine: daemon.json and, on hosts whose service reads it,
 * DOCKER_OPTS in /etc/default/docker. Edits the text, so that all other content is kept. Pure.
 *
 * @see https://docs.docker.com/reference/cli/dockerd/#daemon-configuration-file
 */

import { english, type Message, msg } from '../text/message.js';

export type EngineFile = 'daemon-json' | 'docker-opts';

export const DOCKER_OPTS_PATH = '/etc/default/docker';

/** The engine's `dns` and `dns-search` settings. */
export interface EngineDns {
  readonly dns: readonly string[];
  readonly search: readonly string[];
}

export type EngineFileText =
  | (EngineDns & {
      readonly good: true;
      /** Whether the file has any settings. */
      readonly used: boolean;
    })
  | { readonly good: false; readonly problem: Message };

type Json = Record<string, unknown>;

const isObject = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isTexts = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((entry) => typeof entry === 'string');

/** Returns the line of a syntax error, if known. The parser's own message may quote the text, including a password. */
function errorLine(text: string, error: unknown): Message {
  const at = /position (\d+)/.exec(String((error as Error).message))?.[1];
  if (at === undefined) return msg`it is not valid JSON`;
  return msg`it is not valid JSON (line ${text.slice(0, Number(at)).split('\n').length})`;
}

function parseJson(text: string): { readonly value: Json } | { readonly problem: Message } {
  if (text.trim() === '') return { value: {} };
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? { value } : { problem: msg`it does not contain a JSON object` };
  } catch (error) {
    return { problem: errorLine(text, error) };
  }
}

const OPTS_LINE = /^(\s*DOCKER_OPTS=)(.*)$/;

interface Options {
  /** Line index; -1: none. */
  readonly line: number;
  readonly words: readonly string[];
  readonly problem?: Message;
}

/** Parses the last DOCKER_OPTS assignment that is not commented out: like in a shell, the last one wins. */
function readOptions(text: string): Options {
  const lines = text.split('\n');
  const line = lines.findLastIndex((entry) => OPTS_LINE.test(entry));
  const written = OPTS_LINE.exec(lines[line] ?? '')?.[2]?.trim() ?? '';
  const value = /^(["'])(.*)\1$/.exec(written)?.[2] ?? written;
  if (/["'\\$`#]/.test(value))
    return {
      line,
      words: [],
      problem: msg`its DOCKER_OPTS contains quotes or other special shell characters`,
    };
  return { line, words: value.split(/\s+/).filter((word) => word !== '') };
}

const FLAG = /^--(dns|dns-search)(?:=(.*))?$/;

/** Returns the `--dns` and `--dns-search` options of a command line. */
export function dnsFlags(words: readonly string[]): EngineDns {
  const found: { dns: string[]; search: string[] } = { dns: [], search: [] };
  for (const [index, word] of words.entries()) {
    const flag = FLAG.exec(word);
    const value = flag?.[2] ?? words[index + 1];
    if (flag !== null && value !== undefined) found[flag[1] === 'dns' ? 'dns' : 'search'].push(value);
  }
  return found;
}

/** Returns the DNS settings in a file, or why it cannot be parsed. */
export function readEngineFile(file: EngineFile, text: string): EngineFileText {
  if (file === 'docker-opts') {
    const { words, problem } = readOptions(text);
    if (problem !== undefined) return { good: false, problem };
    return { good: true, used: words.length > 0, ...dnsFlags(words) };
  }
  const parsed = parseJson(text);
  if ('problem' in parsed) return { good: false, problem: parsed.problem };
  const { dns = [], 'dns-search': search = [] } = parsed.value;
  if (!isTexts(dns) || !isTexts(search))
    return { good: false, problem: msg`its dns or dns-search is not a list of strings` };
  return { good: true, used: Object.keys(parsed.value).length > 0, dns, search };
}

/** Serializes the object with the file's previous indentation and key order. */
function jsonText(before: string, value: Json): string {
  const indent = /^\s*\{\s*\n([ \t]+)"/.exec(before)?.[1] ?? '  ';
  const end = before === '' || before.endsWith('\n') ? '\n' : '';
  return `${JSON.stringify(value, null, indent)}${end}`;
}

function change(file: EngineFile, text: string, edit: (now: EngineDns) => EngineDns): string {
  const now = readEngineFile(file, text);
  if (!now.good) throw new TypeError(english(now.problem));
  const { dns, search } = edit(now);
  if (file === 'daemon-json') {
    const parsed = parseJson(text);
    const value: Json = 'value' in parsed ? { ...parsed.value } : {};
    for (const [key, list] of [['dns', dns] as const, ['dns-search', search] as const]) {
      if (list.length > 0) value[key] = list;
      else delete value[key];
    }
    return jsonText(text, value);
  }
  const { line, words } = readOptions(text);
  const rest = words.filter(
    (word, index) => !FLAG.test(word) && !/^--(dns|dns-search)$/.test(words[index - 1] ?? ''),
  );
  const all = [
    ...rest,
    ...dns.flatMap((server) => ['--dns', server]),
    ...search.flatMap((domain) => ['--dns-search', domain]),
  ];
  const lines = text.split('\n');
  const written = `DOCKER_OPTS="${all.join(' ')}"`;
  if (line >= 0) lines[line] = written;
  else lines.splice(text.endsWith('\n') ? lines.length - 1 : lines.length, 0, written);
  return lines.join('\n');
}

/**
 * Returns the file with exactly these DNS servers and search domains; everything else is kept.
 * @throws TypeError for a file that cannot be parsed
 */
export function withEngineDns(file: EngineFile, text: string, wanted: EngineDns): string {
  return change(file, text, () => wanted);
}

/** The entries that Raftyard added to an engine's lists. */
export interface OurEngineDns extends EngineDns {
  /** The DNS servers that Raftyard took out of the list, because containers must ask only the resolver. */
  readonly displaced?: readonly string[];
}

/** Returns whether an engine's lists contain one of our entries. */
export const holdsAny = ({ dns, search }: EngineDns, ours: EngineDns): boolean =>
  ours.dns.some((one) => dns.includes(one)) || ours.search.some((one) => search.includes(one));

/**
 * Returns the file without the entries in `ours`, and with those that they displaced; other entries are kept.
 * @throws TypeError for a file that cannot be parsed
 */
export function withoutEngineDns(file: EngineFile, text: string, ours: OurEngineDns): string {
  return change(file, text, ({ dns, search }) => ({
    dns: [...new Set([...(ours.displaced ?? []), ...dns.filter((entry) => !ours.dns.includes(entry))])],
    search: search.filter((entry) => !ours.search.includes(entry)),
  }));
}
