/** Types for tests in TypeScript; the code and its explanations are in plot.mjs. */
export function plot(chart: {
  title: string;
  x: string;
  y: string;
  series: { name: string; points: [number, number][] }[];
}): string;
