/** Merges the logs, the restarts and Raftyard's own runs into episodes. */

import { groupBy } from '../../group-by.js';
import { type Message, msg } from '../../text/index.js';
import type { Case } from '../rules/case.js';
import type { Observation } from '../types.js';
import { companionEpisodesIn } from './companions.js';
import { isOfDeployment } from './deployment.js';
import { withErrors } from './errors.js';
import {
  AFTER_RUN_MS,
  type Draft,
  type EpisodeKind,
  isApartFrom,
  isWithin,
  overlap,
  type Past,
  pastsOf,
  quoteOf,
  type Span,
  seriesOf,
  spanOf,
  spanOfRun,
  totalOf,
  WEIGHT,
} from './events.js';
import type { HistoryEvidence, OwnRun } from './evidence.js';
import { goneIn } from './gone.js';
import { outagesIn } from './outages.js';
import { serviceEpisodesIn } from './services.js';

/** Related events of the past, led by their origin. */
export interface Episode {
  /** `restart`: an agent's process ended. `member`: the others missed an agent. `service`: one was deregistered or in maintenance, or a resolver or registrar was down. */
  readonly kind: EpisodeKind;
  readonly datacenter: string;
  /** Where it began. */
  readonly node: string;
  /** The other nodes that had the same trouble. */
  readonly others: readonly string[];
  /** ISO 8601 */
  readonly first: string;
  readonly last: string;
  /** The separate times between `first` and `last` at which it happened; absent if there was only one. */
  readonly occurrences?: readonly { readonly first: string; readonly last: string }[];
  /** The number of exits, absences, elections, failures of a check, or log lines. */
  readonly count: number;
  /** Present if it has not ended. */
  readonly ongoing?: true;
  /** Present if a run of Raftyard caused it. */
  readonly operation?: { readonly name: string; readonly who: string };
  /** The cause and its node. */
  readonly message: Message;
  /** What followed from it. */
  readonly details: readonly Message[];
  /** Log lines that the message does not quote. */
  readonly evidence: readonly Observation[];
}

/** An episode recurs if the same happens again within this time. */
const RECURS_MS = 900_000;
const MAX_QUOTES = 8;

type Placed = Draft & { readonly datacenter: string; readonly run?: OwnRun | undefined };

/** Longer and more frequent episodes weigh a little more, but never as much as the next kind. */
const scoreOf = ({ weight, first, last, count, run }: Placed): number =>
  (run === undefined ? weight : WEIGHT.own) +
  Math.min(20, 2 * Math.log2(1 + (last - first) / 1000) + Math.log2(count));

const heaviest = (all: readonly [Placed, ...Placed[]]): Placed =>
  all.reduce((best, one) => (scoreOf(one) > scoreOf(best) ? one : best));

const spansOf = (draft: Draft): readonly Span[] => draft.occurrences ?? [draft];

const datesOf = ({ first, last }: Span) => ({
  first: new Date(first).toISOString(),
  last: new Date(Math.max(first, last)).toISOString(),
});

/** Times that overlap, such as an absence and the election that it caused, are one occurrence. */
function occurrencesOf(draft: Draft): Pick<Episode, 'occurrences'> {
  const separate = seriesOf(spansOf(draft), 0).map(spanOf);
  return separate.length > 1 ? { occurrences: separate.map(datesOf) } : {};
}

function merged(all: readonly [Placed, ...Placed[]]): Placed {
  const lead = heaviest(all);
  if (all.length === 1) return lead;
  const rest = all.filter((one) => one !== lead);
  const isSame = rest.every(({ signature }) => signature === lead.signature);
  return {
    ...lead,
    ...spanOf(all),
    occurrences: all.flatMap(spansOf),
    count: isSame ? totalOf(all) : all.length,
    others: [...new Set(all.flatMap(({ node, others = [] }) => [node, ...others]))].filter(
      (node) => node !== lead.node,
    ),
    ongoing: all.some(({ ongoing }) => ongoing),
    // A brief trouble that keeps returning is no accident of a busy moment.
    weight: lead.weight === WEIGHT.hiccup ? WEIGHT.absence : lead.weight,
    message: isSame ? msg`${lead.message}; this happened ${all.length} times` : lead.message,
    details: isSame ? lead.details : rest.slice(0, MAX_QUOTES).map(({ message }) => message),
  };
}

function draftsIn(past: Past): Draft[] {
  const outages = outagesIn(past);
  // The checks of an agent that was away fail as it returns.
  const follows = ({ node, first, last }: Draft): boolean =>
    outages.some(
      (one) =>
        one.node === node &&
        one.kind !== 'election' &&
        isWithin(first, one, 0, 5000) &&
        isWithin(last, one, 0, 30_000),
    );
  const restores = past.of('restored').map(
    ({ node, first, last }): Draft => ({
      kind: 'restore',
      node,
      first,
      last,
      count: 1,
      ongoing: false,
      weight: WEIGHT.absence,
      details: [],
      quotes: [],
      message: msg`a snapshot was restored through the leader ${node}, which replaced the data of ${past.datacenter}`,
    }),
  );
  return [
    ...withErrors(past, [...outages, ...restores]),
    ...serviceEpisodesIn(past).filter((one) => !follows(one)),
    ...companionEpisodesIn(past),
  ];
}

/** Returns the episodes: the one that mattered most, then the others by time. */
export function episodesOf(c: Case, history: HistoryEvidence): Episode[] {
  const runOf = (draft: Draft): OwnRun | undefined =>
    history.runs.findLast((run) => {
      const span = spanOfRun(run, history.at);
      // An error or a failing check that outlasts a run is a matter of its own.
      const outlasts = ['error', 'check'].includes(draft.kind)
        ? draft.last > span.last + 3 * AFTER_RUN_MS
        : isApartFrom([span], draft);
      return (
        !draft.isAccident &&
        !outlasts &&
        isWithin(draft.first, span, 1000, draft.kind === 'restart' ? 1000 : AFTER_RUN_MS)
      );
    });
  const all = pastsOf(c, history).flatMap((past) =>
    [...draftsIn(past), ...(history.asked ? goneIn(c, past) : [])]
      .map((draft): Placed => ({ ...draft, datacenter: past.datacenter, run: runOf(draft) }))
      .filter((one) => !isOfDeployment(past, one, one.run)),
  );
  // A server that its own datacenter misses is also missed over the WAN.
  const isEcho = (one: Placed): boolean =>
    all.some(
      (other) =>
        other.kind !== 'error' && `${other.node}.${other.datacenter}` === one.node && overlap(one, other),
    );
  const drafts = all.filter((one) => one.last >= history.since && !isEcho(one));
  const episodes = [
    ...groupBy(
      drafts,
      (one) => one.run ?? (one.signature ? `${one.datacenter} ${one.signature}` : one),
    ).values(),
  ]
    .flatMap((alike) => seriesOf(alike, alike[0].run ? Number.MAX_SAFE_INTEGER : RECURS_MS))
    .map(merged)
    .sort((a, b) => a.first - b.first);
  const lead = episodes.reduce<Placed | undefined>(
    (best, one) => (best && scoreOf(best) > scoreOf(one) ? best : one),
    undefined,
  );
  return [...(lead ? [lead] : []), ...episodes.filter((one) => one !== lead)].map((placed) => {
    const { kind, datacenter, node, others = [], count, ongoing, run, message, details, quotes } = placed;
    return {
      kind,
      datacenter,
      node,
      others,
      ...datesOf(placed),
      ...occurrencesOf(placed),
      count,
      ...(ongoing && { ongoing }),
      ...(run && { operation: { name: run.operation, who: run.who } }),
      message,
      details,
      evidence: quotes
        .filter(({ isInMessage }) => !isInMessage)
        .slice(0, MAX_QUOTES)
        .map(quoteOf),
    };
  });
}
