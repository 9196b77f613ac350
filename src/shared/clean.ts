/** Strips control sequences from remote and document text, so that it can manipulate neither a terminal nor a page. */

// CSI and OSC sequences as a whole, then two-character escapes; CONTROLS removes the remaining control characters.
const SEQUENCES = /\x1b\[[0-?]*[ -/]*[@-~]|\x1b[\]PX^_][^\x07\x1b]*(?:\x07|\x1b\\)?|\x1b[ -/]*[0-~]/g;
const CONTROLS =
  /[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069\ufeff]/g;
const ANY_CONTROL = new RegExp(CONTROLS.source);

/** Returns the text without escape sequences, control characters (except line feed and tab) and bidirectional marks. */
export function clean(text: string): string {
  // Every sequence begins with a control character.
  if (!ANY_CONTROL.test(text)) return text;
  return text.replaceAll('\r\n', '\n').replace(SEQUENCES, '').replace(CONTROLS, '');
}

/** Returns the text on one line of limited length, to be quoted in a message. */
export const oneLine = (text: string, limit = 200): string =>
  clean(text).replace(/\s+/g, ' ').trim().slice(0, limit);

/** Replaces each control character, so that the rest of a value keeps its form and an altered value is not mistaken for another. */
export const maskControls = (text: string, mask = ' '): string =>
  text.replace(CONTROLS, mask).replace(/[\t\n]/g, mask);

/** Returns a value that a host reported, such as a version or a path, without control characters and limited in length. */
export const cleanField = (text: string, limit = 120): string => maskControls(text).trim().slice(0, limit);

/** Returns the value with every string in it cleaned, including keys. Plain data without control characters is not copied. */
export function cleaned<T>(value: T): T {
  return isClean(value) ? value : (deep(value) as T);
}

/** How JSON writes a control character other than line feed and tab. After a backslash, ordinary text can look the same. */
const ESCAPED_CONTROL = /\\(?:[bfr]|u00)/;

/** Returns the {@link cleaned} value as JSON. One search of the text is much faster than one of each string. */
export function cleanedJson(value: unknown): string {
  const json = JSON.stringify(value);
  return ANY_CONTROL.test(json) || ESCAPED_CONTROL.test(json) ? JSON.stringify(cleaned(value)) : json;
}

function isClean(value: unknown): boolean {
  if (typeof value === 'string') return !ANY_CONTROL.test(value);
  if (Array.isArray(value)) return value.every(isClean);
  if (typeof value !== 'object' || value === null) return true;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const key in value)
    if (ANY_CONTROL.test(key) || !isClean((value as Record<string, unknown>)[key])) return false;
  return true;
}

function deep(value: unknown): unknown {
  if (typeof value === 'string') return clean(value);
  if (Array.isArray(value)) return value.map(cleaned);
  return Object.fromEntries(
    Object.entries(value as object).map(([key, entry]) => [clean(key), cleaned(entry)]),
  );
}
