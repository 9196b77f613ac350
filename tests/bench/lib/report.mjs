/** Medians, spread, ratios, and the page that shows them. */
import { readFileSync } from 'node:fs';
import { cpus, release, totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const half = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
}

export const total = (values) => values.reduce((sum, value) => sum + value, 0);

/** Renders the lowest and the highest value. */
export function range(values, digits = 0) {
  if (values.length === 0) return 'not run';
  const [least, most] = [Math.min(...values), Math.max(...values)].map((value) => value.toFixed(digits));
  return least === most ? least : `${least}–${most}`;
}

export const s = (ms) => (ms / 1000).toFixed(2);

function spread(values) {
  return `${s(Math.min(...values))}–${s(Math.max(...values))}`;
}

/** A ratio of medians and its limit. */
export const atMost = (what, over, under, most) => ({
  what,
  ratio: (over / under).toFixed(2),
  target: `at most ${most}`,
  met: over / under <= most,
});

/** A value and its limit. */
export const within = (what, value, most, unit, digits = 0) => ({
  what,
  ratio: `${value.toFixed(digits)} ${unit}`,
  target: `at most ${most} ${unit}`,
  met: value <= most,
});

function machine() {
  let os = `${process.platform} ${release()}`;
  try {
    os = /^PRETTY_NAME="?(.*?)"?$/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? os;
  } catch {
    // Without os-release, fall back to the kernel's name.
  }
  const gib = (totalmem() / 1024 ** 3).toFixed(0);
  return `${cpus().length} cores, ${gib} GiB of memory, ${os}, Node ${process.versions.node}`;
}

/** Renders milliseconds as their median and range, in seconds. */
export const withRange = (values) => `${s(median(values))} (${spread(values)})`;

/** Renders one figure of each item, for a cell with several cases. */
export const series = (items, figure) => items.map((item) => figure(item)).join(' / ');

/** Returns how idle the cores are, in percent. The load average would include the previous part's own work. */
export async function idlePercent() {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const [before, began] = [idleMs(), performance.now()];
  await sleep(2000);
  return Math.min(100, Math.round((100 * (idleMs() - before)) / (performance.now() - began)));
}

const command = (part) => `npm run bench -- --only ${part}`;

/** Builds the result of a part that has its own section in docs/benchmarks.md. The verdicts go only to the terminal, so the body states every figure. */
export const section = (part, title, verdicts, body) => ({
  verdicts,
  file: 'docs/benchmarks.md',
  title,
  text: `## ${title}\n\n\`${command(part)}\`\n\n${body}\n`,
});

/** Builds the result of a part that has an entry among the other figures. */
export const row = (part, title, verdicts, { result, method }) => ({
  verdicts,
  file: 'docs/benchmark-results.json',
  title,
  text: `${title}: ${result}\n${method}`,
  figure: { result, command: command(part), method },
});

/**
 * Returns the content of a result's file with that result in place of the one that has the same title. The page's introduction states the
 * machine; a section names its own only if it was measured on another one.
 */
export function withResult(content, { file, title, text, figure }, measuredOn = machine()) {
  if (figure !== undefined) {
    const all = JSON.parse(content);
    all.figures[title] = { ...figure, machine: measuredOn };
    return `${JSON.stringify(all, null, 2)}\n`;
  }
  const from = content.indexOf(`\n## ${title}\n`) + 1;
  if (from === 0) throw new Error(`${file} has no heading "## ${title}".`);
  const to = `${content}\n## `.indexOf('\n## ', from);
  const where = content.includes(`Machine: ${measuredOn}.`) ? '' : `\nMeasured on ${measuredOn}.\n`;
  return content.slice(0, from) + text + where + content.slice(to);
}
