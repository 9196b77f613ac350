/** Finds the episodes of checks that failed, and of services that were withdrawn for a while. */
import { groupBy } from '../../group-by.js';
import { visibleIn } from '../../reading.js';
import { asNode, type Message, msg } from '../../text/index.js';
import {
  type Draft,
  type Event,
  INSTANCE_CHECK,
  isWithin,
  lengthOf,
  overlap,
  type Past,
  seriesOf,
  spanOf,
  WEIGHT,
} from './events.js';
import { FIRST_RUN_MS } from './fold.js';

/** The failures of a check are one episode unless it passes for this long. */
const CALM_MS = 300_000;
/** An application may need this long to start after it has registered. */
const STARTING_MS = 20_000;
/** An agent sends a check's new status to the servers within this time. */
const SYNC_MS = 800;
/** It also sends a changed output, at most about this often. */
const OUTPUT_MS = 150_000;

const bySubject = (events: readonly Event[]) => [
  ...groupBy(events, ({ node, subject }) => `${node} ${subject}`).values(),
];

/** Returns whether a check failed only in its first seconds, without having passed before. */
function isStarting(own: readonly Event[], { subject, first, last }: Event): boolean {
  const recent = own.filter((one) => one.first >= first - FIRST_RUN_MS && one.first <= first + SYNC_MS);
  const syncs = own.filter(
    (one) => one.kind === 'check-synced' && one.subject === subject && one.first < first,
  );
  const registered = recent.findLast(({ kind }) => kind === 'service-synced');
  const isNew =
    recent.some(({ kind }) => kind === 'up') ||
    (registered === undefined
      ? // The registration of a node's check is its first sync.
        !subject.startsWith('service:') && syncs.length === 1 && recent.some((one) => one === syncs[0])
      : syncs.every((sync) => sync.first < registered.first));
  return isNew && last - first <= STARTING_MS;
}

function checkText(past: Past, node: string, id: string): Message {
  const instance = past.instanceOf(node, id);
  if (instance === undefined) return msg`the check ${id} on ${asNode(node)}`;
  const name = past.nameOf(node, instance);
  return INSTANCE_CHECK.test(id)
    ? msg`the check of ${name} on ${asNode(node)}`
    : msg`the check ${id} of ${name} on ${asNode(node)}`;
}

function ofCheck(past: Past, failures: readonly [Event, ...Event[]], next: number): Draft {
  const [{ node, subject: id, text }] = failures;
  const own = past.at(node);
  const failed = spanOf(failures);
  const isTtl = /missed TTL/.test(text);
  const syncs = own.filter(
    (one) =>
      one.kind === 'check-synced' && one.subject === id && one.first >= failed.first && one.first < next,
  );
  const recovery = syncs.find(
    ({ first }) => first > failed.last + SYNC_MS && (isTtl || first < failed.last + CALM_MS),
  );
  const failing = past.agents.get(node)?.seen.failing;
  const ongoing = next > past.now && ((failing && visibleIn(failing))?.some((one) => one.id === id) ?? false);
  const reaped = own.find(
    (one) =>
      one.kind === 'service-reaped' &&
      (id.includes(one.subject) || one.text.includes(id)) &&
      isWithin(one.first, failed, 0, isTtl ? next - failed.last : CALM_MS),
  );
  const span = { first: failed.first, last: ongoing ? past.now : (reaped ?? recovery ?? failed).last };
  const changes = syncs.filter(({ first }) => first <= span.last).length;
  const times =
    changes >= 4 && changes > (span.last - span.first) / OUTPUT_MS + 2
      ? Math.ceil(changes / 2)
      : failures.length;
  const check = checkText(past, node, id);
  const time = lengthOf(span);
  const isFlapping = times > 1 && changes >= 4;
  const what = isFlapping
    ? msg`${check} flapped: it failed ${times} times in ${time}`
    : /is now warning/.test(text)
      ? msg`${check} was in the warning state for ${time}`
      : ongoing
        ? msg`${check} has been failing for ${time}`
        : msg`${check} failed for ${time}`;
  const quotes = own
    .filter((one) => one.kind === 'check-error' && one.subject === id && overlap(one, failed, 1000))
    .slice(0, 1);
  // The output of a check that still fails is in a finding. Its next result replaces that output.
  const isUnexplained = !ongoing && !isTtl && quotes.length === 0;
  const why = isTtl ? msg`${what}, because its TTL was not renewed in time` : what;
  return {
    kind: 'check',
    node,
    ...span,
    count: isFlapping ? times : 1,
    ongoing,
    weight: WEIGHT.check + (reaped ? 20 : 0),
    message: reaped
      ? msg`${why}; Consul then deregistered ${past.nameOf(node, reaped.subject)} (deregister_critical_service_after)`
      : why,
    details: isUnexplained ? [msg`the reason is unknown, because Consul does not log a check’s output`] : [],
    quotes,
  };
}

function checksIn(past: Past): Draft[] {
  return bySubject(past.of('check-failed')).flatMap((all) => {
    const own = past.at(all[0].node);
    // A missed TTL is logged once, however long it lasts.
    const lasting = (one: Event): Event => {
      if (!/missed TTL/.test(one.text)) return one;
      const end = own.find(
        ({ kind, subject, first }) =>
          kind === 'check-synced' && subject === one.subject && first > one.last + SYNC_MS,
      );
      return { ...one, last: end?.first ?? past.now };
    };
    const series = seriesOf(
      all.filter((one) => !isStarting(own, lasting(one))),
      CALM_MS,
    );
    return series.map((failures, index) =>
      ofCheck(past, failures, series[index + 1]?.[0].first ?? Number.POSITIVE_INFINITY),
    );
  });
}

/** Returns an episode for each time between an event and the one that undoes it. */
function between(
  past: Past,
  begins: Event['kind'],
  ends: Event['kind'],
  textOf: (event: Event, time: string) => Message,
): Draft[] {
  return bySubject(past.of(begins, ends)).flatMap((events) =>
    events.flatMap((event, index): Draft[] => {
      if (event.kind !== begins || events[index - 1]?.kind === begins) return [];
      const end = events.find(({ kind }, at) => at > index && kind === ends);
      const span = { first: event.first, last: end?.first ?? past.now };
      // A service that stays deregistered, or is replaced at once, was deployed.
      if (begins === 'service-removed' && (end === undefined || span.last - span.first < 3000)) return [];
      const { node, subject } = event;
      const message = textOf(event, lengthOf(span));
      const signature = `${begins} ${node} ${subject}`;
      return [
        {
          kind: 'service',
          node,
          ...span,
          count: 1,
          ongoing: end === undefined,
          weight: WEIGHT.service,
          signature,
          message,
          details: [],
          quotes: [],
        },
      ];
    }),
  );
}

/** Returns the episodes of services that were deregistered for a while. That is the purpose of a redeploy, so it matters less then. */
function removalsIn(past: Past): Draft[] {
  const isOfRedeploy = ({ node, first }: Pick<Event, 'node' | 'first'>): boolean =>
    past.redeploys.some((one) => one.node === node && isWithin(first, one, SYNC_MS));
  return between(past, 'service-removed', 'service-synced', (event, time) => {
    const { node, subject } = event;
    const name = past.nameOf(node, subject);
    return isOfRedeploy(event)
      ? msg`the service ${name} on ${asNode(node)} was deregistered for ${time} during a redeploy`
      : msg`the service ${name} on ${asNode(node)} was deregistered, and registered again after ${time}`;
  }).map((one) =>
    isOfRedeploy(one) ? { ...one, weight: WEIGHT.warning, signature: `redeploy ${one.signature}` } : one,
  );
}

export function serviceEpisodesIn(past: Past): Draft[] {
  const reaped = past.of('service-reaped');
  return [
    ...checksIn(past),
    ...removalsIn(past).filter(
      ({ node, first }) => !reaped.some((one) => one.node === node && isWithin(first, one, 5000)),
    ),
    ...between(past, 'maintenance', 'maintained', ({ subject, node }, time) =>
      subject === ''
        ? msg`${asNode(node)} was in maintenance mode for ${time}`
        : msg`the service ${past.nameOf(node, subject)} on ${asNode(node)} was in maintenance mode for ${time}`,
    ),
  ];
}
