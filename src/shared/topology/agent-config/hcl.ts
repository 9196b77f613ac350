/** Reads Consul's configuration files: JSON, and HCL 1 (attributes, blocks, lists, comments and here-documents). */
import type { ConfigValue, ConsulConfig } from './values.js';

const MAX_DEPTH = 16;
const TOKEN =
  /\s+|(?:#|\/\/).*|\/\*[\s\S]*?\*\/|(<<-?(\w+)\r?\n(?:[\s\S]*?\n)??[ \t]*\2(?=\r?\n|$)|"(?:[^"\\\n]|\\.)*"|[\w.+-]+|[{}[\]=:,])/y;

function tokensOf(text: string): string[] {
  const tokens: string[] = [];
  for (TOKEN.lastIndex = 0; TOKEN.lastIndex < text.length; ) {
    const match = TOKEN.exec(text);
    if (match === null) throw new SyntaxError('unexpected character');
    if (match[1] !== undefined) tokens.push(match[1]);
  }
  return tokens.reverse();
}

function hereDocument(token: string): string {
  const lines = token.split(/\r?\n/).slice(1);
  const indent = token.startsWith('<<-') ? (/^[ \t]*/.exec(lines.at(-1) ?? '')?.[0] ?? '') : '';
  return lines
    .slice(0, -1)
    .map((line) => `${line.startsWith(indent) ? line.slice(indent.length) : line}\n`)
    .join('');
}

/** @param tokens the remaining ones, next last */
function readValue(tokens: string[], depth: number): ConfigValue {
  const token = tokens.pop() ?? '';
  if (depth > MAX_DEPTH) throw new SyntaxError('nested too deeply');
  if (token === '{') return readBody(tokens, '}', depth + 1);
  if (token.startsWith('<<')) return hereDocument(token);
  // Strings, numbers and booleans are written as in JSON.
  if (token !== '[') return JSON.parse(token) as ConfigValue;
  const items: ConfigValue[] = [];
  while (tokens.at(-1) !== ']') {
    items.push(readValue(tokens, depth + 1));
    if (tokens.at(-1) === ',') tokens.pop();
  }
  tokens.pop();
  return items;
}

/** Reads `key = value`, `key { … }` or `key "label" { … }`. */
function readEntry(tokens: string[], depth: number): [string, ConfigValue] {
  const token = tokens.pop() ?? '';
  if (!/^["\w]/.test(token) || depth > MAX_DEPTH) throw new SyntaxError('a key is missing');
  const key = token.startsWith('"') ? (JSON.parse(token) as string) : token;
  if (tokens.at(-1) === '=' || tokens.at(-1) === ':') tokens.pop();
  else if (tokens.at(-1) !== '{') return [key, Object.fromEntries([readEntry(tokens, depth + 1)])];
  return [key, readValue(tokens, depth)];
}

/** Reads entries up to a closing token; a repeated key becomes a list. */
function readBody(tokens: string[], end: '}' | undefined, depth: number): ConsulConfig {
  const values = new Map<string, ConfigValue[]>();
  while (tokens.at(-1) !== end) {
    const [key, value] = readEntry(tokens, depth);
    if (tokens.at(-1) === ',') tokens.pop();
    // Consul treats null like a missing key.
    if (value === null) continue;
    const all = values.get(key) ?? [];
    all.push(value);
    values.set(key, all);
  }
  tokens.pop();
  return Object.fromEntries(
    [...values].map(([key, all]) => [key, all.length === 1 ? (all[0] ?? '') : all.flat()]),
  );
}

/** Returns the value of a file in HCL or JSON, also with comments and trailing commas; undefined if it is neither. The parser's message is dropped: it could quote a secret. */
export function parseConsulFile(text: string): unknown {
  try {
    const tokens = tokensOf(text);
    const isJson = tokens.at(-1) === '{' || tokens.at(-1) === '[';
    const value = isJson ? readValue(tokens, 0) : readBody(tokens, undefined, 0);
    return tokens.length === 0 ? value : undefined;
  } catch {
    return undefined;
  }
}
