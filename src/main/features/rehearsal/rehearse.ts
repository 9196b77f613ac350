/** Rehearses a plan on a twin cluster, under read and write traffic, and interrupts it once. */

import { join } from 'node:path';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { imageFamily } from '../../../shared/consul/index.js';
import { MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { PLAN_PARTS } from '../../../shared/plan/capabilities.js';
import {
  changeCount,
  type RehearsalTopology,
  rehearsalTopology,
  unrehearsedSteps,
} from '../../../shared/plan/index.js';
import { changesHost, traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../shared/plan/types.js';
import type { Rehearsal } from '../../../shared/run/rehearsal.js';
import { english, type Message, msg, suggest } from '../../../shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { withoutTag } from '../../../shared/values/index.js';
import { clusterPrefix, Journal, type ProgressEvent } from '../../engine/index.js';
import { stopIfAborted } from '../../lib/wait.js';
import type { Change, ClusterOperations, PlannedChange } from '../../operations/cluster.js';
import * as snapshots from '../../operations/snapshot/operations.js';
import { TWINS } from '../../twin/leftovers.js';
import { type Twin, type TwinRequest, type TwinServices, withTwin } from '../../twin/twin.js';
import { leftOut } from './drill.js';
import { underTraffic } from './traffic.js';

const ID = TWINS.rehearsal.id;
const APPLY: Change = { kind: 'apply', options: {} };

export interface RehearsalRequest
  extends Pick<TwinRequest, 'consul' | 'consulImages' | 'signal' | 'onProgress'> {
  readonly planned: PlannedChange;
  /** Operations on the real cluster; used only to read its snapshots. */
  readonly cluster: ClusterOperations;
}

const titlesOf = (steps: readonly Step[]): Message[] => [
  ...new Map(steps.map(({ title }) => [english(title), title])).values(),
];

/** Moves a document to the twin's hosts, which take the names of the real ones. */
function moved(topology: Topology, twin: Twin): Topology {
  const hosts = twin.topology.hosts.map((host, index) => ({
    ...host,
    name: topology.hosts[index]?.name ?? host.name,
  }));
  // Validate it like any document, since parts of it come from hosts.
  const read = readTopology(
    serialiseTopology({
      ...hooks(PLAN_PARTS, 'onTwinHosts').reduce((document, adapt) => adapt(document), topology),
      id: ID,
      // The twin runs no applications.
      expect: [],
      image: twin.imageFor(topology.image),
      firewall: 'open',
      hosts,
    }),
  );
  if (read.topology !== undefined) return read.topology;
  throw new RaftyardError('blocked', msg`the twin has no valid document`, {
    hint: read.findings.find(({ severity }) => severity === 'error')?.message,
  });
}

/** Returns the images that the twin cluster lacks. @throws RaftyardError blocked if the plan changes one of them */
function standIns(images: readonly string[], twin: Twin): readonly Message[] {
  const lacking = images.filter(
    (image) => imageFamily(twin.imageFor(image)).version !== imageFamily(image).version,
  );
  if (lacking.length > 0 && new Set(images.map((image) => imageFamily(image).version)).size > 1)
    throw new RaftyardError(
      'blocked',
      msg`rehearsing an upgrade requires both versions, and this computer cannot get ${lacking}`,
      {
        hint: msg`Select both versions as binaries or image archives${suggest('rehearsal-consul')}.`,
      },
    );
  const [first = '', second] = images.map(twin.imageFor);
  if (first === second) return [msg`the image change: the twin ran ${first} before and after`];
  return lacking.map(
    (image) => msg`${image}, which this computer cannot get: the twin ran ${twin.imageFor(image)}`,
  );
}

/** Restores the latest snapshot into the twin cluster. @returns the limitations of its data */
async function restoreLatest(
  twin: Twin,
  before: Topology,
  datacenter: string,
  { cluster, planned, signal, onProgress }: RehearsalRequest,
): Promise<readonly Message[]> {
  const latest = (await snapshots.find(cluster, planned.topology, signal)).snapshots.find(
    (one) => one.datacenter === datacenter,
  );
  if (latest === undefined) return [msg`the cluster’s data: there is no snapshot`];
  return await snapshots.open(
    cluster,
    latest.host === undefined ? latest.path : latest.name,
    planned.topology,
    signal,
    async (archive) => {
      const restore = await snapshots
        .planRestore(twin.operations, before, archive, datacenter, signal)
        .catch((error: unknown) => {
          if (toEnvelope(error).code === 'blocked') return toEnvelope(error);
          throw error;
        });
      if ('code' in restore) return [msg`the cluster’s data: ${restore.message}`];
      await twin.operations.run(
        'snapshot-restore',
        before,
        {
          agreed: restore,
          skipWait: true,
          onPart: (title) => onProgress({ title }),
          before: join(twin.folder, 'before.snap'),
        },
        { signal },
      );
      return [
        msg`data that is newer than the snapshot of ${latest.takenAt}`,
        ...leftOut({ ...restore.content, services: {} }),
      ];
    },
  );
}

/**
 * Applies a plan, and simulates a kill when its middle step starts: all connections are cut, nothing is undone, and the locks stay. A
 * second run then resumes.
 */
async function cutAndContinued(
  twin: Twin,
  after: Topology,
  change: Change,
  plan: Plan,
  { signal, onProgress }: RehearsalRequest,
): Promise<Pick<Rehearsal, 'cutIn' | 'failure' | 'ms'>> {
  const changing = plan.steps.filter(changesHost);
  const agents = changing.filter((step) => traitsOf(step).changes === 'container');
  const steps = agents.length > 0 ? agents : changing;
  const cut = new AbortController();
  const first = { operations: await twin.connect(), signal: AbortSignal.any([signal, cut.signal]), change };
  const begun = new Set<Step>();
  let cutIn: Message | null = null;
  const onEvent = (event: ProgressEvent): void => {
    if (event.type !== 'step' || event.state !== 'running') return;
    onProgress({ title: event.title });
    const step = steps.find(({ id }) => id === event.step);
    if (step === undefined || cutIn !== null || begun.add(step).size <= steps.length / 2) return;
    cutIn = step.title;
    void first.operations.connections.close();
    cut.abort();
  };
  const began = performance.now();
  const failure = await twin
    .apply(after, { ...first, onEvent })
    .finally(() => first.operations.connections.close())
    .catch((error: unknown) =>
      cut.signal.aborted ? twin.apply(after, { change, onEvent }) : Promise.reject(error),
    )
    .then(
      () => null,
      (error: unknown) => msg`${toEnvelope(error).message}`,
    );
  stopIfAborted({ signal });
  return { cutIn, failure, ms: Math.round(performance.now() - began) };
}

async function onTwin(
  twin: Twin,
  rehearsal: RehearsalTopology,
  images: readonly string[],
  request: RehearsalRequest,
): Promise<Rehearsal> {
  const { planned, signal, onProgress } = request;
  const { operations } = twin;
  const limits = [...rehearsal.limits, ...standIns(images, twin)];
  const after = moved(rehearsal.after, twin);
  const before = rehearsal.before && moved(rehearsal.before, twin);
  if (before !== null) {
    onProgress({ title: msg`Creating the cluster` });
    await twin.apply(before);
    // Do not restore into an image from another repository: a snapshot contains all keys and tokens, and a rehearsed document may be
    // untrusted.
    if (new Set(images.map(withoutTag)).size > 1)
      limits.push(msg`the cluster’s data, which is not given to an image from another repository`);
    else limits.push(...(await restoreLatest(twin, before, rehearsal.datacenter, request)));
  }
  const change: Change =
    planned.change.kind === 'apply'
      ? {
          kind: 'apply',
          options: { keepData: planned.change.options.keepData, minQuorum: planned.change.options.minQuorum },
        }
      : planned.change;
  const { plan, applicable } = await operations.plan(after, change, { signal });
  if (applicable && changeCount(plan) === 0)
    throw new RaftyardError('blocked', msg`none of this plan’s changes apply to a twin`);
  const hosts = after.hosts.map(({ name }) => name);
  const [missing, extra] = [
    titlesOf(unrehearsedSteps(planned.plan, plan, hosts)),
    titlesOf(unrehearsedSteps(plan, planned.plan, hosts)),
  ];
  if (missing.length > 0) limits.push(msg`these plan steps: ${missing}`);
  if (extra.length > 0) limits.push(msg`the plan without these steps, which only the twin needed: ${extra}`);
  const run = () => cutAndContinued(twin, after, change, plan, request);
  const name = `${clusterPrefix(ID)}${MANAGEMENT_TOKEN}`;
  const token = async (): Promise<string | null> => (await twin.secrets.read(name))[name] ?? null;
  const [ran, traffic] =
    before === null
      ? [await run(), null]
      : await operations.connections.use(after, signal, (context) =>
          underTraffic(after, context, token, run),
        );
  const left = titlesOf((await operations.plan(after, APPLY, { signal })).plan.steps.filter(changesHost));
  const good = ran.failure === null && left.length === 0 && (traffic === null || traffic.lost === 0);
  return { at: new Date().toISOString(), plan: planned.plan.id, good, ...ran, traffic, left, limits };
}

/**
 * Rehearses a plan on practice hosts, which are removed afterwards with all their data, and stores the report in the cluster's journal.
 * Changes nothing on the real hosts.
 * @throws RaftyardError blocked if there is nothing to rehearse, or no twin cluster can be built; lock-held, cancelled, and errors of the
 * practice range
 */
export async function rehearse(request: RehearsalRequest, services: TwinServices): Promise<Rehearsal> {
  const { topology, facts, plan, applicable, changes, change } = request.planned;
  if (!applicable || changes === 0 || change.kind !== 'apply')
    throw new RaftyardError('blocked', msg`rehearsal requires an apply plan with changes and no blockers`);
  const rehearsal = rehearsalTopology(topology, facts, plan);
  const { before, after, datacenter } = rehearsal;
  const images = [...new Set([(before ?? after).image, after.image])];
  const report = await withTwin(
    { ...request, ...TWINS.rehearsal, cluster: after, datacenter, hosts: after.hosts.length, images },
    services,
    (twin) => onTwin(twin, rehearsal, images, request),
  );
  new Journal(request.cluster.connections.journalDir, topology.id).rehearsed(report);
  return report;
}
