/** `raftyard consul`, `token` and `logs`: prompts and output. */
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { tokenWarning } from '../../../../shared/consul/temporary-token.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { durationMs } from '../../../../shared/values/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { pad } from '../../../cli/print/style.js';
import { readLogs } from '../../../features/logs/read.js';
import { checkTokenRequest, issueManagementToken } from '../../token/temporary-token.js';
import { runConsul } from '../definition.js';

export interface ConsulOptions {
  readonly write?: boolean;
  readonly node?: string;
  readonly datacenter?: string;
}

export interface TokenOptions {
  readonly ttl: string;
  readonly yes?: boolean;
}

export interface LogsOptions {
  readonly follow?: boolean;
  readonly tail: number;
}

/** `raftyard consul FILE -- ARGS`: ends with Consul's exit code. */
export async function consul(
  app: App,
  file: string,
  args: readonly string[],
  { write = false, node, datacenter }: ConsulOptions,
): Promise<number> {
  if (node !== undefined && datacenter !== undefined)
    throw new RaftyardError('usage', msg`use either --node or --datacenter`);
  const topology = await loadTopology(file);
  const captured = { stdout: new PassThrough(), stderr: new PassThrough() };
  const texts = Promise.all([text(captured.stdout), text(captured.stderr)]);
  const { stdout, stderr } = app.json ? captured : app.io.raw;
  const exitCode = await runConsul(await app.cluster(), topology, {
    args,
    write,
    node,
    datacenter,
    streams: (input, needed) => ({ stdin: input ? app.io.raw.stdin(!needed) : undefined, stdout, stderr }),
    onWarning: (warning) => app.note(warning),
    signal: app.signal,
  });
  captured.stdout.end();
  captured.stderr.end();
  const [out, errors] = await texts;
  if (app.json) app.result<'consul'>({ exitCode, stdout: out, stderr: errors });
  return exitCode;
}

/** `raftyard token FILE --ttl 1h`: standard output has the token alone. */
export async function token(app: App, file: string, { ttl, yes }: TokenOptions): Promise<number> {
  const topology = await loadTopology(file);
  const ttlMs = durationMs(ttl) ?? Number.NaN;
  checkTokenRequest(topology, ttlMs);
  app.requireConfirmable(yes, 'token');
  if (yes !== true) {
    app.err.line(tokenWarning(topology.name));
    if (!(await app.confirm(msg`Create and print it?`))) throw declined();
  }
  const created = await issueManagementToken(await app.cluster(), topology, { ttlMs, signal: app.signal });
  if (app.json) app.result<'token'>(created);
  else app.out.line(created.token);
  app.notify(msg`The token expires at ${created.expiresAt}. Its accessor ID is ${created.accessor}.`);
  return EXIT.good;
}

/** `raftyard logs FILE [NODE] [-f]`: exit code 1 if a log could not be read. */
export async function logs(
  app: App,
  file: string,
  node: string | undefined,
  { follow = false, tail }: LogsOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const widest = Math.max(0, ...allNodes(topology).map((one) => one.node.name.length));
  const prefix = (name: string): string =>
    node === undefined ? `${app.style('cyan', pad(name, widest))} | ` : '';
  // Stop following when the reader is gone, as after `| head`.
  const closed = new AbortController();
  app.io.raw.stdout.once('error', () => closed.abort());
  const complete = await readLogs(await app.cluster(), topology, {
    node,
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
