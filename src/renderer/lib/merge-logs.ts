/** Merges and filters the logs of several agents. Pure. */
import type { LogLine } from '../../shared/ipc/index.js';
import { type Level, levelOf, MAX_LINES, type NumberedLine } from './log-lines.js';

export interface NodeLine extends NumberedLine {
  readonly node: string;
  readonly level: Level;
}

export interface MergedLog {
  /** Ordered by time. */
  readonly lines: readonly NodeLine[];
  /** Number of lines received, including those dropped since. */
  readonly received: number;
}

/** Docker pads its timestamps to nine decimals, so they sort as text. */
const byTime = (a: LogLine, b: LogLine): number => Number(a.at > b.at) - Number(a.at < b.at);

/** Adds a node's new lines in the order of the hosts' clocks, and drops the oldest beyond the limit. */
export function mergeLines(
  { lines, received }: MergedLog,
  node: string,
  more: readonly LogLine[],
): MergedLog {
  let at = lines.at(-1)?.at ?? '';
  const added = more.map((line, index) => {
    // A line without a timestamp stays behind its predecessor.
    at = line.at || at;
    return { ...line, at, node, level: levelOf(line.text), number: received + index + 1 };
  });
  return { lines: [...lines, ...added].sort(byTime).slice(-MAX_LINES), received: received + more.length };
}

/** Lines without a level, such as the startup banner, count as information. */
const SEVERITY: Readonly<Record<Level, number>> = { debug: 0, info: 1, other: 1, warn: 2, error: 3 };

/** Returns the lines of a level and of more severe ones. */
export const atLeast = (lines: readonly NodeLine[], least: Level): readonly NodeLine[] =>
  lines.filter(({ level }) => SEVERITY[level] >= SEVERITY[least]);
