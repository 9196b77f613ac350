/** Request handlers for preflight, plan and apply. */

import { RaftyardError } from '../../../../shared/errors.js';
import type { PlanOptionsInput, PlanView } from '../../../../shared/ipc/index.js';
import { abridged } from '../../../../shared/plan/abridged.js';
import { freeExamplePort } from '../../../../shared/plan/free-port.js';
import { type PlanOptions, presenceOn } from '../../../../shared/plan/index.js';
import { withinLimit } from '../../../../shared/plan/limit.js';
import { msg } from '../../../../shared/text/index.js';
import { defined } from '../../../../shared/values/defined.js';
import { topologyOf, withImage } from '../../../engine/state/topology-of.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { HeldPlans } from '../../../ipc/held-plans.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { prepareAdoption } from '../../adopt/prepare.js';
import type { Change, ClusterOperations, PlannedChange } from '../../cluster.js';
import { protectsDns, takesOver } from '../empty-plan.js';
import { isSavable, type LastOpenedPlan, PlanFiles } from './saved-plan.js';

export function applyHandlers(
  cluster: ClusterOperations,
  tasks: Tasks,
  plans: HeldPlans,
  dialogs: Dialogs,
  lastOpened: LastOpenedPlan = {},
) {
  const files = new PlanFiles(dialogs, lastOpened);
  const plan = (
    task: string,
    text: string,
    change: Change,
    {
      image,
      imageArchive,
      limit,
    }: Pick<PlanOptionsInput, 'image' | 'imageArchive'> & Pick<PlanOptions, 'limit'> = {},
    saved?: string,
  ): Promise<PlanView> =>
    tasks.run(task, async (signal) => {
      const written = withinLimit(topologyOf(text), change.kind === 'install-docker' ? limit : undefined);
      const topology = image === undefined ? written : withImage(written, image);
      const planned = await cluster.plan(topology, change, { signal, imageArchive });
      if (saved !== undefined) files.refuseOutdated(saved, planned.plan);
      plans.add(planned);
      const savable = image === undefined && isSavable(planned);
      return {
        ...viewOf(planned),
        savable,
        ...(takesOver(planned) && { takesOver: true }),
        ...((await protectsDns(cluster, planned, signal)) && { protectsDns: true }),
      };
    });
  const planAdoption = (
    task: string,
    text: string,
    { adoption: request = {}, snapshot, imageArchive }: PlanOptionsInput,
  ): Promise<PlanView> =>
    tasks.run(task, async (signal) => {
      const adoption = await prepareAdoption(cluster, topologyOf(text), request, signal);
      const { topology, document } = adoption;
      const change = { kind: 'adopt', adoption, options: { snapshot } } as const;
      const planned = await cluster.plan(topology, change, { signal, imageArchive });
      plans.add(planned);
      return { ...viewOf(planned), savable: false, document };
    });
  return {
    'cluster:preflight': ({ task, text }) =>
      tasks.run(task, (signal) => cluster.preflight(topologyOf(text), signal, { logInAgain: true })),
    'cluster:plan': ({ task, text, options, saved }) =>
      options.adoption === undefined || options.installDocker === true
        ? plan(task, text, changeOf(options), options, saved)
        : planAdoption(task, text, options),
    'cluster:save-plan': ({ plan: id, text, path }) => files.save(plans.get(id), path, text),
    'cluster:open-plan': () => files.open(),
    'cluster:plan-destroy': ({ task, text, keepData, snapshot, overwrite }) =>
      plan(task, text, { kind: 'destroy', keepData, snapshot, overwrite }),
    'cluster:apply': ({ task, plan: id, breakLock, continuePast }) =>
      tasks.run(task, (signal) =>
        cluster.apply(plans.get(id), {
          signal,
          onEvent: tasks.progress(task),
          breakLock: breakLock === true,
          continuePast,
        }),
      ),
  } satisfies SomeHandlers;
}

/** Returns the change that the user has asked for. */
function changeOf({
  rotate,
  rotateCa,
  resetAcl,
  abandon,
  replaceAll,
  restart,
  installDocker,
  recover: gone,
  image,
  upgrade,
  imageArchive: _sent,
  ...options
}: PlanOptionsInput & Pick<PlanOptions, 'limit'>): Change {
  if (abandon === true && gone === undefined) return { kind: 'abandon' };
  if (installDocker === true) return { kind: 'install-docker' };
  if (
    options.limit !== undefined &&
    (restart !== undefined ||
      rotate === true ||
      rotateCa === true ||
      resetAcl === true ||
      replaceAll !== undefined ||
      gone !== undefined ||
      image !== undefined)
  )
    throw new RaftyardError('usage', msg`only an apply can be limited to some hosts`);
  if (image !== undefined && upgrade !== true) return { kind: 'copy-images', options: {} };
  if (gone !== undefined)
    return {
      kind: 'recover',
      options: { gone, abandon, at: new Date().toISOString(), snapshot: options.snapshot },
    };
  if (restart !== undefined) return { kind: 'restart', request: { ...restart, snapshot: options.snapshot } };
  if (replaceAll !== undefined) return { kind: 'rotate', all: replaceAll };
  if (resetAcl === true) return { kind: 'acl-reset' };
  if (rotateCa === true) return { kind: 'rotate', ca: true };
  return rotate === true ? { kind: 'rotate' } : { kind: 'apply', options };
}

const viewOf = ({
  topology,
  operation,
  plan,
  request,
  checks,
  changes,
  applicable,
  lastMs,
  rehearsal,
  change,
  facts,
  closes = [],
}: PlannedChange): PlanView => ({
  operation,
  plan: abridged(plan),
  request,
  checks,
  changes,
  applicable,
  ...defined({ lastMs, rehearsal }),
  ...(closes.length > 0 && { closesWork: true }),
  // A twin cluster has only containers that Raftyard starts.
  rehearsable: change.kind === 'apply' && plan.steps.every(({ action }) => action.kind !== 'adopt'),
  examplePort: freeExamplePort(facts),
  hostPresence: presenceOn(facts, topology.id),
});
