/** Reads the log of an agent that runs without Docker: from the systemd journal, from its file, or else from its API. */
import { PassThrough } from 'node:stream';
import { z } from 'zod';
import { clean, oneLine } from '../../../shared/clean.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { LogLine } from '../../../shared/ipc/types.js';
import { msg } from '../../../shared/text/index.js';
import type { UnmanagedAgent } from '../../../shared/topology/unmanaged.js';
import { consulApi } from '../../consul/client.js';
import { chunksOf, LineSplitter } from '../../host/docker/stream.js';
import { answerLost } from '../../host/ssh/agent.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';
import { LONGEST } from './log-lines.js';

/** Lines that are read again after a lost connection, to find the new ones. */
const RESUMED_LINES = 1000;
/** The longest delay of a timer. */
const UNLIMITED_MS = 2 ** 31 - 1;

/** Runs a command until standard input ends: without a terminal, sshd sends no signal when the channel closes. */
const WHILE_CONNECTED = `exec 3<&0
"$@" & reader=$!
{ read -r _ <&3; kill "$reader"; } >/dev/null 2>&1 & guard=$!
wait "$reader"; code=$?
kill "$guard" 2>/dev/null; exit "$code"`;

/** Returns a log file's path without its extension, to which Consul adds a timestamp. */
export const stemOf = (logFile: string): string => logFile.replace(/\.[^./]*$/, '');

/** $1 file, $2 its path without extension, $3 lines, $4 `true` to follow. Consul adds a timestamp to the name of `log_file`. */
const TAIL = `newest() { ls -td -- "$1" "$2"-[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]* 2>/dev/null | grep -v 'z$' | head -n 1; }
file=$(newest "$@"); lines=$3
[ "$4" = true ] && [ -r "$file" ] || exec tail -n "$lines" -- "\${file:-$1}"
trap 'kill "$reader"; exit' TERM
while :; do
  tail -n "$lines" -F -- "$file" & reader=$!
  while next=$(newest "$@"); [ "\${next:-$file}" = "$file" ]; do sleep 2; done
  kill "$reader"; file=$next; lines=+1
done`;

/** https://systemd.io/JOURNAL_EXPORT_FORMATS/: a message with unprintable characters is a list of bytes. */
const journalEntry = z.object({
  __REALTIME_TIMESTAMP: z.string().regex(/^\d{1,17}$/),
  MESSAGE: z.union([
    z.string(),
    z.array(z.number()).transform((bytes) => Buffer.from(bytes).toString('utf8')),
  ]),
});

/** Consul's own timestamp, in text or JSON. */
const STAMP = /(?:^\s*|"@timestamp":")(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d))/;

type Entry = { readonly at?: string; readonly text: string };

/** Formats a time like Docker, so that the logs of all nodes sort together. */
const timeOf = (ms: number, microseconds = '000'): string =>
  new Date(ms).toISOString().replace('Z', `${microseconds}000Z`);

function fromJournal(line: string): Entry {
  const entry = jsonAs(journalEntry, line);
  if (entry === undefined) return { text: line };
  const { __REALTIME_TIMESTAMP: time, MESSAGE: text } = entry;
  return { at: timeOf(Number(time.slice(0, -3)), time.slice(-3)), text };
}

/** Returns a line of a log file with the time that Consul wrote into it. */
export function fromFile(text: string): Entry {
  const ms = Date.parse(STAMP.exec(text)?.[1] ?? '');
  return Number.isNaN(ms) ? { text } : { at: timeOf(ms), text };
}

function commandOf({ unit = '', logFile }: UnmanagedAgent, lines: number, follow: boolean): string[] {
  const command =
    logFile === undefined
      ? [
          'journalctl',
          `--unit=${unit}`,
          `--lines=${lines}`,
          '--output=json',
          '--all',
          ...(follow ? ['--follow'] : []),
        ]
      : ['sh', '-c', TAIL, 'sh', logFile, stemOf(logFile), String(lines), String(follow)];
  return follow ? ['sh', '-c', WHILE_CONNECTED, 'sh', ...command] : command;
}

interface HostLogOptions {
  readonly tail: number;
  readonly follow: boolean;
  readonly signal?: AbortSignal;
  readonly onLine: (line: LogLine) => void;
}

/** Streams the lines that an agent logs from now on. */
async function monitor(
  connection: HostConnection,
  node: string,
  { follow, signal, onLine }: HostLogOptions,
): Promise<void> {
  const host = connection.host.name;
  if (!follow)
    throw new RaftyardError(
      'io',
      msg`${node} writes its log to neither the journal nor a file: use --follow to see new lines`,
      { host },
    );
  const api = consulApi(connection, { container: node, signal });
  const splitter = new LineSplitter(LONGEST);
  try {
    for await (const chunk of chunksOf(await api.monitor(), { from: 'Consul', signal }))
      for (const line of splitter.take(chunk))
        onLine({ stream: 'stdout', at: timeOf(Date.now()), text: clean(line) });
  } catch (error) {
    throw error instanceof RaftyardError ? error : answerLost(host, error);
  }
}

/** Reads a log, and continues after its last line when it is read again. */
export class HostLog {
  #last = '';

  constructor(
    readonly node: string,
    readonly options: HostLogOptions,
  ) {}

  /** @throws RaftyardError io, and errors of the connection */
  async read(connection: HostConnection, agent: UnmanagedAgent): Promise<void> {
    if ((agent.logFile ?? agent.unit) === undefined)
      return await monitor(connection, this.node, this.options);
    const { tail, follow, signal, onLine } = this.options;
    const seen = this.#last;
    const parse = agent.logFile === undefined ? fromJournal : fromFile;
    const splitter = new LineSplitter(8 * LONGEST);
    let isNew = seen === '';
    const emit = (lines: readonly string[]): void => {
      for (const line of lines) {
        const { at = this.#last, text } = parse(line);
        isNew ||= at > seen;
        if (!isNew) continue;
        this.#last = at;
        onLine({ stream: 'stdout', at, text: clean(text).slice(0, LONGEST) });
      }
    };
    const { code, stdout, stderr } = await connection.exec(
      commandOf(agent, isNew ? tail : RESUMED_LINES, follow),
      {
        root: 'if-possible',
        maxBytes: 4096,
        onOutput: (text, stream) => stream === 'stdout' && emit(splitter.take(Buffer.from(text))),
        ...(follow ? { stdin: new PassThrough(), timeoutMs: UNLIMITED_MS } : {}),
        signal,
      },
    );
    emit(splitter.end());
    // journalctl succeeds for a user who may not see the entries.
    if (code === 0 && (stdout !== '' || stderr === '')) return;
    throw new RaftyardError(
      'io',
      msg`cannot read ${agent.logFile ?? agent.unit ?? ''}: ${oneLine(stderr) || msg`exit code ${code}`}`,
      { host: connection.host.name },
    );
  }
}
