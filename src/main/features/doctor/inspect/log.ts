/** Reads the end of an agent's log, within bounds. */
import { withoutTokens } from '../../../../shared/consul/log-tokens.js';
import { withoutKeyLines } from '../../../../shared/doctor/report-redaction.js';
import type { LogLine } from '../../../../shared/ipc/types.js';
import type { LogEntry } from '../../../../shared/live/inspection.js';
import { complete, type Gap, type Reading, unavailable } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import type { UnmanagedAgent } from '../../../../shared/topology/unmanaged.js';
import { defined } from '../../../../shared/values/defined.js';
import { attempt } from '../../../consul/reading.js';
import type { HostConnection } from '../../../host/types.js';
import { stopIfAborted } from '../../../lib/wait.js';
import type { AgentContainer } from '../../../probes/agent/containers.js';
import { unmanagedOf } from '../../import/routes.js';
import { HostLog } from '../../logs/host-log.js';
import { LogSplitter } from '../../logs/log-lines.js';
import { monitorAgent } from '../../logs/monitor.js';
import type { FoundAgent, Machine } from './machine.js';

const LINES = 400;
const LONGEST = 600;
const READ_MS = 6000;
/** How long an agent without a stored log is listened to. */
const LISTEN_MS = 3000;

const NOT_STORED: Gap = {
  cause: 'unsupported',
  reason: msg`the agent logs to neither the journal nor a file`,
};

/** Writes a line of `log_json` like an ordinary one, so that rules match both. */
function asText(line: string): string {
  if (!line.startsWith('{"@')) return line;
  try {
    const { '@level': level, '@module': from, '@message': text, '@timestamp': _, ...more } = JSON.parse(line);
    const fields = Object.entries(more).map(
      ([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
    );
    return `[${String(level).toUpperCase()}] ${from}: ${text}${fields.length > 0 ? ': ' : ''}${fields.join(' ')}`;
  } catch {
    return line;
  }
}

type Line = Pick<LogLine, 'at' | 'text'>;

/** Adds a line to a log, without its timestamp and tokens. A line without a time gets that of its predecessor. Returns whether it made an entry. */
export function appendLine(entries: LogEntry[], { at, text }: Line, clockOffsetMs: number): boolean {
  const plain = asText(text.trim()).replace(/^\d{4}[-/]\d\d[-/]\d\d[T ][\d:.]+\S* +/, '');
  if (plain === '' || /^\[(DEBUG|TRACE)\]/.test(plain)) return false;
  const last = entries.at(-1);
  // Consul continues a value with line breaks on further lines.
  if (last !== undefined && /^(\||\w+=$)/.test(plain)) {
    const more = withoutTokens(plain.replace(/^\|\s*(\\t)?/, ''));
    entries[entries.length - 1] = { ...last, text: `${last.text} ${more}`.trim().slice(0, LONGEST) };
    return false;
  }
  const time = Date.parse(at) - clockOffsetMs;
  entries.push({ at: time || (last?.at ?? 0), text: withoutTokens(plain).slice(0, LONGEST) });
  return true;
}

/** Collects the last of the lines that `read` passes on. */
async function collect(
  read: (onLine: (line: Line) => void) => Promise<void>,
  clockOffsetMs = 0,
): Promise<Reading<LogEntry[]>> {
  const entries: LogEntry[] = [];
  const result = await attempt(
    read((line) => {
      if (appendLine(entries, line, clockOffsetMs) && entries.length > LINES) entries.shift();
    }),
  );
  return result.state === 'complete' ? complete(withoutKeyLines(entries)) : unavailable(result.gap);
}

/** Returns the lines that an agent logs within the next seconds. @throws RaftyardError cancelled */
export function listenToLog(connection: HostConnection, signal: AbortSignal): Promise<Reading<LogEntry[]>> {
  const enough = AbortSignal.timeout(LISTEN_MS);
  return collect((onLine) =>
    monitorAgent(connection, AbortSignal.any([signal, enough]), onLine).catch((error: unknown) => {
      stopIfAborted({ signal });
      if (!enough.aborted) throw error;
    }),
  );
}

/** Passes on the last lines of a container's log. @throws Docker's errors */
export async function readContainerLog(
  connection: HostConnection,
  { id, info }: AgentContainer,
  { tail, signal, onLine }: { tail: number; signal: AbortSignal; onLine: (line: Line) => void },
): Promise<void> {
  const splitter = new LogSplitter(info.Config.Tty, onLine);
  const query = { stdout: true, stderr: true, timestamps: true, tail, abortSignal: signal };
  splitter.take(await (await connection.docker()).getContainer(id).logs({ ...query, follow: false }));
  splitter.end();
}

export interface LogTail {
  readonly log: Reading<LogEntry[]>;
  /** Docker or the journal has no earlier line. */
  readonly isWhole: boolean;
}

async function readTail(
  { connection, facts }: Machine,
  { container, nodeName }: FoundAgent,
  place: UnmanagedAgent,
  signal: AbortSignal,
): Promise<LogTail> {
  if ((container ?? place.logFile ?? place.unit) === undefined)
    return { log: unavailable(NOT_STORED), isWhole: false };
  const late = AbortSignal.timeout(READ_MS);
  let count = 0;
  const read = collect(async (take) => {
    const onLine = (line: Line): void => {
      count += 1;
      take(line);
    };
    const options = { tail: LINES, follow: false, signal: AbortSignal.any([signal, late]), onLine };
    if (container === undefined) return await new HostLog(nodeName, options).read(connection, place);
    await readContainerLog(connection, container, options);
    // A container that Docker cannot start logs nothing itself.
    const { Error: failure } = container.info.State;
    if (failure)
      take({ at: new Date(Date.now() + facts.clockOffsetMs).toISOString(), text: `docker: ${failure}` });
  }, facts.clockOffsetMs);
  const log = await read.catch((error: unknown) => {
    if (signal.aborted || !late.aborted) throw error;
    return unavailable({ cause: 'failed', reason: msg`reading the log took too long` });
  });
  const isFile = container === undefined && place.logFile !== undefined;
  return { log, isWhole: log.state === 'complete' && count < LINES && !isFile };
}

const tails = new WeakMap<FoundAgent, Promise<LogTail>>();

/**
 * Returns the end of the log in Docker, the journal or a file. The inspection and the history share one read of it.
 * @throws RaftyardError cancelled
 */
export function tailOf(
  machine: Machine,
  found: FoundAgent,
  place: UnmanagedAgent,
  signal: AbortSignal,
): Promise<LogTail> {
  const tail = tails.get(found) ?? readTail(machine, found, place, signal);
  tails.set(found, tail);
  return tail;
}

/** Returns where an agent's log is. @param connection the one that reaches the agent */
export const logPlaceOf = (found: FoundAgent, connection: HostConnection): UnmanagedAgent => ({
  ...defined({ unit: found.unit?.['Id'] }),
  ...unmanagedOf(found),
  ...connection.host.unmanaged,
});

/** Returns the entries of {@link tailOf}. @throws RaftyardError cancelled */
export const readLog = async (...given: Parameters<typeof tailOf>): Promise<Reading<LogEntry[]>> =>
  (await tailOf(...given)).log;
