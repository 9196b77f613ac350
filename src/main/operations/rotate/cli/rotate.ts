import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster } from '../../../cli/execute.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { type RotateAllOptions, rotateAll } from './rotate-all.js';

/** `raftyard rotate FILE`: replaces the gossip key without a restart, or with `--ca` the CA. */
export async function rotate(
  app: App,
  file: string,
  options: VaultOptions & RotateAllOptions & { readonly ca?: boolean; readonly all?: boolean },
): Promise<number> {
  app.requireConfirmable(options.yes, 'rotate');
  if (options.all === true) return await rotateAll(app, await loadTopology(file), options);
  if ((options.revoke ?? options.newPassphraseFile) !== undefined)
    throw new RaftyardError('usage', msg`--revoke and --new-passphrase-file need --all`);
  return await changeCluster(app, await loadTopology(file), options, {
    change: { kind: 'rotate', ca: options.ca },
    question: options.ca === true ? msg`Replace the CA?` : msg`Rotate the gossip key?`,
  });
}
