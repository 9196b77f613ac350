/** Reads the evidence about the last hours. It stores nothing on the hosts. */

import {
  type AgentHistory,
  type FoldedLine,
  type HistoryEvidence,
  MAX_EVENTS,
  type ProcessEvent,
} from '../../../../shared/doctor/history/evidence.js';
import { foldedLog, withinLimit } from '../../../../shared/doctor/history/fold.js';
import { withoutKeyLines } from '../../../../shared/doctor/report-redaction.js';
import type { LogEntry } from '../../../../shared/live/inspection.js';
import { type Gap, gapOf, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import type { UnmanagedAgent } from '../../../../shared/topology/unmanaged.js';
import { defined } from '../../../../shared/values/defined.js';
import { attempt, gapFrom } from '../../../consul/reading.js';
import { stopIfAborted } from '../../../lib/wait.js';
import { appendLine, logPlaceOf, tailOf } from '../inspect/log.js';
import type { FoundAgent, Machine } from '../inspect/machine.js';
import type { ReachedAgent, Round } from '../round.js';
import { readCompanions } from './companions.js';
import {
  type CountedLine,
  type EarlierRequest,
  type Limits,
  readEarlierContainer,
  readEarlierFile,
  readEarlierJournal,
} from './earlier.js';
import { containerEvents, hostEvents } from './process-events.js';
import { readOwnRuns } from './runs.js';

const MB = 1024 * 1024;
/** For each agent. */
const LIMITS: Readonly<Record<'asked' | 'usual', Limits>> = {
  asked: { ms: 8000, bytes: 512 * MB, lines: 1_000_000, sentLines: 50_000 },
  usual: { ms: 500, bytes: MB, lines: 4000, sentLines: 2000 },
};
/** The time that a part may take beyond the limit. */
const GRACE_MS = 5000;

const NOT_FOUND: Gap = { cause: 'failed', reason: msg`the agent was not found on its host` };

interface Period {
  readonly since: number;
  readonly asked: boolean;
  readonly signal: AbortSignal;
}

type ReadLog = Pick<AgentHistory, 'from' | 'endedBy' | 'skippedBytes' | 'gap' | 'lines'>;

const single = ({ at, text }: LogEntry, count = 1): FoldedLine => ({ first: at, last: at, count, text });

/** Returns the lines of a part as the inspection writes them. */
function linesOfPart(part: readonly CountedLine[], clockOffsetMs: number): FoldedLine[] {
  const entries: LogEntry[] = [];
  const counts = part.flatMap((line) =>
    line.count > 0 && appendLine(entries, line, clockOffsetMs) ? line.count : [],
  );
  return withoutKeyLines(entries).map((entry, index) => single(entry, counts[index]));
}

/** Returns the folded log of a period. Only what precedes the inspection's tail is read for it. @throws RaftyardError cancelled */
async function readLogSince(
  machine: Machine,
  found: FoundAgent,
  place: UnmanagedAgent,
  { since, asked, signal }: Period,
): Promise<ReadLog> {
  const limits = LIMITS[asked ? 'asked' : 'usual'];
  const { log, isWhole } = await tailOf(machine, found, place, signal);
  // A busy host may be too slow for the inspection, and still answer a user who waits for its history.
  if (log.state === 'unavailable' && (log.gap.cause !== 'failed' || !asked))
    return { from: log.at, endedBy: 'failure', gap: log.gap, lines: [] };
  const tail = (visibleIn(log) ?? []).filter(({ at }) => at > 0);
  const until = tail[0]?.at ?? log.at;
  const parts = [foldedLog(tail.filter(({ at }) => at >= since).map((entry) => single(entry)))];
  let from = until;
  let skippedBytes: number | undefined;
  const ended = (end: Omit<ReadLog, 'from' | 'lines'>): ReadLog => ({
    ...end,
    from: end.endedBy === 'period' ? since : from,
    lines: parts.reverse().flat(),
  });
  if (until <= since || isWhole) return ended({ endedBy: until <= since ? 'period' : 'start' });
  const { clockOffsetMs } = machine.facts;
  const late = AbortSignal.timeout(limits.ms + GRACE_MS);
  const request: EarlierRequest = {
    connection: machine.connection,
    since: since + clockOffsetMs,
    until: until + clockOffsetMs,
    limits,
    signal: AbortSignal.any([signal, late]),
    onPart(part, bytesLeft) {
      skippedBytes = bytesLeft;
      for (const { at } of part) from = Math.min(from, Date.parse(at) - clockOffsetMs || from);
      const lines = linesOfPart(part, clockOffsetMs).filter(({ first }) => first >= since && first < until);
      parts.push(foldedLog(lines));
    },
  };
  try {
    if (found.container) return ended(await readEarlierContainer(found.container, request));
    if (place.logFile !== undefined) return ended(await readEarlierFile(place.logFile, request));
    return ended(await readEarlierJournal(place.unit ?? '', request));
  } catch (error) {
    stopIfAborted({ signal });
    return ended(
      late.aborted
        ? { endedBy: 'limit', ...defined({ skippedBytes }) }
        : { endedBy: 'failure', gap: gapFrom(error) },
    );
  }
}

/** Docker forgets its events when it restarts, but still knows when a container last ended. */
function lastExit(
  { container }: FoundAgent,
  machine: Machine,
  known: readonly ProcessEvent[],
): ProcessEvent[] {
  if (container === undefined) return [];
  const { FinishedAt, Running, Restarting, ExitCode, OOMKilled } = container.info.State;
  const at = Date.parse(FinishedAt) - machine.facts.clockOffsetMs;
  if (known.some((one) => one.kind === 'exit' && Math.abs(one.at - at) < 3000)) return [];
  if (Running && !Restarting) return [{ at, kind: 'exit' }];
  return [
    { at, kind: 'exit', code: ExitCode },
    ...(OOMKilled ? [{ at, kind: 'out-of-memory' as const }] : []),
  ];
}

async function readAgent(agent: ReachedAgent, period: Period): Promise<AgentHistory> {
  const { node, datacenter, host, machine, found, connection } = agent;
  const { since, asked, signal } = period;
  const who = { node, datacenter, host };
  if (machine === undefined || found === undefined)
    return { ...who, from: Date.now(), endedBy: 'failure', gap: NOT_FOUND, lines: [], events: [] };
  const place = logPlaceOf(found, connection);
  const [log, ofHost, ofDocker, ofCompanions] = await Promise.all([
    readLogSince(machine, found, place, period),
    attempt(hostEvents(machine, asked ? since : undefined, place.logFile && place.unit, signal)),
    found.container && attempt(containerEvents(machine, found.container, since, signal)),
    found.cluster === undefined ? undefined : attempt(readCompanions(machine, found.cluster, since, signal)),
  ]);
  const known = (ofDocker && visibleIn(ofDocker)) ?? [];
  const events = [...known, ...lastExit(found, machine, known), ...(visibleIn(ofHost)?.events ?? [])];
  const ofUnit = (visibleIn(ofHost)?.entries ?? []).map((entry) => single(entry));
  const { lines, cutAt } = withinLimit([...log.lines, ...ofUnit]);
  const gap =
    log.gap ?? gapOf(ofHost) ?? (ofDocker && gapOf(ofDocker)) ?? (ofCompanions && gapOf(ofCompanions));
  return {
    ...who,
    ...log,
    ...(cutAt !== undefined && { from: cutAt, endedBy: 'limit' }),
    ...(gap && { gap }),
    ...defined({ companions: ofCompanions && visibleIn(ofCompanions) }),
    lines,
    events: events
      .filter(({ at }) => at >= since)
      .sort((a, b) => a.at - b.at)
      .slice(-MAX_EVENTS),
  };
}

/** @throws RaftyardError cancelled */
export async function readHistory(round: Round): Promise<HistoryEvidence | undefined> {
  if (round.history === undefined) return undefined;
  const { sinceMs, asked } = round.history;
  const at = Date.now();
  const since = at - sinceMs;
  if (round.target === 'address') return { at, since, asked, agents: [], runs: [], unreadRuns: [] };
  const period = { since, asked, signal: round.signal };
  const [agents, runs] = await Promise.all([
    Promise.all(round.agents.map((agent) => readAgent(agent, period))),
    readOwnRuns(round, since),
  ]);
  return { at, since, asked, agents, ...runs };
}
