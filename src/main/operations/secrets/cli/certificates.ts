/** Certificate commands: import the user's own CA, or a certificate that it issued. */

import { dateText, msg, suggest } from '../../../../shared/text/index.js';
import { nodeMeant } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { readPemText } from '../../../store/input-file.js';

export interface CaOptions extends VaultOptions {
  readonly cert: string;
  readonly key: string;
}

/** `raftyard secrets ca FILE --cert CA --key KEY`: issues the cluster's certificates from the user's own CA. */
export async function importOwnCa(app: App, file: string, options: CaOptions): Promise<number> {
  const topology = await loadTopology(file);
  const { secrets } = await app.cluster();
  const { ends, pending, replacing } = await secrets.importCa(topology, [
    await readPemText(options.cert),
    await readPemText(options.key),
  ]);
  if (app.json) app.result<'secrets ca'>({ ca: options.cert, ends });
  else if (pending && replacing)
    app.out.line(
      msg`The new CA is valid until ${dateText(ends, app.language)}. Continue the replacement of all secrets${suggest('rotate-all')}.`,
    );
  else if (pending)
    app.out.line(
      msg`The new CA is valid until ${dateText(ends, app.language)}. Apply to replace the current one.`,
    );
  else
    app.out.line(
      msg`${topology.name} uses this CA, which is valid until ${dateText(ends, app.language)}. Its key is in the vault.`,
    );
  return EXIT.good;
}

/** `raftyard secrets supply FILE NODE --cert PEM --key PEM`: imports a certificate that the user's CA issued. */
export async function supplyCertificate(
  app: App,
  file: string,
  name: string,
  options: CaOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const { secrets } = await app.cluster();
  const node = nodeMeant(topology, name);
  const ends = await secrets.supply(topology, node, [
    await readPemText(options.cert),
    await readPemText(options.key),
  ]);
  if (app.json) app.result<'secrets supply'>({ node, ends });
  else
    app.out.line(
      msg`The certificate of ${node} is valid until ${dateText(ends, app.language)}. Apply to install it.`,
    );
  return EXIT.good;
}
