/** `raftyard restart`: prompts and output. */

import { RaftyardError } from '../../../../shared/errors.js';
import type { RestartRequest } from '../../../../shared/plan/operation-data/restart.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { applicationWarnings, verifiedLine } from '../../../../shared/run/applications.js';
import { asAgent, keepCase, msg } from '../../../../shared/text/index.js';
import { nodeMeant } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions, previewChange } from '../../../cli/execute.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { issueLines } from '../../../cli/print/plan.js';
import { mayUpgrade, restartNode } from '../one-agent.js';

export interface RestartOptions
  extends ExecuteOptions,
    Pick<RestartRequest, 'anyway' | 'snapshot' | 'fromStart'> {
  readonly all?: boolean;
  readonly restartDependents?: boolean;
}

/** Requires consent, in addition to `--yes`, before other units stop. @throws RaftyardError usage, cancelled */
async function confirmDependents(
  app: App,
  steps: Plan['steps'],
  { yes, restartDependents }: RestartOptions,
): Promise<void> {
  const all = steps.flatMap(({ action }) =>
    action.kind === 'agent-restart' ? action.target.dependents : [],
  );
  if (all.length === 0 || restartDependents === true) return;
  const units = [...new Set(all)].join(', ');
  if (yes === true || !app.io.interactive)
    throw new RaftyardError('usage', keepCase(msg`systemd would also stop or restart ${units}`), {
      hint: msg`Nothing was changed. To accept this, add --restart-dependents.`,
    });
  if (!(await app.confirm(msg`Also stop or restart ${units}?`))) throw declined();
}

/** Naming a node is consent to its restart, but not to an upgrade. */
async function restartOne(
  app: App,
  topology: Topology,
  node: string,
  options: RestartOptions,
): Promise<number> {
  const { anyway, snapshot, yes, breakLock = false, continuePast } = options;
  const reported = new Set<string>();
  const summary = await restartNode(
    await app.cluster(),
    topology,
    { node, anyway, snapshot },
    {
      signal: app.signal,
      breakLock,
      continuePast,
      review: async ({ issues, steps }) => {
        for (const line of issueLines(
          issues.filter(({ code }) => code !== 'lock'),
          app.errStyle,
        ))
          app.err.line(line);
        if (yes !== true && mayUpgrade({ issues })) {
          app.requireConfirmable(yes, 'upgrade');
          if (!(await app.confirm(msg`Restart ${asAgent(node)} with this version?`))) throw declined();
        }
        await confirmDependents(app, steps, options);
      },
      onEvent: (event) => {
        if (event.type !== 'step' || event.state !== 'running' || event.message === undefined) return;
        const line = app.errStyle.say(event.message);
        if (!reported.has(line)) app.notify(line);
        reported.add(line);
      },
    },
  );
  if (app.json) app.result<'restart'>({ node, restarted: true, summary });
  else app.out.line(msg`${asAgent(node)} has restarted and is back in the cluster.`);
  const verified = verifiedLine(summary);
  if (verified !== undefined) app.notify(verified);
  for (const note of [...applicationWarnings(summary), ...(summary.notes ?? [])]) app.note(note);
  return EXIT.good;
}

/** `raftyard restart FILE HOST` and `raftyard restart FILE --all` */
export async function restart(
  app: App,
  file: string,
  name: string | undefined,
  options: RestartOptions,
): Promise<number> {
  const { all = false, anyway, snapshot, fromStart } = options;
  if (name === undefined && !all)
    throw new RaftyardError('usage', msg`missing required argument '${'node'}'`, {
      hint: msg`Name a node, or use --all.`,
    });
  if (all && (name !== undefined || anyway === true))
    throw new RaftyardError('usage', msg`--all cannot be combined with a node or with --anyway`);
  if (!all && fromStart === true) throw new RaftyardError('usage', msg`--from-start needs --all`);
  const topology = await loadTopology(file);
  const node = nodeMeant(topology, name);
  const change = { kind: 'restart', request: { node, anyway, snapshot, fromStart } } as const;
  if (app.dryRun) return await previewChange(app, topology, options, change);
  if (node !== undefined) return await restartOne(app, topology, node, options);
  app.requireConfirmable(options.yes, 'restart --all');
  let steps: Plan['steps'] = [];
  return await changeCluster(app, topology, options, {
    change,
    question: msg`Restart these agents?`,
    shown: (plan) => {
      steps = plan.steps;
    },
    begins: () => confirmDependents(app, steps, options),
  });
}
