/** Changes of address in a plan's steps. */

export interface AddressChange {
  /** The host's key in the document. */
  readonly key: 'advertise' | 'advertiseWan';
  readonly from: string;
  readonly to: string;
}

/** The way from one host to the agent on another, at the address that this agent has after the plan. */
export interface AgentPath {
  readonly from: string;
  readonly host: string;
  readonly address: string;
  /** The port of the gossip pool that the two share. */
  readonly gossip: 8301 | 8302;
  readonly server: boolean;
}

/** Addresses and networks that a firewall or guard admits while the plan runs, but not at its end, unless `kept` includes them. */
export interface ClosedSources {
  readonly host: string;
  readonly closed: readonly string[];
  readonly kept: readonly string[];
}

/** Tests a node's new addresses while all agents still have their old ones. */
export interface AddressCheckAction {
  readonly kind: 'address-check';
  readonly addresses: readonly string[];
  readonly paths: readonly AgentPath[];
  readonly closing: readonly ClosedSources[];
}
