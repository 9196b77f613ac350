import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import type { VaultOptions } from '../../../cli/vault.js';

/** `raftyard acl-reset FILE`: replaces every token that Raftyard created. */
export async function resetAcl(
  app: App,
  file: string,
  options: ExecuteOptions & VaultOptions,
): Promise<number> {
  app.requireConfirmable(options.yes, 'acl-reset');
  return await changeCluster(app, await loadTopology(file), options, {
    change: { kind: 'acl-reset' },
    question: msg`Replace all tokens that Raftyard created?`,
  });
}
