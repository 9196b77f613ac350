import { RaftyardError } from '../../../../shared/errors.js';
import { blockingIssues, isStillValid, type SavedContent } from '../../../../shared/plan/index.js';
import { withinLimit } from '../../../../shared/plan/limit.js';
import type { LineageOptions } from '../../../../shared/plan/lineage/types.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { msg, nameList } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { FILE_KINDS } from '../../../../shared/user-files.js';
import type { App } from '../../../cli/app.js';
import { isAcceptedClosing } from '../../../cli/closing-ports.js';
import { parseTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import { EXIT } from '../../../cli/exit.js';
import { isAcceptedLoss } from '../../../cli/lost-services.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { refuseOtherName } from '../../../engine/index.js';
import { readText } from '../../../store/input-file.js';
import type { Change } from '../../cluster.js';
import { installMissingDocker } from '../../install-docker/cli/install.js';
import { currentDocument, outdatedError, parseSavedPlan } from '../saved-plan.js';
import { firstServiceLines } from './first-service.js';

export interface ApplyCommandOptions extends ExecuteOptions, VaultOptions, LineageOptions {
  readonly adopt?: boolean;
  readonly exposeApi?: boolean;
  /** false: save no snapshot before servers are upgraded or their data is deleted. */
  readonly snapshot?: boolean;
  /** Keep the data volumes of nodes that leave. */
  readonly keepData?: boolean;
  /** The cluster's name, as confirmation. */
  readonly withoutLeader?: string;
  /** Hosts to change besides those of the servers. */
  readonly limit?: readonly string[];
}

/**
 * Compares a saved plan before Docker is installed, and returns whether a host needs it.
 * @throws RaftyardError plan-outdated, also if nobody would review the installation: a plan has no steps for a host without Docker
 */
async function needsDockerFirst(
  app: App,
  topology: Topology,
  change: Change,
  saved: SavedContent,
  { yes, imageArchive }: ExecuteOptions,
): Promise<boolean> {
  const { plan } = await (await app.cluster()).plan(topology, change, { signal: app.signal, imageArchive });
  const hosts = plan.issues.flatMap(({ code, host = '' }) => (code === 'docker-not-installed' ? host : []));
  if (hosts.length === 0) return false;
  if (!isStillValid(saved, plan)) throw outdatedError(saved, plan);
  if (yes !== true) return true;
  throw new RaftyardError(
    'plan-outdated',
    msg`the saved plan includes neither the installation of Docker on ${nameList(hosts)} nor the steps after it`,
    { hint: msg`Apply the document itself with --install-docker.` },
  );
}

/** `raftyard apply FILE|PLAN`: a saved plan is never executed directly, but computed again and compared. */
export async function apply(app: App, file: string, options: ApplyCommandOptions): Promise<number> {
  app.requireConfirmable(options.yes, 'apply');
  const text = await readText(file, FILE_KINDS.savedPlan);
  const saved = parseSavedPlan(file, text);
  const topology =
    saved === null ? parseTopology(file, text) : parseTopology(saved.file, await currentDocument(saved));
  const { withoutLeader } = options;
  refuseOtherName(topology, withoutLeader);
  const chosen = {
    adopt: options.adopt === true || saved?.options.adopt === true,
    keepData: options.keepData === true || saved?.options.keepData === true,
    archive: options.imageArchive !== undefined,
    withoutLeader,
    overwrite: options.overwrite,
    startEmpty: options.startEmpty,
    limit: options.limit ?? saved?.options.limit,
    snapshot: options.snapshot !== false && saved?.options.snapshot !== false,
  };
  if (saved?.options.archive === true && !chosen.archive)
    throw new RaftyardError('usage', msg`this plan loads images from an archive`, {
      hint: msg`Pass the same --image-archive that was used to create the plan.`,
    });
  const change = { kind: 'apply', options: chosen } as const;
  const mayInstall = options.installDocker === true && !app.dryRun;
  const installs =
    mayInstall && (saved === null || (await needsDockerFirst(app, topology, change, saved.plan, options)));
  const installed = installs
    ? await installMissingDocker(app, withinLimit(topology, chosen.limit), options)
    : EXIT.good;
  if (installed !== EXIT.good) return installed;
  const objection = (plan: Plan): RaftyardError | undefined => {
    // A blocker has an error of its own, and the saved plan may run once it is resolved.
    const blockers = new Set(blockingIssues(plan));
    // A saved plan holds no consent to a loss, and need not list one that this command accepts.
    const issues = plan.issues.filter(
      (issue) =>
        !blockers.has(issue) && !isAcceptedLoss(issue, options) && !isAcceptedClosing(issue, options),
    );
    const isOutdated = saved !== null && !isStillValid(saved.plan, { ...plan, issues });
    return isOutdated ? outdatedError(saved.plan, plan) : undefined;
  };
  let nextLines: readonly string[] = [];
  const code = await changeCluster(app, topology, options, {
    change,
    question: msg`Apply this plan?`,
    exposeApi: options.exposeApi === true,
    shown: (plan, facts) => {
      nextLines = firstServiceLines(topology, plan, facts, app.style);
    },
    objection,
  });
  if (code === EXIT.good && !app.json) for (const line of nextLines) app.out.line(line);
  return code;
}
