/** Checks that pass at this moment, but keep failing. */
import { groupBy } from '../../group-by.js';
import type { LogEntry } from '../../live/inspection.js';
import { visibleIn } from '../../reading.js';
import { durationText, msg } from '../../text/index.js';
import { type CauseRule, observed, placeOfAgent } from './case.js';

const FAILURES = 3;
/** Failures that are further apart may each be a deployment. */
const LONGEST_GAP_MS = 120_000;
/** An agent has sent a failure to the servers within this time, so a later sync is the recovery. */
const RECOVERY_MS = 800;
const MAX_FINDINGS = 3;
const CHANGE = /(?:Check is now critical|Check missed TTL|Synced check).*\bcheck="?([^\s"]+)/;

const isSync = ({ text }: LogEntry): boolean => text.includes('Synced check');
const isExpiry = ({ text }: LogEntry): boolean => text.includes('missed TTL');

/** Returns the first line of each failure. A missed TTL is logged once, and any other failure at each run of the check. */
function failuresIn(lines: readonly LogEntry[]): LogEntry[] {
  return lines.filter((line, index) => {
    const [earlier, before, after] = [lines[index - 2], lines[index - 1], lines[index + 1]];
    if (isSync(line) || isExpiry(line)) return isExpiry(line);
    return before && isSync(before) && before.at - (earlier?.at ?? 0) > RECOVERY_MS && after && isSync(after);
  });
}

export const flappingChecks: CauseRule = (c) =>
  c.agents.flatMap((agent) => {
    const { node, host, datacenter, seen, runtime } = agent;
    const read = c.evidence.datacenters.find(({ name }) => name === datacenter);
    const lines = (visibleIn(seen.log) ?? []).filter(({ at }) => at >= (runtime?.startedAt ?? 0));
    return [...groupBy(lines, ({ text }) => CHANGE.exec(text)?.[1])]
      .flatMap(([id, own]) => {
        const failures = id === undefined ? [] : failuresIn(own).slice(-FAILURES);
        const [first, last] = [failures[0], failures[FAILURES - 1]];
        if (!first || !last || !read) return [];
        const rhythm = (last.at - first.at) / (FAILURES - 1);
        if (rhythm > LONGEST_GAP_MS || seen.log.at - last.at > 2 * rhythm) return [];
        const check = visibleIn(read.checks)?.find((one) => one.node === node && one.id === id);
        // A critical check has a finding of its own.
        if (check === undefined || check.status === 'critical') return [];
        const [name, every] = [check.id, durationText(rhythm)];
        return {
          ...placeOfAgent(agent),
          ...(check.service !== '' && { service: check.service, targets: [check.serviceId] }),
          code: 'check-flapping' as const,
          message: isExpiry(last)
            ? msg`the check ${name} on ${node} expires about every ${every}, because its heartbeats come too late`
            : msg`the check ${name} on ${node} fails and recovers about every ${every}`,
          evidence: failures.map(({ at, text }) => observed(host, at, text)),
          next: isExpiry(last)
            ? msg`Send the heartbeats more often, or lengthen the check’s TTL.`
            : undefined,
        };
      })
      .slice(0, MAX_FINDINGS);
  });
