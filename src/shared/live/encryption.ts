/** Which traffic between a cluster's hosts is encrypted, judged by what its members report. */
import { firstOf, type Message, msg } from '../text/index.js';
import type { LiveNode, LiveService } from './types.js';

export interface Encryption {
  /** Gossip and RPC. */
  readonly consul: boolean;
  /** Calls by name between hosts. */
  readonly services: boolean;
  /** The services whose names lead past the tunnel; absent if there are none. */
  readonly outside?: readonly string[];
}

type Member = Pick<LiveNode, 'name' | 'address' | 'security'>;

/** A node of the document. */
interface Placed {
  readonly node: { readonly name: string };
  readonly host: { readonly advertise: string };
}

/** Returns whether every node of a document with a tunnel is a member at its address there. */
export const isInTunnel = (nodes: readonly Placed[], members: readonly Member[]): boolean =>
  nodes.every(({ node, host }) =>
    members.some(({ name, address }) => name === node.name && address === host.advertise),
  );

/** Returns undefined for a lone host, and if no agent reports its settings. */
export function encryptionOf(
  nodes: readonly Placed[],
  members: readonly Member[],
  services: readonly LiveService[],
  hasTunnel: boolean,
): Encryption | undefined {
  if (nodes.length < 2) return undefined;
  if (hasTunnel && isInTunnel(nodes, members)) {
    const inside = new Set(['', ...nodes.map(({ host }) => host.advertise)]);
    const bypassing = services.filter(({ instances }) =>
      instances.some(({ address }) => !inside.has(address)),
    );
    const outside = [...new Set(bypassing.map(({ name }) => name))];
    return outside.length === 0
      ? { consul: true, services: true }
      : { consul: true, services: false, outside };
  }
  const reported = members.flatMap(({ security }) => security ?? []);
  if (reported.length === 0) return undefined;
  return { consul: reported.every(({ gossip, tls }) => gossip && tls), services: false };
}

export function encryptionText({ consul, services, outside }: Encryption): Message {
  if (outside !== undefined)
    return msg`The tunnel encrypts Consul’s traffic and that of the services, except those with an address outside it: ${firstOf(outside)}.`;
  if (services) return msg`The tunnel encrypts Consul’s traffic and that of the services.`;
  return consul
    ? msg`Consul’s traffic is encrypted. Raftyard does not encrypt that of the services.`
    : msg`Consul’s traffic is not fully encrypted, and Raftyard does not encrypt that of the services.`;
}
