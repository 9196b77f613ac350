/** Notes in a run's summary on the snapshots that it saved. */
import type { Plan, StepAction } from '../plan/types.js';
import { type Message, msg, suggest } from '../text/index.js';
import type { ApplySummary } from './types.js';

type Saving = Extract<StepAction, { kind: 'snapshot' }>;

/** @param restorable whether the datacenter is still there after the run */
function noteOf({ datacenter, source }: Saving, path: string, restorable: boolean): Message {
  if (source?.diverged === true)
    return msg`The diverged data of ${source.server.node} is saved in ${path}. Restoring it would replace the current data of ${datacenter}. To read it, apply a separate cluster with a datacenter of that name, and restore it there${suggest('snapshot-restore-other', path)}.`;
  return restorable
    ? msg`A snapshot of ${datacenter} is saved in ${path}. You can restore it at any time${suggest('snapshot-restore', path)}.`
    : msg`A snapshot of ${datacenter} is saved in ${path}. To get the data back, create ${datacenter} again${suggest('apply')}, then restore the snapshot${suggest('snapshot-restore', path)}.`;
}

/** Returns the notes on the data directories that a run has copied. */
const backupNotes = ({ steps }: Plan, paths: ReadonlyMap<string, string>): Message[] =>
  steps.flatMap(({ id, host, action }) => {
    const path = paths.get(id);
    if (action.kind !== 'data-backup' || path === undefined) return [];
    return [
      msg`The data directory of ${action.server} on ${host} is saved in ${path}. To turn it into a snapshot that you can restore, run ${`${path}.sh`} in that folder, on a computer that has Consul and runs no agent.`,
    ];
  });

/**
 * Adds to a summary where the snapshots of the run are, and how to restore them.
 * @param paths by step ID
 * @param datacenters those of the document
 */
export function withSavedSnapshots(
  summary: ApplySummary,
  plan: Plan,
  paths: ReadonlyMap<string, string>,
  datacenters: readonly { readonly name: string }[],
): ApplySummary {
  const saved = plan.steps.flatMap(({ id, action }) => {
    const path = paths.get(id);
    return action.kind === 'snapshot' && path !== undefined ? [{ action, path }] : [];
  });
  const copies = backupNotes(plan, paths);
  if (saved.length + copies.length === 0) return summary;
  const remains = ({ datacenter }: Saving): boolean =>
    plan.kind !== 'destroy' && datacenters.some(({ name }) => name === datacenter);
  return {
    ...summary,
    snapshots: saved.map(({ action: { datacenter, source }, path }) => ({
      datacenter,
      path,
      stale: source?.stale === true,
      diverged: source?.diverged === true,
    })),
    notes: [
      ...(summary.notes ?? []),
      ...saved.map(({ action, path }) => noteOf(action, path, remains(action))),
      ...copies,
    ],
  };
}
