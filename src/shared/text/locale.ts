/** Formats numbers, sizes, dates, times and durations for display. Times use the local time zone and a 24-hour clock. */
import type { Language } from './format.js';

/** An ISO 8601 timestamp, or milliseconds since the epoch. */
type Timestamp = string | number;

const dateFormat =
  (options: Intl.DateTimeFormatOptions) =>
  (at: Timestamp, language: Language): string =>
    new Date(at).toLocaleString(language, { ...options, hourCycle: 'h23' });

/** Formats a timestamp as `Mar 4, 2026`. */
export const dateText = dateFormat({ dateStyle: 'medium' });
/** Formats a timestamp as `Mar 4, 2026, 17:05`. */
export const dateTimeText = dateFormat({ dateStyle: 'medium', timeStyle: 'short' });
/** Formats a timestamp as `Mar 4, 2026, 17:05:09`. */
export const exactTimeText = dateFormat({ dateStyle: 'medium', timeStyle: 'medium' });
/** Formats a timestamp as `17:05:09`. */
export const timeText = dateFormat({ timeStyle: 'medium' });
/** Formats a timestamp as `17:05`. */
export const shortTimeText = dateFormat({ timeStyle: 'short' });

/** Formats an ISO 8601 timestamp as `2026-03-04 17:05 UTC`, for a text that is stored and read in any language and time zone. */
export const utcText = (at: string): string => at.replace(/^(.{10})T(\d\d:\d\d).*Z$/, '$1 $2 UTC');

/** Formats a number as `12,345.6`, and a missing one as a dash. */
export const numberText = (value: number | null | undefined, language: Language): string =>
  value?.toLocaleString(language, { maximumFractionDigits: 1 }) ?? '–';

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

const unitOf = (ms: number) => UNITS.find(([, length]) => ms >= length) ?? UNITS[2];

/** The catalog has a space between numbers and Chinese characters. */
const spaced = (text: string): string => text.replace(/(\d)(\p{Script=Han})/u, '$1 $2');

/** Formats the age of an ISO 8601 timestamp: `3 hours ago`, `yesterday`. */
export function ago(at: string, now: number, language: Language): string {
  const passed = Math.max(0, now - Date.parse(at));
  const [unit, ms] = unitOf(passed);
  const text = new Intl.RelativeTimeFormat(language, { numeric: 'auto' }).format(
    -Math.floor(passed / ms),
    unit,
  );
  return spaced(text);
}

/** Formats a duration: `340 ms`, `2.1 s`, `1 min 12 s`. */
export function durationText(ms: number): string {
  if (ms < 950) return `${Math.round(ms)} ms`;
  if (ms < 59_500) return `${(ms / 1000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1000);
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** Formats a round-trip time: `0.4 ms`, `38 ms`. */
export const rttText = (ms: number): string => `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;

/** Formats a size as `12.4 MB`, as `3 kB` below one megabyte, or as `71 GB` from ten gigabytes on. */
export function sizeText(bytes: number): string {
  if (bytes >= 1e10) return `${Math.round(bytes / 1e9)} GB`;
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}

/** Formats a size for a glance: `640 MB`, `1.5 GB`, `71 GB`. */
export function roughSize(bytes: number): string {
  if (bytes >= 1e10 || bytes < 1e6) return sizeText(bytes);
  return bytes < 1e9 ? `${Math.floor(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** Formats a duration in its largest unit: `12 days`, `3 hours`. */
export function roughDuration(ms: number, language: Language): string {
  const [unit, length] = unitOf(ms);
  return spaced(
    Math.floor(ms / length).toLocaleString(language, { style: 'unit', unit, unitDisplay: 'long' }),
  );
}
