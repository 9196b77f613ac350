/** Public types of a range. */
import type { Text } from '../../shared/text/index.js';
import type { SuiteName } from './suites.js';

export interface RangeProgress {
  readonly title: Text;
  readonly detail?: Text;
  /** 0..1 over the whole of `range up`. */
  readonly progress?: number;
}

export interface RangeUpOptions {
  /** Default `default`. */
  readonly name?: string;
  /** 1..64; default 3, or the range's current number. Never shrinks a range. */
  readonly hosts?: number | undefined;
  /**
   * Files with the range's Consul: programs, and archives of `docker save`. Topologies use the first. Without this and `consulImages` a
   * range keeps its current ones; an empty list restores its own.
   */
  readonly consul?: readonly string[] | undefined;
  /** References of images to pull from a registry, added after those of `consul`; each is kept while a range references it. */
  readonly consulImages?: readonly string[] | undefined;
  /** false: unless a Consul is supplied, the hosts have only Debian's build, even if a registry has the default image. */
  readonly pull?: boolean;
  /** Debian release of the hosts, which a range keeps; default `bookworm`. */
  readonly suite?: SuiteName;
  /** The hosts reach each other and this computer, and nothing else; a range stays as it was created. */
  readonly isolated?: boolean;
  /** The hosts start without Docker; a range stays as it was created. */
  readonly bare?: boolean | undefined;
  readonly onProgress?: (progress: RangeProgress) => void;
  readonly signal?: AbortSignal;
}

export interface RangeHost {
  /** `docker01`, as the topology names it. */
  readonly name: string;
  readonly container: string;
  /** Address on the range's own network, which Consul advertises. */
  readonly address: string;
  /** Port on 127.0.0.1 that leads to the host's sshd; unchanged by a reboot. */
  readonly sshPort: number;
  /** Login user in the topology. */
  readonly user: string;
  /** `ssh-ed25519 AAAA…`, read inside the host. Empty until the host has been up. */
  readonly hostKey: string;
  readonly running: boolean;
}

export interface RangeStatus {
  readonly name: string;
  readonly engine: { readonly socket: string; readonly ours: boolean };
  readonly network: string;
  /** Path of the private key of the users root, op and nodocker. */
  readonly identity: string;
  /** Path of the file with the password of the user `pw`, who also uses it for sudo. */
  readonly passwordFile: string;
  /** Consul images on every host; topologies should use the first one. */
  readonly images: readonly string[];
  readonly hosts: readonly RangeHost[];
  /** `range up` is still running, so hosts that run may not be ready. */
  readonly starting?: true;
}

export const DEFAULT_HOSTS = 3;
/** Label on everything that a range creates in an engine. */
export const RANGE_LABEL = 'raftyard.range';
/** Label that identifies a range's data directory, if several share an engine. */
export const HOME_LABEL = 'raftyard.home';
