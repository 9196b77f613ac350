/** How a host resolves names, as found by preflight, and the record of what Raftyard changed there. */
import type { CompanionContainer, DesiredFile, UpstreamSource } from '../../desired/types.js';
import type { DnsOutage, DockerBridge } from '../../probes/dns-outage.js';
import type { EngineDns, EngineFile, OurEngineDns } from '../../shell/engine-file.js';
import type { Text } from '../../text/message.js';
import type { CompanionFacts, CompanionImageFacts } from './companion.js';

/** A file that can set the engine's resolvers; its other content is not collected, since it may contain passwords. */
export interface EngineFileFacts extends EngineDns {
  readonly path: string;
  readonly state: 'absent' | 'good' | 'bad';
  /** Why it cannot be changed. */
  readonly problem?: Text;
  /** Whether it contains any settings. */
  readonly used: boolean;
  readonly sha256?: string;
  readonly mode: number;
}

export interface ResolvedFacts {
  readonly active: boolean;
  /** systemd's version; 0 if unknown. */
  readonly version: number;
  /** Programs on the host use it: through its stub in resolv.conf, or through nsswitch.conf. */
  readonly asked: boolean;
  /** Its global DNS servers, excluding per-link servers and ours. */
  readonly global: readonly string[];
  /** Digest of our file, if it exists. */
  readonly sha256?: string;
}

export interface ResolverFacts extends CompanionImageFacts {
  /** The cluster's resolver on this host. An interrupted replacement leaves two containers. */
  readonly containers: readonly (CompanionFacts & { readonly name: string })[];
  /** The upstream servers of a resolver that an exported script started; absent if the host state records DNS. */
  readonly upstream?: readonly string[];
  /** The containers that ask it, because of their own `--dns` option or the engine's settings when they started. */
  readonly users: readonly {
    readonly name: string;
    readonly by: 'option' | 'engine';
    /** It is the cluster's agent, or a companion of it. */
    readonly ours: boolean;
  }[];
}

interface RunningContainer {
  readonly name: string;
  /** Its restart policy starts it again with the engine. */
  readonly returns: boolean;
  /** It has `--rm`: Docker deletes it when it stops. */
  readonly temporary?: boolean;
  readonly paused?: boolean;
  /** Its own stop timeout; negative if there is no limit. */
  readonly stopSeconds?: number;
}

/** Facts that count in a plan's ID only through its steps and issues. */
interface Surroundings {
  /** The DNS servers in the host's resolv.conf, including those on loopback. */
  readonly nameServers?: readonly string[];
  /** The DNS service on loopback forwards every name to the resolver, because of settings that are not Raftyard's. */
  readonly stubLoops?: boolean;
  /** The host's own names that its /etc/hosts maps to loopback. */
  readonly loopbackNames?: readonly string[];
  /** The engine's file was changed without a restart, so the engine still runs with our earlier settings. */
  readonly engineOutdated?: boolean;
  /** Raftyard has put its DNS server into the engine's file, and has not taken it out. */
  readonly wasMadeDefault?: boolean;
  /** The name servers that the running engine gives to containers, if it should give ours and something shows them. */
  readonly engineServers?: readonly string[];
  /** The addresses that the present resolver has had on the bridge, including its present one. */
  readonly resolverAddresses?: readonly string[];
  /** The engine's default bridge, if the host has no IPv4 address on it. */
  readonly bareBridge?: DockerBridge;
  readonly outage?: DnsOutage;
  /** The exported DNS script found the host busy, and left Docker's settings alone. */
  readonly exportOptedIn?: boolean;
  /** The present resolver answers names without a dot as services. */
  readonly shortNames?: boolean;
  /** Where the present resolver's upstream servers come from. */
  readonly source?: UpstreamSource;
  /** Those servers, if they are the host's. */
  readonly followed?: readonly string[];
  /** The watchdog has taken the host's server out of the present resolver's list. */
  readonly omitsLocalAgent?: boolean;
  /** Absent if the resolver's watchdog could run, but does not. */
  readonly watchdog?: 'active' | 'unsupported';
  /** The containers that get the engine's DNS servers, but cannot reach their host. */
  readonly cutOff?: readonly string[];
  /** The containers that publish port 53 on the bridge's address or on all, also the stopped ones. */
  readonly onDnsPort?: readonly string[];
}

export interface DnsFacts {
  /** The engine's default bridge and its IPv4 address. */
  readonly bridge?: { readonly interface: string; readonly address: string };
  /** IPv4 subnets of the engine's bridge networks, from which containers send requests. */
  readonly subnets: readonly string[];
  /** firewalld accepts all traffic from the bridge. */
  readonly bridgeTrusted: boolean;
  /** Current resolvers of the host; loopback stubs are replaced by their upstream servers. */
  readonly resolvers: readonly string[];
  readonly search: readonly string[];
  readonly daemonJson: EngineFileFacts;
  /** /etc/default/docker, if the engine's service reads DOCKER_OPTS from it. */
  readonly dockerOpts?: EngineFileFacts;
  /** DNS options on the running engine's command line. */
  readonly flags: EngineDns;
  /** An earlier version wrote a file, and the restart that it needs was interrupted. */
  readonly pending: boolean;
  /** The running containers, except the agent's. */
  readonly running: readonly RunningContainer[];
  readonly resolved?: ResolvedFacts;
  readonly surroundings?: Surroundings;
  /** Absent if the host has no resolver and needs none. */
  readonly resolver?: ResolverFacts;
}

/** DNS settings that Raftyard changed on a host, and those that it inherited from the host. */
export interface DnsHostState {
  /** The host's resolvers, if the document names none: recorded so that a later apply uses the same ones. */
  readonly upstream: readonly string[];
  readonly search: readonly string[];
  /** Firewall rules of ours, in the firewall's own syntax. */
  readonly rules: readonly string[];
  readonly engine?: OurEngineDns & {
    readonly file: EngineFile;
    readonly path: string;
    /** Whether the file existed before Raftyard. */
    readonly existed: boolean;
  };
  /** The host was busy, so its containers opt in. That stays so when it becomes idle. */
  readonly optIn?: true;
  /** The resolver has never been in the engine's settings, so only the containers that name it can use it. */
  readonly neverDefault?: true;
  /** Our file for systemd-resolved. */
  readonly resolver?: { readonly path: string; readonly sha256: string };
}

export interface EngineNeed extends EngineDns {
  readonly file: EngineFile;
  readonly now: EngineFileFacts;
  readonly ours: OurEngineDns;
}

export interface ResolverNeed {
  /** `settings`: only the Corefile changes, which the running container reloads. */
  readonly cause: 'missing' | 'stopped' | 'differs' | 'settings';
  readonly corefile: string;
  readonly lacksImage: boolean;
}

/** The files with which the agent gives up port 53 and the resolver takes it, when Docker restarts both. */
export interface Handover {
  /** It lists the servers before the host's own agent, which answers with errors until it has joined again. */
  readonly corefile: string;
  readonly agentFile: DesiredFile;
}

export type EngineAction =
  /** Configures the engine's DNS resolvers and restarts it; if the engine rejects the file, the previous one is restored. */
  | (EngineDns & {
      readonly kind: 'engine-dns';
      readonly file: EngineFile;
      readonly path: string;
      /** Digest of the file when the plan was made; null: it did not exist. */
      readonly sha256: string | null;
      readonly mode: number;
      /** Directory for the backup of the original file. */
      readonly keep: string;
      /** Entries that Raftyard added, including those of earlier applies. */
      readonly ours: OurEngineDns;
      readonly handover?: Handover;
    })
  | {
      readonly kind: 'engine-dns-undo';
      readonly file: EngineFile;
      readonly path: string;
      readonly existed: boolean;
      readonly keep: string;
      readonly ours: OurEngineDns;
    };

export type ResolverAction =
  | {
      readonly kind: 'resolver-run';
      readonly container: CompanionContainer;
      readonly corefile: string;
      readonly cause: ResolverNeed['cause'];
    }
  | { readonly kind: 'resolver-remove' }
  /** Installs and starts the watchdog; without files, removes it. */
  | { readonly kind: 'resolver-watchdog'; readonly files: readonly DesiredFile[] }
  /** Resolves a name in a temporary container of this image. */
  | {
      readonly kind: 'dns-proof';
      readonly image: string;
      readonly name: string;
      /** The container's name server; absent if it gets the engine's. */
      readonly server?: string;
      /** It fails unless someone has restarted the engine since the plan was made. */
      readonly restartDue?: true;
    };

export interface DnsNeed {
  /** Resolvers to set in the engine; absent if they are correct, or not ours to change. */
  readonly engine?: EngineNeed;
  /** Our engine settings to be removed. */
  readonly engineUndo?: NonNullable<DnsHostState['engine']>;
  /** `engine` or `engineUndo` changes only the file. */
  readonly withoutRestart?: true;
  /** The running engine does not give the bridge's address to containers, and the plan may not restart it. */
  readonly restartDue?: true;
  /** Containers have to name the bridge's address as their DNS server. */
  readonly optIn?: true;
  /** The running engine keeps our settings, so the resolver and the rules stay too. */
  readonly undoDeferred?: true;
  /** File that systemd-resolved lacks. */
  readonly resolved?: { readonly path: string; readonly content: string };
  readonly resolvedUndo?: NonNullable<DnsHostState['resolver']>;
  readonly resolver?: ResolverNeed;
  /** The files of the watchdog to be started; empty if it is removed. */
  readonly watchdog?: readonly DesiredFile[];
  /** The Corefile that follows once systemd-resolved has stopped sending every name to the resolver. */
  readonly finalCorefile?: string;
  readonly handover?: Handover;
  /** The resolver is removed, because the agent needs its address or because no container uses it. */
  readonly resolverUndo?: 'for-agent' | 'unused';
  /** The containers for which a resolver stays although the document has none. */
  readonly resolverKeptFor?: readonly string[];
  readonly rules: { readonly open: readonly string[]; readonly close: readonly string[] };
  /** Where to check that Consul's DNS answers; absent if nothing changes. */
  readonly check?: { readonly address: string; readonly port: number };
  /** Recorded before anything is changed. */
  readonly record?: DnsHostState;
  /** Recorded after removals: null if nothing of ours is left; absent if nothing is removed. */
  readonly after?: DnsHostState | null;
}
