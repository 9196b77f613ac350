/** Whether the graph's cards list what runs on their nodes. It stays on while a document is open, so that no outage changes the layout. */
import { create } from 'zustand';
import { clusterPresence } from '../../shared/live/index.js';
import { oncePer } from '../../shared/memo.js';
import type { Draft } from '../../shared/topology/index.js';
import { useDocument } from './document.js';
import { useLive } from './live.js';

const declaresServices = oncePer(({ datacenters }: Draft): boolean =>
  datacenters.some(({ nodes }) => nodes.some(({ services }) => services.length > 0)),
);

function hasWorkloads(): boolean {
  const { shown, valid } = useDocument.getState();
  const live = useLive.getState();
  return (
    declaresServices(shown.draft) ||
    live.liveState?.verdicts !== undefined ||
    live.liveState?.services.some(({ name }) => name !== 'consul') === true ||
    (valid?.topology.registerContainers !== undefined && clusterPresence(live) === 'present')
  );
}

export const useCardLists = create<boolean>(hasWorkloads);

function followWorkloads(isSameDocument = true): void {
  useCardLists.setState((isSameDocument && useCardLists.getState()) || hasWorkloads());
}

useDocument.subscribe(({ key }, before) => followWorkloads(key === before.key));
useLive.subscribe(() => followWorkloads());
