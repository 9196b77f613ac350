/** Facts, steps and issue codes of `api: containers` and `privatePorts`. */

import type { Bridge } from '../../desired/discovered.js';
import type { LabeledPort, LabeledRules } from '../../desired/labeled-ports.js';
import type { GuardSettings, PrivateRules } from '../../desired/types.js';
import type { Message } from '../../text/index.js';

/** Collected if the document has `api: containers`, `privatePorts` or a registrar, or if the host is behind NAT or still has files of the guard. */
export interface ContainerApiFacts {
  /** Absent if Docker has no default bridge with an IPv4 address. */
  readonly bridge?: Bridge;
  /** firewalld accepts all traffic from that bridge. */
  readonly bridgeTrusted: boolean;
  /** `set`: the API's rules are in force. `impossible`: neither nft nor iptables works on the host. */
  readonly guard: 'set' | 'missing' | 'impossible';
  /** The service that watches the rules is running. */
  readonly watched: boolean;
  /** Present if a reload of the host's firewall flushes the rules. `held`: the service can keep a copy that stays. */
  readonly atReload?: 'held' | 'lost';
  /** The beginnings of the IDs of destroyed clusters whose services still run the script; absent if there are none. */
  readonly leftovers?: readonly string[];
  /** Present if the document or the host's script has private or labeled ports. */
  readonly private?: PrivatePortFacts;
  /** Present if the document has a registrar, or the host's script closes labeled ports. */
  readonly labeled?: LabeledPortFacts;
  /** Present if the host keeps an address local, or should. */
  readonly local?: LocalAddressFacts;
}

export interface LocalAddressFacts {
  /** What the host's script has; absent if it keeps no address local. */
  readonly installed?: { readonly addresses: readonly string[]; readonly api: boolean };
  /** The routes of that script exist. */
  readonly isSet: boolean;
  /** The advertise address, if it needs a route. */
  readonly wanted?: string;
  /** The same for the address that the agent advertises until it moves. */
  readonly former?: string;
}

export interface LabeledPortFacts {
  /** What the host's script has; absent if it closes no labeled ports. */
  readonly installed?: LabeledRules & { readonly api: boolean };
  /** The rules of that script are in force, and the service has started with it. */
  readonly isSet: boolean;
  /** The ports that the registrar last named to the guard, such as `5432/tcp`; absent if they could not be read. */
  readonly named?: readonly string[];
  /** The labeled containers that publish ports, also stopped ones; absent if they could not be read. */
  readonly published?: readonly LabeledContainer[];
  /** The ports that are labeled only with the other value of `variables`, which the host's registrar may have; absent if there are none. */
  readonly otherwise?: readonly LabeledContainer[];
  /** The labeled containers with a public address that the guard does not close yet, also without ports; absent if there are none. */
  readonly direct?: readonly LabeledContainer[];
  /** The host has an interface in exactly the network that Linode shares between its customers. */
  readonly hasSharedNetwork?: true;
  /** The host has no public address. */
  readonly isPrivate?: true;
}

export interface LabeledContainer {
  readonly container: string;
  readonly isRunning: boolean;
  /** The public ports are among them. */
  readonly ports: readonly LabeledPort[];
}

export interface PrivatePortFacts {
  /** What the host's script has; absent if it has no private ports. */
  readonly installed?: PrivateRules & { readonly api: boolean };
  /** `set`: the rules of that script are in force. */
  readonly state: 'set' | 'missing' | 'impossible';
  /** The script is that of an earlier release, whose rules let a gateway's neighbors through. */
  readonly isOlder?: true;
  /** The IP versions in which the host masquerades for other machines; absent if it does not. */
  readonly masquerades?: readonly (4 | 6)[];
  /** The addresses from which the host's containers reach the other members, if the host itself sends from others. */
  readonly containerSources?: readonly string[];
  /**
   * Present if another cluster has left the script. `cluster` is the beginning of its ID. With `isLeftover`, that cluster is destroyed and this
   * one takes over, so its rules count as `installed`.
   */
  readonly foreign?: {
    readonly cluster: string;
    readonly ports: readonly string[];
    readonly isLeftover?: true;
  };
  /** Docker's bridges that have a name of their own, apart from the default one. */
  readonly bridges: readonly string[];
  /** The port at which sshd accepted this login; read only for a user's or labeled ports. */
  readonly sshPort?: number;
  /** The address from which this login comes; read only for a user's or labeled ports. */
  readonly loginFrom?: string;
  /** Read only for a user's or labeled ports; absent if the host has none. */
  readonly tunnels?: readonly Tunnel[];
  /** The ports that containers publish, also stopped ones; read only for a user's ports. */
  readonly published?: readonly Published[];
  /** The host's listening sockets could not be read. */
  readonly listenersUnread?: true;
}

export interface Published {
  readonly container: string;
  readonly ports: readonly string[];
  /** It publishes nothing, but listens at these ports on the host's network. */
  readonly onHostNetwork?: true;
  /** The present ports that Docker chose, each with the range from which it chooses at the next start. */
  readonly chosen?: readonly { readonly port: number; readonly among: string }[];
}

export interface Tunnel {
  /** Its interface, or the container or program that relays the login. */
  readonly name: string;
  /** The ports at which it receives packets. Unless `exact`, these are candidates. */
  readonly ports: readonly number[];
  readonly exact: boolean;
  /** Absent if neither the login to this host nor the members' traffic runs through it. */
  readonly carries?: 'login' | 'members' | 'unknown';
  /** The addresses and networks inside it. */
  readonly networks: readonly string[];
}

/** Changes that a host's guard needs. */
export interface GuardNeed {
  /** The guard while agents start, stop and leave; absent if there is none. */
  readonly first: GuardSettings | undefined;
  /** The state that differs from that guard; absent if the host already has it. */
  readonly before?: Message;
  /** The guard that the document asks for; absent if it asks for none. */
  readonly last: GuardSettings | undefined;
}

/** Sets the guard's rules by running its script, or removes them. */
export type GuardAction = {
  readonly kind: 'api-guard';
  readonly on: boolean;
  /** Name of the nftables table or the iptables chain. */
  readonly guard: string;
  readonly script: string;
  /** The service that sets the rules at boot; absent without systemd. */
  readonly unit?: string;
  /** The destroyed clusters whose rules and services end once these rules are set: see {@link ContainerApiFacts.leftovers}. */
  readonly replaces?: readonly string[];
};

/** Checks from the host that the HTTP API answers at this address. */
export type CheckAction = { readonly kind: 'api-check'; readonly address: string; readonly port: number };

/** Sets rules for a short time, and tests new connections between the host and its peers. */
export type TrialAction = {
  readonly kind: 'private-trial';
  readonly bridge: string;
  readonly rules: PrivateRules;
  readonly peers: readonly {
    readonly host: string;
    readonly address: string;
    readonly server: boolean;
    /** For a server of another datacenter: the address at which it reaches this one. */
    readonly overWan?: string;
  }[];
};

export type PortGuardAction = GuardAction | CheckAction | TrialAction;

export type PortGuardIssueCode =
  | 'api-adopted'
  | 'api-before-acls'
  | 'api-firewall-left'
  | 'api-no-bridge'
  | 'api-not-listening'
  | 'api-reload-gap'
  | 'api-unguarded'
  | 'api-version'
  | 'labeled-address-closes'
  | 'labeled-released'
  | 'labeled-shared-network'
  | 'labeled-unguarded'
  | 'private-chosen'
  | 'private-cut-off'
  | 'private-from'
  | 'private-from-ends'
  | 'private-gateway'
  | 'private-kept'
  | 'private-networks'
  | 'private-opened'
  | 'private-ports'
  | 'private-routed'
  | 'private-ssh-port'
  | 'private-tunnel'
  | 'private-tunnel-closed'
  | 'private-tunnel-unknown'
  | 'private-unguarded'
  | 'private-waits';
