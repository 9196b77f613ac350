/** What a capability contributes to the desired state. */

import type { ImageFamily } from '../../consul/index.js';
import type { DiscoveredByHost } from '../../desired/discovered.js';
import type { AclObjects, AgentListeners, DesiredNode } from '../../desired/types.js';
import type { Host, Node, Topology } from '../../topology/types.js';

/** A node on its host. */
export interface Placement {
  readonly topology: Topology;
  readonly node: Node;
  readonly host: Host;
  readonly family: ImageFamily;
  readonly found: DiscoveredByHost | undefined;
}

export interface NodeToken {
  /** Returns its name in the secret store. */
  nameOn(node: string): string;
  /** What revokes it when the document turns the capability off on a node that stays. */
  readonly revokedBy: 'core' | 'phase';
}

/** Tokens that users hold. The previous one stays valid during a rotation, and the capability's own steps revoke them. */
export interface OverlappingTokens {
  /** Returns the name of an owner's current token in the secret store. */
  tokenOf(owner: string): string;
  /** Returns the owner of a current or previous token; undefined for other tokens. */
  ownerOfToken(name: string): string | undefined;
  ownerOfPolicy(name: string): string | undefined;
}

export interface DesiredPart {
  /** Returns its files and settings on a node's host. */
  readonly onNode:
    | ((
        placement: Placement,
      ) => Pick<
        DesiredNode,
        | 'containerApi'
        | 'privatePorts'
        | 'labeledPorts'
        | 'publicPorts'
        | 'localAddress'
        | 'dns'
        | 'snapshots'
        | 'tunnel'
      >)
    | null;
  /** Returns the addresses on which it needs the agent to listen. */
  readonly listeners: ((placement: Placement) => AgentListeners) | null;
  /** Returns the image of its containers, if the document needs one. */
  readonly image: ((topology: Topology) => Pick<Topology, 'image' | 'pull'> | undefined) | null;
  /** Label of its containers, whose value is the cluster's ID. */
  readonly containerLabel: string | null;
  /** Meta key of the services that it registers, with a token of its own. */
  readonly serviceMeta: string | null;
  /** Returns the policies and tokens that the document needs. */
  readonly acls: ((topology: Topology) => AclObjects) | null;
  /** Its token on a node's host. Core renews it when the node moves, and revokes it when the node leaves. */
  readonly nodeToken: NodeToken | null;
  /** Prefix of its policies for single nodes. A restore does not preserve those without a token. */
  readonly nodePolicyPrefix: string | null;
  /** Names of the tokens that it issues to users. */
  readonly overlappingTokens: OverlappingTokens | null;
}
