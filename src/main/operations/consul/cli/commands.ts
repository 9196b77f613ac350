/** `raftyard consul`: input and output. */

import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { RaftyardError } from '../../../../shared/errors.js';
import { consulCall } from '../../../../shared/operations/consul/consul-arguments.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { nodeMeant } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { localFiles } from '../local-files.js';

export interface ConsulOptions {
  readonly write?: boolean;
  readonly node?: string;
  readonly datacenter?: string;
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
  const onWarning = (warning: Message): void => app.note(warning);
  const call = consulCall(args);
  const files = await localFiles(call.name, args, onWarning);
  const cluster = await app.cluster();
  const exitCode = await cluster.run(
    'consul',
    topology,
    {
      call,
      files,
      write,
      node: nodeMeant(topology, node),
      datacenter,
      streams: (input, needed) => ({ stdin: input ? app.io.raw.stdin(!needed) : undefined, stdout, stderr }),
      onWarning,
    },
    { signal: app.signal },
  );
  captured.stdout.end();
  captured.stderr.end();
  const [out, errors] = await texts;
  if (app.json) app.result<'consul'>({ exitCode, stdout: out, stderr: errors });
  return exitCode;
}
