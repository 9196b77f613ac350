/** JSON output, and sanitizing of remote and document text before it is printed to a terminal. */
import { english, isMessage } from '../../../shared/text/index.js';

export { clean, cleaned } from '../../../shared/clean.js';

/** Renders messages in English for programs, and adds the `values` of a `message` next to it. */
function forPrograms(value: unknown): unknown {
  if (isMessage(value)) return english(value);
  if (Array.isArray(value)) return value.map(forPrograms);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, entry]): [string, unknown] => [key, forPrograms(entry)]);
  const { message } = value as { readonly message?: unknown };
  if (isMessage(message) && message.values.length > 0)
    entries.push(['values', message.values.map(forPrograms)]);
  return Object.fromEntries(entries);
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
