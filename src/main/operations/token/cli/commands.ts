import { tokenWarning } from '../../../../shared/operations/token/index.js';
import { msg } from '../../../../shared/text/index.js';
import { durationMs } from '../../../../shared/values/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { checkTokenRequest } from '../temporary-token.js';

export interface TokenOptions {
  readonly ttl: string;
  readonly yes?: boolean;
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
  const cluster = await app.cluster();
  const created = await cluster.run('token', topology, { ttlMs }, { signal: app.signal });
  if (app.json) app.result<'token'>(created);
  else app.out.line(created.token);
  app.notify(msg`The token expires at ${created.expiresAt}. Its accessor ID is ${created.accessor}.`);
  return EXIT.good;
}
