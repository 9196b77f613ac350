import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';

/** `raftyard abandon FILE` */
export async function abandon(app: App, file: string, options: ExecuteOptions): Promise<number> {
  app.requireConfirmable(options.yes, 'abandon');
  return await changeCluster(app, await loadTopology(file), options, {
    change: { kind: 'abandon' },
    question: msg`Leave this change unfinished?`,
    hasNothingToDo: ({ plan }) => {
      if (plan.issues.length > 0 || app.json) return false;
      app.out.line(msg`No change is unfinished.`);
      return true;
    },
  });
}
