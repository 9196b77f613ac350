/** Removes members and catalog nodes over the HTTP API. */
import { z } from 'zod';
import { datacenterQuery, type OtherDatacenter } from './other-datacenter.js';
import type { Requester } from './requester.js';

export interface MembershipApi {
  /**
   * Makes this agent leave and exit; a server hands over leadership and leaves Raft first. The connection may end before the answer.
   * Needs agent:write. Source: https://developer.hashicorp.com/consul/api-docs/agent#graceful-leave-and-shutdown
   */
  leave(): Promise<void>;
  /**
   * Declares a failed member as left; the leader then removes it from Raft. Needs operator:write.
   * Source: https://developer.hashicorp.com/consul/api-docs/agent#force-leave-and-shutdown
   */
  forceLeave(member: string): Promise<void>;
  /**
   * Removes a server from Raft by its address, `ip:port`. Needs operator:write, and a leader.
   * Source: https://developer.hashicorp.com/consul/api-docs/operator/raft#delete-raft-peer
   */
  removePeer(address: string): Promise<void>;
  /** Returns the nodes in a datacenter's catalog with their ids; empty ids before 0.7.3. */
  catalogNodes(from?: OtherDatacenter): Promise<readonly CatalogNode[]>;
  /**
   * Removes a node, with its services and checks, from the catalog. An agent that still runs registers them again. Needs node:write.
   * Source: https://developer.hashicorp.com/consul/api-docs/catalog#deregister-entity
   */
  deregisterNode(node: string, from?: OtherDatacenter): Promise<void>;
  /** Returns the IDs of the Connect CA roots, by which servers verify auto-encrypt clients. Fails if Connect is off. */
  connectRoots(from?: OtherDatacenter): Promise<readonly string[]>;
}

export interface CatalogNode {
  readonly name: string;
  readonly id: string;
  /** Whether an agent has synced this entry. Agents always set the metadata key `consul-network-segment`, which is reserved for them. */
  readonly syncedByAgent: boolean;
}

const rootsAnswer = z
  .object({ Roots: z.array(z.object({ ID: z.string() })).nullish() })
  .transform(({ Roots }) => (Roots ?? []).map(({ ID }) => ID));

const nodesAnswer = z.array(
  z
    .object({
      Node: z.string(),
      ID: z.string().default(''),
      Meta: z.record(z.string(), z.string()).nullish(),
    })
    .transform(({ Node, ID, Meta }) => ({
      name: Node,
      id: ID,
      syncedByAgent: Meta?.['consul-network-segment'] !== undefined,
    })),
);

/** Returns the client's methods for members and the catalog's nodes. */
export function membershipMethods({ get, put, write }: Requester): MembershipApi {
  return {
    async leave() {
      await put('/v1/agent/leave');
    },
    async forceLeave(member) {
      await put(`/v1/agent/force-leave/${encodeURIComponent(member)}`);
    },
    async removePeer(address) {
      await write('DELETE', `/v1/operator/raft/peer?address=${encodeURIComponent(address)}`);
    },
    catalogNodes: (from) => get(nodesAnswer, `/v1/catalog/nodes${datacenterQuery(from)}`),
    connectRoots: (from) => get(rootsAnswer, `/v1/connect/ca/roots${datacenterQuery(from)}`),
    async deregisterNode(node, from) {
      await put('/v1/catalog/deregister', JSON.stringify({ Node: node, Datacenter: from?.datacenter }));
    },
  };
}
