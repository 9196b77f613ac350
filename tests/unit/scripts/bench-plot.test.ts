import { expect, it } from 'vitest';
import { plot } from '../../bench/plot.mjs';

const plotted = (cost: (work: number) => number): string =>
  plot({
    title: 'a < b',
    x: 'nodes',
    y: 'ms',
    series: [{ name: 'plan', points: [1, 10, 100].map((work) => [work, cost(work)]) }],
  });

it('plots linear growth as a straight line from corner to corner', () => {
  const svg = plotted((work) => 10 * work);
  expect(svg).toContain('points="68,328 304,188 540,48"');
  expect(svg).toContain('<title>a &lt; b</title>');
});

it('refuses what a logarithmic axis cannot show', () => {
  expect(() => plotted(() => 0)).toThrow(RangeError);
});
