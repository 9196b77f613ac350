/** Wakes the background watch when Docker reports that a container may have failed. Consul's servers know nothing of a worker. */
import type { Readable } from 'node:stream';
import { z } from 'zod';
import { mayBeWorker } from '../../../shared/desired/workers.js';
import type { LiveProblem } from '../../../shared/live/types.js';
import type { HostLink } from '../../engine/observe/link.js';
import { chunksOf, LineSplitter } from '../../host/docker/stream.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';
import { Poller } from './poller.js';

const FILTERS = { type: ['container' as const], event: ['kill', 'die', 'health_status'] };
const REOPEN_MS = 30_000;
/** An event has all labels of its container. */
const MAX_LINE = 1024 * 1024;
/** The limit for each program. A job that fails all the time must neither keep the watch busy nor delay the news of another. */
const MOST = { rings: 4, withinMs: 60_000 };
const MAX_STOPPING = 200;

const dockerEvent = z.object({
  Action: z.string(),
  Actor: z.object({ ID: z.string(), Attributes: z.record(z.string(), z.string()).optional() }),
});

type DockerEvent = z.output<typeof dockerEvent>;

/** The runs of a job have different IDs, and often different names. */
const programOf = ({ Actor: { Attributes } }: DockerEvent): string =>
  `${Attributes?.image} ${Attributes?.['com.docker.compose.service']}`;

/** @param isRequested a clean stop can also take away something that is expected */
function mayBeFailure({ Action, Actor: { Attributes } }: DockerEvent, isRequested: boolean): boolean {
  const hasFailed =
    Action === 'die' ? isRequested || Attributes?.exitCode !== '0' : Action === 'health_status: unhealthy';
  return hasFailed && mayBeWorker(Attributes);
}

/** Through sudo, the stream has one of sshd's sessions, and is ended if the host has no other. */
async function eventsOn(connection: HostConnection, signal: AbortSignal): Promise<Readable> {
  const docker = await connection.docker();
  const stream = (await docker.getEvents({ filters: FILTERS, abortSignal: signal })) as Readable;
  // `chunksOf` finds an error that comes before it reads.
  return stream.on('error', () => undefined);
}

export class FailureAlarm {
  #hasRung = false;
  #rings: readonly { readonly program: string; readonly at: number }[] = [];
  /** The IDs of the containers that were sent a signal. Each image chooses the one that stops it. */
  #stopping: readonly string[] = [];
  /** The IDs of the containers whose next exit would be no news. */
  #expected: ReadonlySet<string> = new Set();

  /** @param onRing called when the alarm rings */
  constructor(private readonly onRing: () => void) {}

  get hasRung(): boolean {
    return this.#hasRung;
  }

  reset(): void {
    this.#hasRung = false;
  }

  /** Ignores the containers that these problems show as looping or muted. */
  knowOf(problems: readonly LiveProblem[]): void {
    const containers = problems.flatMap(({ container }) => container ?? []);
    this.#expected = new Set(
      containers.flatMap((one) => (one.muted || one.state === 'looping' ? one.id : [])),
    );
  }

  /** Listens to a host until the signal aborts. */
  listen(link: Pick<HostLink, 'use'>, signal: AbortSignal): Promise<void> {
    const follow = async (): Promise<void> => {
      const stream = await link.use(signal, (connection) => eventsOn(connection, signal));
      const lines = new LineSplitter(MAX_LINE);
      for await (const chunk of chunksOf(stream, { signal }))
        for (const line of lines.take(chunk)) this.#hear(line);
    };
    // The full check reports what is wrong with the host.
    const again = (): number => REOPEN_MS;
    const poller = new Poller(() => follow().then(again, again), { longestBackoffMs: REOPEN_MS });
    return poller.run(signal);
  }

  #hear(line: string): void {
    const event = jsonAs(dockerEvent, line);
    if (event === undefined) return;
    const { ID } = event.Actor;
    const isRequested = this.#stopping.includes(ID);
    if (event.Action === 'kill') this.#stopping = [ID, ...this.#stopping].slice(0, MAX_STOPPING);
    if (event.Action === 'die') this.#stopping = this.#stopping.filter((id) => id !== ID);
    if (this.#hasRung || this.#expected.has(ID) || !mayBeFailure(event, isRequested)) return;
    // All stops share one limit.
    const program = isRequested ? 'stop' : programOf(event);
    const now = performance.now();
    const recent = this.#rings.filter(({ at }) => now - at < MOST.withinMs);
    if (recent.filter((ring) => ring.program === program).length >= MOST.rings) return;
    this.#rings = [...recent, { program, at: now }];
    this.#hasRung = true;
    this.onRing();
  }
}
