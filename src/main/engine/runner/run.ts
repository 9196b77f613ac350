/** The runner. It is the only code that confirms, locks and records a change to a cluster, and it knows no operation by name. */

import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { refusedBy } from '../../../shared/plan/open-work/rules.js';
import { finishHint, unfinishedText } from '../../../shared/plan/open-work/text.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { labelKind } from '../../../shared/values/index.js';
import { forgetAccepted } from '../secrets/accepted.js';
import type { ClusterSession } from '../session.js';
import type { Site } from '../types.js';
import { HostLocks } from './locks.js';
import { WorkRecords } from './open-work.js';
import type { Operation } from './operation.js';
import { RunRecord } from './record.js';
import type { RunOptions } from './types.js';

/** What the runner needs of a caller's session. */
export interface RunnerSession extends Pick<ClusterSession, 'secrets'> {
  readonly caller: Pick<ClusterSession['caller'], 'confirmName'> &
    Partial<Pick<ClusterSession['caller'], 'secrets'>>;
  readonly connections: Pick<ClusterSession['connections'], 'use'>;
}

/** Asks for the name of a cluster that is labeled `production`. @throws RaftyardError cancelled; errors of the caller */
async function confirm(
  { caller }: RunnerSession,
  { name, label = '' }: Topology,
  effects: readonly Message[],
): Promise<void> {
  if (effects.length === 0 || labelKind(label) !== 'production') return;
  if ((await caller.confirmName?.(name, effects)) !== true)
    throw new RaftyardError('cancelled', msg`nothing was changed`);
}

/** Holds the connections of an operation while `work` runs. */
export const connect = <T>(
  { connections }: RunnerSession,
  topology: Topology,
  route: Operation<never, never>['route'],
  signal: AbortSignal,
  work: (context: Site['context']) => Promise<T>,
): Promise<T> =>
  connections.use(route?.from ?? topology, signal, (context) =>
    work({ ...context, signal, connector: route?.connector(context.connector) ?? context.connector }),
  );

/** Records the start, runs the operation, waits until the cluster has settled, and records the result, also that of a failure. */
async function runRecorded<Prepared, Result>(
  { caller }: RunnerSession,
  operation: Operation<Prepared, Result>,
  prepared: Prepared,
  connected: Site,
  locks: HostLocks,
): Promise<Result> {
  const entry = operation.history?.(prepared);
  const intent = operation.work?.(prepared) ?? (entry && { operation: entry.operation });
  const closes = operation.closes?.(prepared);
  const work = new WorkRecords(connected.topology, locks, intent, operation.record, closes);
  const refusing = intent && closes === undefined && refusedBy(intent, work.open);
  if (refusing) throw new RaftyardError('blocked', unfinishedText(refusing), { hint: finishHint(refusing) });
  const record = new RunRecord(connected, entry, locks, work);
  const recordFailure = (): Message | undefined => work.failure?.text;
  const site = { ...connected, history: record, open: work.open, unlocked: locks.refused, recordFailure };
  const report = (): void => {
    if (work.failure !== undefined) caller.secrets?.notice?.(work.failure.text);
  };
  const expectation = operation.settled?.(prepared, site);
  const settled =
    expectation && (await (await import('../settle/index.js')).expectSettled(site, expectation));
  let result: Result;
  try {
    if (entry?.startsLater !== true) await record.start();
    result = await operation.run(prepared, site);
  } catch (error) {
    await record.end({ result: toEnvelope(error).code === 'cancelled' ? 'cancelled' : 'failed', changed: 0 });
    report();
    throw error;
  }
  const outcome = operation.outcome?.(result, prepared) ?? { result: 'done', changed: 1 };
  const settling = outcome.result === 'done' && settled !== undefined ? settled() : undefined;
  await record.end(outcome, settling);
  if (closes === undefined) report();
  const pending = (await settling) ?? [];
  return operation.finish === undefined ? result : await operation.finish(result, pending, prepared, site);
}

/**
 * Runs an operation. Its locks are always released.
 * @throws RaftyardError cancelled, lock-held; errors of the operation
 */
export async function runOperation<Prepared, Result>(
  session: RunnerSession,
  topology: Topology,
  operation: Operation<Prepared, Result>,
  { signal, onEvent, breakLock = false }: RunOptions,
): Promise<Result> {
  const { confirmation = [], route } = operation;
  if (typeof confirmation !== 'function') await confirm(session, topology, confirmation);
  const secrets = await operation.secrets?.(session.secrets);
  if (secrets) forgetAccepted(secrets);
  signal.throwIfAborted();
  return await connect(session, topology, route, signal, async (connected) => {
    const context = { ...connected, ...(onEvent && { onEvent }) };
    const site = { topology, context, secrets };
    const locks = new HostLocks(topology, context, operation.locks, breakLock);
    try {
      await locks.takeDeclared();
      const prepared = await operation.prepare({
        ...site,
        context: { ...context, connector: locks.connector },
      });
      locks.refuseHeld();
      signal.throwIfAborted();
      if (typeof confirmation === 'function') await confirm(session, topology, confirmation(prepared));
      const early = await operation.begin?.(prepared, site);
      if (early !== undefined) return early.ended;
      await locks.take(operation.moreLocks?.(prepared) ?? []);
      return await runRecorded(session, operation, prepared, site, locks);
    } finally {
      await locks.release();
    }
  });
}
