/** Makes one episode of an agent's absence, the absences that began with it, and the elections that followed. */
import { asAgent, asNode, type Message, msg, namesOr } from '../../text/index.js';
import { type Absence, type AbsenceCause, absencesIn, wasSilent } from './absences.js';
import { type Election, electionsIn } from './elections.js';
import { isError } from './equal-lines.js';
import {
  type Draft,
  type Event,
  isApartFrom,
  isWithin,
  joined,
  lengthOf,
  overlap,
  type Past,
  type Span,
  seriesOf,
  spanOf,
  totalOf,
  WEIGHT,
} from './events.js';
import { isAboutRequests, meaningOf } from './signs.js';

/** Absences that begin within this time of each other have one origin. */
const TOGETHER_MS = 10_000;
/** An error explains what follows it within this time. */
const BEFORE_MS = 30_000;
/** A server that returns may force an election within this time. */
const AFTER_MS = 15_000;
/** A clean restart, or a time without a leader, is harmless if it is shorter. */
const BRIEF_MS = 15_000;
/** A member that is back so soon was only slow. */
const MOMENT_MS = 6000;

const PLANNED: ReadonlySet<AbsenceCause> = new Set(['stopped', 'started', 'restarted', 'left']);
/** These need no error to explain them. */
const EXPLAINED: ReadonlySet<AbsenceCause> = new Set([
  ...PLANNED,
  'paused',
  'signal',
  'reboot',
  'out-of-memory',
  'silent',
]);
const ACCIDENTS: ReadonlySet<AbsenceCause> = new Set(['out-of-memory', 'crash', 'reboot']);

/** Raftyard itself pauses a server for a moment, to copy its data directory. */
const isNeverIntended = (one: Absence): boolean =>
  ACCIDENTS.has(one.cause) || (one.cause === 'paused' && (one.ongoing || isSerious(one)));

const SIGNALS: Readonly<Record<string, string>> = {
  1: 'SIGHUP',
  2: 'SIGINT',
  3: 'SIGQUIT',
  6: 'SIGABRT',
  7: 'SIGBUS',
  9: 'SIGKILL',
  11: 'SIGSEGV',
  15: 'SIGTERM',
};

const agentsIn = (names: readonly string[]) => asNode(namesOr(names, msg`${names.length} agents`));

function causeText(absence: Absence, who: Message): Message {
  const { cause, code = '', witnesses } = absence;
  const time = lengthOf(absence);
  const texts: Record<AbsenceCause, Message> = {
    'out-of-memory': msg`${who} ran out of memory, was killed and was down for ${time}`,
    crash: msg`${who} crashed and was down for ${time}`,
    'start-failed': msg`${who} could not start for ${time}`,
    reboot: msg`${who} was down for ${time}, because its host rebooted`,
    signal: msg`${who} was killed by ${SIGNALS[code] ?? msg`signal ${code}`} and was down for ${time}`,
    exit: msg`${who} exited with code ${code} and was down for ${time}`,
    stopped: msg`${who} was stopped and was down for ${time}`,
    vanished:
      witnesses.length > 0
        ? msg`${who} ended without logging a shutdown, as when it is killed, and was down for ${time}`
        : msg`${who} ended without logging a shutdown, as when it is killed, and was started again`,
    started: msg`${who} was started again, and its log does not show how it had ended`,
    restarted:
      absence.last > absence.first
        ? msg`${who} was restarted and was down for ${time}`
        : msg`${who} was restarted`,
    paused: msg`${who} was paused for ${time}`,
    silent: msg`${who} froze for ${time}: it neither answered nor logged, as when its process or host is paused or overloaded`,
    'cut-off': msg`${who} was cut off from the other agents for ${time}, while it kept running`,
    isolated: msg`${who} lost contact with ${agentsIn(witnesses)} for ${time}`,
    unreachable: msg`${who} could not be reached by the other agents for ${time}, while it kept running`,
    wan: msg`${who} could not be reached over the WAN for ${time}`,
    failed: msg`${who} was a failed member for ${time} (no log of its own covers that time)`,
    left: msg`${who} left the cluster for ${time}`,
  };
  return texts[cause];
}

function electionText({ datacenter }: Past, elections: readonly Election[]): Message | undefined {
  const last = elections.at(-1);
  if (last === undefined) return undefined;
  const time = lengthOf({ first: 0, last: leaderlessMs(elections) });
  if (last.leader === undefined) return msg`${datacenter} has had no leader for ${lengthOf(last)}`;
  if (elections.length > 1)
    return msg`${datacenter} had no leader for ${time} in ${elections.length} elections, of which ${asNode(last.leader)} won the last`;
  return last.last - last.first < 500
    ? msg`${asNode(last.leader)} was elected`
    : msg`${datacenter} had no leader for ${time}, until ${asNode(last.leader)} was elected`;
}

const leaderlessMs = (elections: readonly Election[]): number =>
  elections.reduce((sum, { first, last }) => sum + last - first, 0);

/** Returns the error that came first at a node, and preferably one whose meaning is known. */
function errorBefore(past: Past, node: string, span: Span, orOfOthers: boolean): Event | undefined {
  const errors = past
    .of('error')
    // A client that is denied its certificate or configuration does not start.
    .filter(
      ({ text }) => !isAboutRequests(text) || (/auto.?(config|encrypt)/i.test(text) && !past.isServer(node)),
    )
    .filter((one) => overlap(one, { first: span.first - BEFORE_MS, last: span.last }));
  const own = errors.filter((one) => one.node === node && !/Request error/.test(one.text));
  const isNew = ({ first }: Event): boolean => first >= span.first - BEFORE_MS;
  const isEarly = ({ first }: Event): boolean => first <= span.first + BRIEF_MS;

  const ofOthers = errors.filter(
    (one) => orOfOthers && isNew(one) && isEarly(one) && past.peersIn(one.text).includes(node),
  );
  return (
    [
      ...own.filter((one) => (isNew(one) && isEarly(one)) || /disk|space|files|memory/.test(one.text)),
      ...ofOthers,
    ].find(({ text }) => meaningOf(text)) ??
    own.find((one) => isNew(one) && isError(one.text) && one.first <= span.first + 1000)
  );
}

/** Adds what an error says to the text of what it caused. */
function withReason(text: Message, why: Event | undefined, earlier?: Event): Message {
  const meaning = (why && meaningOf(why.text)) ?? (earlier && meaningOf(earlier.text));
  if (meaning !== undefined) return msg`${text}, because ${meaning}`;
  return why === undefined ? text : msg`${text}, after it logged “${why.text}”`;
}

const lasts = (ms: number) => (one: Span) => one.last - one.first >= ms;

const isSerious = (one: Absence): boolean => one.exits > 0 || lasts(MOMENT_MS)(one);

function weightOf(absences: readonly Absence[], elections: readonly Election[]): number {
  const accidents = absences.filter((one) => !PLANNED.has(one.cause) || one.lostData);
  const isGrave = accidents.some((one) => isSerious(one) || one.cause === 'paused');
  if (leaderlessMs(elections) >= BRIEF_MS || (isGrave && elections.length > 0)) return WEIGHT.outage;
  if (isGrave || (absences.length === 0 && elections.length > 1)) return WEIGHT.absence;
  if (absences.some(lasts(BRIEF_MS))) return WEIGHT.longStop;
  return accidents.length > 0 || absences.length === 0 ? WEIGHT.hiccup : WEIGHT.cleanRestart;
}

function ofAbsences(
  past: Past,
  absences: readonly [Absence, ...Absence[]],
  elections: readonly Election[],
): Draft {
  const accidents = absences.filter(({ cause }) => !PLANNED.has(cause));
  const origin = accidents.find(isSerious) ?? accidents[0] ?? absences[0];
  const { node, cause, words, witnesses } = origin;
  const wasLeader = ({ node: name, first }: Absence): boolean =>
    elections.some((one) => one.previous === name && isWithin(first, one, BEFORE_MS, 0));
  const textOf = (one: Absence): Message =>
    causeText(one, wasLeader(one) ? msg`the leader ${asNode(one.node)}` : asAgent(one.node));
  // An agent that left and could not join again is known only by the errors of the others.
  const isExplained = EXPLAINED.has(cause) && !(cause === 'left' && origin.exits === 0);
  const earlier = isExplained ? undefined : errorBefore(past, node, origin, origin.exits === 0);
  const others = absences.filter(
    (one, index) => one.node !== node && absences.findIndex((other) => other.node === one.node) === index,
  );
  const exits = totalOf(absences.filter((one) => one.node === node).map((one) => ({ count: one.exits })));
  const reason = isExplained ? undefined : (words ?? earlier);
  const isQuoted = reason !== undefined && ![words, earlier].some((one) => one && meaningOf(one.text));
  const lostData = absences.some((one) => one.node === node && one.lostData);
  return {
    kind: origin.exits > 0 ? 'restart' : 'member',
    node,
    others: others.map((one) => one.node),
    ...spanOf([...absences, ...elections]),
    occurrences: [...absences, ...elections],
    count: Math.max(1, exits),
    ongoing: absences.some(({ ongoing }) => ongoing) || elections.some(({ leader }) => leader === undefined),
    weight: weightOf(absences, elections),
    signature: `${cause} ${node} ${lostData}`,
    isAccident: isNeverIntended(origin) || absences.some((one) => isApartFrom(past.runs, one)),
    message: joined([
      withReason(textOf(origin), reason, earlier),
      lostData ? msg`it came back without its Raft data` : undefined,
      ...others.slice(0, 2).map(textOf),
      electionText(past, elections),
    ]),
    details: [
      ...others.slice(2).map(textOf),
      ...(witnesses.length > 0 && cause !== 'isolated'
        ? [msg`${agentsIn(witnesses)} marked ${asNode(node)} as failed`]
        : []),
    ],
    quotes: [...new Set([words, earlier])].flatMap((one) =>
      one === undefined ? [] : { ...one, isInMessage: isQuoted && one === reason },
    ),
  };
}

/** Makes an episode of elections for which no absence is known. */
function ofElections(past: Past, elections: readonly [Election, ...Election[]]): Draft {
  const [{ previous: node = '', isTransfer, first, last }] = elections;
  const span = spanOf(elections);
  const why = isTransfer ? undefined : errorBefore(past, node, span, false);
  const lostQuorum = past
    .at(node)
    .some((one) => /contact quorum/.test(one.text) && isWithin(one.first, { first, last }, 1000));
  const text = isTransfer
    ? msg`the leader ${asNode(node)} handed over its leadership`
    : lostQuorum
      ? msg`the leader ${asNode(node)} stepped down when the other servers did not answer it in time`
      : why === undefined && wasSilent(past, node, { first, last })
        ? msg`the leader ${asNode(node)} stopped answering and logged nothing, as when its process or host is paused or overloaded`
        : msg`the leader ${asNode(node)} lost its leadership`;
  return {
    kind: 'election',
    node,
    ...span,
    occurrences: elections,
    count: elections.length,
    ongoing: elections.some(({ leader }) => leader === undefined),
    weight: why && meaningOf(why.text) ? WEIGHT.outage : weightOf([], elections),
    message: joined([withReason(text, why), electionText(past, elections)]),
    details: [],
    quotes: why === undefined ? [] : [{ ...why, isInMessage: meaningOf(why.text) === undefined }],
  };
}

/** Returns the episodes of absent agents and of elections. A cluster's first election is none. */
export function outagesIn(past: Past): Draft[] {
  const absences = absencesIn(past);
  const groups = seriesOf(absences, TOGETHER_MS, ({ first }) => first).map((own) => ({
    absences: own,
    elections: [] as Election[],
  }));
  const unexplained: Election[] = [];
  for (const election of electionsIn(past, absences)) {
    // A moment's absence long after the leader was lost is an episode of its own.
    const mattered = (one: Absence): boolean =>
      past.isServer(one.node) && (isSerious(one) || one.ongoing || one.first <= election.first + TOGETHER_MS);
    const isCause = (one: Absence): boolean =>
      mattered(one) &&
      (isWithin(one.first, election, BEFORE_MS, 0) ||
        isWithin(election.first, { first: one.last, last: one.last }, 1000, AFTER_MS));
    const involved = groups.filter((group) => group.absences.some(isCause));
    // The loss of the leader is the cause, or else the last loss before the election.
    const origin =
      involved.findLast((group) =>
        group.absences.some((one) => one.node === election.previous && one.first <= election.first + 1000),
      ) ??
      involved.findLast((group) => group.absences[0].first <= election.first + 1000) ??
      involved[0];
    if (origin === undefined) {
      if (election.previous !== undefined) unexplained.push(election);
      continue;
    }
    origin.elections.push(election);
    // The servers that were away during it cost the quorum together.
    for (const group of groups.filter(
      (one) =>
        one !== origin && one.absences.some((away) => mattered(away) && isWithin(away.first, election)),
    )) {
      origin.absences.push(...group.absences);
      origin.elections.unshift(...group.elections);
      groups.splice(groups.indexOf(group), 1);
    }
  }
  return [
    ...groups.map((group) => ofAbsences(past, group.absences, group.elections)),
    ...seriesOf(unexplained, 4 * BEFORE_MS).map((series) => ofElections(past, series)),
  ];
}
