/** The version of the document that later edits are compared with: as it was opened, applied, or found to need no changes. */
import { create } from 'zustand';
import type { LastVisit } from '../../shared/ipc/last-visit.js';
import { isConverged } from '../../shared/plan/index.js';
import type { PlannedOperation } from '../../shared/plan/operation.js';
import { readTopology, type Topology } from '../../shared/topology/index.js';
import { deployedDigest } from '../lib/pending-changes.js';
import { onNewClusterId, openClusterId } from './cluster-id.js';
import { useDocument } from './document.js';
import { useRun } from './run.js';

type AppliedVersion = NonNullable<LastVisit['applied']>;

interface Applied {
  readonly topology: Topology | undefined;
  /** When `topology` was set, ISO 8601. */
  readonly at: string;
  /** The version that the cluster has if the document was opened with unapplied edits. */
  readonly earlier: AppliedVersion | undefined;
}

export const useApplied = create<Applied>(() => ({ topology: undefined, at: '', earlier: undefined }));

/** Operations whose plan applies the whole document. */
const APPLYING: ReadonlySet<PlannedOperation> = new Set([
  'apply',
  'upgrade',
  'key-rotation',
  'token-reset',
  'ca-replacement',
  'secret-replacement',
  'adoption',
  'adoption-undo',
]);

/** Sets the version that the cluster has. */
export const setApplied = (topology: Topology | undefined): void =>
  useApplied.setState({ topology, at: new Date().toISOString(), earlier: undefined });

/** Returns the version that the cluster has, to be stored with the visit. */
export function appliedVersion(): AppliedVersion | undefined {
  const { topology, at, earlier } = useApplied.getState();
  return earlier ?? (topology && { digest: deployedDigest(topology), at });
}

/**
 * Compares the document that was just opened with the version that its cluster had at the last visit.
 * @param appliedAt time of the last apply from this computer; a later one, by the command line, replaces that version
 */
export function restoreApplied(stored: AppliedVersion | undefined, appliedAt = ''): void {
  if (stored === undefined || appliedAt > stored.at) return;
  if (stored.digest !== appliedVersion()?.digest) useApplied.setState({ earlier: stored });
}

/** Follows opened documents, plans and runs. Returns a function that unsubscribes. */
export function followApplied(): () => void {
  const subscriptions = [
    useDocument.subscribe(({ key, model, valid }, before) => {
      if (key !== before.key) setApplied(model.topology);
      // An import describes what already runs, so it is no pending change.
      else if (before.valid?.topology.connection !== undefined && valid?.topology.connection === undefined)
        setApplied(valid?.topology);
    }),
    onNewClusterId(() => setApplied(useDocument.getState().model.topology)),
    useRun.subscribe(({ view, summary, text }, before) => {
      // A plan that is limited to some hosts says nothing about the others.
      if (view === null || text === null || view.plan.issues.some(({ code }) => code === 'limited')) return;
      const applied =
        summary !== before.summary && summary?.result === 'done' && APPLYING.has(view.operation);
      const upToDate = view !== before.view && view.operation === 'apply' && isConverged(view.plan);
      // The run may have begun before another document was opened.
      if ((!applied && !upToDate) || view.plan.clusterId !== openClusterId()) return;
      const open = useDocument.getState();
      setApplied((text === open.text ? open.model : readTopology(text)).topology);
    }),
  ];
  return () => {
    for (const stop of subscriptions) stop();
  };
}
