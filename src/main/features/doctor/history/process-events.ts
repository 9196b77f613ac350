/** Reads what Docker and the host recorded about an agent's process. */
import type { Readable } from 'node:stream';
import { z } from 'zod';
import type { ProcessEvent } from '../../../../shared/doctor/history/evidence.js';
import type { LogEntry } from '../../../../shared/live/inspection.js';
import { defined } from '../../../../shared/values/defined.js';
import { chunksOf, LineSplitter } from '../../../host/docker/stream.js';
import { sections } from '../../../host/script-sections.js';
import { jsonAs } from '../../../lib/json.js';
import type { AgentContainer } from '../../../probes/agent/containers.js';
import { appendLine } from '../inspect/log.js';
import type { Machine } from '../inspect/machine.js';
import { fromShortUnix } from './earlier.js';
import { READ_HOST } from './scripts.js';

const KINDS = {
  die: 'exit',
  oom: 'out-of-memory',
  kill: 'signal',
  pause: 'pause',
  unpause: 'resume',
} as const satisfies Record<string, ProcessEvent['kind']>;

const digits = z
  .string()
  .regex(/^\d{1,9}$/)
  .transform(Number)
  .optional()
  .catch(undefined);

/** https://docs.docker.com/reference/cli/docker/system/events/: Docker keeps its last 256 events, and only in memory. */
const dockerEvent = z.object({
  Action: z.enum(['start', ...(Object.keys(KINDS) as (keyof typeof KINDS)[])]),
  timeNano: z.number(),
  Actor: z.object({ ID: z.string(), Attributes: z.object({ exitCode: digits, signal: digits }) }),
});

/** Returns the events that match Docker's filters, with their time on this computer's clock. @throws Docker's errors */
export async function dockerEvents(
  { connection, facts: { clockOffsetMs } }: Machine,
  filters: { container?: string[]; label?: string[]; event: string[] },
  since: number,
  signal: AbortSignal,
) {
  const onHost = (at: number): number => Math.max(1, Math.floor((at + clockOffsetMs) / 1000));
  const stream = await (await connection.docker()).getEvents({
    since: onHost(since),
    // Docker would wait for a time that has not come yet.
    until: onHost(Date.now() - 250),
    filters,
    abortSignal: signal,
  });
  const splitter = new LineSplitter(65_536);
  const events: (z.output<typeof dockerEvent> & { readonly at: number })[] = [];
  for await (const chunk of chunksOf(stream as Readable, {
    signal,
    maxBytes: 4 * 1024 * 1024,
    silenceMs: 3000,
  }))
    for (const line of splitter.take(chunk)) {
      const event = jsonAs(dockerEvent, line);
      if (event !== undefined)
        events.push({ ...event, at: Math.round(event.timeNano / 1e6 - clockOffsetMs) });
    }
  return events;
}

/** @throws Docker's errors */
export async function containerEvents(
  machine: Machine,
  { id }: AgentContainer,
  since: number,
  signal: AbortSignal,
): Promise<ProcessEvent[]> {
  const events = await dockerEvents(machine, { container: [id], event: Object.keys(KINDS) }, since, signal);
  return events.flatMap(({ at, Action, Actor: { Attributes } }) =>
    Action === 'start'
      ? []
      : { at, kind: KINDS[Action], ...defined({ code: Attributes.exitCode ?? Attributes.signal }) },
  );
}

/**
 * Returns the host's boots and the kernel's kills of Consul, and systemd's lines about a unit.
 * @param since undefined: only the last boot, which takes no search in the journal
 * @throws errors of the connection
 */
export async function hostEvents(
  { connection, bootedAt, initAt: lastBoot, facts: { clockOffsetMs } }: Machine,
  since: number | undefined,
  unit: string | undefined,
  signal: AbortSignal,
): Promise<{ readonly events: ProcessEvent[]; readonly entries: LogEntry[] }> {
  if (since === undefined) return { events: [{ at: lastBoot, kind: 'boot' }], entries: [] };
  const seconds = String(Math.max(1, Math.floor((since + clockOffsetMs) / 1000)));
  const { stdout } = await connection.script(READ_HOST, [seconds, unit ?? ''], {
    root: 'if-possible',
    signal,
  });
  const all = sections(stdout);
  const entriesOf = (name: string): LogEntry[] => {
    const entries: LogEntry[] = [];
    for (const line of all.get(name) ?? [])
      appendLine(entries, { at: '', ...fromShortUnix(line) }, clockOffsetMs);
    return entries;
  };
  const kills = [
    ...entriesOf('oom').map(({ at }) => at),
    ...(all.get('killed') ?? []).map((seconds) => Math.round(bootedAt + Number(seconds) * 1000)),
  ];
  const earlierBoots = entriesOf('boot').flatMap(({ at }) => (at < lastBoot ? at : []));
  return {
    events: [
      ...[...earlierBoots, lastBoot].map((at) => ({ at, kind: 'boot' as const })),
      ...kills.map((at) => ({ at, kind: 'out-of-memory' as const })),
    ],
    entries: entriesOf('unit'),
  };
}
