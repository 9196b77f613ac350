/** Gives each error to the episode that caused it, and makes episodes of the rest. */
import { groupBy } from '../../group-by.js';
import { asAgent, asNode, type Message, msg, namesOr, plural } from '../../text/index.js';
import { isWarning, lineKey } from './equal-lines.js';
import {
  type Draft,
  type Event,
  isWithin,
  overlap,
  type Past,
  type Span,
  seriesOf,
  spanOf,
  totalOf,
  WEIGHT,
} from './events.js';
import { meaningOf } from './signs.js';

/** Requests that were under way fail up to this long after their cause has ended. */
const AFTERMATH_MS = 30_000;
/** A new cluster has its tokens, and a new agent its peers, within this time. */
const SETTLING_MS = 20_000;
/** Equal errors are one episode unless they stay away for this long. */
const CALM_MS = 900_000;
/** The requests of one round of a program follow each other within this time. */
const SAME_ROUND_MS = 2000;
/** Warnings, and errors that are usually symptoms, are no episode below this number. */
export const REPEATED = 3;

/** A new agent lacks its token, and its servers or peers. That explains no other known error, and no other failure of an application's request. */
const mayBeOfStart = (text: string): boolean =>
  /ACL|Permission denied|leader|Consul servers|\/v1\/agent\/join\//.test(text) ||
  (meaningOf(text) === undefined && !/agent\.dns|Request error/.test(text));

/** Returns the times in which agents started for the first time and joined. `node` is absent if the cluster had no leader yet. */
function formationsOf(past: Past, outages: readonly Draft[]): (Span & { readonly node?: string })[] {
  const firstStarts = [...groupBy(past.of('up'), ({ node }) => node).values()]
    .map(([start]) => start)
    .filter(
      (start) =>
        !outages.some(
          (one) => [one.node, ...(one.others ?? [])].includes(start.node) && isWithin(start.first, one),
        ),
    );
  const electedAt = past.of('won', 'elected')[0]?.first ?? 0;
  return firstStarts.map(({ node, first }) => ({
    first: first - SETTLING_MS,
    last: Math.max(first, Math.min(electedAt, first + CALM_MS)) + SETTLING_MS,
    ...(first > electedAt && { node }),
  }));
}

/** Returns what errors have in common that mean the same. */
const gistOf = ({ text }: Pick<Event, 'text'>): Message | string => meaningOf(text) ?? lineKey(text);

/** Returns the address from which a refused request came. */
const callerIn = ({ text }: Event): string | undefined => /Request error:.* from=(\S+):\d+/.exec(text)?.[1];

/** Returns one event for each group of equal lines, with their total count. */
const foldedByText = (events: readonly Event[]): Event[] =>
  [...groupBy(events, ({ text }) => lineKey(text)).values()].map((equal) => ({
    ...equal[0],
    ...spanOf(equal),
    count: totalOf(equal),
  }));

/** Returns the sentence about a line that agents logged so often. */
function loggedText(nodes: readonly string[], count: number, text: string): Message {
  const who = asAgent(namesOr(nodes, msg`${nodes.length} agents`));
  return isWarning(text)
    ? plural(
        count,
        msg`${who} logged a warning: “${text}”`,
        msg`${who} logged a warning ${count} times: “${text}”`,
      )
    : plural(
        count,
        msg`${who} logged an error: “${text}”`,
        msg`${who} logged an error ${count} times: “${text}”`,
      );
}

/**
 * Returns the agent whose name is in conflict, or else the one that most of some errors involve: an agent that cannot talk to the others is
 * named in all their logs.
 */
function originOf(past: Past, events: readonly [Event, ...Event[]]): string {
  const [, claimed] =
    /(?:Conflicting address|Name conflict) for '?([^\s']+?)['.] /.exec(events[0].text) ?? [];
  if (claimed !== undefined) return claimed;
  const loggers = [...groupBy(events, ({ node }) => node)];
  const involved = loggers.flatMap(([node, [{ text }]]) => [...new Set([node, ...past.peersIn(text)])]);
  const [most] = [...groupBy(involved, (node) => node).values()].sort((a, b) => b.length - a.length);
  return most?.[0] ?? events[0].node;
}

function weightOf({ kind, text }: Event, count: number, ongoing: boolean): number {
  const isKnown = meaningOf(text) !== undefined;
  if (kind === 'symptom') return count >= 10 ? WEIGHT.warning : WEIGHT.singleError;
  if (count < REPEATED) return isKnown ? WEIGHT.warning : WEIGHT.singleError;
  // One that never stops is part of this cluster's ordinary day.
  if (isKnown) return ongoing ? WEIGHT.repeatedError : WEIGHT.knownError;
  return isWarning(text) ? WEIGHT.warning : WEIGHT.repeatedError;
}

function ofErrors(past: Past, events: readonly [Event, ...Event[]]): Draft[] {
  const [lead = events[0], ...others] = foldedByText(events).sort(
    (a, b) =>
      Number(b.count >= REPEATED) - Number(a.count >= REPEATED) ||
      Number(callerIn(b) !== undefined) - Number(callerIn(a) !== undefined),
  );
  const { kind, text } = lead;
  const node = originOf(past, events);
  const [count, span, meaning] = [totalOf(events), spanOf(events), meaningOf(text)];
  // A single refused request is the caller's matter, and may be one of Raftyard's lookups.
  const isMinor =
    kind === 'symptom' || /Request error|agent\.dns/.test(text) || (isWarning(text) && meaning === undefined);
  if (isMinor && lead.count < REPEATED) return [];
  const key = lineKey(text);
  const nodes = [...new Set(events.flatMap((one) => (lineKey(one.text) === key ? one.node : [])))];
  const logged = loggedText(nodes, lead.count, text);
  const ongoing =
    count >= REPEATED && past.now - span.last <= Math.max(2000, (2 * (span.last - span.first)) / count);
  return [
    {
      kind: 'error',
      node,
      others: [...new Set(events.map((one) => one.node))].filter((one) => one !== node),
      ...span,
      count,
      ongoing,
      weight: weightOf(lead, count, ongoing),
      message: meaning === undefined ? logged : msg`on ${asNode(node)}, ${meaning}; ${logged}`,
      details: [],
      quotes: [{ ...lead, isInMessage: true }, ...others],
    },
  ];
}

/** Returns whether the main lines of two episodes are about the requests of one caller. Some name no caller, so their times must tell. */
function shareCaller({ quotes: [a] }: Draft, { quotes: [b] }: Draft): boolean {
  if (a === undefined || b === undefined) return false;
  return (
    a.node === b.node &&
    Math.max(Math.abs(a.first - b.first), Math.abs(a.last - b.last)) <= SAME_ROUND_MS &&
    [a, b].every(({ count, text }) => count >= REPEATED && /agent\.http:|RPC failed to server/.test(text)) &&
    new Set([a, b].flatMap((line) => callerIn(line) ?? [])).size <= 1
  );
}

/** Makes one episode of the different errors and warnings that one program causes in each round of its requests. */
function byCaller(drafts: readonly Draft[]): Draft[] {
  const groups: [Draft, ...Draft[]][] = [];
  for (const draft of drafts.toSorted((a, b) => b.weight - a.weight)) {
    const group = groups.find((own) => own.every((one) => shareCaller(one, draft)));
    if (group === undefined) groups.push([draft]);
    else group.push(draft);
  }
  return groups.map((all) => ({
    ...all[0],
    ...spanOf(all),
    count: totalOf(all),
    details: all.slice(1).map(({ message }) => message),
    quotes: all.flatMap(({ quotes }) => quotes),
  }));
}

/** Returns the outages with the errors that they caused, and the episodes of the other errors. */
export function withErrors(past: Past, outages: readonly Draft[]): Draft[] {
  const formations = formationsOf(past, outages);
  const starts = groupBy(past.of('up'), ({ node }) => node);
  const isAtStart = (node: string, at: number): boolean =>
    starts.get(node)?.some((start) => isWithin(at, start, 5000, 2000)) ?? false;
  const isOfFormation = ({ node, kind, first, last, text }: Event): boolean =>
    formations.some(
      (one) =>
        isWithin(first, one) &&
        isWithin(last, one) &&
        (kind === 'symptom' || ((one.node ?? node) === node && mayBeOfStart(text))),
    );
  const keyOf = (one: Event): string => `${one.node} ${lineKey(one.text)}`;
  // An error that an agent goes on logging was no part of its start.
  const lasting = new Set(past.of('error').flatMap((one) => (isOfFormation(one) ? [] : keyOf(one))));
  const isRoutine = (one: Event): boolean =>
    (isOfFormation(one) && !lasting.has(keyOf(one))) ||
    // An agent comments on its configuration at each start.
    (isWarning(one.text) && isAtStart(one.node, one.first) && isAtStart(one.node, one.last));
  const causes = (outage: Draft, error: Event): boolean => {
    const isAt = (at: number): boolean =>
      isWithin(error.first, { first: at, last: at }, AFTERMATH_MS / 3, AFTERMATH_MS);
    if (error.kind === 'symptom')
      return overlap(outage, error, 10_000) || isWithin(error.first, outage, 0, AFTERMATH_MS);

    if (outage.quotes.some((one) => gistOf(one) === gistOf(error)))
      return isWithin(error.first, outage, 2 * AFTERMATH_MS, AFTERMATH_MS);
    return (
      error.count < REPEATED &&
      meaningOf(error.text) === undefined &&
      (isAt(outage.first) || isAt(outage.last))
    );
  };
  const latestFirst = outages.toSorted((a, b) => b.first - a.first);
  const errors = past
    .of('error', 'symptom', 'fatal')
    .filter((one) => one.first < past.now && !isRoutine(one));
  const byOutage = groupBy(errors, (error) => {
    const candidates = latestFirst.filter((outage) => causes(outage, error));
    return candidates.find((outage) => outage.first <= error.first + 5000) ?? candidates.at(-1);
  });
  const rest = byOutage.get(undefined) ?? [];
  const own = [
    ...groupBy(
      rest.filter(({ kind }) => kind !== 'symptom'),
      gistOf,
    ).values(),
  ]
    .flatMap((equal) => seriesOf(equal, CALM_MS))
    .flatMap((series) => ofErrors(past, series));
  const symptoms = rest.filter(
    (one) =>
      one.kind === 'symptom' &&
      !own.some(
        (error) =>
          error.count >= REPEATED &&
          isWithin(one.first, error, 5000) &&
          isWithin(one.last, error, AFTERMATH_MS),
      ),
  );
  const explained = outages.map((outage): Draft => {
    const caused = byOutage.get(outage) ?? [];
    const count = totalOf(caused.filter(({ kind }) => kind === 'symptom'));
    const quoted = new Set(outage.quotes.map(gistOf));
    const unknown = foldedByText(
      caused.filter(({ kind, text }) => kind !== 'symptom' && !quoted.has(gistOf({ text }))),
    );
    const followed = plural(
      count,
      msg`1 error or warning followed from it`,
      msg`${count} errors and warnings followed from it`,
    );
    return {
      ...outage,
      details: [...outage.details, ...(count > 0 ? [followed] : [])],
      quotes: [...outage.quotes, ...unknown],
    };
  });
  return [
    ...explained,
    ...byCaller(own),
    ...seriesOf(symptoms, 4 * AFTERMATH_MS).flatMap((series) => ofErrors(past, series)),
  ];
}
