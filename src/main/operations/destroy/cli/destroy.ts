import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import type { VaultOptions } from '../../../cli/vault.js';

export interface DestroyCommandOptions extends ExecuteOptions, VaultOptions {
  readonly keepData?: boolean;
  /** Go on although the cluster has a revision that the document lacks. */
  readonly overwrite?: boolean;
  /** false: save no snapshot first. */
  readonly snapshot?: boolean;
}

/** Issues about things of the cluster that may stay on a host although the plan removes nothing. */
const MAY_REMAIN: ReadonlySet<string> = new Set([
  'host-unreachable',
  'resolver-kept',
  'engine-restart-deferred',
  'workdir-changeable',
  'data-kept',
]);

/** `raftyard destroy FILE` */
export async function destroy(app: App, file: string, options: DestroyCommandOptions): Promise<number> {
  app.requireConfirmable(options.yes, 'destroy');
  return await changeCluster(app, await loadTopology(file), options, {
    change: {
      kind: 'destroy',
      keepData: options.keepData === true,
      snapshot: options.snapshot,
      overwrite: options.overwrite,
    },
    question: msg`Remove all of this from the hosts?`,
    hasNothingToDo: ({ plan, changes, applicable }) => {
      const mayRemain = plan.issues.some(({ code }) => MAY_REMAIN.has(code));
      if (changes > 0 || mayRemain || !applicable || app.json) return false;
      app.out.line(msg`The hosts have nothing that belongs to this cluster.`);
      return true;
    },
  });
}
