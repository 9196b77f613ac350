import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import type { VaultOptions } from '../../../cli/vault.js';

/** `raftyard min-quorum FILE`: sets autopilot's MinQuorum to the number of servers, and keeps it in sync from then on. */
export async function minQuorum(
  app: App,
  file: string,
  options: ExecuteOptions & VaultOptions,
): Promise<number> {
  app.requireConfirmable(options.yes, 'min-quorum');
  return await changeCluster(app, await loadTopology(file), options, {
    change: { kind: 'apply', options: { minQuorum: true } },
    question: msg`Set autopilot’s MinQuorum to the number of servers?`,
  });
}
