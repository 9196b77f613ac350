/** Carries out a reviewed plan: the production guard, the check for concurrent changes, the writes and their records. */
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { changeKind, type KeyChange } from '../../../shared/live/index.js';
import { isFolder } from '../../../shared/live/key-paths.js';
import { visibleIn } from '../../../shared/reading.js';
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import type { Keys } from './changes.js';
import type { TitledPlan } from './plan.js';
import { refuseRejected } from './rejected-names.js';
import { changesOf, countsOf } from './review.js';
import { forget, isUnfinished, remember } from './unfinished.js';

/** @param some changes that Consul may have written @param done number of changes that it has confirmed so far */
type OnWritten = (some: readonly KeyChange[], done: number) => void;

/** An edit of one value, whose difference the user has just read. */
const isEdit = (plan: TitledPlan): boolean => plan.operation === undefined && changesOf(plan).length === 1;

/** Asks for the name of a production cluster before keys are deleted, or overwritten in bulk. @throws RaftyardError cancelled, usage */
export async function confirmLosses({ cluster, topology }: Keys, plan: TitledPlan): Promise<void> {
  const names = (kind: string): string[] =>
    changesOf(plan).flatMap((one) => (changeKind(one) === kind ? one.key : []));
  const [deleted, changed] = [names('deleted'), isEdit(plan) ? [] : names('changed')];
  const effects: Message[] = [];
  if (deleted.length > 0) effects.push(msg`This deletes from the KV store: ${nameList(deleted)}`);
  if (changed.length > 0) effects.push(msg`This overwrites in the KV store: ${nameList(changed)}`);
  if (effects.length > 0) await cluster.confirmProduction(topology, effects);
}

/** Records the counts in the cluster's history. ACLs protect the names of keys, so they are left out. */
function recorded(
  { cluster, topology, datacenter }: Keys,
  plan: TitledPlan,
  work: () => Promise<void>,
): Promise<void> {
  if (isEdit(plan)) return work();
  const counts = countsOf(plan);
  const title = msg`Change keys in ${datacenter}: ${counts.new} new, ${counts.changed} changed, ${counts.deleted} deleted`;
  const hosts = nodeLocations(topology).flatMap((one) =>
    one.role === 'server' && one.datacenter === datacenter ? one.host : [],
  );
  return cluster.connections.use(topology, undefined, async (context) => {
    const record = new OperationRecord(topology, context, 'keys', title);
    record.begin();
    await work().catch(async (error: unknown) => {
      await record.endOn('failed', hosts);
      throw error;
    });
    await record.endOn('done', hosts);
  });
}

/** No transaction can require that a folder has no other keys, so this looks afterwards. @throws RaftyardError plan-outdated */
async function reportAdded(keys: Keys, plan: TitledPlan): Promise<void> {
  const folders = plan.whole.filter(isFolder);
  if (folders.length === 0) return;
  const expected = new Set(plan.stored.keys());
  for (const { key, after } of changesOf(plan))
    if (after === null) expected.delete(key);
    else expected.add(key);
  const added = visibleIn(await keys.names(folders, { deep: true })).filter((key) => !expected.has(key));
  if (added.length > 0)
    throw new RaftyardError(
      'plan-outdated',
      msg`keys were added meanwhile, and were left as they are: ${nameList(added)}`,
    );
}

/** Writes a confirmed plan. @throws RaftyardError plan-outdated, io; errors of {@link Keys}. The hint says how far it got. */
export async function writePlan(keys: Keys, plan: TitledPlan, onWritten: OnWritten): Promise<void> {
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
    await recorded(keys, plan, () =>
      keys.write(plan, (some, confirmed) => {
        begun = true;
        if (confirmed) done += some.length;
        onWritten(some, done);
      }),
    );
    await reportAdded(keys, plan);
  } catch (cause) {
    const { code, message, host, hint } = toEnvelope(cause);
    const progress = begun
      ? msg`Consul confirmed ${done} of ${total} changes. Compare again to see the rest.`
      : msg`Nothing was written.`;
    throw new RaftyardError(code, message, {
      host,
      cause,
      hint: hint === undefined ? progress : begun ? msg`${progress} ${hint}` : hint,
    });
  } finally {
    const over = total === 0 ? plan.warnings.length === 0 : done === total;
    if (operation !== undefined && (over || !(begun || resumed))) await forget(keys, operation);
  }
}
