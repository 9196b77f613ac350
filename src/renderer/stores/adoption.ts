/** Whether the next step for the open cluster is its adoption. */
import { create } from 'zustand';
import type { HostCheck } from '../../shared/plan/checks/types.js';
import { actionsOf } from '../../shared/text/index.js';
import { useOffers } from './connection.js';
import { useDocument } from './document.js';
import { useRun } from './run.js';

/** Key of the document whose containers someone else has started. Unlike agents outside containers, a document does not mark them. */
const useForeign = create<{ readonly of: string | null }>(() => ({ of: null }));

/** Records whether the open document's agents are containers that Raftyard did not create. */
export const noteForeignContainers = (foreign = true): void =>
  useForeign.setState({ of: foreign ? useDocument.getState().key : null });

/** Returns whether the checks found containers to adopt, and none that is the cluster's own. */
export function areForeign(checks: readonly HostCheck[]): boolean {
  const containers = checks.filter(({ check }) => check === 'container');
  return (
    containers.some(({ hint = '' }) => actionsOf([hint]).includes('adoption')) &&
    containers.every(({ severity }) => severity !== 'ok')
  );
}

/** Follows checks and runs. Returns a function that unsubscribes. */
export const followAdoption = (): (() => void) =>
  useRun.subscribe(({ checks, view, summary, text }, before) => {
    const operation = view?.operation ?? 'apply';
    if (summary !== before.summary && summary?.result === 'done') {
      if (operation === 'adoption' || operation === 'apply') noteForeignContainers(false);
    }
    // The checks of an adoption leave out the old agents.
    else if (
      checks !== before.checks &&
      checks !== null &&
      operation === 'apply' &&
      text === useDocument.getState().text
    )
      noteForeignContainers(areForeign(checks));
  });

/** Returns whether an adoption is all that the cluster lacks for plans. */
export function useAdoptable(): boolean {
  const [hosts, agents] = [useOffers('hosts'), useOffers('agents')];
  const key = useDocument((state) => state.key);
  const foreign = useForeign(({ of }) => of !== null && of === key);
  return hosts && (foreign || !agents);
}
