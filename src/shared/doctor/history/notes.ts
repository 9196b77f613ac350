/** Notes the errors that agents are still repeating. */
import { groupBy } from '../../group-by.js';
import type { LogEntry } from '../../live/inspection.js';
import { visibleIn } from '../../reading.js';
import { asNode, english, msg, namesOr } from '../../text/index.js';
import { isFault } from '../codes.js';
import { type Agent, type Case, type Cause, observed, placeOfAgent, SLACK_MS } from '../rules/case.js';
import { equalErrors, isWarning, lineKey } from './equal-lines.js';
import { REPEATED } from './errors.js';
import { meaningOf, signOf } from './signs.js';

const MAX_NOTES = 5;
/** Consul retries at least this often. */
const LONGEST_GAP_MS = 300_000;
/** A burst that is shorter is a single event. */
const SHORTEST_MS = 3000;

/** Returns whether the next of some equal lines is not yet overdue. */
function goesOn(lines: readonly LogEntry[], now: number): boolean {
  const times = lines.map(({ at }) => at);
  const last = times.at(-1) ?? 0;
  const gaps = times.slice(-REPEATED - 1).map((at, index, some) => at - (some[index - 1] ?? at));
  // The shorter of two pauses is the rhythm; a single long one may be the time between two bursts.
  const [, rhythm = 0] = gaps.sort((a, b) => b - a);
  return (
    times.length >= REPEATED &&
    last - (times[0] ?? 0) >= SHORTEST_MS &&
    rhythm <= LONGEST_GAP_MS &&
    now - last <= Math.max(2 * rhythm, SHORTEST_MS)
  );
}

function repeatedBy(agent: Agent) {
  const { seen, runtime } = agent;
  if ((runtime?.state ?? 'running') !== 'running') return [];
  const lines = (visibleIn(seen.log) ?? []).filter(({ at }) => at >= (runtime?.startedAt ?? 0) - SLACK_MS);
  return equalErrors(lines)
    .filter((equal) => goesOn(equal, seen.log.at))
    .map((equal) => ({ agent, count: equal.length, ...(equal.at(-1) ?? equal[0]) }));
}

export function repeatingErrors(c: Case): Cause[] {
  const texts = c.causes
    .flatMap(({ message, evidence }) => [message, ...evidence.map(({ text }) => text)])
    .map(english);
  const [quoted, meanings] = [texts.map(lineKey), new Set(texts.map(meaningOf))];
  const hasFault = c.causes.some(isFault);
  // Checks have findings of their own, and a fault has its symptoms.
  const isNews = (text: string): boolean => {
    const kind = signOf(text)?.kind;
    const [key, meaning] = [lineKey(text), meaningOf(text)];
    if (meaning !== undefined && meanings.has(meaning)) return false;
    return (
      (kind === 'error' || (kind === 'symptom' && !hasFault)) && !quoted.some((one) => one.includes(key))
    );
  };
  const repeated = c.agents.flatMap(repeatedBy).filter(({ text }) => isNews(text));
  return [
    ...groupBy(
      repeated.toSorted((a, b) => b.count - a.count),
      ({ text }) => lineKey(text),
    ).values(),
  ]
    .slice(0, MAX_NOTES)
    .map((equal) => {
      const [{ agent, text }] = equal;
      const nodes = equal.map((one) => one.agent.node);
      const who = asNode(namesOr(nodes, msg`${nodes.length} agents`));
      return {
        ...placeOfAgent(agent),
        ...(nodes.length > 1 && { nodes }),
        code: 'error-repeating',
        message: isWarning(text)
          ? msg`a warning keeps repeating on ${who}: “${text}”`
          : msg`an error keeps repeating on ${who}: “${text}”`,
        evidence: equal
          .slice(0, MAX_NOTES)
          .map(({ agent: { host }, at, count }) =>
            observed(host, at, msg`the end of its log has the line ${count} times`),
          ),
      };
    });
}
