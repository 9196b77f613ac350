import type { Topology } from '../../../shared/topology/index.js';
import { useDrawnDraft } from '../../stores/members.js';

/** Returns the datacenters that can be backed up. Those behind an address are unknown until it has answered. */
export function useDatacenterNames({ connection, datacenters }: Topology): string[] {
  const members = useDrawnDraft();
  return (connection ? members.datacenters : datacenters).map(({ name = '' }) => name);
}
