/** Runs the steps of a plan. The runner has already locked the hosts, and it records the run. */

import { hooks } from '../../../shared/capabilities/contract/index.js';
import { RETRY_INTERVAL_SECONDS } from '../../../shared/consul/index.js';
import type { RaftyardError } from '../../../shared/errors.js';
import { stepWith } from '../../../shared/plan/builder.js';
import { isOfServerMove, lateNodesIn } from '../../../shared/plan/cluster/tunnel-moves.js';
import { repeating } from '../../../shared/plan/issue-text.js';
import { completedBy, isCritical } from '../../../shared/plan/open-work/rules.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { runsServer } from '../../../shared/plan/server-data.js';
import { changesHost, STEP_KINDS } from '../../../shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../shared/plan/types.js';
import { progressAfter } from '../../../shared/run/history.js';
import { withSavedSnapshots } from '../../../shared/run/snapshots.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { withHosts } from '../../host/with-host.js';
import { allInOrder } from '../../lib/concurrent.js';
import { RevocationList } from '../acl/revoked.js';
import type { NodeLocation } from '../agents/servers.js';
import { nodeLocations } from '../agents/servers.js';
import { MAIN_PARTS } from '../capabilities.js';
import type { Baseline } from '../lineage/check.js';
import { registryFor } from '../secrets/registry-login.js';
import { withApplyToken } from '../secrets/tokens.js';
import type { ApplyOptions, ApplySummary, RunHistory, UseCaseContext } from '../types.js';
import { persistAnonymousToken } from './anonymous-token.js';
import { ArchiveSource } from './archive-source.js';
import { type ApplyClock, abortAfterGrace, type StepContext, type StepHandlers } from './context.js';
import { ApplicationRun } from './continuity/run.js';
import { eventWriter } from './events.js';
import { executeStep } from './executor.js';
import { FileBatches } from './file-batches.js';
import { gatedRestarts, refuseFullDisk } from './full-disk.js';
import { currentLeader, leadersAfter } from './leaders.js';
import { rechecked } from './recheck.js';
import { type ContinuedLineage, changingHosts, lockedHosts, NOT_UP, storeRun } from './run-end.js';
import { runSteps } from './scheduler.js';
import { restoreOldFiles } from './steps/replace-undo.js';
import { summarise } from './summary.js';
import { withWayBack } from './way-back.js';

interface PlanRunOptions extends ApplyOptions {
  readonly history: RunHistory;
  /** The hosts that could not be locked, each with the reason. */
  readonly unlocked: ReadonlyMap<string, RaftyardError>;
  /** Without it, the run records neither a lineage nor a revision. */
  readonly lineage?: ContinuedLineage | undefined;
  /** The handlers of the operation's own steps. */
  readonly steps?: Partial<StepHandlers> | undefined;
}

const hostsWithServers = ({ facts }: Baseline): string[] =>
  Object.values(facts).flatMap((found) =>
    found.reachable && found.containers.some(runsServer) ? found.host : [],
  );

/** Returns the document's nodes. A server that gets another address is also known by its former one, until its turn. */
function placesOf(topology: Topology, { steps }: Plan): readonly NodeLocation[] {
  const former = new Map(
    steps.flatMap(({ node, action }) =>
      action.kind === 'container-replace' ? [[node, action.from] as const] : [],
    ),
  );
  return nodeLocations(topology).map((place) => ({
    ...place,
    ...defined({ formerAddress: former.get(place.name) }),
  }));
}

/** Returns the nodes that a step must reckon with. A server that starts only after another has moved is no member during that move. */
function membersDuring(
  places: readonly NodeLocation[],
  { steps }: Plan,
): (step: Step) => ReadonlyMap<string, NodeLocation> {
  const late = lateNodesIn(steps);
  const all = new Map(places.map((place) => [place.name, place]));
  const present = new Map([...all].filter(([name]) => !late.includes(name)));
  const isOfMove = isOfServerMove(steps);
  return (step) => (isOfMove(step) ? present : all);
}

/** Returns the state that the steps of a run share. */
function initialState(topology: Topology, plan: Plan, applications: ApplicationRun): ApplyClock {
  return {
    applications,
    snapshots: new Map(),
    notes: [],
    revokedAgain: [],
    connectRotated: new Set(),
    absent: new Set(),
    clients: new Set(
      plan.steps.flatMap(({ node, action }) =>
        node !== undefined && action.kind === 'container-replace' && action.promoted === true ? [node] : [],
      ),
    ),
    away: new Map(
      plan.issues.flatMap(({ code, host, message }) =>
        code === 'host-unreachable' && host !== undefined ? [[host, message] as const] : [],
      ),
    ),
    firstCreate: new Map(),
    quorum: new Map(),
    former: new Map(),
    restartQueues: new Map(),
    aroundRestart: hooks(MAIN_PARTS, 'aroundRestart'),
    retryIntervalMs: RETRY_INTERVAL_SECONDS[topology.bootstrap] * 1_000,
  };
}

/** Returns the steps that can run although some hosts could not be locked. The remaining steps do not wait for the others. */
function stepsWithout(plan: Plan, refused: ReadonlyMap<string, unknown>): Plan['steps'] {
  if (refused.size === 0) return plan.steps;
  const changing = changingHosts(plan);
  const steps = plan.steps.filter(({ host, action }) => {
    if (!refused.has(host)) return true;
    // Snapshots are saved on this computer, and no agent is stopped before. Other hosts wait for the checks of a host that only records.
    return changing.includes(host)
      ? action.kind === 'snapshot' || action.kind === 'data-backup'
      : action.kind !== 'record';
  });
  const ids = new Set(steps.map((step) => step.id));
  return steps.map((step) => stepWith(step, { needs: step.needs.filter((id) => ids.has(id)) }));
}

/**
 * Applies exactly the steps of a plan, and writes its progress to the journal. A failed step stops only the steps that depend on it.
 * Returns a summary, also when the run is cancelled.
 */
export async function applyPlan(
  topology: Topology,
  plan: Plan,
  context: UseCaseContext,
  options: PlanRunOptions,
): Promise<ApplySummary> {
  const { history, unlocked, lineage, secrets, imageArchive } = options;
  const signal = context.signal ?? new AbortController().signal;
  const cutOff = abortAfterGrace(signal);
  const emit = eventWriter(history.journal, context);
  const places = placesOf(topology, plan);
  const nodesOf = membersDuring(places, plan);
  const restarts = gatedRestarts(plan);
  const applications = new ApplicationRun(options.shown ?? plan, options.continuePast);
  const clock = initialState(topology, plan, applications);
  const registry = registryFor(topology, context.connector);
  const locked = lockedHosts(plan);
  const refused = new Map([...unlocked].filter(([host]) => locked.includes(host)));
  const recording = lineage?.recorder.hosts.filter((host) => !unlocked.has(host)) ?? [];
  const steps = stepsWithout(plan, refused);
  const starting = new Map(
    plan.steps.flatMap(({ id, node, action }) =>
      node !== undefined && STEP_KINDS[action.kind].startsAgent ? [[id, node] as const] : [],
    ),
  );
  const noteAbsent = (step: string): void => {
    const node = starting.get(step);
    if (node !== undefined) clock.absent.add(node);
  };
  for (const { id, host } of plan.steps) if (refused.has(host)) noteAbsent(id);
  const done = new Set<string>();
  const connecting = withApplyToken(context, secrets);
  emit({ type: 'plan', plan: plan.id, steps: plan.steps.length });

  const archive = imageArchive === undefined ? undefined : new ArchiveSource(imageArchive, topology);
  return await withHosts(topology.hosts, connecting, async (connectionOf) => {
    await allInOrder([history.start(), Promise.resolve(lineage?.recorder.begin(recording, connectionOf))]);
    const revocations =
      secrets &&
      new RevocationList(secrets, connectionOf, {
        away: (host) =>
          clock.away.has(host) || refused.has(host) || lineage?.baseline.facts[host]?.reachable === false,
        onNote: (note) => clock.notes?.push(note),
      });
    // The list is copied before any step, because the run may replace every server.
    if (topology.secure.acl && plan.kind === 'apply' && locked.length > 0 && lineage)
      await revocations?.spread(hostsWithServers(lineage.baseline)).catch(() => undefined);
    const batches = new FileBatches(steps);
    let mayHaveChanged = false;
    const outcomes = await runSteps(steps, {
      signal,
      atOnce: hostsAtOnce(topology),
      emit: (event) => {
        if (event.type === 'step' && NOT_UP.has(event.state)) noteAbsent(event.step);
        if (event.type === 'step' && event.state === 'failed') applications.hasFailed = true;
        if (event.type === 'step' && event.state === 'done')
          history.update(progressAfter(plan, done.add(event.step)));
        emit(event);
      },
      resultOf: (step) => batches.resultOf(step),
      run: async (step) => {
        await lineage?.recorder.beforeStep(step);
        const stepContext: StepContext = {
          connection: await connectionOf(step.host),
          connectionOf,
          step,
          signal,
          cutOff,
          topology,
          connector: context.connector,
          run: history.run,
          archive,
          registry,
          secrets,
          revocations,
          progress: (fraction, message) =>
            emit({
              type: 'step',
              step: step.id,
              host: step.host,
              title: step.title,
              state: 'running',
              ...(fraction === undefined ? {} : { progress: Math.min(1, fraction) }),
              ...(message === undefined ? {} : { message }),
            }),
          output: (text) => emit({ type: 'output', step: step.id, host: step.host, text }),
          apply: clock,
          nodes: nodesOf(step),
        };
        const restart = restarts.get(step.id);
        if (restart !== undefined)
          await refuseFullDisk(
            stepContext.connection,
            stepContext.nodes.get(restart.node ?? ''),
            restart,
          ).catch((error: unknown) => restoreOldFiles(stepContext, error));
        mayHaveChanged ||= changesHost(step);
        const result = await executeStep(stepContext, batches, options.steps).catch((error: unknown) => {
          throw withWayBack(plan, step, error);
        });
        if (result === 'done') applications.stepDone(step);
        const completed = completedBy(step);
        if (completed !== undefined) await history.complete(completed);
        return result;
      },
    });
    const summary = summarise(plan, outcomes, signal.aborted, refused);
    // A step that has failed may be half done. That counts as a change where data or secrets depend on it.
    const isInDoubt = mayHaveChanged && (signal.aborted || isCritical(history.run.operation ?? plan.kind));
    if (summary.changed === 0 && !isInDoubt) history.unchanged();
    // This is not a step: it changes no state of the cluster, and an empty plan needs it too.
    if (plan.kind === 'apply' && !signal.aborted) {
      const running = new Set([
        ...(lineage ? hostsWithServers(lineage.baseline) : []),
        ...steps.flatMap(({ id, host }) => (starting.has(id) ? host : [])),
      ]);
      const up = places.filter(({ name, host }) => running.has(host) && !clock.absent.has(name));
      const notes = await persistAnonymousToken({ topology, secrets, connectionOf, signal }, up);
      // After a failure, the next apply is due anyway.
      if (summary.result === 'done') clock.notes?.push(...notes);
    }
    const ended = {
      ...(await rechecked(summary, plan, options.planAgain, signal)),
      ...applications.summary(),
      ...(clock.revokedAgain?.length ? { revokedAgain: clock.revokedAgain } : {}),
      ...(await leadersAfter(plan.steps, places, clock, async (servers) =>
        signal.aborted ? undefined : await currentLeader(servers, connectionOf),
      )),
    };
    const hosts = { recording, refused: [...refused.keys()], away: [...clock.away.keys()] };
    // The record is stored after a cancellation too, so its connections do not use the run's signal.
    history.storeWith((run) =>
      withHosts(topology.hosts, { connector: connecting.connector }, (connectionTo) =>
        storeRun(
          { topology, plan, outcomes, aborted: signal.aborted, secrets, lineage, ...hosts },
          run,
          connectionTo,
        ),
      ),
    );
    const more = [
      ...(clock.notes ?? []),
      ...plan.issues.flatMap(({ code, host = '', message, hint = '' }) =>
        ['engine-restart-deferred', 'resolver-kept', 'private-kept'].includes(code)
          ? [repeating(code, msg`${host}: ${msg`${message}. ${hint}`}`)]
          : [],
      ),
      ...plan.issues.flatMap(({ code, message, hint = '' }) =>
        ['dns-opt-in', 'data-lost', 'not-restored'].includes(code) && ended.result === 'done'
          ? [repeating(code, msg`${message}. ${hint}`)]
          : [],
      ),
    ];
    const notes = more.length === 0 ? {} : { notes: [...(ended.notes ?? []), ...more] };
    return withSavedSnapshots(
      { ...ended, ...notes },
      plan,
      clock.snapshots ?? new Map(),
      topology.datacenters,
    );
  }).finally(() => archive?.dispose().catch(() => undefined));
}
