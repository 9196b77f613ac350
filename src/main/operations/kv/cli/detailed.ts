/** The table of `consul kv get -detailed`. Each character of these strings is one byte, because values need not be UTF-8. */
import type { StoredKey } from '../../../../shared/live/index.js';

const PADDING = 6;
/** A cell and what ends it. Text between two bytes 0xFF is taken as it is. */
const CELL = /((?:\xff[^\xff]*\xff?|[^\t\v\n\f\xff]+)*)([\t\v\n\f]?)/g;
const MULTIBYTE =
  /(?:[\xc2-\xdf]|\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|(?:[\xe1-\xec\xee\xef]|\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf]/g;

const widthOf = (cell: string): number => cell.replace(MULTIBYTE, '.').replaceAll('\xff', '').length;

/** Replaces tabs with spaces, also within a value: https://pkg.go.dev/text/tabwriter#Writer */
function aligned(text: string): string {
  const cells: { readonly text: string; readonly column?: { width: number } }[] = [];
  // A column is shared by consecutive lines.
  const columns: { width: number }[] = [];
  let at = 0;
  for (const { 1: cell = '', 2: end = '', index } of text.matchAll(CELL)) {
    const isTab = end === '\t' || end === '\v';
    if (isTab && index + cell.length + 1 < text.length) {
      const column = columns[at] ?? { width: 0 };
      column.width = Math.max(column.width, widthOf(cell) + PADDING);
      columns[at++] = column;
      cells.push({ text: cell, column });
    } else {
      cells.push({ text: isTab || end === '' ? cell : `${cell}\n` });
      columns.length = end === '\f' ? 0 : at;
      at = 0;
    }
  }
  return cells
    .map((one) => one.text + ' '.repeat(one.column ? one.column.width - widthOf(one.text) : 0))
    .join('');
}

/** @param value null leaves out its row */
export const detailedText = (name: string, stored: StoredKey, value: string | null): string =>
  aligned(
    [
      `CreateIndex\t${stored.createIndex}`,
      `Flags\t${stored.flags}`,
      `Key\t${name}`,
      `LockIndex\t${stored.lockIndex}`,
      `ModifyIndex\t${stored.modifyIndex}`,
      `Session\t${stored.session ?? '-'}`,
      value === null ? '' : `Value\t${value}`,
    ].join('\n'),
  );
