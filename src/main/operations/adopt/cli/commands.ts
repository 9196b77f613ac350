import { RaftyardError } from '../../../../shared/errors.js';
import type { AdoptionRequest } from '../../../../shared/ipc/types.js';
import { blockingIssues } from '../../../../shared/plan/index.js';
import { repeating } from '../../../../shared/plan/issue-text.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { parseTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions, previewChange, showPlan } from '../../../cli/execute.js';
import { EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { openDocumentFile } from '../../../features/pull/document-file.js';
import { installMissingDocker } from '../../install-docker/cli/install.js';
import { prepareAdoption } from '../prepare.js';
import { confirmLosses, type LossOptions, refuseLosses } from './losses.js';

export interface AdoptOptions extends ExecuteOptions, VaultOptions, AdoptionRequest, LossOptions {
  readonly installDocker?: boolean;
  readonly snapshot?: boolean;
}

/** `raftyard adopt FILE` */
export async function adopt(app: App, file: string, options: AdoptOptions): Promise<number> {
  const { imageArchive, snapshot } = options;
  app.requireConfirmable(options.yes, 'adopt');
  const document = await openDocumentFile(file);
  const cluster = await app.cluster();
  const adoption = await prepareAdoption(cluster, parseTopology(file, document.text), options, app.signal);
  const { topology, source, undo } = adoption;
  const change = { kind: 'adopt', adoption, options: { snapshot } } as const;
  if (app.dryRun) return await previewChange(app, topology, options, change);
  if (blockingIssues(adoption).length > 0) {
    const planned = await cluster.plan(topology, change, { signal: app.signal, imageArchive });
    showPlan(app, planned, { verbose: options.verbose === true });
    const [blocker] = blockingIssues(planned.plan);
    if (blocker === undefined) return planned.applicable ? EXIT.good : EXIT.failed;
    throw new RaftyardError('blocked', repeating(blocker.code, blocker.message), {
      host: blocker.host,
      hint: blocker.hint,
    });
  }
  if (options.yes === true) refuseLosses(adoption, options);
  const installed =
    options.installDocker === true
      ? await installMissingDocker(app, { ...source, workdir: topology.workdir }, options)
      : EXIT.good;
  if (installed !== EXIT.good) return installed;
  const code = await changeCluster(app, topology, options, {
    change,
    question: undo ? msg`Go back to the old agents?` : msg`Adopt these agents?`,
    // The old agents already listen there.
    exposeApi: true,
    agrees: (plan) => confirmLosses(app, plan, options),
    shown: ({ issues }) => {
      if (options.yes === true) refuseLosses({ issues }, options);
      if (issues.some((issue) => issue.code === 'docker-not-installed'))
        app.note(msg`To install Docker and then adopt, add --install-docker.`);
    },
  });
  if (code !== EXIT.good || adoption.document === document.text) return code;
  await document.replace(adoption.document);
  app.notify(
    undo
      ? msg`Updated ${file}: Raftyard only watches the old agents.`
      : msg`Updated ${file}: Raftyard now manages every node.`,
  );
  return code;
}
