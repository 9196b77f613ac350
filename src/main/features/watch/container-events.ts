/** Follows Docker's events on a host, so that its containers need not be listed every two seconds while nothing happens. */
import type { Readable } from 'node:stream';
import type { HostLink } from '../../engine/observe/link.js';
import { isOverSocket } from '../../host/docker/client.js';
import { chunksOf } from '../../host/docker/stream.js';
import { Poller } from './poller.js';

/** The events that change Docker's list. Those of `exec` are left out, because every HEALTHCHECK causes them. */
const FILTERS = {
  type: ['container' as const],
  event: ['create', 'start', 'die', 'destroy', 'pause', 'unpause', 'rename', 'health_status'],
};
/** Longer than the checks that follow a change of the list. */
const AFTERMATH_MS = 20_000;
const REOPEN_MS = 30_000;

export class ContainerEvents {
  /** When the stream was opened, or last had an event; undefined without a stream. */
  #heardAt: number | undefined;

  /** @param onStir called when the quiet ends: by an event, or by the end of the stream, as when Docker stops */
  constructor(
    readonly link: Pick<HostLink, 'use'>,
    readonly onStir: () => void,
  ) {}

  /** Whether nothing has happened for a while, and the next change would be heard. */
  get isQuiet(): boolean {
    return this.#heardAt !== undefined && performance.now() - this.#heardAt > AFTERMATH_MS;
  }

  /** Follows until the signal aborts. */
  run(signal: AbortSignal): Promise<void> {
    const follow = async (): Promise<number> => {
      // The poller of the list reports what is wrong with the host.
      await this.#follow(signal).catch(() => undefined);
      this.#hear(undefined);
      return REOPEN_MS;
    };
    return new Poller(follow, { longestBackoffMs: REOPEN_MS }).run(signal);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const stream = await this.link.use(signal, async (connection) => {
      const docker = await connection.docker();
      // On any other way, the stream would hold one of sshd's few sessions, and each of the rarer listings would need a new one.
      return isOverSocket(docker)
        ? await docker.getEvents({ filters: FILTERS, abortSignal: signal })
        : undefined;
    });
    if (stream === undefined) return;
    this.#hear(performance.now());
    for await (const _ of chunksOf(stream as Readable, { signal })) this.#hear(performance.now());
  }

  #hear(at: number | undefined): void {
    const wasQuiet = this.isQuiet;
    this.#heardAt = at;
    if (wasQuiet) this.onStir();
  }
}
