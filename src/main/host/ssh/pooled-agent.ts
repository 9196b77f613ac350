/** Keeps HTTP connections over SSH channels for further requests, which then take one round trip. */
import type { ClientRequest } from 'node:http';
import type { Duplex } from 'node:stream';
import { ChannelAgent } from './agent.js';

/** Consul closes an HTTPS connection that has sent no request for five seconds. */
const IDLE_MS = 3000;
/** Consul allows 200 connections from one address, and applications share loopback with Raftyard. */
const MAX_IDLE = 12;

const UNWANTED = 'unwanted';
const END_OF_IDLE = ['data', 'end', 'close', 'error', UNWANTED];

/** Closes a connection if an agent keeps it idle, and returns whether it did. */
export const closeIfIdle = (socket: Duplex): boolean => socket.emit(UNWANTED);

/**
 * Closes an idle connection when its peer ends it or sends anything, or after a while. Unlike a socket, a channel stays half open.
 * @returns a function that takes the connection back into use; false if it is closed
 */
function park(socket: Duplex, idleMs: number): () => boolean {
  let open = true;
  const take = (): boolean => {
    clearTimeout(timer);
    for (const event of END_OF_IDLE) socket.off(event, close);
    return open;
  };
  const close = (): void => {
    open = false;
    take();
    socket.on('error', () => undefined).destroy();
    // A channel emits `close` only a round trip later, and Node would use it until then.
    socket.emit('agentRemove');
  };
  const timer = setTimeout(close, idleMs).unref();
  for (const event of END_OF_IDLE) socket.on(event, close);
  socket.resume();
  return take;
}

/** An HTTP agent that reuses its channels, and can open them ahead of need. */
export class PooledAgent extends ChannelAgent {
  protected readonly idleMs: number = IDLE_MS;
  readonly #parked = new WeakMap<Duplex, () => boolean>();
  readonly #ahead = new Set<Promise<{ readonly socket: Duplex; readonly take: () => boolean } | null>>();

  constructor(open: () => Promise<Duplex>, keepAlive = true) {
    super(open, keepAlive);
    this.maxFreeSockets = MAX_IDLE;
  }

  /** Opens connections until there are enough for so many concurrent requests. Failures are left for those requests to report. */
  prepare(count: number, until?: Promise<void>, open: () => Promise<Duplex | null> = this.open): void {
    const free = Object.values(this.freeSockets).flat().length;
    while (free + this.#ahead.size < Math.min(count, MAX_IDLE)) {
      const forget = (): void => void this.#ahead.delete(opening);
      const opening = open()
        .catch(() => null)
        .then((socket) => {
          if (socket !== null)
            return { socket: socket.once('agentRemove', forget), take: park(socket, this.idleMs) };
          forget();
          return null;
        });
      this.#ahead.add(opening);
      void until?.then(async () => {
        if (this.#ahead.delete(opening)) (await opening)?.socket.destroy();
      });
    }
  }

  protected override async channel(): Promise<Duplex> {
    const [opening] = this.#ahead;
    if (opening !== undefined) this.#ahead.delete(opening);
    const ready = await opening;
    return ready?.take() === true ? ready.socket : await this.open();
  }

  override keepSocketAlive(socket: Duplex): boolean {
    if (!socket.readable) return false;
    this.#parked.set(socket, park(socket, this.idleMs));
    // Node's method returns whether the socket can be kept; its types omit that.
    return Boolean(super.keepSocketAlive(socket));
  }

  override reuseSocket(socket: Duplex, request: ClientRequest): void {
    this.#parked.get(socket)?.();
    super.reuseSocket(socket, request);
  }
}
