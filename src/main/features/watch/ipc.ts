/** The live view of the open document's cluster, with its logs, KV store and containers. */

import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { LogLine } from '../../../shared/ipc/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import {
  agentLogs,
  type ClusterOperations,
  type ClusterSecrets,
  type ClusterWatch,
  reading,
  readKv,
  readKvValue,
  type UseCaseContext,
  watchCluster,
} from '../../cluster/index.js';
import type { Outbox, SomeHandlers } from '../../ipc/gateway.js';
import type { Tasks } from '../../ipc/tasks.js';
import { topologyOf } from '../../ipc/topology-of.js';

/** Log lines are sent in batches, so that a verbose agent does not cause a message for each. */
const LINES_MS = 60;

export class LiveSession {
  readonly #cluster: ClusterOperations;
  readonly #tasks: Tasks;
  readonly #outbox: Outbox;
  #watch: ClusterWatch | null = null;
  #release: (() => void) | null = null;
  #topology: Topology | null = null;
  #secrets: ClusterSecrets | undefined | null;
  /** Whether the user was already asked to unlock the vault during this watch. */
  #unlocking = false;
  #hidden = false;
  /** Incremented by every start and stop, so that a pending start can detect that it is obsolete. */
  #turn = 0;
  /** Nodes that were chosen in the charts. */
  readonly #sampled = new Set<string>();
  readonly #streams = new Map<string, AbortController>();

  constructor(cluster: ClusterOperations, tasks: Tasks, outbox: Outbox) {
    this.#cluster = cluster;
    this.#tasks = tasks;
    this.#outbox = outbox;
    cluster.secrets.onNews(() => void this.#learn((of) => cluster.secrets.readily(of)));
  }

  /** Pauses all queries to hosts while the window is hidden. */
  setHidden(hidden: boolean): void {
    if (hidden === this.#hidden) return;
    this.#hidden = hidden;
    if (hidden) this.#watch?.pause();
    else this.#watch?.resume();
  }

  async start(text: string): Promise<void> {
    const topology = topologyOf(text);
    await this.stop();
    const turn = this.#turn;
    const secrets = await this.#cluster.secrets.readily(topology);
    // Stopped, or started with another document, in the meantime.
    if (turn !== this.#turn) return;
    this.#secrets = secrets;
    this.#unlocking = false;
    const { connector, release } = this.#cluster.connections.hold(topology);
    this.#release = release;
    this.#topology = topology;
    // Read for each query: the vault may be unlocked, and tokens created, during the watch.
    const asking = {
      ...reading({ connector }, () => this.#secrets),
      // Read from the store again before the tokens are checked: a run may have replaced them.
      secrets: async () => {
        await this.#learn((of) => this.#cluster.secrets.readily(of));
        return this.#secrets;
      },
    };
    this.#watch = watchCluster(
      topology,
      asking,
      {
        onSnapshot: (snapshot) => {
          this.#outbox.send('live:snapshot', snapshot);
          // Ask only once, and only if the cluster actually withholds data.
          if (!this.#unlocking && snapshot.problems.some(({ code }) => code === 'token-needed')) {
            this.#unlocking = true;
            void this.#learn((of) => this.#cluster.secrets.forAsking(of));
          }
        },
        onFigures: (figures) => this.#outbox.send('live:figures', figures),
        onEvents: (events) => this.#outbox.send('live:events', events),
      },
      { sampled: this.#sampled },
    );
    if (this.#hidden) this.#watch.pause();
  }

  /** Updates the secrets: a token may have become available since the watch began. */
  async #learn(ask: (topology: Topology) => Promise<ClusterSecrets | undefined | null>): Promise<void> {
    const topology = this.#topology;
    if (topology === null) return;
    const secrets = await ask(topology).catch(() => null);
    if (this.#topology === topology && secrets != null) this.#secrets = secrets;
  }

  async stop(): Promise<void> {
    this.#turn += 1;
    const watch = this.#watch;
    this.#watch = null;
    await watch?.close();
    this.#release?.();
    this.#release = null;
  }

  /** Ends all work, after the window was closed or reloaded. */
  async end(): Promise<void> {
    for (const stream of this.#streams.values()) stream.abort();
    await this.stop();
    this.#topology = null;
  }

  /** Returns the document that is being watched. @throws RaftyardError usage */
  readonly watched = (): Topology => {
    if (this.#topology === null) throw new RaftyardError('usage', msg`no cluster is being watched`);
    return this.#topology;
  };

  handlers() {
    const now = this.watched;
    return {
      'live:start': async ({ text }) => {
        await this.start(text);
        return undefined;
      },
      'live:sample': ({ node }) => {
        this.#sampled.add(node);
        return undefined;
      },
      'live:stop': async () => {
        await this.stop();
        return undefined;
      },
      'live:operate': ({ task, node, operation, anyway = false }) =>
        this.#tasks.run(task, async (signal) => {
          await this.#cluster.operateAgent(now(), node, operation, { signal, anyway });
          return undefined;
        }),
      'live:maintenance': ({ task, ...wish }) =>
        this.#tasks.run(task, (signal) => this.#cluster.setMaintenance(now(), wish, signal)),
      'live:drift': () => this.#cluster.drift(now(), { unlock: false }),
      'live:autopilot': ({ datacenter }) => this.#cluster.autopilot(now(), datacenter, { unlock: false }),
      'live:read': ({ datacenter, through }) =>
        this.#cluster.readDatacenter(now(), datacenter, through, { unlock: false }),
      'live:look-up': ({ task, name, ...whom }) =>
        this.#tasks.run(task, (signal) => this.#cluster.lookUp(now(), name, whom, { signal, unlock: false })),
      'logs:start': ({ stream, node, tail }) => {
        this.#logs(stream, now(), node, tail);
        return undefined;
      },
      'logs:stop': ({ stream }) => {
        this.#streams.get(stream)?.abort();
        return undefined;
      },
      'kv:list': ({ datacenter, prefix, through, search }) => {
        const topology = now();
        const list = (context: UseCaseContext) =>
          readKv(topology, datacenter, prefix, context, through, search);
        return this.#cluster.ask(topology, list, { unlock: false });
      },
      'kv:value': ({ datacenter, key, through }) => {
        const topology = now();
        const read = (context: UseCaseContext) => readKvValue(topology, datacenter, key, context, through);
        return this.#cluster.ask(topology, read, { unlock: false });
      },
    } satisfies SomeHandlers;
  }

  #logs(stream: string, topology: Topology, node: string, tail: number): void {
    const controller = new AbortController();
    this.#streams.set(stream, controller);
    let waiting: LogLine[] = [];
    let timer: NodeJS.Timeout | undefined;
    const flush = (): void => {
      clearTimeout(timer);
      timer = undefined;
      if (waiting.length > 0) this.#outbox.send('logs:lines', { stream, lines: waiting });
      waiting = [];
    };
    const onLine = (line: LogLine): void => {
      waiting.push(line);
      timer ??= setTimeout(flush, LINES_MS);
    };
    const { signal } = controller;
    this.#cluster.connections
      .use(topology, signal, (context) =>
        agentLogs(topology, node, context, { tail, follow: true, signal, onLine }),
      )
      .then(
        () => {
          flush();
          this.#outbox.send('logs:ended', { stream });
        },
        (error: unknown) => {
          flush();
          this.#outbox.send('logs:ended', { stream, error: toEnvelope(error) });
        },
      )
      .finally(() => this.#streams.delete(stream));
  }
}
