/** The selected datacenter and the agent that is queried for it, shared by services, health, keys and lookups. */

import { create } from 'zustand';
import type { LiveState } from '../../shared/live/index.js';
import { useDocument } from './document.js';

interface DatacenterStore {
  /** Empty: all datacenters, where the view supports that. */
  readonly datacenter: string;
  /** Node name; empty: a healthy server of the first datacenter. */
  readonly agent: string;
}

export const useDatacenter = create<DatacenterStore>(() => ({ datacenter: '', agent: '' }));

useDocument.subscribe((state, before) => {
  if (state.key !== before.key) useDatacenter.setState({ datacenter: '', agent: '' });
});

interface Agent {
  readonly node: string;
  readonly role: 'server' | 'client';
  readonly datacenter: string;
}

/** Returns the agents that can be queried: those that are alive, servers first. An address offers no choice. Pure. */
export function agentsIn(liveState: LiveState): Agent[] {
  if (liveState.connection !== undefined) return [];
  return liveState.datacenters.flatMap(({ name: datacenter, nodes }) =>
    nodes
      .filter((node) => node.inTopology && node.status === 'alive' && node.reachable !== false)
      .sort((a, b) => Number(a.role === 'client') - Number(b.role === 'client'))
      .map(({ name, role }) => ({ node: name, role, datacenter })),
  );
}

/** Returns the selected agent, or else the server that the first datacenter is read from; null if no agent is alive. Pure. */
export function agentOf(liveState: LiveState, chosen: string): Agent | null {
  const all = agentsIn(liveState);
  const home = liveState.datacenters[0]?.name ?? '';
  const preferred = liveState.readingFrom[home];
  return (
    all.find(({ node }) => node === chosen) ??
    all.find(({ node }) => node === preferred) ??
    all.find(({ datacenter, role }) => datacenter === home && role === 'server') ??
    all[0] ??
    null
  );
}
