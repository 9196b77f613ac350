/**
 * Paints cards on a 2D canvas, with the dimensions of card.module.css.
 *
 * Above 150 cards, the canvas shows them as image tiles, so the style of a compact card is defined twice: there and here.
 */
import type { Tone } from '../../../ui/parts.js';
import { compactTone, countText, splitName } from './card/card-text.js';
import { boxOf } from './detail.js';
import type { CardNode } from './flow.js';
import type { CardData } from './graph.js';

type Pen = CanvasRenderingContext2D;

/** Theme values with CSS variables resolved, for a 2D canvas. */
export type Paints = Readonly<Record<Tone | 'card' | 'line' | 'text' | 'quiet' | 'leader' | 'font', string>>;

/** Returns the colours and the font that apply now. */
export function currentPaints(): Paints {
  const root = document.documentElement;
  const style = getComputedStyle(root);
  const token = (name: string): string => style.getPropertyValue(`--ry-${name}`);
  return {
    good: token('good'),
    warn: token('warn'),
    bad: token('bad'),
    muted: token('link'),
    accent: token('accent'),
    card: token(root.dataset['mantineColorScheme'] === 'dark' ? 'raised' : 'panel'),
    line: token('line'),
    text: token('text'),
    quiet: token('muted'),
    leader: token('leader'),
    font: token('sans'),
  };
}

const hasMark = ({ errors, cause }: CardData): boolean => errors > 0 || cause !== undefined;

function fill(pen: Pen, colour: string, alpha = 1): void {
  pen.fillStyle = colour;
  pen.globalAlpha = alpha;
  pen.fill();
  pen.globalAlpha = 1;
}

function stroke(pen: Pen, colour: string, width: number, dashes: number[] = []): void {
  pen.strokeStyle = colour;
  pen.lineWidth = width;
  pen.setLineDash(dashes);
  pen.stroke();
}

function outline(pen: Pen, card: CardNode, inset: number): void {
  const { x, y, width, height } = boxOf(card);
  pen.beginPath();
  pen.roundRect(x + inset, y + inset, width - 2 * inset, height - 2 * inset, card.data.compact ? 16 : 12);
}

function circle(pen: Pen, x: number, y: number, radius: number): void {
  pen.beginPath();
  pen.arc(x, y, radius, 0, 2 * Math.PI);
}

/** Returns a name that is shortened in its middle until it fits. */
function fitted(pen: Pen, name: string, room: number): string {
  const fits = (text: string): boolean => pen.measureText(text).width <= room;
  if (fits(name)) return name;
  const { head, tail } = splitName(name);
  // No letter is narrower than three pixels.
  const kept = [...head].slice(0, room / 3);
  const short = (): string => `${kept.join('')}…${tail}`;
  while (kept.length > 0 && !fits(short())) kept.pop();
  return short();
}

const isGone = ({ data }: CardNode): boolean =>
  !data.stale && (data.live?.status === 'failed' || data.live?.status === 'left');

/** When zoomed far out, a card shows only its status: pale if healthy, solid if it needs attention. */
function paintFar(pen: Pen, card: CardNode, paints: Paints): void {
  const { data } = card;
  const tone = hasMark(data) || isGone(card) ? 'bad' : compactTone(data);
  outline(pen, card, 1);
  if (tone === 'good' && data.live?.leader === true) fill(pen, paints.leader);
  else fill(pen, paints[tone], tone === 'good' || tone === 'muted' ? 0.35 : 1);
  if (card.selected === true) stroke(pen, paints.accent, 8);
}

function paintNear(pen: Pen, card: CardNode, paints: Paints): void {
  const { data } = card;
  const { x, y, width, height } = boxOf(card);
  const middle = y + height / 2;
  outline(pen, card, 0.75);
  if (!data.stale && !data.ghost) fill(pen, paints.card);
  const isFailing = !data.stale && (data.count?.failing ?? 0) > 0;
  if (isFailing) fill(pen, paints.bad, 0.1);
  if (card.selected === true) stroke(pen, paints.accent, 2.5);
  else if (isFailing) stroke(pen, paints.bad, 1.5);
  else if (isGone(card)) stroke(pen, paints.bad, 1.5, [4, 3]);
  else if (data.ghost) stroke(pen, paints.muted, 1.5, [1.5, 2]);
  else stroke(pen, paints.line, 1.5);
  circle(pen, x + 15.5, middle, 4.5);
  fill(pen, paints[compactTone(data)]);
  let end = x + width - (hasMark(data) ? 35 : 11);
  if (data.count !== undefined) {
    const count = countText(data);
    end -= pen.measureText(count).width;
    pen.fillStyle = isFailing ? paints.bad : paints.quiet;
    pen.fillText(count, end, middle + 4);
    end -= 8;
  }
  pen.fillStyle = isFailing ? paints.bad : isGone(card) ? paints.quiet : paints.text;
  pen.fillText(fitted(pen, data.title, end - x - 28), x + 28, middle + 4);
  if (!hasMark(data)) return;
  const mark = x + width - 19;
  circle(pen, mark, middle, 6.7);
  stroke(pen, paints.bad, 1.4);
  pen.fillStyle = paints.bad;
  pen.fillRect(mark - 0.7, middle - 3.4, 1.4, 4);
  pen.fillRect(mark - 0.7, middle + 2, 1.4, 1.4);
}

/** Paints cards at their positions within their area. */
export function paintCards(pen: Pen, cards: readonly CardNode[], paints: Paints, far: boolean): void {
  pen.font = `12px ${paints.font}`;
  for (const card of cards) (far ? paintFar : paintNear)(pen, card, paints);
}
