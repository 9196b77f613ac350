import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import type { VaultOptions } from '../../../cli/vault.js';

/** `raftyard rotate FILE`: replaces the gossip key without a restart, or with `--ca` the CA. */
export async function rotate(
  app: App,
  file: string,
  options: ExecuteOptions & VaultOptions & { readonly ca?: boolean },
): Promise<number> {
  app.requireConfirmable(options.yes, 'rotate');
  return await changeCluster(app, await loadTopology(file), options, {
    change: { kind: 'rotate', ...(options.ca === true && { secrets: ['ca'] }) },
    question: options.ca === true ? msg`Replace the CA?` : msg`Rotate the gossip key?`,
  });
}
