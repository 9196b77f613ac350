import { afterRecovery, missingServers } from '../../../../shared/operations/recover/plan.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { asNode, msg } from '../../../../shared/text/index.js';
import { nodeMeant } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import { declined, EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';

export interface RecoverCommandOptions extends ExecuteOptions, VaultOptions {
  /** Names of servers that are permanently lost. */
  readonly gone?: readonly string[];
  readonly abandon?: boolean;
  /** false: save no snapshot first. */
  readonly snapshot?: boolean;
}

/** Prompts the user to confirm that each missing server is permanently lost, by typing its name. @throws RaftyardError cancelled */
async function askWhoIsGone(
  app: App,
  topology: Topology,
  given: readonly string[],
): Promise<readonly string[]> {
  const { facts } = await (await app.cluster()).preflight(topology, app.signal);
  const missing = missingServers(topology, facts, given).map(({ name }) => name);
  if (missing.length > 0)
    app.err.line(
      msg`Cannot reach ${missing}. If the outage is temporary, wait: servers that return together would elect a second leader, and the data would diverge.`,
    );
  for (const name of missing) {
    const typed = await app.askText(msg`If ${asNode(name)} is permanently lost, type its name:`);
    if (nodeMeant(topology, typed?.trim()) !== name) throw declined();
  }
  return missing;
}

/** Returns the copies that these steps make, as `consul01:/consul/data/raft-before-…`. */
const copiesIn = (steps: Plan['steps']): string[] =>
  steps.flatMap(({ action }) =>
    action.kind === 'raft-copy' ? [`${action.name}:${action.mountedAt}/${action.copy}`] : [],
  );

/** `raftyard recover FILE`: gives the remaining servers of a datacenter without quorum a new list of voters. */
export async function recover(app: App, file: string, options: RecoverCommandOptions): Promise<number> {
  app.requireConfirmable(options.yes, 'recover');
  const topology = await loadTopology(file);
  const { abandon, snapshot } = options;
  const given = (options.gone ?? []).map((name) => nodeMeant(topology, name));
  const gone = [
    ...given,
    ...(app.io.interactive && !app.dryRun && !abandon ? await askWhoIsGone(app, topology, given) : []),
  ];
  let steps: Plan['steps'] = [];
  let next: ReturnType<typeof afterRecovery>;
  const done = new Set<string>();
  const code = await changeCluster(app, topology, options, {
    change: { kind: 'recover', options: { gone, at: new Date().toISOString(), abandon, snapshot } },
    question: abandon ? msg`Abandon the recovery with this plan?` : msg`Recover the cluster with this plan?`,
    shown: (plan) => {
      steps = plan.steps;
      next = afterRecovery(plan);
    },
    onEvent: (event) => {
      if (event.type === 'step' && event.state === 'done') done.add(event.step);
    },
  });
  const copies = copiesIn(code === EXIT.good ? steps : steps.filter(({ id }) => done.has(id)));
  if (copies.length > 0)
    app.notify(
      code === EXIT.good
        ? msg`Data copies, which you can delete after verifying the cluster: ${copies}`
        : msg`Nothing was deleted. Data copies made so far: ${copies}`,
    );
  if (code === EXIT.good && next !== undefined) app.notify(next);
  return code;
}
