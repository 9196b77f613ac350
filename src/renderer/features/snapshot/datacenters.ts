import type { Topology } from '../../../shared/topology/index.js';
import { useDrawnDraft } from '../../stores/members.js';

/** Returns the datacenters that can be backed up. Those behind an address are unknown until it has answered. */
export function useDatacenterNames({ datacenters }: Topology): string[] {
  const members = useDrawnDraft();
  return (datacenters.length === 0 ? members.datacenters : datacenters).map(({ name = '' }) => name);
}
