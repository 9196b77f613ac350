/** The readings that rules declare, and what is missing of them. */
import type { InspectedAgent } from '../live/inspection.js';
import { problem } from '../live/problems.js';
import { gapProblems } from '../live/rules/gaps.js';
import type { Skipped } from '../live/rules/rule.js';
import type { LiveProblem } from '../live/types.js';
import { gapOf, type Reading } from '../reading.js';
import { type Message, msg } from '../text/index.js';
import { copyOf } from '../text/message.js';
import { catalogGaps } from './catalog/index.js';
import { historyGaps } from './history/index.js';
import { loadGaps } from './load/index.js';
import { pathsGaps } from './paths/index.js';
import { type Case, isBlamed } from './rules/case.js';

function skipped(subject: Message, reading: Reading<unknown>, place: Skipped['place']): Skipped[] {
  const gap = gapOf(reading);
  return gap === undefined ? [] : [{ subject, codes: [], place, gap }];
}

/** An agent with a fault has its own finding, which accounts for what it did not answer. */
const ofEachAgent =
  (subject: Message, read: (agent: InspectedAgent) => Reading<unknown>) =>
  (c: Case): Skipped[] =>
    c.agents.flatMap(({ seen, datacenter, node }) =>
      isBlamed(c, node) ? [] : skipped(subject, read(seen), { datacenter, node }),
    );

/** Each function returns the gaps of its reading. */
const READINGS = {
  log: ofEachAgent(msg`logs`, ({ log }) => log),
  settings: ofEachAgent(msg`configuration`, ({ settings }) => settings),
  data: ofEachAgent(msg`data directories`, ({ data }) => data),
  certificates: ofEachAgent(msg`certificates`, ({ certificates }) => certificates),
  ports: ({ evidence }: Case) => skipped(msg`ports`, evidence.inspection.ports, { datacenter: '' }),
  locks: ({ evidence }: Case) =>
    evidence.inspection.datacenters.flatMap(({ name, endlessLocks }) =>
      skipped(msg`locks`, endlessLocks, { datacenter: name }),
    ),
  paths: pathsGaps,
  catalog: catalogGaps,
  load: loadGaps,
  history: historyGaps,
} satisfies Record<string, (c: Case) => Skipped[]>;

export type ReadingName = keyof typeof READINGS;

/** These show only risks, or what is over. */
const WITHOUT_FAULTS: ReadonlySet<string> = new Set<ReadingName>(['locks', 'history']);

/** Returns notes on what is missing of these readings, and on the hosts that showed no agent. */
export function uncheckedIn(c: Case, declared: ReadonlySet<string>): LiveProblem[] {
  const { evidence, datacenters, agents } = c;
  const gaps = Object.entries(READINGS).flatMap(([name, gapsIn]) =>
    declared.has(name) ? gapsIn(c).map((one) => ({ showsFaults: !WITHOUT_FAULTS.has(name), ...one })) : [],
  );
  const idle = evidence.inspection.hosts.filter(
    ({ name }) => !agents.some(({ host }) => host === name) && !c.causes.some(({ host }) => host === name),
  );
  return [
    ...gapProblems(gaps, { evidence, datacenters }),
    ...idle.map(({ name: host, facts }) =>
      problem(
        'unchecked',
        { datacenter: '', host },
        copyOf(msg`${host}: ${gapOf(facts)?.reason ?? msg`no agent was found`}`, {
          isUnreadable: facts.state !== 'complete',
        }),
      ),
    ),
  ];
}
