/** Request handlers for preflight, plan, apply, import and images. The renderer refers to plans by ID and never sends steps. */

import { join } from 'node:path';
import { RaftyardError } from '../../shared/errors.js';
import type { PlanOptionsInput, PlanView } from '../../shared/ipc/index.js';
import type { Facts } from '../../shared/plan/facts.js';
import { presenceOn } from '../../shared/plan/index.js';
import { msg } from '../../shared/text/index.js';
import {
  type Change,
  type ClusterOperations,
  imageFolder,
  type PlannedChange,
  refuseKept,
} from '../cluster/index.js';
import { twinServices } from '../features/range/ipc.js';
import { rehearse } from '../features/rehearsal/rehearse.js';
import { raftyardHome } from '../store/paths.js';
import type { Dialogs } from './dialogs.js';
import type { SomeHandlers } from './gateway.js';
import { hostOfInput } from './hosts.js';
import type { Tasks } from './tasks.js';
import { topologyOf } from './topology-of.js';

/** Number of plans kept for the renderer; older ones are outdated anyway. */
const HELD = 8;

export function clusterHandlers(cluster: ClusterOperations, tasks: Tasks, dialogs: Dialogs) {
  const held = new Map<string, PlannedChange>();
  /** Returns a plan by its ID. @throws RaftyardError plan-outdated */
  const heldPlan = (id: string): PlannedChange => {
    const found = held.get(id);
    if (found !== undefined) return found;
    throw new RaftyardError('plan-outdated', msg`this plan is no longer available`, {
      hint: msg`Plan again, review the plan, and apply it.`,
    });
  };
  const plan = (
    task: string,
    text: string,
    change: Change,
    { image, imageArchive }: Pick<PlanOptionsInput, 'image' | 'imageArchive'> = {},
  ): Promise<PlanView> =>
    tasks.run(task, async (signal) => {
      const written = topologyOf(text);
      const topology = image === undefined ? written : { ...written, image };
      const planned = await cluster.plan(topology, change, { signal, imageArchive });
      held.set(planned.plan.id, planned);
      for (const id of [...held.keys()].slice(0, -HELD)) held.delete(id);
      return { ...viewOf(planned), operation: cluster.operationOf(planned) };
    });
  return {
    'cluster:preflight': ({ task, text }) =>
      tasks.run(task, (signal) => cluster.look(topologyOf(text), signal)),
    'cluster:plan': ({ task, text, options }) => plan(task, text, changeOf(options), options),
    'cluster:plan-destroy': ({ task, text, keepData, snapshot }) =>
      plan(task, text, { kind: 'destroy', keepData, snapshot }),
    'cluster:apply': ({ task, plan: id, breakLock }) =>
      tasks.run(task, (signal) =>
        cluster.apply(heldPlan(id), {
          signal,
          onEvent: tasks.progress(task),
          breakLock: breakLock === true,
        }),
      ),
    'cluster:upgrade': ({ task, text, version }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const way = await cluster.upgrades.way(topology, version, signal);
        refuseKept(way);
        return { way, tasks: await cluster.upgrades.tasks(topology, way, { signal }) };
      }),
    'cluster:rehearse': ({ task, plan: id, consul }) =>
      tasks.run(task, (signal) =>
        rehearse(
          { planned: heldPlan(id), cluster, signal, onProgress: tasks.note(task), ...(consul && { consul }) },
          twinServices,
        ),
      ),
    'cluster:history': ({ task, text }) =>
      tasks.run(task, (signal) => cluster.history(topologyOf(text), signal)),
    'cluster:import': ({ task, hosts, token }) =>
      tasks.run(task, (signal) =>
        cluster.import(
          hosts.map((host) => ({ ...hostOfInput(host), ...(token === true ? { token: 'prompt' } : {}) })),
          signal,
        ),
      ),
    'cluster:choose-archive': async () => {
      const path = await dialogs.openArchive();
      return path === null ? null : { path };
    },
    'cluster:pin': ({ task, text }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const pinned = await cluster.images.pin(topology, signal);
        const registrar = await cluster.images.pinRegistrar(topology, signal);
        return registrar === undefined ? pinned : { ...pinned, registrar: registrar.image };
      }),
    'cluster:versions': ({ task, text, thorough }) =>
      tasks.run(task, (signal) => cluster.images.versions(topologyOf(text), thorough === true, signal)),
    'cluster:fetch-image': ({ task, plan: id }) =>
      tasks.run(task, async (signal) => {
        const { topology, facts } = heldPlan(id);
        const architecture = oneOf(architecturesOf(facts));
        const target = await imageFolder(join(raftyardHome(), 'images'), topology.image);
        const onNote = tasks.note(task);
        return { path: await cluster.images.fetch(topology, { architecture, target, signal, onNote }) };
      }),
  } satisfies SomeHandlers;
}

/** Returns the change that the user has asked for. */
function changeOf({
  rotate,
  resetAcl,
  recover: gone,
  image,
  imageArchive: _sent,
  ...options
}: PlanOptionsInput): Change {
  if (image !== undefined) return { kind: 'images', options: {} };
  if (gone !== undefined)
    return { kind: 'recover', options: { gone, at: new Date().toISOString(), snapshot: options.snapshot } };
  if (resetAcl === true) return { kind: 'reset-acl' };
  return rotate === true ? { kind: 'rotate' } : { kind: 'apply', options };
}

/** Returns the architectures of the reachable hosts, in Docker's names. */
const architecturesOf = (facts: Facts): string[] => [
  ...new Set(Object.values(facts).flatMap((fact) => (fact.reachable ? [fact.os.architecture] : []))),
];

/** Returns the hosts' common architecture, since an archive has an image for only one. @throws RaftyardError image-unavailable */
function oneOf(architectures: readonly string[]): string {
  const [one, ...others] = architectures;
  if (one !== undefined && others.length === 0) return one;
  if (one === undefined)
    throw new RaftyardError('image-unavailable', msg`no host was reachable, so the architecture is unknown`);
  throw new RaftyardError(
    'image-unavailable',
    msg`the hosts have different architectures: ${architectures}`,
    {
      hint: msg`Let each host pull the image itself, or load it on them by hand.`,
    },
  );
}

const viewOf = ({
  topology,
  plan,
  checks,
  changes,
  applicable,
  lastMs,
  rehearsal,
  change,
  facts,
}: PlannedChange): Omit<PlanView, 'operation'> => ({
  plan,
  checks,
  changes,
  applicable,
  ...(lastMs === undefined ? {} : { lastMs }),
  ...(rehearsal === undefined ? {} : { rehearsal }),
  // A twin has only containers that Raftyard starts.
  rehearsable: change.kind === 'apply' && plan.steps.every(({ action }) => action.kind !== 'adopt'),
  looked: presenceOn(facts, topology.id),
});
