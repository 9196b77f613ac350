/** Lines of agents' logs: their numbers and their severity. */
import type { LogLine } from '../../shared/ipc/index.js';

export interface NumberedLine extends LogLine {
  readonly number: number;
}

/** Maximum number of lines kept in the window: hours of a quiet agent, minutes of a failing one. */
export const MAX_LINES = 20_000;

export function appendLines<Line extends LogLine>(
  before: readonly (NoInfer<Line> & NumberedLine)[],
  more: readonly Line[],
  most = MAX_LINES,
): (Line & NumberedLine)[] {
  let number = before.at(-1)?.number ?? 0;
  const added = more.map((line) => {
    number += 1;
    return { ...line, number };
  });
  return [...before, ...added].slice(-most);
}

export type Level = 'error' | 'warn' | 'info' | 'debug' | 'other';

/** Returns the level of a log line. Consul writes it in brackets after the time: `[WARN]` or `[ERR]`, or as `@level` in JSON. */
export function levelOf(text: string): Level {
  const found =
    /^\{.*?"@level":"(trace|debug|info|warn|error)"/.exec(text)?.[1]?.toUpperCase() ??
    /\[(TRACE|DEBUG|INFO|WARN|ERR|ERROR|FATAL)\]/.exec(text)?.[1];
  if (found === undefined) return /^==> |error/i.test(text) && /error/i.test(text) ? 'error' : 'other';
  if (found === 'WARN') return 'warn';
  if (found === 'INFO') return 'info';
  return found === 'DEBUG' || found === 'TRACE' ? 'debug' : 'error';
}
