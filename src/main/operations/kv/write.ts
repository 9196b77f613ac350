/** Carries out a reviewed plan, and reports the keys that others added meanwhile. */
import { RaftyardError } from '../../../shared/errors.js';
import { isFolder } from '../../../shared/live/key-paths.js';
import { visibleIn } from '../../../shared/reading.js';
import { msg, nameList } from '../../../shared/text/index.js';
import type { ClusterOperations } from '../cluster.js';
import type { Keys } from './changes.js';
import { type KeyWrite, withProgress } from './definition.js';
import type { TitledPlan } from './plan.js';
import { changesOf } from './review.js';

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

/** Writes a plan. @throws RaftyardError plan-outdated, io, cancelled; errors of {@link Keys}. The hint says how far it got. */
export async function writePlan(cluster: ClusterOperations, request: KeyWrite): Promise<void> {
  const { keys, plan } = request;
  await cluster.run('kv', keys.topology, request, { signal: keys.signal });
  const total = changesOf(plan).length;
  if (total === 0) return;
  await reportAdded(keys, plan).catch((cause: unknown) => {
    throw withProgress(cause, total, total);
  });
}
