/** Writes a reviewed plan to the KV store, unless its keys have changed since the review. */
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { changeKind, type KeyChange } from '../../../shared/live/index.js';
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { serverHostsIn } from '../../engine/agents/servers.js';
import type { Operation } from '../../engine/runner/operation.js';
import type { Keys } from './changes.js';
import type { TitledPlan } from './plan.js';
import { refuseRejected } from './rejected-names.js';
import { changesOf, countsOf } from './review.js';
import { forget, isUnfinished, remember } from './unfinished.js';

export interface KeyWrite {
  readonly keys: Keys;
  readonly plan: TitledPlan;
  /** Called once the plan is confirmed. */
  onBegin?(): void;
  /** @param some changes that Consul may have written @param done number of changes that it has confirmed so far */
  onWritten(some: readonly KeyChange[], done: number): void;
}

/** An edit of one value, whose difference the user has just read. */
const isEdit = (plan: TitledPlan): boolean => plan.operation === undefined && changesOf(plan).length === 1;

/** Describes the keys that a plan deletes, or overwrites in bulk. */
function lossesOf(plan: TitledPlan): Message[] {
  const names = (kind: string): string[] =>
    changesOf(plan).flatMap((one) => (changeKind(one) === kind ? one.key : []));
  const [deleted, changed] = [names('deleted'), isEdit(plan) ? [] : names('changed')];
  const effects: Message[] = [];
  if (deleted.length > 0) effects.push(msg`This deletes from the KV store: ${nameList(deleted)}`);
  if (changed.length > 0) effects.push(msg`This overwrites in the KV store: ${nameList(changed)}`);
  return effects;
}

/** Returns an error whose hint says how far the plan got. @param done undefined if no transaction was sent */
export function withProgress(cause: unknown, done: number | undefined, total: number): RaftyardError {
  const { code, message, host, hint } = toEnvelope(cause);
  if (done === undefined)
    return new RaftyardError(code, message, { host, cause, hint: hint ?? msg`Nothing was written.` });
  const progress = msg`Consul confirmed ${done} of ${total} changes. Compare again to see the rest.`;
  return new RaftyardError(code, message, {
    host,
    cause,
    hint: hint === undefined ? progress : msg`${progress} ${hint}`,
  });
}

/** @param onChange is called before the first transaction */
async function write({ keys, plan, onWritten }: KeyWrite, onChange: () => void): Promise<void> {
  const { operation, title, source, transactions, stored } = plan;
  refuseRejected(plan);
  // The record of an unfinished operation belongs to one cluster, so that is settled first.
  if (operation !== undefined) await keys.cluster.connections.verifyCluster(keys.topology, keys.signal);
  const resumed = operation !== undefined && isUnfinished(keys, operation);
  const total = changesOf(plan).length;
  let done = 0;
  let begun = false;
  try {
    if (total === 0) return;
    await keys.verify(plan);
    const index = [...stored.values()].reduce((most, { modifyIndex }) => Math.max(most, modifyIndex), 0);
    if (operation !== undefined && transactions.length > 1)
      await remember(keys, { title, operation, index, source });
    onChange();
    await keys.write(plan, (some, confirmed) => {
      begun = true;
      if (confirmed) done += some.length;
      onWritten(some, done);
    });
  } catch (cause) {
    throw withProgress(cause, begun ? done : undefined, total);
  } finally {
    const over = total === 0 ? plan.warnings.length === 0 : done === total;
    if (operation !== undefined && (over || !(begun || resumed))) await forget(keys, operation);
  }
}

/** It takes no lock, because every transaction checks that its keys are unchanged. That also protects a cluster that has no hosts. */
export function define(topology: Topology, request: KeyWrite): Operation<void, void> {
  const { datacenter } = request.keys;
  const { plan } = request;
  const counts = countsOf(plan);
  // ACLs protect the names of keys, so the history has only their numbers. A single edit is one transaction, and is not recorded.
  const title = msg`Change keys in ${datacenter}: ${counts.new} new, ${counts.changed} changed, ${counts.deleted} deleted`;
  return {
    confirmation: lossesOf(plan),
    prepare: async () => undefined,
    history: () =>
      isEdit(plan)
        ? undefined
        : { operation: 'keys', title, hosts: serverHostsIn(topology, datacenter), startsLater: true },
    run: (_prepared, { history }) => {
      request.onBegin?.();
      return write(request, () => history.start());
    },
  };
}
