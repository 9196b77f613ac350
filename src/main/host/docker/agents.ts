/** The HTTP agents through which dockerode reaches an engine: over forwarded channels, or over sessions that run `docker system dial-stdio`. */
import type { Agent, ClientRequest } from 'node:http';
import type { Duplex } from 'node:stream';
import PQueue from 'p-queue';
import { ChannelAgent } from '../ssh/agent.js';
import { PooledAgent } from '../ssh/pooled-agent.js';
import type { SessionBudget, SessionUse } from '../ssh/session-budget.js';
import { guardRequest, isStream } from './guard.js';

/** Node's internal method through which every request reaches its agent: undeclared, but stable since Node 0.12. */
interface TakesRequests {
  addRequest(this: Agent, request: ClientRequest, ...rest: unknown[]): void;
}

const { addRequest } = ChannelAgent.prototype as unknown as TakesRequests;

/** Guards each request. */
export class DockerAgent extends PooledAgent {
  constructor(
    open: () => Promise<Duplex>,
    readonly host: string,
  ) {
    super(open);
  }

  addRequest(request: ClientRequest, ...rest: unknown[]): void {
    request.once('socket', (socket) => guardRequest(request, socket, this.host));
    this.send(request, (agent) => addRequest.call(agent, request, ...rest));
  }

  protected send(_request: ClientRequest, through: (agent: Agent) => void): void {
    through(this);
  }
}

/** A request that takes longer, such as the stop of a container, lets the next one open another session. */
const SLOW_MS = 2000;
/** Longer than for a channel, because a busy host takes seconds to start a session. */
const IDLE_MS = 10_000;
/** With `until`, Raftyard asks only for past events. */
const PAST_EVENTS = /\/events\?(.*&)?until=/;
const ENDLESS = /\/(events|logs)(\?|$)/;

function useOf(path: string): SessionUse {
  if (!isStream(path) || PAST_EVENTS.test(path)) return 'reusable';
  return ENDLESS.test(path) ? 'endless' : 'command';
}

export type SharedSessions = Pick<SessionBudget, 'reusableShare' | 'isStarving'>;

/**
 * Lets requests take turns on a few sessions, because a new one costs two round trips and the start of sudo and `docker`. Each stream gets
 * a session of its own. The program ends with its input, so none outlives the SSH connection.
 */
export class StdioAgent extends DockerAgent {
  protected override readonly idleMs = IDLE_MS;
  readonly #turns = new PQueue();

  constructor(
    readonly openFor: (use: SessionUse) => Promise<Duplex>,
    host: string,
    readonly sessions: SharedSessions,
  ) {
    super(() => openFor('reusable'), host);
  }

  protected override send(request: ClientRequest, through: (agent: Agent) => void): void {
    const use = useOf(request.path);
    if (use !== 'reusable') {
      through(new ChannelAgent(() => this.openFor(use), false));
      return;
    }
    const takeTurn = (): Promise<void> =>
      new Promise((done) => {
        request.once('close', done).once('socket', () => {
          const slow = setTimeout(done, SLOW_MS).unref();
          request.once('close', () => clearTimeout(slow));
        });
        through(this);
      });
    this.#turns.concurrency = this.sessions.reusableShare;
    void this.#turns.add(takeTurn);
  }

  override keepSocketAlive(socket: Duplex): boolean {
    return !this.sessions.isStarving && super.keepSocketAlive(socket);
  }
}
