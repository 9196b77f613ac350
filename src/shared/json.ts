/** JSON for other programs: the output of `--json`, and saved plans. */
import { english, isMessage } from './text/index.js';

/** Renders messages in English for programs, and adds the `values` of a `message` next to it. */
function forPrograms(value: unknown): unknown {
  // A value that is marked with its kind keeps its type.
  if (isMessage(value)) return 'kind' in value ? forPrograms(value.values[0]) : english(value);
  if (Array.isArray(value)) return value.map(forPrograms);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, entry]): [string, unknown] => [key, forPrograms(entry)]);
  const { message } = value as { readonly message?: unknown };
  if (isMessage(message) && message.values.length > 0)
    entries.push(['values', message.values.map(forPrograms)]);
  return Object.fromEntries(entries);
}

/**
 * Returns {@link toJson} with an indent of 2, in parts: the JSON of a large plan is longer than a string can be.
 * @param levels how deep it is split; one element of a list is never split
 */
export function* jsonParts(value: unknown, levels: number, margin = ''): Generator<string> {
  const isList = Array.isArray(value);
  const isRecord = typeof value === 'object' && value !== null && !isMessage(value) && !('message' in value);
  const entries = levels > 0 && isRecord ? Object.entries(value).filter(([, one]) => one !== undefined) : [];
  if (entries.length === 0) {
    yield toJson(value, 2).replaceAll('\n', `\n${margin}`);
    return;
  }
  for (const [index, [key, entry]] of entries.entries()) {
    yield `${index > 0 ? ',' : isList ? '[' : '{'}\n${margin}  ${isList ? '' : `${toJson(key)}: `}`;
    yield* jsonParts(entry, isList ? 0 : levels - 1, `${margin}  `);
  }
  yield `\n${margin}${isList ? ']' : '}'}`;
}

/** Returns JSON with all characters escaped that a terminal would interpret. */
export function toJson(value: unknown, indent?: number): string {
  const escaped = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return (JSON.stringify(forPrograms(value), null, indent) ?? 'null').replace(
    /[\x7f-\x9f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069\ufeff]/g,
    escaped,
  );
}
