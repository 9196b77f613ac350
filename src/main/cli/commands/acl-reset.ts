import { msg } from '../../../shared/text/index.js';
import type { App } from '../app.js';
import { loadTopology } from '../documents.js';
import type { VaultOptions } from '../vault.js';
import { changeCluster, type ExecuteOptions } from './execute.js';

/** `raftyard acl-reset FILE`: replaces every token that Raftyard created. */
export async function resetAcl(
  app: App,
  file: string,
  options: ExecuteOptions & VaultOptions,
): Promise<number> {
  app.needAnswer(options.yes, 'acl-reset');
  return await changeCluster(app, await loadTopology(file), options, {
    change: { kind: 'reset-acl' },
    question: msg`Replace all tokens that Raftyard created?`,
  });
}
