/** The selected datacenter and the agent that is queried for it, shared by services, health, keys and lookups. */

import { create } from 'zustand';
import type { DatacenterReading } from '../../../shared/ipc/index.js';
import type { LiveState } from '../../../shared/live/index.js';
import { call } from '../../lib/ipc.js';
import { POLL_MS, useRead } from '../../lib/queries.js';
import { useDocument } from '../../stores/document.js';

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

/** Returns the agents that can be queried: those that are alive, servers first. Pure. */
export function agentsIn(liveState: LiveState): Agent[] {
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

/**
 * Returns the live state limited to the selected datacenter, with forwarded data in place of the watched data. Pure.
 * @param reading null if nothing was, or could be, read through another datacenter
 */
export function withReading(
  live: LiveState,
  datacenter: string,
  reading: DatacenterReading | null,
): LiveState {
  if (datacenter === '') return live;
  const only = {
    ...live,
    datacenters: live.datacenters.filter(({ name }) => name === datacenter),
    services: live.services.filter((service) => service.datacenter === datacenter),
  };
  if (reading === null || reading.datacenter !== datacenter) return only;
  return {
    ...only,
    services: reading.services,
    datacenters: only.datacenters.map((entry) => ({
      ...entry,
      nodes: entry.nodes.map((node) => ({
        ...node,
        nodeChecks: reading.nodeChecks.filter((found) => found.node === node.name).map(({ check }) => check),
      })),
    })),
  };
}

/** Reads another datacenter through an agent, repeatedly while the component is mounted; reads nothing while `through` is null. */
export function useReading(datacenter: string, through: string | null) {
  const { data = null, error } = useRead(
    ['datacenter', datacenter, through],
    () => call('live:read', { datacenter, through: through ?? '' }),
    { enabled: through !== null, pollMs: POLL_MS },
  );
  return { reading: data, error };
}
