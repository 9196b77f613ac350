/** Parses YAML text into plain values, with the position of each. Malicious text results in findings, never in an exception. */

import {
  Composer,
  Document,
  type DocumentOptions,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type ParseOptions,
  Parser,
  type SchemaOptions,
  type YAMLError,
  YAMLParseError,
} from 'yaml';
import { type Message, msg } from '../text/message.js';
import { MAX_HOSTS, MAX_TEXT } from '../values/index.js';
import { type Path, type Place, Report } from './report.js';
import { hasControlCharacters, show, tooMany } from './text.js';
import { acceptSpellings } from './typing-slips.js';

/** Time and memory grow with the number of tokens, not of characters. A node with its host and a pinned key has about 70. */
export const MAX_TOKENS = 1_000_000;
/** Number of syntax errors after which parsing stops: each costs time, and more are not useful. */
const MAX_SYNTAX_ERRORS = 100;
/** Enough for the upstreams of a sidecar, and for config entries in a node's `config`. */
const MAX_DEPTH = 18;

export interface Source {
  /** Shared by all readers of the same text: change only a clone. */
  readonly document: Document | undefined;
  /** Plain objects, arrays and scalars; `undefined` if the text could not be parsed. */
  readonly value: unknown;
  readonly report: Report;
  /** False after a syntax error: the value is then not worth validating. */
  readonly readable: boolean;
}

/** Own messages, since the parser's may quote the text, including a secret. */
const SYNTAX: Readonly<Record<string, Message>> = {
  BAD_INDENT: msg`wrong indentation`,
  TAB_AS_INDENT: msg`a tab is used for indentation; use spaces`,
  MISSING_CHAR: msg`a character is missing here: a quote, a bracket, a comma, or a space after : or before #`,
  BLOCK_AS_IMPLICIT_KEY: msg`a nested value is on the same line as its key; put it on the next line and indent it`,
  BLOCK_IN_FLOW: msg`indented items inside [ ] or { }`,
  MULTILINE_IMPLICIT_KEY: msg`a key spans several lines, or a : is missing`,
  BAD_DQ_ESCAPE: msg`an unknown escape sequence in double quotes; write a backslash twice`,
  MULTIPLE_DOCS: msg`the file contains more than one YAML document; a topology is a single one`,
  UNEXPECTED_TOKEN: msg`unexpected text`,
};

const TOO_DEEP = msg`the document is nested too deeply: the limit is ${MAX_DEPTH} levels`;
export const TOO_MANY_ELEMENTS = msg`there are too many keys, values and punctuation marks: the limit is ${MAX_TOKENS}`;

/** Parser options, the same for reading and editing. */
export const PARSE_OPTIONS = {
  version: '1.2',
  schema: 'core',
  prettyErrors: false,
  // The parser's own check compares every key with every other; ours takes linear time.
  uniqueKeys: false,
} as const;

/** Returns whether the nesting is deep enough to overflow the parser's recursion; no real document comes close. */
function nestsTooDeep(text: string): boolean {
  // Counts open flow brackets, including those in strings, which does not matter at this limit.
  let open = 0;
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    if (c === 91 || c === 123) open++;
    else if ((c === 93 || c === 125) && open > 0) open--;
    if (open > 500) return true;
  }
  // Compact block nesting such as `- - - -` or `? ? ?`.
  return /(?:[-?:][ \t]+){100}/.test(text);
}

interface Parsed {
  readonly text: string;
  readonly document: Document;
  readonly lines: LineCounter;
}

type YamlOptions = ParseOptions & DocumentOptions & SchemaOptions;

/** An edit begins with the text that the editor has read last: it is not parsed a second time. */
let latest: Parsed | undefined;

/** Parses the first document of a text. A second one is reported as an error; the rest of the text is not parsed. */
function parse(text: string, options: YamlOptions): Parsed | 'too-large' {
  const lines = new LineCounter();
  let errors = 0;
  let count = 0;
  function* tokens() {
    const parser = new Parser(lines.addNewLine);
    lines.addNewLine(0);
    // The lexer does not take a lone CR for a line end.
    for (const lexeme of new Lexer().lex(text.replace(/\r(?!\n)/g, '\n'))) {
      // Each escape sequence can be an error of its own.
      count += lexeme.startsWith('"') ? lexeme.split('\\').length : 1;
      if (count > MAX_TOKENS) return;
      for (const token of parser.next(lexeme)) {
        if (token.type === 'error' && ++errors > MAX_SYNTAX_ERRORS) return;
        yield token;
      }
    }
    yield* parser.end();
  }
  let first: Document | undefined;
  for (const document of new Composer(options).compose(tokens(), true, text.length)) {
    if (first === undefined) first = document;
    else {
      const [start, end] = document.range;
      first.errors.push(new YAMLParseError([start, end], 'MULTIPLE_DOCS', ''));
      break;
    }
  }
  return count > MAX_TOKENS ? 'too-large' : { text, document: first ?? new Document(null, options), lines };
}

/** Parses a user's YAML in bounded time and memory, or returns the limit that it exceeds. */
export function parseGuarded(text: string, options: YamlOptions): Parsed | 'too-large' | 'too-deep' {
  if (nestsTooDeep(text)) return 'too-deep';
  // The parser creates an Error for each syntax error; capturing their stacks would dominate the cost of malicious input.
  const stack: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return parse(text, options);
  } catch {
    return 'too-deep';
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stack);
  }
}

/** Parses a text; YAML features that a topology does not need are reported as findings. */
export function readSource(text: string): Source {
  const fail = (code: string, message: Message): Source => {
    const report = new Report();
    report.add(code, [], message, { place: { line: 1, column: 1 } });
    return { document: undefined, value: undefined, report, readable: false };
  };
  if (text.length > MAX_TEXT) return fail('too-large', msg`the document is larger than 4 MiB`);
  const parsed = latest?.text === text ? latest : parseGuarded(text, PARSE_OPTIONS);
  if (parsed === 'too-deep') return fail(parsed, TOO_DEEP);
  if (parsed === 'too-large') return fail(parsed, TOO_MANY_ELEMENTS);
  latest = parsed;
  const { document, lines } = parsed;
  const placeOf = (offset: number): Place => {
    const { line, col } = lines.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  };
  const report = new Report((path, at) => {
    const offset = offsetOf(document, path, at);
    return offset === undefined ? undefined : placeOf(offset);
  });
  const reader = new Reader(report, placeOf);
  reader.problems(document.errors, document.warnings);
  if (report.hasErrors) return { document, value: undefined, report, readable: false };
  const value = acceptSpellings(reader.read(document.contents, [], 0));
  return { document, value, report, readable: true };
}

/** Returns the plain values of a document that is being edited. */
export const valuesOf = (document: Document): unknown =>
  acceptSpellings(new Reader(new Report(), () => ({ line: 1, column: 1 })).read(document.contents, [], 0));

const startOf = (node: unknown): number | undefined => {
  const range = (node as { range?: readonly number[] | null } | null | undefined)?.range;
  return range?.[0];
};

/** Returns the offset of the value (or key) at a path; if it is absent, that of the nearest parent. */
function offsetOf(document: Document, path: Path, at: 'key' | 'value'): number | undefined {
  let node: unknown = document.contents;
  let found = startOf(node) ?? 0;
  for (const [depth, segment] of path.entries()) {
    const last = depth === path.length - 1;
    if (isMap(node)) {
      const pair = node.items.find((p) => isScalar(p.key) && String(p.key.value) === String(segment));
      if (pair === undefined) return found;
      node = pair.value;
      const empty = !isScalar(node) || node.value === null || startOf(node) === undefined;
      // Without a scalar value, point at the key: a block value starts on a later line.
      found = ((last && at === 'key') || empty ? startOf(pair.key) : startOf(node)) ?? found;
    } else if (isSeq(node)) {
      node = node.items[Number(segment)];
      if (node === undefined) return found;
      found = startOf(node) ?? found;
    } else return found;
  }
  return found;
}

class Reader {
  constructor(
    private readonly report: Report,
    private readonly placeOf: (offset: number) => Place,
  ) {}

  problems(errors: readonly YAMLError[], warnings: readonly YAMLError[]): void {
    for (const error of errors) {
      const message = SYNTAX[error.code] ?? msg`this is not valid YAML`;
      this.report.add('yaml-syntax', [], message, { place: this.placeOf(error.pos[0]) });
    }
    for (const warning of warnings) {
      this.report.add('yaml-tag', [], msg`YAML tags and directives are not allowed in a topology`, {
        place: this.placeOf(warning.pos[0]),
      });
    }
  }

  read(node: unknown, path: Path, depth: number): unknown {
    const place = this.#place(node);
    if (depth > MAX_DEPTH) {
      this.report.add('too-deep', path, TOO_DEEP, { place });
      return undefined;
    }
    if (isAlias(node)) {
      this.report.add(
        'yaml-alias',
        path,
        msg`YAML aliases (*name) are not allowed in a topology; write out the value`,
        {
          place,
        },
      );
      return undefined;
    }
    if (isMap(node)) return this.#map(node.items, path, depth, place);
    if (isSeq(node)) {
      if (node.items.length > MAX_HOSTS) this.#tooMany(path, place);
      return node.items
        .slice(0, MAX_HOSTS)
        .map((item, i) => this.read(item, [...path, i], depth + 1) ?? null);
    }
    if (!isScalar(node)) return undefined;
    // `key:` without a value counts as missing.
    return node.value === null ? undefined : node.value;
  }

  #place(node: unknown): Place | undefined {
    const start = startOf(node);
    return start === undefined ? undefined : this.placeOf(start);
  }

  #tooMany(path: Path, place: Place | undefined): void {
    this.report.add('too-many', path, tooMany(MAX_HOSTS), { place });
  }

  #map(items: readonly unknown[], path: Path, depth: number, place: Place | undefined): object {
    if (items.length > MAX_HOSTS) this.#tooMany(path, place);
    const result: Record<string, unknown> = {};
    const seen = new Set<string>();
    for (const pair of items.slice(0, MAX_HOSTS)) {
      if (!isPair(pair)) continue;
      const at = { place: this.#place(pair.key) ?? place };
      // An edit adds keys as plain strings.
      const raw = isScalar(pair.key) ? pair.key.value : pair.key;
      if (raw === undefined || raw === null || typeof raw === 'object') {
        this.report.add('bad-key', path, msg`a key must be a plain word`, at);
        continue;
      }
      const key = String(raw);
      const safe = key.length <= 64 && !hasControlCharacters(key);
      const inner = safe ? [...path, key] : path;
      if (seen.has(key)) {
        this.report.add('duplicate-key', inner, () => msg`duplicate key "${show(key)}"`, at);
        continue;
      }
      seen.add(key);
      // Must not become a property of the result: the assignment would set the prototype.
      if (key === '__proto__' || !safe) {
        this.report.add('unknown-key', inner, () => msg`unknown key "${show(key)}"`, at);
        continue;
      }
      result[key] = this.read(pair.value, inner, depth + 1);
    }
    return result;
  }
}
