/** Checks and indents JSON as text. `JSON.parse` would round large numbers, drop repeated names, and quote the value in its errors. */
import { type Message, msg } from '../../text/index.js';

/** A string, which may be unfinished; a word; or one other character. */
const TOKEN = /"[^"\\\n]*(?:\\[^\n][^"\\\n]*)*"?|[\w.+-]+|[^ \t\r\n]/g;

function isScalar(token: string): boolean {
  try {
    JSON.parse(token);
    return true;
  } catch {
    return false;
  }
}

/** Returns the first place at which the text stops being JSON (RFC 8259). */
export function jsonProblem(text: string): { readonly offset: number; readonly reason: Message } | null {
  const closers: string[] = [];
  let expected: 'value' | 'name' | 'colon' | 'comma' = 'value';
  let previous = '';
  for (const { 0: token, index: offset } of text.matchAll(TOKEN)) {
    const closer = closers.at(-1);
    const quoted = token.startsWith('"');
    if (token === closer && (expected === 'comma' || previous === '{' || previous === '[')) {
      closers.pop();
      expected = 'comma';
    } else if (token === closer && previous === ',') {
      return { offset: text.lastIndexOf(',', offset), reason: msg`a comma cannot follow the last item` };
    } else if (expected === 'comma') {
      if (closer === undefined) return { offset, reason: msg`more text follows the value` };
      if (token !== ',') return { offset, reason: msg`expected a comma or ${closer}` };
      expected = closer === '}' ? 'name' : 'value';
    } else if (expected === 'colon') {
      if (token !== ':') return { offset, reason: msg`expected a colon` };
      expected = 'value';
    } else if (expected === 'name' && !quoted) {
      return { offset, reason: msg`expected a name in double quotes` };
    } else if (token === '{' || token === '[') {
      closers.push(token === '{' ? '}' : ']');
      expected = token === '{' ? 'name' : 'value';
    } else if (isScalar(token)) {
      expected = expected === 'name' ? 'colon' : 'comma';
    } else {
      const reason = quoted
        ? msg`the string is not closed, or has an invalid escape or character`
        : msg`expected a JSON value`;
      return { offset, reason };
    }
    previous = token;
  }
  if (expected === 'comma' && closers.length === 0) return null;
  return { offset: text.trimEnd().length, reason: msg`the value ends too early` };
}

/** Limits the growth of deeply nested values. */
const MAX_INDENT = 40;

/** Indents valid JSON by two spaces. Only the white space between its tokens changes. */
export function indentedJson(text: string): string {
  const ending = text.includes('\r\n') ? '\r\n' : '\n';
  let depth = 0;
  let previous = '';
  let result = '';
  for (const [token] of text.matchAll(TOKEN)) {
    const opened = previous === '{' || previous === '[';
    const closes = token === '}' || token === ']';
    depth += Number(opened) - Number(closes);
    if (opened !== closes || previous === ',') result += ending + '  '.repeat(Math.min(depth, MAX_INDENT));
    result += token === ':' ? ': ' : token;
    previous = token;
  }
  return result + text.slice(text.trimEnd().length);
}
