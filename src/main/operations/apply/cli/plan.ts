import { RaftyardError } from '../../../../shared/errors.js';
import { isOmission } from '../../../../shared/plan/index.js';
import type { LineageOptions } from '../../../../shared/plan/lineage/types.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { parseTopology } from '../../../cli/documents.js';
import { detailOf, isFailedPlan } from '../../../cli/execute.js';
import { EXIT } from '../../../cli/exit.js';
import { noteOldReleases } from '../../../cli/old-releases.js';
import { planLines } from '../../../cli/print/plan.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { refuseOtherName } from '../../../engine/index.js';
import { readText } from '../../../store/input-file.js';
import { writeSavedPlan } from '../saved-plan.js';

export interface PlanCommandOptions extends VaultOptions, LineageOptions {
  readonly out?: string;
  readonly detailedExitcode?: boolean;
  readonly adopt?: boolean;
  readonly imageArchive?: string;
  /** Keep the data volumes of nodes that leave. */
  readonly keepData?: boolean;
  /** false: save no snapshot before servers are upgraded or their data is deleted. */
  readonly snapshot?: boolean;
  readonly verbose?: boolean;
  /** Show only the steps of this host. */
  readonly host?: string;
  /** The cluster's name, as confirmation. */
  readonly withoutLeader?: string;
  /** Hosts to change besides those of the servers. */
  readonly limit?: readonly string[];
}

/** `raftyard plan FILE` */
export async function plan(app: App, file: string, options: PlanCommandOptions): Promise<number> {
  const text = await readText(file);
  const topology = parseTopology(file, text);
  refuseOtherName(topology, options.withoutLeader);
  const { host } = options;
  if (host !== undefined && !topology.hosts.some(({ name }) => name === host))
    throw new RaftyardError('usage', msg`no host ${host} in the document`);
  const chosen = {
    adopt: options.adopt === true,
    keepData: options.keepData === true,
    archive: options.imageArchive !== undefined,
    withoutLeader: options.withoutLeader,
    overwrite: options.overwrite,
    startEmpty: options.startEmpty,
    limit: options.limit,
    ...(options.snapshot === false ? { snapshot: false } : {}),
  };
  const cluster = await app.cluster();
  const made = await cluster.plan(
    topology,
    { kind: 'apply', options: chosen },
    { signal: app.signal, imageArchive: options.imageArchive },
  );
  const { changes, applicable, checks } = made;
  app.onPlan(made.plan);
  if (app.json) {
    await app.largeResult<'plan'>({ changes, applicable, checks, plan: made.plan });
  } else {
    const detail = { ...detailOf(app, options.verbose === true), host, checks };
    for (const line of planLines(made, app.style, detail)) app.out.line(line);
  }
  if (options.out !== undefined) {
    await writeSavedPlan(options.out, { file, document: text, options: chosen, plan: made.plan });
    app.notify(msg`Saved the plan to ${options.out}. Apply it with: raftyard apply ${options.out}`);
  } else if (applicable && changes > 0)
    app.notify(msg`To make these changes, run raftyard apply with the same document and options.`);
  noteOldReleases(app);
  if (isFailedPlan(made)) return EXIT.failed;
  if (options.detailedExitcode !== true) return EXIT.good;
  if (changes > 0) return EXIT.changes;
  // A plan that leaves something out, such as an unreachable host, does not show that the hosts match the document.
  return made.plan.issues.some(isOmission) ? EXIT.failed : EXIT.good;
}
