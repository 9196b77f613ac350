/** How a host resolves names, as found by preflight, and the record of what Raftyard changed there. */
import type { EngineDns, EngineFile } from '../../shell/engine-file.js';
import type { Text } from '../../text/message.js';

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
  /** A file was written, and the restart that it needs was interrupted. */
  readonly pending: boolean;
  /** Running containers that are not ours, and whether their restart policy starts them again with the engine. */
  readonly running: readonly { readonly name: string; readonly returns: boolean }[];
  readonly resolved?: ResolvedFacts;
}

/** DNS settings that Raftyard changed on a host, and those that it inherited from the host. */
export interface DnsHostState {
  /** The host's resolvers, if the document names none: recorded so that a later apply uses the same ones. */
  readonly upstream: readonly string[];
  readonly search: readonly string[];
  /** Firewall rules of ours, in the firewall's own syntax. */
  readonly rules: readonly string[];
  readonly engine?: EngineDns & {
    readonly file: EngineFile;
    readonly path: string;
    /** Whether the file existed before Raftyard. */
    readonly existed: boolean;
  };
  readonly resolver?: { readonly path: string; readonly sha256: string };
}

export interface EngineNeed extends EngineDns {
  readonly file: EngineFile;
  readonly now: EngineFileFacts;
  readonly ours: EngineDns;
}

export interface DnsNeed {
  /** Resolvers to set in the engine; absent if they are correct, or not ours to change. */
  readonly engine?: EngineNeed;
  /** Our engine settings to be removed. */
  readonly engineUndo?: NonNullable<DnsHostState['engine']>;
  /** File that systemd-resolved lacks. */
  readonly resolver?: { readonly path: string; readonly content: string };
  readonly resolverUndo?: NonNullable<DnsHostState['resolver']>;
  readonly rules: { readonly open: readonly string[]; readonly close: readonly string[] };
  /** Where to check that Consul's DNS answers; absent if nothing changes. */
  readonly check?: { readonly address: string; readonly port: number };
  /** Recorded before anything is changed. */
  readonly record?: DnsHostState;
  /** Recorded after removals: null if nothing of ours is left; absent if nothing is removed. */
  readonly after?: DnsHostState | null;
}
