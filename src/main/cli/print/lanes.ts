/** The live lines of a run on a terminal: one for each host. */
import { clean } from '../../../shared/clean.js';
import type { ProgressEvent } from '../../engine/types.js';
import type { Output } from '../io.js';
import { type Colour, cut, pad, type Style, width } from './style.js';

export type StepEvent = Extract<ProgressEvent, { type: 'step' }>;

export interface Lane {
  readonly host: string;
  readonly total: number;
  ended: number;
  failed: boolean;
  /** One of its steps was not run. */
  cancelled: boolean;
  readonly running: Map<string, StepEvent>;
}

const MAX_BAR = 12;
const DEFAULT_ROWS = 24;

/**
 * Returns lines that fit the terminal, because those that scroll out of it cannot be erased. If not all hosts fit, failed and busy ones
 * are shown, with the counts.
 */
export function laneLines(
  lanes: readonly Lane[],
  output: Pick<Output, 'columns' | 'rows'>,
  style: Style,
  text: { activity(lane: Lane): string; readonly tally: string; readonly alwaysTally: boolean },
): string[] {
  // The cursor needs the last column and the last row.
  const columns = output.columns - 1;
  const rows = Math.max(1, (output.rows ?? DEFAULT_ROWS) - 1);
  const tally = text.alwaysTally || lanes.length > rows ? [cut(text.tally, columns)] : [];
  const room = rows - tally.length;
  const shown =
    lanes.length <= room
      ? lanes
      : [
          ...lanes.filter(({ failed }) => failed),
          ...lanes.filter(({ failed, running }) => !failed && running.size > 0),
        ].slice(0, room);
  const hostWidth = Math.min(
    Math.floor(columns / 3),
    Math.max(...lanes.map(({ host }) => width(clean(host)))),
  );
  const countWidth = 2 * String(Math.max(...lanes.map(({ total }) => total))).length + 1;
  const barWidth = Math.min(MAX_BAR, Math.floor(columns / 8));
  const lines = shown.map((lane) => {
    const running = [...lane.running.values()].reduce((sum, event) => sum + (event.progress ?? 0), 0);
    const filled = Math.min(barWidth, Math.floor((barWidth * (lane.ended + running)) / lane.total));
    const bar = '█'.repeat(filled) + '░'.repeat(barWidth - filled);
    const colour: Colour = lane.failed
      ? 'red'
      : lane.cancelled
        ? 'yellow'
        : lane.ended === lane.total
          ? 'green'
          : 'blue';
    const head = `${pad(cut(clean(lane.host), hostWidth), hostWidth)} `;
    const tail = ` ${`${lane.ended}/${lane.total}`.padStart(countWidth)} ${text.activity(lane)}`;
    return `${head}${style(colour, bar)}${cut(tail, columns - width(head) - barWidth)}`;
  });
  return [...lines, ...tally];
}
