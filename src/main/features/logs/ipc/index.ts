/** Request handlers for the logs of agents and containers. */

import { offersOf, withRunnableHints } from '../../../../shared/availability.js';
import { toEnvelope } from '../../../../shared/errors.js';
import type { LogLine } from '../../../../shared/ipc/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { Outbox, SomeHandlers } from '../../../ipc/gateway.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { writeFileAtomic } from '../../../store/atomic.js';
import { cannotWrite } from '../../../store/file-error.js';
import { fileName } from '../../export/ipc/index.js';
import { agentLogs } from '../agent-log.js';
import { type ContainerPlace, containerLogs } from '../container-log.js';

/** Log lines are sent in batches, so that a verbose agent does not cause a message for each. */
const LINES_MS = 60;

/** The log streams that the window follows. */
export class LogStreams {
  readonly #streams = new Map<string, AbortController>();

  constructor(
    private readonly cluster: ClusterOperations,
    private readonly outbox: Outbox,
    private readonly watched: () => Topology,
  ) {}

  /** Stops all streams. */
  end(): void {
    for (const stream of this.#streams.values()) stream.abort();
  }

  handlers(dialogs: Pick<Dialogs, 'saveAs'>) {
    return {
      'logs:start': ({ stream, node, tail }) => {
        this.#logs(stream, this.watched(), node, tail);
      },
      'logs:container': ({ stream, tail, ...place }) => {
        this.#logs(stream, this.watched(), place, tail);
      },
      'logs:save': async ({ name, text }) => {
        const path = await dialogs.saveAs(`${fileName(name)}.log`, 'log');
        if (path === null) return null;
        // Applications also log secrets.
        await writeFileAtomic(path, text, 0o600).catch(cannotWrite(path));
        return { path };
      },
      'logs:stop': ({ stream }) => {
        this.#streams.get(stream)?.abort();
      },
    } satisfies SomeHandlers;
  }

  #logs(stream: string, topology: Topology, source: string | ContainerPlace, tail: number): void {
    const controller = new AbortController();
    this.#streams.set(stream, controller);
    let waiting: LogLine[] = [];
    let timer: NodeJS.Timeout | undefined;
    const flush = (): void => {
      clearTimeout(timer);
      timer = undefined;
      if (waiting.length > 0) this.outbox.send('logs:lines', { stream, lines: waiting });
      waiting = [];
    };
    const onLine = (line: LogLine): void => {
      waiting.push(line);
      timer ??= setTimeout(flush, LINES_MS);
    };
    const { signal } = controller;
    const options = { tail, follow: true, signal, onLine };
    this.cluster.connections
      .use(topology, signal, (context) =>
        typeof source === 'string'
          ? agentLogs(topology, source, context, options)
          : containerLogs(topology, source, context, options),
      )
      .then(
        () => {
          flush();
          this.outbox.send('logs:ended', { stream });
        },
        (error: unknown) => {
          flush();
          this.outbox.send('logs:ended', {
            stream,
            error: withRunnableHints(toEnvelope(error), offersOf(topology)),
          });
        },
      )
      .finally(() => this.#streams.delete(stream));
  }
}
