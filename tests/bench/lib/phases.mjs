/** Splits the duration of an apply into phases, using the timestamps in its journal. */

/** Reported phases in the order of an apply, with their step kinds. */
export const PHASES = {
  look: { title: 'startup, locks, host checks, plan', kinds: [] },
  firewalld: { title: 'firewalld', kinds: ['firewall-open', 'firewall-disable', 'docker-chains'] },
  files: { title: 'directories, files, records', kinds: ['directory', 'file', 'secret-file', 'record'] },
  start: {
    title: 'images, volumes, containers, joins',
    kinds: ['image-pull', 'image-load', 'volume-create', 'container-run', 'join'],
  },
  quorum: { title: 'wait for quorum, autopilot’s settings', kinds: ['quorum', 'autopilot'] },
  network: { title: 'network check', kinds: ['network-check'] },
  rest: { title: 'other steps', kinds: [] },
  end: { title: 'from the summary to the exit', kinds: [] },
};

const phaseOf = (step) => {
  // `docker01/container-run/1`
  const kind = step.split('/').at(-2);
  return Object.keys(PHASES).find((name) => PHASES[name].kinds.includes(kind)) ?? 'rest';
};

/** Returns the length of the union of intervals. */
function covered(intervals) {
  let sum = 0;
  let reached = Number.NEGATIVE_INFINITY;
  for (const [from, to] of [...intervals].sort(([a], [b]) => a - b)) {
    sum += Math.max(0, to - Math.max(from, reached));
    reached = Math.max(reached, to);
  }
  return sum;
}

/**
 * Returns how long at least one host was in each phase. Phases overlap across hosts, so the sum may exceed the total.
 * @param {string} journal as written by the command line; may include earlier runs
 * @param {number} began start of the command, in epoch milliseconds
 * @param {number} ended end of the command
 * @returns {Record<string, number>} milliseconds by the names of {@link PHASES}
 * @throws {Error} if the journal has no complete run in that period
 */
export function phasesOf(journal, began, ended) {
  const events = journal
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
    .map((event) => ({ ...event, at: Date.parse(event.at) }))
    .filter(({ at }) => at >= began && at <= ended);
  const planned = events.find(({ type }) => type === 'plan');
  const summary = events.findLast(({ type }) => type === 'summary');
  if (planned === undefined || summary === undefined) throw new Error('The journal has no such run.');
  const running = new Map();
  const intervals = Object.fromEntries(Object.keys(PHASES).map((name) => [name, []]));
  for (const { type, step, state, at } of events) {
    if (type !== 'step') continue;
    if (state === 'running' && !running.has(step)) running.set(step, at);
    if (state === 'running' || !running.has(step)) continue;
    intervals[phaseOf(step)].push([running.get(step), at]);
    running.delete(step);
  }
  intervals.look.push([began, planned.at]);
  intervals.end.push([summary.at, ended]);
  return Object.fromEntries(Object.entries(intervals).map(([name, list]) => [name, covered(list)]));
}
