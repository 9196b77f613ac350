/** Which traffic between a cluster's hosts is encrypted, judged by what its members report. */
import { type Message, msg } from '../text/index.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import type { LiveNode } from './types.js';

export interface Encryption {
  /** Gossip and RPC. */
  readonly consul: boolean;
  /** Calls by name between hosts. */
  readonly services: boolean;
}

type Member = Pick<LiveNode, 'name' | 'address' | 'security'>;

/** Returns whether every node of the document is a member at its address in the tunnel. */
export const isInTunnel = (topology: Topology, members: readonly Member[]): boolean =>
  Boolean(topology.tunnel) &&
  allNodes(topology).every(({ node, host }) =>
    members.some(({ name, address }) => name === node.name && address === host.advertise),
  );

/** Returns undefined for a lone host, and if no agent reports its settings. */
export function encryptionOf(topology: Topology, members: readonly Member[]): Encryption | undefined {
  if (allNodes(topology).length < 2) return undefined;
  if (isInTunnel(topology, members)) return { consul: true, services: true };
  const reported = members.flatMap(({ security }) => security ?? []);
  if (reported.length === 0) return undefined;
  return { consul: reported.every(({ gossip, tls }) => gossip && tls), services: false };
}

export function encryptionText({ consul, services }: Encryption): Message {
  if (services) return msg`The tunnel encrypts Consul’s traffic and that of the services.`;
  return consul
    ? msg`Consul’s traffic is encrypted. Raftyard does not encrypt that of the services.`
    : msg`Consul’s traffic is not fully encrypted, and Raftyard does not encrypt that of the services.`;
}
