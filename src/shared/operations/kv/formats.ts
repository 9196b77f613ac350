/** Recognizes the format of a key's value, and finds syntax errors in it. */
import { parse as parseToml, TomlError } from 'smol-toml';
import { isAlias, isMap, isNode, isScalar, parseAllDocuments, visit } from 'yaml';
import { type Message, msg } from '../../text/index.js';
import { jsonProblem } from './json-text.js';

export const FORMAT_NAMES = { json: 'JSON', yaml: 'YAML', toml: 'TOML', properties: 'Properties' } as const;

export type ValueFormat = keyof typeof FORMAT_NAMES | 'text';

interface Found {
  readonly offset: number;
  /** Never quotes the value, which may be a secret. */
  readonly reason: Message;
}

/** Line and column start at 1. */
export interface ValueProblem {
  readonly line: number;
  readonly column: number;
  readonly reason: Message;
}

const REPEATED = msg`this name is already defined`;
const SYNTAX = msg`invalid syntax`;
const INDENTATION = msg`wrong indentation, or a missing colon, quote or bracket`;
const ESCAPE = msg`invalid escape sequence`;

const YAML_REASONS: Readonly<Record<string, Message>> = {
  BAD_DQ_ESCAPE: ESCAPE,
  BAD_INDENT: INDENTATION,
  BAD_SCALAR_START: msg`a value that starts with this character needs quotes`,
  BLOCK_AS_IMPLICIT_KEY: INDENTATION,
  MISSING_CHAR: INDENTATION,
  MULTILINE_IMPLICIT_KEY: INDENTATION,
  TAB_AS_INDENT: msg`indent with spaces, not tabs`,
};

function yamlProblem(value: string): Found | null {
  // YAML allows a lone CR as a line break, but the parser does not.
  const text = value.replace(/\r(?!\n)/g, '\n');
  // The parser's own check for repeated names takes quadratic time.
  for (const document of parseAllDocuments(text, {
    prettyErrors: false,
    uniqueKeys: false,
    intAsBigInt: true,
  })) {
    const [error] = document.errors;
    if (error !== undefined) return { offset: error.pos[0], reason: YAML_REASONS[error.code] ?? SYNTAX };
    const found: Found[] = [];
    const anchors = new Set<string | undefined>();
    visit(document, (_, node) => {
      if (isAlias(node) && !anchors.has(node.source))
        found.push({ offset: node.range?.[0] ?? 0, reason: msg`this alias has no anchor` });
      if (isNode(node)) anchors.add(node.anchor);
      const names = new Set<unknown>();
      for (const { key } of isMap(node) ? node.items : []) {
        if (!isScalar(key) || key.value === '<<') continue;
        if (names.has(key.value)) found.push({ offset: key.range?.[0] ?? 0, reason: REPEATED });
        names.add(key.value);
      }
    });
    if (found[0] !== undefined) return found[0];
  }
  return null;
}

function tomlProblem(text: string): ValueProblem | null {
  try {
    parseToml(text, { integersAsBigInt: true });
    return null;
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    return {
      line: error.line,
      column: error.column,
      reason: msg`invalid syntax, or a name that is already defined`,
    };
  }
}

/** java.util.Properties rejects only malformed Unicode escapes; a value without a name is a slip that it accepts. */
function propertiesProblem(text: string): Found | null {
  let continued = false;
  for (const { 0: line, index } of text.matchAll(/[^\r\n]*(?:\r\n?|\n|$)/g)) {
    if (!continued && /^\s*[#!]/.test(line)) continue;
    if (!continued && /^\s*[=:]/.test(line)) return { offset: index, reason: msg`this value has no name` };
    continued = false;
    for (const { 1: escaped, index: column } of line.matchAll(/\\(u[\da-fA-F]{4}|.)/gs)) {
      if (escaped === 'u') return { offset: index + column, reason: ESCAPE };
      continued = escaped === '\r' || escaped === '\n';
    }
  }
  return null;
}

const CHECKS = { json: jsonProblem, yaml: yamlProblem, toml: tomlProblem, properties: propertiesProblem };

const withoutMark = (text: string): string => text.replace(/^\ufeff/, '');

/** Returns the first syntax error. A byte order mark is accepted, and not counted as a column. */
export function valueProblem(format: ValueFormat, value: string): ValueProblem | null {
  const text = withoutMark(value);
  const found = format === 'text' ? null : CHECKS[format](text);
  if (found === null || 'line' in found) return found;
  const lines = text.slice(0, found.offset).split(/\r\n?|\n/);
  return { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1, reason: found.reason };
}

/** Consul's default limit for a value. Parsing a longer one can take gigabytes. */
const MAX_CHECKED = 512 * 1024;

/** How much of a value is used to guess its format. */
const SAMPLE = 4000;

/** Guesses with caution: `{cipher}…`, `{{ template }}`, `[::1]:80` and `Note: …` are text. */
function formatOfText(text: string): ValueFormat {
  const start = text.slice(0, SAMPLE);
  if (/^\s*(\{\s*["}]|\[\s*["{\]])/.test(start) || (/^\s*\[/.test(start) && jsonProblem(text) === null))
    return 'json';
  const lines = start.split(/[\r\n]+/).filter((line) => !/^\s*([#;!]|$)/.test(line));
  const [first = '', second] = lines;
  if (second === undefined) return 'text';
  if (/^(---\s*$|- |[\w.-]+:(\s|$))/.test(first) && /^(\s|---|- |[\w.-]+:(\s|$))/.test(second)) return 'yaml';
  if (!/^(\[.+\]\s*$|[\w.-]+\s*=)/.test(first)) return 'text';
  const typed = lines.some((line) => /^(\[|[\w.-]+ += +["'[{])/.test(line));
  if (typed && tomlProblem(text) === null) return 'toml';
  return !typed && /^(\s|[\w.[\]-]+\s*=)/.test(second) ? 'properties' : 'text';
}

/** Returns the format that the key's extension names; else that of the value before an edit; else that of the text. */
export function formatOf(key: string, text: string, before: string | null = null): ValueFormat {
  const extension = /\.(\w+)$/.exec(key)?.[1]?.toLowerCase().replace(/^yml$/, 'yaml') ?? '';
  if (Object.hasOwn(FORMAT_NAMES, extension)) return extension as ValueFormat;
  const earlier = formatOfText(withoutMark(before ?? ''));
  return earlier === 'text' ? formatOfText(withoutMark(text)) : earlier;
}

/** Returns the warning to show before a value with a syntax error is written. @param before the value that it replaces */
export function brokenValue(key: string, text: string, before: string | null): Message | null {
  if (text.length > MAX_CHECKED) return null;
  const format = formatOf(key, text, before);
  const problem = valueProblem(format, text);
  if (format === 'text' || problem === null) return null;
  return msg`${key} is not valid ${FORMAT_NAMES[format]} at line ${problem.line}, column ${problem.column}: ${problem.reason}`;
}
