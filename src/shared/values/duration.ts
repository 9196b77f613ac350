/** Parses durations as Go writes them (`1m30s`, `15.3ms`; https://pkg.go.dev/time#ParseDuration). */

const UNIT_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

/** Longer than any duration that Go or a person writes; the text may come from a host. */
const LONGEST = 64;

/** Returns the milliseconds of an unsigned duration; undefined for other text such as `never`. */
export function durationMs(text: string): number | undefined {
  if (text === '0') return 0;
  if (text.length > LONGEST) return undefined;
  if (!/^(?:(?:\d{1,9}(?:\.\d{0,9})?|\.\d{1,9})(?:ns|us|µs|μs|ms|s|m|h))+$/.test(text)) return undefined;
  return [...text.matchAll(/([\d.]+)([a-zµμ]+)/g)].reduce(
    (sum, [, number, unit]) => sum + Number(number) * (UNIT_MS[unit ?? ''] ?? 0),
    0,
  );
}

/** Returns the milliseconds of a measured duration, rounded to tenths; null for `never` and other text. */
export function measuredMs(text: string): number | null {
  const ms = durationMs(text);
  return ms === undefined ? null : Math.round(ms * 10) / 10;
}
