/** The form of a rule, and the parts of a cluster that rules apply to. */
import { oncePer } from '../../memo.js';
import { type Gap, gapOf, type Reading, unavailable, visibleIn } from '../../reading.js';
import { type Message, msg } from '../../text/index.js';
import type { DatacenterEvidence, Evidence } from '../evidence.js';
import type { LiveDatacenter, LiveProblem, LiveProblemCode } from '../types.js';

export interface Cluster {
  readonly evidence: Evidence;
  readonly datacenters: readonly LiveDatacenter[];
}

type Place = Pick<LiveProblem, 'datacenter' | 'node' | 'host'>;

interface Scope {
  readonly place: Place;
}

type Readings = Readonly<Record<string, Reading<unknown>>>;
type Values<R extends Readings> = { readonly [K in keyof R]: Extract<R[K], { state: 'complete' }>['value'] };

interface Description {
  /** What it checks, as nouns for "Not checked: …". */
  readonly subject: Message | readonly Message[];
  /** The problems that it can find. */
  readonly codes: readonly LiveProblemCode[];
  /** Present if health is unknown without this rule; returns the sentence for a failed reading. */
  readonly essential?: (datacenter: string) => Message;
}

/** A rule that lacked a reading, or a part of one. */
export interface Skipped extends Description, Scope {
  readonly gap: Gap;
  /** Whether the rule could have found a fault; by default, whether one of its codes is an error. */
  readonly showsFaults?: boolean;
}

export type Rule = (cluster: Cluster) => { readonly problems: LiveProblem[]; readonly skipped: Skipped[] };

interface Definition<S extends Scope, R extends Readings> extends Description {
  /** Returns the parts of the cluster that it applies to. */
  readonly over: (cluster: Cluster) => readonly S[];
  /** Returns the readings that it needs; undefined if it does not apply. */
  readonly needs: (scope: S, cluster: Cluster) => R | undefined;
  /** It concludes nothing from an entry's absence, so it also runs on partial readings. Their gap is still reported. */
  readonly acceptsPartial?: true;
  readonly check: (
    values: Values<R>,
    scope: S,
    cluster: Cluster,
  ) => readonly (LiveProblem | false | undefined)[];
}

/** Defines a rule. It runs only with the readings that it needs, and is reported as skipped without them. */
export const rule =
  <S extends Scope, R extends Readings>({
    over,
    needs,
    acceptsPartial,
    check,
    ...description
  }: Definition<S, R>): Rule =>
  (cluster) => {
    const skipped: Skipped[] = [];
    const problems = over(cluster).flatMap((scope) => {
      const needed = needs(scope, cluster);
      if (needed === undefined) return [];
      const readings = Object.entries(needed);
      const [gap] = readings.flatMap(([, reading]) => gapOf(reading) ?? []);
      if (gap !== undefined) {
        skipped.push({ ...description, place: scope.place, gap });
        if (!acceptsPartial || readings.some(([, { state }]) => state === 'unavailable')) return [];
      }
      const values = Object.fromEntries(readings.map(([name, reading]) => [name, visibleIn(reading)]));
      return check(values as Values<R>, scope, cluster).flatMap((found) => found || []);
    });
    return { problems, skipped };
  };

export const wholeCluster = ({ datacenters }: Cluster) => [
  { place: { datacenter: datacenters[0]?.name ?? '' } },
];

export interface DatacenterScope extends Scope {
  readonly seen: DatacenterEvidence;
  readonly live: LiveDatacenter;
  /** Returns a reading, unless no server responds: it is then from an earlier time. */
  current<T>(reading: Reading<T>): Reading<T>;
}

export const eachDatacenter = ({ evidence, datacenters }: Cluster): DatacenterScope[] =>
  evidence.datacenters.flatMap((seen, index) => {
    const live = datacenters[index];
    if (live === undefined) return [];
    const silent = unavailable({ cause: 'failed', reason: msg`no server responds` }, 0);
    return {
      place: { datacenter: seen.name },
      seen,
      live,
      current: (reading) => (live.staleSince === null ? reading : silent),
    };
  });

/** Returns the document's nodes by their hosts. */
export const nodesByHost = oncePer(
  (cluster: Cluster) =>
    new Map(
      eachDatacenter(cluster).flatMap(({ seen, live }) =>
        // The live state lists the document's nodes first.
        (seen.planned ?? []).map(
          ({ host }, index) => [host, { datacenter: live.name, node: live.nodes[index] }] as const,
        ),
      ),
    ),
);

/** Returns the names of the hosts whose nodes have a role in the document. */
export const hostsWithRole = (
  { datacenters }: Cluster['evidence'],
  wanted: 'server' | 'client',
): ReadonlySet<string> =>
  new Set(
    datacenters.flatMap(({ planned }) =>
      (planned ?? []).flatMap(({ role, host }) => (role === wanted ? host : [])),
    ),
  );

export const eachHost = oncePer((cluster: Cluster) =>
  cluster.evidence.survey.hosts.map((survey) => {
    const { datacenter = '', node } = nodesByHost(cluster).get(survey.host) ?? {};
    return {
      ...survey,
      place: { datacenter, host: survey.host },
      ofNode: { datacenter, node: node?.name ?? '' },
    };
  }),
);
