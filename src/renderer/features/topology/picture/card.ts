/** Renders a card as SVG. Pure. */
import { msg } from '../../../../shared/text/index.js';
import type { Say } from '../../../i18n/index.js';
import { toneOfState } from '../../../ui/container/StateMark.js';
import type { Tone } from '../../../ui/parts.js';
import { type CardList, hasFoot } from '../canvas/card/card-rows.js';
import { compactTone, placeOf, statusLine, titleOf } from '../canvas/card/card-text.js';
import { footText, rowState } from '../canvas/card/row-text.js';
import { type CardData, drawnHeight } from '../canvas/graph.js';
import { LIST } from '../canvas/layout.js';
import { type Colours, crown, flag, roleMark, text, textWidth } from './svg-parts.js';

interface Brush {
  readonly say: Say;
  readonly c: Colours;
}

const colourOf = (tone: Tone, c: Colours): string => (tone === 'muted' ? c.link : c[tone]);

const dot = (x: number, y: number, colour: string, radius = 4.5): string =>
  `<circle cx="${x}" cy="${y}" r="${radius}" fill="${colour}"/>`;

const rule = (y: number, width: number, c: Colours): string =>
  `<path d="M 12 ${y} H ${width - 12}" stroke="${c.line}"/>`;

function rows(list: CardList, width: number, { c, say }: Brush): string {
  if (list.rows.length === 0 && !hasFoot(list)) return '';
  const middleOf = (index: number): number => LIST.head + (index + 0.5) * LIST.line;
  const lines = list.rows.map((row, index) => {
    const [y, tone] = [middleOf(index), toneOfState(row.state)];
    const state = row.state === 'passing' ? '' : rowState(row, say);
    const end = width - 12 - textWidth(state, 11);
    const name = `${row.name}${row.rest}${row.replicas > 1 ? ` ×${row.replicas}` : ''}`;
    return `${dot(17, y, colourOf(tone, c), 3.5)}
${text(28, y + 4, name, { size: 12, fill: c.text, width: end - 34 })}
${text(end, y + 4, state, { size: 11, fill: tone === 'muted' ? c.muted : c[tone] })}`;
  });
  const foot = hasFoot(list) ? say(footText(list)[1]) : '';
  lines.push(text(28, middleOf(lines.length), foot, { size: 11.5, fill: c.muted }));
  return [rule(LIST.head - 2, width, c), ...lines].join('\n');
}

/** The status of a card with a list is beside its title. */
const STATUS_WIDTH = 140;

/** A picture has no inspector, so a card with room also names its node, as Consul's output and the lab's steps do. */
function subtitleOf(data: CardData, say: Say): string {
  const place = placeOf(data, say);
  const isNamed = [data.title, place].includes(data.name);
  return isNamed || data.list !== undefined ? place : `${place} · ${data.name}`;
}

export function card(data: CardData, width: number, brush: Brush): string {
  const { c, say } = brush;
  const height = drawnHeight(data);
  const { tone, key, text: status } = statusLine(data);
  // A picture without live data shows what each node is.
  const words = key === 'unseen' ? say(data.role === 'client' ? msg`client` : msg`server`) : say(status);
  const gone = !data.stale && (data.live?.status === 'failed' || data.live?.status === 'left');
  const border = gone
    ? `stroke="${c.bad}" stroke-dasharray="5 3"`
    : data.ghost
      ? `stroke="${c.link}" stroke-dasharray="1.5 3"`
      : `stroke="${c.line}"`;
  const fill = data.ghost || data.stale ? 'none' : c.panel;
  const frame = `<rect width="${width}" height="${height}" rx="${data.compact ? height / 2 : 12}" fill="${fill}" ${border} stroke-width="1.5"/>`;
  if (data.compact)
    return `${frame}
${dot(15, height / 2, colourOf(compactTone(data), c))}
${text(27, height / 2 + 4, data.title, { size: 12, fill: c.text, width: width - 36, name: true })}`;
  const leader = data.live?.leader === true && !data.stale;
  const marks = (leader ? 24 : 0) + (data.flag ? 22 : 0);
  const head = data.list === undefined ? width : width - STATUS_WIDTH;
  const at = data.list === undefined ? { x: 16.5, y: height - 14.5 } : { x: head + 4.5, y: 27 };
  return `${frame}
${roleMark(12, 14, c, data.role === 'client')}
${text(50, 26, titleOf(data, say), { size: 13.5, weight: 650, fill: gone ? c.muted : c.text, width: head - 62 - marks, name: true })}
${text(50, 43, subtitleOf(data, say), { size: 11, fill: c.muted, width: head - 54 })}
${data.flag ? flag(head - 24 - (leader ? 24 : 0), 10, c) : ''}
${leader ? crown(head - 27, 10, c) : ''}
${data.list === undefined ? rule(height - 29, width, c) : rows(data.list, width, brush)}
${dot(at.x, at.y, colourOf(data.stale ? 'muted' : tone, c))}
${text(at.x + 12.5, at.y + 4, words, { size: 12, fill: tone === 'bad' ? c.bad : c.muted, width: width - at.x - 12 })}`;
}
