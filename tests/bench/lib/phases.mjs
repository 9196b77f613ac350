/** Where the time of an apply goes: its journal has the moment of every event. */

/** What is told of, in the order of an apply, with the kinds of its steps. */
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

/** Length of what intervals cover together. */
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
 * For each phase, how long at least one host was at it. Hosts are at different phases at a time: the sum may be more than the whole.
 * @param {string} journal as the command line writes it, with earlier runs before this one
 * @param {number} began when the command was started, milliseconds of the clock
 * @param {number} ended when it had ended
 * @returns {Record<string, number>} milliseconds by the names of {@link PHASES}
 * @throws {Error} when the journal has no whole run of that time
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
