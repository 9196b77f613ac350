/** The version of the document that later edits are compared with: as it was opened, applied, or found to need no changes. */
import { create } from 'zustand';
import { isConverged } from '../../shared/plan/index.js';
import { readTopology, type Topology } from '../../shared/topology/index.js';
import { useDocument } from './document.js';
import { useRun } from './run.js';

export const useApplied = create<{ readonly topology: Topology | undefined }>(() => ({
  topology: undefined,
}));

/** Follows opened documents, plans and runs. Returns a function that unsubscribes. */
export function followApplied(): () => void {
  const subscriptions = [
    useDocument.subscribe(({ key, model }, before) => {
      if (key !== before.key) useApplied.setState({ topology: model.topology });
    }),
    useRun.subscribe(({ view, summary, text }, before) => {
      // A plan that is limited to some hosts says nothing about the others.
      if (view === null || text === null || view.plan.issues.some(({ code }) => code === 'limited')) return;
      const applied =
        summary !== before.summary &&
        summary?.result === 'done' &&
        (view.operation === 'apply' || view.operation === 'upgrade');
      const upToDate = view !== before.view && view.operation === 'apply' && isConverged(view.plan);
      if (!applied && !upToDate) return;
      const open = useDocument.getState();
      const { topology } = text === open.text ? open.model : readTopology(text);
      // The run may have begun before another document was opened.
      if (topology?.id === open.shown.value['id']) useApplied.setState({ topology });
    }),
  ];
  return () => {
    for (const stop of subscriptions) stop();
  };
}
