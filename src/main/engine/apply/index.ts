import PQueue from 'p-queue';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { RETRY_INTERVAL_SECONDS } from '../../../shared/consul/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { stepWith } from '../../../shared/plan/builder.js';
import { blockingIssues, isOmission } from '../../../shared/plan/index.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { CONTINUE_REPLACEMENT, UNFINISHED } from '../../../shared/plan/security/exposed-access.js';
import { runsServer } from '../../../shared/plan/server-data.js';
import { changesHost, STEP_KINDS, traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import { withSavedSnapshots } from '../../../shared/run/snapshots.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { withHosts } from '../../host/with-host.js';
import { inTime } from '../../lib/wait.js';
import { RevocationList } from '../acl/revoked.js';
import { nodeLocations } from '../agents/servers.js';
import { MAIN_PARTS } from '../capabilities.js';
import type { Baseline } from '../lineage/check.js';
import { LineageRecorder } from '../lineage/recorder.js';
import { HostLocks } from '../runner/locks.js';
import { operationOfPlan, RunRecord } from '../runner/record.js';
import { registryFor } from '../secrets/registry-login.js';
import { withApplyToken } from '../secrets/tokens.js';
import { Journal } from '../state/journal.js';
import { amendState } from '../state/state-file.js';
import type { ApplyOptions, ApplySummary, ProgressEvent, UseCaseContext } from '../types.js';
import { ApplicationRun } from './applications/run.js';
import { ArchiveSource } from './archive-source.js';
import { type ApplyClock, abortAfterGrace, type StepContext } from './context.js';
import { executeStep } from './executor.js';
import { FileBatches } from './file-batches.js';
import { currentLeader, leadersAfter } from './leaders.js';
import { rechecked } from './recheck.js';
import { runSteps, type StepOutcome } from './scheduler.js';

/** Refuses a plan with blockers or conflicts. @throws RaftyardError blocked, conflict */
function refuseBlocked(plan: Plan): void {
  const stopping = blockingIssues(plan);
  const first = stopping[0];
  if (first === undefined) return;
  const more = stopping.length - 1;
  throw new RaftyardError(
    first.severity === 'conflict' ? 'conflict' : 'blocked',
    more === 0 ? first.message : msg`${first.message} (and ${more} more)`,
    { host: first.host, hint: first.hint },
  );
}

function describeHosts(
  plan: Plan,
  outcomes: readonly StepOutcome[],
  extra: ReadonlyMap<string, Message>,
): Record<string, Message> {
  const hosts: Record<string, Message> = Object.fromEntries(extra);
  const lanes = groupBy(outcomes, ({ step }) => step.host);
  for (const host of new Set(plan.steps.map((step) => step.host))) {
    if (hosts[host] !== undefined) continue;
    const mine = lanes.get(host) ?? [];
    const failed = mine.filter((outcome) => outcome.state === 'failed');
    const cancelled = mine.filter((outcome) => outcome.state === 'cancelled');
    const done = mine.filter((outcome) => outcome.state === 'done' && changesHost(outcome.step));
    if (failed[0] !== undefined) hosts[host] = msg`failed at “${failed[0].step.title}”`;
    else if (cancelled[0] !== undefined) hosts[host] = msg`stopped before “${cancelled[0].step.title}”`;
    else if (done.length === 0) hosts[host] = msg`nothing to change`;
    else hosts[host] = done.length === 1 ? msg`1 change made` : msg`${done.length} changes made`;
  }
  return hosts;
}

function summarise(
  plan: Plan,
  outcomes: readonly StepOutcome[],
  aborted: boolean,
  locked: ReadonlyMap<string, RaftyardError>,
): ApplySummary {
  const failed = outcomes
    .filter(
      (outcome) =>
        outcome.state === 'failed' || (outcome.state === 'cancelled' && outcome.error !== undefined),
    )
    .filter((outcome) => !(aborted && outcome.state === 'cancelled'))
    .map(({ step, error }) => ({
      step: step.id,
      host: step.host,
      error: error?.toEnvelope() ?? toEnvelope(new RaftyardError('internal', msg`failed`), step.host),
    }));
  const changed = outcomes.filter((outcome) => outcome.state === 'done' && changesHost(outcome.step)).length;
  const unreachable = plan.issues.filter((issue) => issue.code === 'host-unreachable');
  const bad = failed.length > 0 || locked.size > 0 || plan.issues.some(isOmission);
  const extra = new Map<string, Message>();
  for (const issue of unreachable)
    if (issue.host !== undefined) extra.set(issue.host, msg`unreachable; nothing was changed there`);
  for (const [host, error] of locked) extra.set(host, msg`not changed: ${error.text}`);
  return {
    result: aborted ? 'cancelled' : !bad ? 'done' : changed > 0 ? 'partial' : 'failed',
    changed,
    skipped: outcomes.filter((outcome) => outcome.state === 'skipped').length,
    failed: [
      ...failed,
      ...[...locked].map(([host, error]) => ({ step: 'lock', host, error: error.toEnvelope() })),
    ],
    hosts: describeHosts(plan, outcomes, extra),
  };
}

const NOT_UP: ReadonlySet<string> = new Set(['failed', 'cancelled']);

/** Wraps `emit` to drop progress events that repeat the previous event of the same step. */
export function dropRepeatedProgress(emit: (event: ProgressEvent) => void): (event: ProgressEvent) => void {
  const last = new Map<string, string>();
  return (event) => {
    if (event.type === 'step') {
      const serialised = JSON.stringify(event);
      if (event.state === 'running' && last.get(event.step) === serialised) return;
      last.set(event.step, serialised);
    }
    emit(event);
  };
}

/** Returns the names of the hosts that a plan changes. */
const changingHosts = (plan: Plan): string[] => [
  ...new Set(plan.steps.filter(changesHost).map((step) => step.host)),
];

/** Returns the names of the hosts that a run locks: those that it changes, and then also those whose record it updates. */
export function lockedHosts(plan: Plan): string[] {
  const changing = changingHosts(plan);
  const recording = plan.steps.flatMap(({ host, action }) => (action.kind === 'record' ? [host] : []));
  return changing.length === 0 ? [] : [...new Set([...changing, ...recording])];
}

/** Returns the names of the hosts whose state file a run has removed. */
const hostsWithoutState = ({ workdir }: Topology, outcomes: readonly StepOutcome[]): ReadonlySet<string> =>
  new Set(
    outcomes.flatMap(({ step: { host, action }, state }) =>
      state === 'done' && action.kind === 'file-remove' && action.path === statePath(workdir) ? [host] : [],
    ),
  );

const hostsWithServers = ({ facts }: Baseline): string[] =>
  Object.values(facts).flatMap((found) =>
    found.reachable && found.containers.some(runsServer) ? found.host : [],
  );

/** Returns the note for a run that leaves the replacement of all secrets unfinished. */
function unfinishedReplacement({ issues }: Plan, { secrets }: ApplyOptions): Message[] {
  const knows = issues.some(({ code }) => code.startsWith('exposure-') || code === 'ssh-keys-first');
  return knows && secrets?.recordedExposure !== undefined ? [msg`${UNFINISHED} ${CONTINUE_REPLACEMENT}`] : [];
}

/** How long to wait at the end of a run for the files stored next to snapshots to be written. */
const BESIDE_MS = 15_000;

/** Returns whether a plan only brings Docker or images to hosts: the document is then not applied yet. */
function onlyPrepares({ steps }: Plan): boolean {
  const changes = steps.filter(changesHost);
  return changes.length > 0 && changes.every((step) => ['image', 'engine'].includes(traitsOf(step).changes));
}

/**
 * Applies exactly the steps of a plan. Locks every host that changes first, and writes progress and the journal during the run. A failed
 * step stops only the steps that depend on it. Returns a summary, also when cancelled.
 * @param options.locks locks that are already held; the caller releases them. See {@link applyUnderLock}.
 * @param options.baseline the lineage and revision that the run continues; without it, the run records neither
 * @throws RaftyardError blocked or conflict if the plan has such issues, before anything is changed; lock-held
 */
export async function applyPlan(
  topology: Topology,
  plan: Plan,
  context: UseCaseContext,
  options: ApplyOptions & { readonly locks?: HostLocks; readonly baseline?: Baseline | undefined } = {},
): Promise<ApplySummary> {
  refuseBlocked(plan);
  const signal = context.signal ?? new AbortController().signal;
  const cutOff = abortAfterGrace(signal);
  const journal = new Journal(context.journalDir, plan.clusterId);
  const emit = dropRepeatedProgress((event) => {
    journal.write(event);
    try {
      context.onEvent?.(event);
    } catch {
      // A failing listener must not stop the run.
    }
  });
  const places = nodeLocations(topology);
  const snapshots = new Map<string, string>();
  const applications = new ApplicationRun(options.shown ?? plan, options.continuePast);
  const clock: ApplyClock = {
    applications,
    snapshots,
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
  const nodes = new Map(places.map((place) => [place.name, place]));
  const operation = operationOfPlan(plan, options.operation);
  const record = new RunRecord(plan, { who: context.holder, image: topology.image, operation }, journal);
  const changing = changingHosts(plan);
  emit({ type: 'plan', plan: plan.id, steps: plan.steps.length });

  const archive =
    options.imageArchive === undefined ? undefined : new ArchiveSource(options.imageArchive, topology);
  const registry = registryFor(topology, context.connector);
  const locks = options.locks ?? new HostLocks(topology, context, options);
  try {
    const locked = lockedHosts(plan);
    const recorder =
      options.baseline && new LineageRecorder(topology, plan, options.baseline, context, options.secrets);
    const wanted = recorder?.hosts ?? [];
    await locks.take([...locked, ...wanted]);
    const unlocked = locks.refusedOn(wanted);
    const recording = wanted.filter((host) => !unlocked.has(host));
    const refused = locks.refusedOn(locked);
    const steps = plan.steps.filter(({ host, action }) => {
      if (!refused.has(host)) return true;
      // Snapshots are saved on this computer, and no agent is stopped before. Other hosts wait for the checks of a host that only records.
      return changing.includes(host)
        ? action.kind === 'snapshot' || action.kind === 'data-backup'
        : action.kind !== 'record';
    });
    const starting = new Map(
      plan.steps.flatMap(({ id, node, action }) =>
        node !== undefined && STEP_KINDS[action.kind].startsAgent ? [[id, node] as const] : [],
      ),
    );
    for (const step of plan.steps.filter(({ host }) => refused.has(host))) {
      const node = starting.get(step.id);
      if (node !== undefined) clock.absent.add(node);
    }
    const summary = await withHosts(
      topology.hosts,
      withApplyToken(context, options.secrets),
      async (connectionOf) => {
        await recorder?.begin(recording, connectionOf);
        const revocations =
          options.secrets &&
          new RevocationList(options.secrets, connectionOf, {
            away: (host) =>
              clock.away.has(host) || refused.has(host) || options.baseline?.facts[host]?.reachable === false,
            onNote: (note) => clock.notes?.push(note),
          });
        // Before any step, because the run may replace every server.
        if (topology.secure.acl && plan.kind === 'apply' && changing.length > 0 && options.baseline)
          await revocations?.spread(hostsWithServers(options.baseline)).catch(() => undefined);
        const batches = new FileBatches(steps);
        const outcomes = await runSteps(refused.size === 0 ? steps : dropMissing(steps), {
          signal,
          atOnce: hostsAtOnce(topology),
          emit: (event) => {
            const node = event.type === 'step' ? starting.get(event.step) : undefined;
            if (node !== undefined && event.type === 'step' && NOT_UP.has(event.state))
              clock.absent.add(node);
            if (event.type === 'step' && event.state === 'failed') applications.hasFailed = true;
            if (event.type === 'step' && event.state === 'done') record.completed(event.step);
            emit(event);
          },
          resultOf: (step) => batches.resultOf(step),
          run: async (step) => {
            await recorder?.beforeStep(step);
            const stepContext: StepContext = {
              connection: await connectionOf(step.host),
              connectionOf,
              step,
              signal,
              cutOff,
              topology,
              connector: context.connector,
              run: record.run,
              archive,
              registry,
              secrets: options.secrets,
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
              nodes,
            };
            return await executeStep(stepContext, batches);
          },
        });
        const ended = {
          ...(await rechecked(
            summarise(plan, outcomes, signal.aborted, refused),
            plan,
            options.planAgain,
            signal,
          )),
          ...applications.summary(),
          ...(clock.revokedAgain?.length ? { revokedAgain: clock.revokedAgain } : {}),
          ...(await leadersAfter(plan.steps, places, clock, async (servers) =>
            signal.aborted ? undefined : await currentLeader(servers, connectionOf),
          )),
        };
        const run = record.end(ended, options.request);
        // Do not write as root to a directory that another user could redirect.
        const changeable = plan.issues.flatMap(({ code, host }) =>
          code === 'workdir-changeable' && host !== undefined ? [host] : [],
        );
        const reached = changing.filter((host) => !refused.has(host) && !changeable.includes(host));
        const left = new Set([...refused.keys(), ...changeable, ...clock.away.keys()]);
        const failed = outcomes.flatMap(({ step, state }) => (NOT_UP.has(state) ? [step.host] : []));
        await recorder?.end(new Set([...left, ...failed]), failed.length === 0 && !signal.aborted);
        const cleared = plan.kind === 'destroy' ? hostsWithoutState(topology, outcomes) : undefined;
        // The history must not fail a run.
        const queue = new PQueue({ concurrency: hostsAtOnce(topology) });
        await Promise.allSettled([
          ...[...new Set([...reached, ...recording])].map((host) => {
            if (cleared?.has(host) === true) return undefined;
            const own = reached.includes(host) ? run : undefined;
            return queue.add(() =>
              recorder !== undefined && plan.kind === 'apply'
                ? recorder.write(host, connectionOf, own)
                : amendState(connectionOf(host), statePath(topology.workdir), own),
            );
          }),
          ...(plan.kind === 'apply' && !signal.aborted && !onlyPrepares(plan)
            ? hooks(MAIN_PARTS, 'afterApply').map((afterApply) =>
                inTime(
                  BESIDE_MS,
                  afterApply(topology, left, connectionOf, options.secrets, options.baseline?.lineage.id),
                ),
              )
            : []),
        ]);
        const failure = journal.failure?.text ?? recorder?.failure;
        const more = [
          ...(clock.notes ?? []),
          ...unfinishedReplacement(plan, options),
          ...plan.issues.flatMap(({ code, host = '', message }) =>
            code === 'resolver-kept' ? [msg`${host}: ${message}`] : [],
          ),
          ...(failure === undefined ? [] : [failure]),
        ];
        const notes = more.length === 0 ? {} : { notes: [...(ended.notes ?? []), ...more] };
        return withSavedSnapshots({ ...ended, ...notes }, plan, snapshots, topology.datacenters);
      },
    );
    emit({ type: 'summary', summary });
    return summary;
  } finally {
    await Promise.allSettled([options.locks === undefined ? locks.release() : undefined, archive?.dispose()]);
  }
}

/** Removes dependencies on steps of hosts that could not be locked, so that the remaining steps do not wait for them. */
function dropMissing(steps: readonly Plan['steps'][number][]): Plan['steps'] {
  const ids = new Set(steps.map((step) => step.id));
  return steps.map((step) => stepWith(step, { needs: step.needs.filter((id) => ids.has(id)) }));
}
