/** Plots how a cost grows with the work, as SVG. Both axes are logarithmic: linear growth is a straight line. */

const SIZE = { width: 760, height: 380 };
const FRAME = { left: 68, top: 48, right: 540, bottom: 328 };
/** Lines differ in colour and in dashes, for those who cannot tell the colours apart. */
const LINES = [
  ['#0f766e', 'none'],
  ['#c2410c', '8 4'],
  ['#1d4ed8', '2 4'],
  ['#7e22ce', '10 3 2 3'],
  ['#55656f', '4 4'],
  ['#b91c1c', '14 4'],
];

const escaped = (words) => words.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
const text = (x, y, words, more = '') => `<text x="${x}" y="${y}" ${more}>${escaped(words)}</text>`;
const number = (value) => value.toLocaleString('en-US');
const rule = (path) => `<path d="${path}" stroke="#dde4e8"/>`;

/** Returns the function that places a value on an axis which reaches from its first tick to its last. */
function axis(ticks, from, to) {
  const span = Math.log(ticks.at(-1) / ticks[0]) || 1;
  return (value) => Math.round(from + ((to - from) * Math.log(value / ticks[0])) / span);
}

/** Returns the powers of ten that enclose the values. */
function decades(values) {
  const first = Math.floor(Math.log10(Math.min(...values)));
  const last = Math.ceil(Math.log10(Math.max(...values)));
  return Array.from({ length: last - first + 1 }, (_, i) => 10 ** (first + i));
}

/**
 * Returns the text of an SVG file.
 *
 * @param {{ title: string, x: string, y: string, series: { name: string, points: [number, number][] }[] }} chart
 *   `x` and `y` name the axes with their units; a name of a series has room for 26 characters
 * @throws {RangeError} when a value is not above 0
 */
export function plot({ title, x, y, series }) {
  const all = series.flatMap(({ points }) => points);
  if (!all.flat().every((value) => value > 0))
    throw new RangeError('a logarithmic axis needs values above 0');
  const { left, top, right, bottom } = FRAME;
  const columns = [...new Set(all.map(([work]) => work))].sort((a, b) => a - b);
  const rows = decades(all.map(([, cost]) => cost));
  const [atX, atY] = [axis(columns, left, right), axis(rows, bottom, top)];
  const lines = series.flatMap(({ name, points }, i) => {
    const [colour, dashes] = LINES[i % LINES.length];
    const pen = `fill="none" stroke="${colour}" stroke-width="2" stroke-dasharray="${dashes}"`;
    const places = points.map(([work, cost]) => [atX(work), atY(cost)]);
    const legend = top + 8 + 24 * i;
    return [
      `<polyline points="${places.join(' ')}" ${pen}/>`,
      ...places.map(([cx, cy]) => `<circle cx="${cx}" cy="${cy}" r="3" fill="${colour}"/>`),
      `<path d="M${right + 18} ${legend}h28" ${pen}/>`,
      text(right + 52, legend + 4, name),
    ];
  });
  const middle = 'text-anchor="middle"';
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${SIZE.width}" height="${SIZE.height}" viewBox="0 0 ${SIZE.width} ${SIZE.height}" role="img" font-family="sans-serif" font-size="12" fill="#14212b">`,
    `<title>${escaped(title)}</title>`,
    '<rect width="100%" height="100%" rx="8" fill="#fff"/>',
    text(left, 28, title, 'font-size="15" font-weight="600"'),
    ...columns.map(
      (at) => rule(`M${atX(at)} ${top}V${bottom}`) + text(atX(at), bottom + 18, number(at), middle),
    ),
    ...rows.map(
      (at) =>
        rule(`M${left} ${atY(at)}H${right}`) + text(left - 8, atY(at) + 4, number(at), 'text-anchor="end"'),
    ),
    text((left + right) / 2, bottom + 40, x, middle),
    text(-(top + bottom) / 2, 16, y, `${middle} transform="rotate(-90)"`),
    ...lines,
    '</svg>\n',
  ].join('\n');
}
