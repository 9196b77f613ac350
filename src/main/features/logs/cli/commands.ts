import { toEnvelope } from '../../../../shared/errors.js';
import { asNode, msg } from '../../../../shared/text/index.js';
import { allNodes, nodeMeant } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { pad } from '../../../cli/print/style.js';
import { readLogs } from '../read.js';

export interface LogsOptions {
  readonly follow?: boolean;
  readonly tail: number;
}

/** `raftyard logs FILE [HOST | HOST/CONTAINER] [-f]`: exit code 1 if a log could not be read. */
export async function logs(
  app: App,
  file: string,
  node: string | undefined,
  { follow = false, tail }: LogsOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const hostOf = (name: string): string => app.style.say(asNode(name));
  const widest = Math.max(0, ...allNodes(topology).map((one) => hostOf(one.node.name).length));
  const prefix = (name: string): string =>
    node === undefined ? `${app.style('cyan', pad(hostOf(name), widest))} | ` : '';
  // Stop following when the reader is gone, as after `| head`.
  const closed = new AbortController();
  app.io.raw.stdout.once('error', () => closed.abort());
  const complete = await readLogs(await app.cluster(), topology, {
    node: nodeMeant(topology, node),
    tail,
    follow,
    signal: AbortSignal.any([app.signal, closed.signal]),
    onLine: (line) => {
      if (app.json) app.event({ type: 'log', ...line });
      else app.out.line(`${prefix(line.node)}${app.style.say(line.text)}`);
    },
    onFailure: (name, error) => {
      const envelope = toEnvelope(error);
      if (app.json) app.event({ type: 'log-error', node: name, error: envelope });
      const { message, hint } = app.errStyle.say(envelope);
      app.note(msg`cannot read the log of ${name}: ${hint === undefined ? message : `${message} — ${hint}`}`);
    },
  });
  app.signal.throwIfAborted();
  return complete ? EXIT.good : EXIT.failed;
}
