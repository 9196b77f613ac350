/** Prints keys, their values and their differences. */
import { structuredPatch } from 'diff';
import { toJson } from '../../../../shared/json.js';
import { changeKind, type KeyChange, type KeyContent, textOfValue } from '../../../../shared/live/index.js';
import type { KeyReview } from '../../../../shared/live/key-operations.js';
import { msg, sizeText } from '../../../../shared/text/index.js';
import type { Style } from '../../../cli/print/style.js';

const MARKS = { new: ['green', '+'], changed: ['yellow', '~'], deleted: ['red', '-'] } as const;
const MAX_SHOWN = 20;
/** Beyond this many changed lines, both values are printed whole. */
const MAX_EDITS = 2000;

/** Quotes a name that has characters which cannot be seen. */
export const keyText = (key: string): string => (/\p{C}|[^\S ]|^ | $/u.test(key) ? toJson(key) : key);

export function valueLines({ base64 }: KeyContent, style: Style): string[] {
  const text = textOfValue(base64);
  if (text === null) return [style.say(msg`(binary, ${sizeText(Buffer.byteLength(base64, 'base64'))})`)];
  return text
    .replace(/\n$/, '')
    .split('\n')
    .map((line) => style.say(line));
}

function patchLines({ before, after }: KeyChange, style: Style): string[] {
  if (before?.base64 === after?.base64) return [];
  const [old, now] = [before && textOfValue(before.base64), after && textOfValue(after.base64)];
  const patch =
    old === null || now === null
      ? undefined
      : structuredPatch('', '', `${old}\n`, `${now}\n`, '', '', { context: 2, maxEditLength: MAX_EDITS });
  const whole = (content: KeyContent | null, mark: string): string[] =>
    content === null ? [] : valueLines(content, style).map((line) => mark + line);
  return (
    patch?.hunks.flatMap(({ lines }, at) => [...(at === 0 ? [] : ['…']), ...style.say(lines)]) ?? [
      ...whole(before, '-'),
      ...whole(after, '+'),
    ]
  );
}

function differenceLines(change: KeyChange, style: Style): string[] {
  const [old, now] = [change.before?.flags ?? '0', change.after?.flags];
  const flags = now === undefined || now === old ? [] : [style.say(msg`flags: ${old} → ${now}`)];
  return [...flags, ...patchLines(change, style)].map(
    (line) => `    ${style(line[0] === '+' ? 'green' : line[0] === '-' ? 'red' : 'dim', line)}`,
  );
}

/** Returns the counts and the keys. @param values lists every key with its difference; values may be secrets */
export function changeLines({ counts, changes }: KeyReview, style: Style, values: boolean): string[] {
  const shown = values ? changes : changes.slice(0, MAX_SHOWN);
  const more = changes.length - shown.length;
  return [
    style.say(
      msg`${counts.new} new, ${counts.changed} changed, ${counts.deleted} deleted, ${counts.unchanged} unchanged`,
    ),
    ...shown.flatMap((change) => {
      const [colour, mark] = MARKS[changeKind(change)];
      return [
        `  ${style(colour, mark)} ${keyText(change.key)}`,
        ...(values ? differenceLines(change, style) : []),
      ];
    }),
    ...(more > 0 ? [`  ${style('dim', msg`… and ${more} more; --verbose shows all`)}`] : []),
  ];
}
