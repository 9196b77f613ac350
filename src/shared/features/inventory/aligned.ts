/** Tables whose columns are aligned with spaces. An empty cell leaves no separator, so only positions tell the columns. */

interface Span {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Terminals give Chinese characters two columns; some programs pad as if they had one. */
const MEASURES = [
  (text: string) => text.replace(/\p{Script=Han}/gu, '..').length,
  (text: string) => text.length,
];

const spansOf = (line: string, pattern: RegExp, width: (text: string) => number): Span[] =>
  [...line.matchAll(pattern)].map(({ 0: text, index }) => {
    const start = width(line.slice(0, index));
    return { text, start, end: start + width(text) };
  });

/** Returns a cell for each column of the header; undefined if the line is not aligned with it, to the left or to the right. */
export function alignedCells(header: string, line: string, hasSpacesInCells: boolean): string[] | undefined {
  const pattern = hasSpacesInCells ? /\S+(?: \S+)*/g : /\S+/g;
  for (const width of MEASURES) {
    const columns = spansOf(header, pattern, width);
    const cells = columns.map(() => '');
    const fits = spansOf(line, pattern, width).every(({ text, start, end }) => {
      const left = columns.findIndex((column) => column.start === start);
      const at = left >= 0 ? left : columns.findIndex((column) => column.end === end);
      if (cells[at] !== '' || end > (columns[at + 1]?.start ?? end)) return false;
      cells[at] = text;
      return true;
    });
    if (fits) return cells;
  }
  return undefined;
}
