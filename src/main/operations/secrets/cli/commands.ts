/** Commands that export or import secrets: recovery kits, which have their own passphrase, and Prometheus credentials. */

import { msg, secretsIn } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { type VaultOptions, vaultPath } from '../../../cli/vault.js';
import { writePrometheusFiles } from '../operations.js';

export interface KitOptions extends VaultOptions {
  readonly out: string;
}

export interface RestoreOptions extends VaultOptions {
  readonly force?: boolean;
}

export interface RestoreKitOptions extends RestoreOptions {
  /** The document whose store gets the keys. */
  readonly into?: string;
}

export interface ScrapeOptions extends KitOptions, RestoreOptions {
  readonly renew?: boolean;
}

/** `raftyard secrets kit FILE --out KIT` */
export async function exportKit(app: App, file: string, { out }: KitOptions): Promise<number> {
  const topology = await loadTopology(file);
  const { secrets: access } = await app.cluster();
  const secrets = await access.forKit(topology);
  const count = await access.createKit(topology, out, secrets);
  if (app.json) app.result<'secrets kit'>({ kit: out, secrets: count });
  else
    app.out.line(
      msg`Saved ${secretsIn(count)} of ${topology.name} to ${out}. Keep the file on another computer, and store its passphrase separately.`,
    );
  return EXIT.good;
}

/** `raftyard secrets restore KIT` */
export async function restoreKit(app: App, kit: string, options: RestoreKitOptions): Promise<number> {
  const cluster = options.into === undefined ? undefined : (await loadTopology(options.into)).id;
  const { secrets } = await app.cluster();
  const count = await secrets.restore(kit, {
    force: options.force === true,
    ...(cluster !== undefined && { cluster }),
  });
  const shared = cluster === undefined ? undefined : (await secrets.state(cluster)).file?.path;
  const inKeyring = shared === undefined && app.services.usesKeyring?.() === true;
  const vault = shared ?? (inKeyring ? 'keyring' : vaultPath(options));
  if (app.json) app.result<'secrets restore'>({ vault, secrets: count });
  else
    app.out.line(msg`${secretsIn(count)} restored into ${inKeyring ? msg`this computer’s keyring` : vault}.`);
  return EXIT.good;
}

/** `raftyard secrets prometheus FILE --out DIR` */
export async function writeScrapeCredentials(
  app: App,
  file: string,
  { out, force = false, renew = false }: ScrapeOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const written = await writePrometheusFiles(
    await app.cluster(),
    topology,
    { out, force, renew },
    app.signal,
  );
  if (app.json) app.result<'secrets prometheus'>(written);
  else for (const { path } of written.files) app.out.foreign(`${out}/${path}`);
  app.notify(msg`Move these files next to each prometheus.yml that references them.`);
  return EXIT.good;
}
