/** The read-only calls of Docker's API that the registrar makes. Paths have no version: no single one suits Docker 20 and 29. */
import { Agent, get } from 'node:http';
import { SWARM_TIMEOUT_MS, withSwarmMode } from '../shared/capabilities/registrar/labels/swarm.js';
import type { InspectedContainer } from '../shared/capabilities/registrar/labels/types.js';
import { HttpError, send } from './http.js';

const TIMEOUT_MS = 10_000;
const ACTIONS = [
  'create',
  'start',
  'kill',
  'die',
  'stop',
  'destroy',
  'pause',
  'unpause',
  'rename',
  'health_status',
];

export interface ListedContainer {
  readonly Id: string;
  readonly Names?: readonly string[];
  readonly State?: string;
  /** Such as `Up 2 minutes (healthy)`. */
  readonly Status?: string;
  readonly Ports?: readonly { readonly IP?: string; readonly PublicPort?: number }[] | null;
}

/** Docker 29 no longer has the fields `id` and `status`. */
export interface ContainerEvent {
  readonly Action: string;
  readonly Actor: {
    readonly ID: string;
    /** The container's labels are among them. */
    readonly Attributes?: Readonly<Record<string, string>> & {
      readonly name?: string;
      readonly signal?: string;
      readonly exitCode?: string;
    };
  };
  /** Seconds since 1970. */
  readonly time: number;
  readonly timeNano?: number;
}

/** Returns the time of an event, in milliseconds since 1970. */
export const timeOf = ({ time, timeNano }: ContainerEvent): number => (timeNano ?? time * 1e9) / 1e6;

export interface EventStream {
  /** Resolves with the cause when the stream has ended. */
  readonly ended: Promise<Error>;
  close(): void;
}

export class Engine {
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 16, maxFreeSockets: 2 });

  constructor(private readonly socketPath: string) {}

  async #get<T>(path: string, timeout = TIMEOUT_MS): Promise<T> {
    return JSON.parse(await send({ socketPath: this.socketPath, agent: this.#agent, path, timeout }));
  }

  /** Returns the running and paused containers. */
  list(): Promise<ListedContainer[]> {
    return this.#get('/containers/json');
  }

  /** Returns the newest containers that are not running. */
  listStopped(limit: number): Promise<ListedContainer[]> {
    const filters = encodeURIComponent(JSON.stringify({ status: ['created', 'exited'] }));
    return this.#get(`/containers/json?all=1&limit=${limit}&filters=${filters}`);
  }

  /** Returns undefined if the container no longer exists. @param last its last inspection */
  async inspect(id: string, last?: InspectedContainer): Promise<InspectedContainer | undefined> {
    try {
      return await withSwarmMode(
        await this.#get(`/containers/${id}/json`),
        (service) => this.#get(`/services/${service}`, SWARM_TIMEOUT_MS),
        last?.swarmMode,
      );
    } catch (error) {
      if (error instanceof HttpError && error.status === 404) return undefined;
      throw error;
    }
  }

  /**
   * Subscribes to container events; resolves when the engine has accepted.
   * @param since seconds since 1970; the engine first repeats the events after that time that it remembers
   */
  events(since: number, onEvent: (event: ContainerEvent) => void): Promise<EventStream> {
    const filters = encodeURIComponent(JSON.stringify({ type: ['container'], event: ACTIONS }));
    const path = `/events?since=${since}&filters=${filters}`;
    return new Promise((resolve, reject) => {
      const request = get(
        { socketPath: this.socketPath, agent: false, path, timeout: TIMEOUT_MS },
        (response) => {
          if (response.statusCode !== 200) {
            request.destroy();
            return reject(new HttpError(response.statusCode ?? 0, ''));
          }
          request.setTimeout(0);
          let rest = '';
          response.setEncoding('utf8').on('data', (text: string) => {
            const lines = (rest + text).split('\n');
            rest = lines.pop() ?? '';
            try {
              for (const line of lines) if (line.trim() !== '') onEvent(JSON.parse(line));
            } catch {
              request.destroy();
            }
          });
          const ended = new Promise<Error>((end) => {
            const finish = () => end(new Error('the event stream ended'));
            response.on('error', finish).on('close', finish);
          });
          resolve({ ended, close: () => request.destroy() });
        },
      );
      request.on('error', reject);
      request.on('timeout', () => request.destroy(new Error('no response to the subscription to events')));
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}
