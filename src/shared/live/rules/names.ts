/** Reports the verdicts on names. */
import { groupBy } from '../../group-by.js';
import { firstOf, msg } from '../../text/index.js';
import { isMuted } from '../../values/muted.js';
import { mutesExcept, muteText } from '../../values/mutes.js';
import { type DatacenterEvidence, isPending, PENDING } from '../evidence.js';
import { containersIn, verdictsOf, warningFactsOf } from '../names/index.js';
import { resolvedFrom, survivorsIn } from '../names/resolved.js';
import { goneText, isReaped, muteHint, mutesFor, verdictText } from '../names/text.js';
import type { NameVerdict } from '../names/types.js';
import { warningsFail } from '../names/warnings.js';
import { codesWith } from '../problem-codes.js';
import { problem } from '../problems.js';
import { checksOf } from '../sight.js';
import type { LiveEvent, LiveProblem } from '../types.js';
import { type Cluster, eachDatacenter, rule } from './rule.js';
import { withheldProblem } from './withheld.js';

const CHANGE_EXPECT = msg`If that is intended, change the document’s expect list.`;

function problemsOf(verdict: NameVerdict, seen: DatacenterEvidence, cluster: Cluster): LiveProblem[] {
  const several = cluster.datacenters.length > 1;
  const { datacenter, service, state, tags, troubled, muted, shortfall } = verdict;
  const place = { datacenter, service };
  const message = verdictText(verdict, several);
  if (shortfall)
    return [
      {
        ...problem(state === 'down' ? 'name-down' : 'too-few-instances', place, message, CHANGE_EXPECT),
        ...(tags.length > 0 && { tags }),
        nodes: shortfall.nodes,
        expected: true,
      },
    ];
  if (muted) return [];
  // Maintenance and redeploys have their own reports.
  if (state === 'excused')
    return troubled.some(({ standing }) => standing === 'waiting')
      ? [problem('name-waiting', place, message)]
      : [];
  const failsByWarnings = warningsFail(verdict, warningFactsOf(seen, service));
  const degraded = failsByWarnings ? 'service-unavailable' : 'name-degraded';
  // The document still has a lapsed entry, which must be removed first.
  const mutes = mutesExcept(mutesFor(verdict, several, failsByWarnings), cluster.evidence.lapsed);
  const hint = mutes.length === 0 ? undefined : muteHint(mutes);
  return [
    {
      ...problem(state === 'down' ? 'name-down' : degraded, place, message, hint),
      ...(tags.length > 0 && { tags }),
      nodes: [...new Set(troubled.flatMap(({ node, reported }) => (reported === state ? node : [])))],
      mutes,
      ...(isReaped(verdict) && { reaped: true }),
    },
  ];
}

/** Returns the event of a name that has gone as a note. */
export const goneNote = (
  { datacenter, service = '', tags = [] }: LiveEvent,
  several: boolean,
): LiveProblem => ({
  ...problem('name-gone', { datacenter, service }, goneText({ datacenter, service, tags }, several)),
  ...(tags.length > 0 && { tags }),
});

export const NAMES_RULE = rule({
  subject: msg`services`,
  codes: [...codesWith('verdict'), 'service-withheld'],
  essential: (datacenter) => msg`the services of ${datacenter} cannot be read`,
  over: eachDatacenter,
  needs: ({ seen, current }, { evidence }) => {
    const verdicts = verdictsOf(evidence).get(seen.name) ?? PENDING;
    // Other rules report unread checks and a missing leader.
    return isPending(verdicts) || checksOf(seen).state !== 'complete'
      ? undefined
      : { verdicts: current(verdicts) };
  },
  check: ({ verdicts }, { seen }, cluster) =>
    verdicts.flatMap((verdict) => [
      ...problemsOf(verdict, seen, cluster),
      withheldProblem(verdict, seen, cluster),
    ]),
});

/** Without a leader no name is judged, but Docker and the resolvers still show what works. */
export const SURVIVORS_RULE = rule({
  subject: msg`services`,
  codes: ['services-running'],
  over: eachDatacenter,
  needs: () => ({}),
  check: (_, { seen, place }, { evidence }) => {
    const hosts = survivorsIn(evidence, seen).map(
      ({ host, services }) => msg`${host} (${firstOf(services)})`,
    );
    if (hosts.length === 0) return [];
    const [kept, lost] = [resolvedFrom(seen, 'last'), resolvedFrom(seen, 'none')];
    const message = [
      ...(kept.length > 0 ? [msg`callers get the last addresses of ${firstOf(kept)}`] : []),
      ...(lost.length > 0 ? [msg`callers get no address for ${firstOf(lost)}`] : []),
    ].reduce((all, one) => msg`${all}; ${one}`, msg`containers still run on ${firstOf(hosts, 3)}`);
    return [problem('services-running', place, message)];
  },
});

/** Callers get the instances of all these projects, so production may write to the database of staging. */
export const SHARED_NAMES_RULE = rule({
  subject: msg`labeled containers`,
  codes: ['service-shared'],
  over: eachDatacenter,
  needs: () => ({}),
  check: (_, { seen, place }, { evidence }) => {
    const instances = containersIn(evidence, seen).flatMap(({ startedInstances = [] }) => startedInstances);
    return [...groupBy(instances, ({ service }) => service.toLowerCase())].map(([service, own]) => {
      const projects = [...new Set(own.flatMap(({ project }) => project ?? []))].sort();
      const entry = { code: 'service-shared', service };
      if (projects.length < 2 || isMuted(evidence.mutes, { ...place, ...entry })) return false;
      return problem(
        'service-shared',
        { ...place, service },
        msg`the Compose projects ${firstOf(projects)} share the service ${service}, so its callers reach all of them`,
        msg`Give each project its own SERVICE_NAME. If they are one application, add ${muteText(entry)} to mute.`,
      );
    });
  },
});
