/** Commands that write secrets for hosts that Raftyard cannot reach. */

import { clean } from '../../../../shared/clean.js';
import { filesIn, msg, suggest } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { writeHostSecrets } from '../for-hosts.js';
import { type WrittenSecrets, writeCertificates } from '../operations.js';

export interface FolderOptions extends VaultOptions {
  readonly out: string;
  readonly force?: boolean;
}

async function writeWith(
  write: typeof writeCertificates,
  app: App,
  file: string,
  { out, force = false }: FolderOptions,
): Promise<WrittenSecrets> {
  const topology = await loadTopology(file);
  const cluster = await app.cluster();
  if (await cluster.secrets.lacksCa(topology))
    app.note(
      msg`This computer has no CA for this cluster, so a new one is created. If the cluster already uses TLS, its agents reject the new certificates; import its recovery kit instead${suggest('replace-kit')}.`,
    );
  const written = await write(cluster, topology, { out, force });
  if (!app.json) for (const { path } of written.files) app.out.line(clean(`${out}/${path}`));
  app.notify(
    msg`${filesIn(written.files.length)}, including private keys. Delete the directory once each host has its files.`,
  );
  return written;
}

/** `raftyard secrets certificates FILE --out DIR` */
export async function certificates(app: App, file: string, options: FolderOptions): Promise<number> {
  const written = await writeWith(writeCertificates, app, file, options);
  if (app.json) app.result<'secrets certificates'>(written);
  return EXIT.good;
}

/** `raftyard secrets hosts FILE --out DIR` */
export async function hosts(app: App, file: string, options: FolderOptions): Promise<number> {
  const written = await writeWith(writeHostSecrets, app, file, options);
  if (app.json) app.result<'secrets hosts'>(written);
  return EXIT.good;
}
