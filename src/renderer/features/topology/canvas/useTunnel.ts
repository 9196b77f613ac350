import { isInTunnel } from '../../../../shared/live/encryption.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { useDocument } from '../../../stores/document.js';
import { useLive } from '../../../stores/live.js';

/** Returns whether the links run through the tunnel: as drawn before a deployment, and afterwards only once every agent has moved into it. */
export function useTunnel(): boolean {
  const topology = useDocument(({ shown }) => shown.topology);
  return useLive(({ liveState }) => {
    if (!topology?.tunnel) return false;
    const members = liveState?.datacenters.flatMap(({ nodes }) => nodes) ?? [];
    return members.length === 0 || isInTunnel(allNodes(topology), members);
  });
}
