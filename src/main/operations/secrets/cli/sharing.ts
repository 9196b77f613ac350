/** Commands for the secrets file beside a document. */
import { mergeNotes } from '../../../../shared/features/secrets/merge.js';
import { msg, secretsIn } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';

/** `raftyard secrets share FILE` */
export async function share(app: App, file: string): Promise<number> {
  const topology = await loadTopology(file);
  const shared = await (await app.cluster()).secrets.share(topology);
  if (app.json) app.result<'secrets share'>(shared);
  else
    app.out.line(
      msg`Saved ${secretsIn(shared.secrets)} of ${topology.name} to ${shared.file}. From now on, Raftyard uses this file and its passphrase for this document.`,
    );
  return EXIT.good;
}

/** `raftyard secrets merge FILE [OTHER]` */
export async function merge(app: App, file: string, other: string | undefined): Promise<number> {
  const topology = await loadTopology(file);
  const merged = await (await app.cluster()).secrets.merge(topology, other);
  if (app.json) app.result<'secrets merge'>(merged);
  else {
    app.out.line(
      merged.changed ? msg`Merged into ${merged.file}.` : msg`${merged.file} already has every value.`,
    );
    for (const line of mergeNotes(merged)) app.out.line(line);
  }
  return EXIT.good;
}
