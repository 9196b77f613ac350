/** Facts, steps and issue codes of the tunnel. */

import type { DesiredTunnel, TunnelConfig } from '../../desired/types.js';
import type { PackageCommand } from '../../shell/packages.js';

/** What WireGuard reports of a running tunnel. */
export interface RunningTunnel extends Omit<TunnelConfig, 'peers'> {
  readonly key: string;
  readonly peers: readonly {
    readonly key: string;
    readonly addresses: readonly string[];
    /** Nothing arrives from it. */
    readonly isSilent: boolean;
  }[];
}

export interface TunnelFacts {
  readonly hasTools: boolean;
  /** The kernel has WireGuard, or the host has wireguard-go and the device that it needs. */
  readonly hasDriver: boolean;
  /** Absent if the host has neither apt-get nor dnf. */
  readonly manager?: 'apt' | 'dnf';
  /** The host's public key; absent until it has one. */
  readonly key?: string;
  /** Its file, and the public key of the private one in it. */
  readonly installed?: TunnelConfig & { readonly key: string };
  readonly running?: RunningTunnel;
  /** Both units start at boot. */
  readonly isEnabled: boolean;
  /** The networks to which the host has a route, apart from the tunnel and the default route. */
  readonly routes: readonly string[];
  /** The running containers that publish a port only on one of its tunnel addresses. */
  readonly bound: readonly { readonly container: string; readonly address: string }[];
  /** Those that publish one on the address that the host would advertise without the tunnel. */
  readonly boundOutside?: readonly string[];
}

export type TunnelEnd = DesiredTunnel['ends'][number];

/** By host. */
export type FormerConfigs = Readonly<Record<string, TunnelConfig>>;

export type TunnelAction =
  | { readonly kind: 'tunnel-install'; readonly refresh?: PackageCommand; readonly install: PackageCommand }
  /** Creates the host's key, unless it has one. */
  | { readonly kind: 'tunnel-key' }
  /** Writes the configuration. Without `restart`, the other pairs are not interrupted. */
  | { readonly kind: 'tunnel-up'; readonly config: TunnelConfig; readonly restart: boolean }
  /** Tests each direction between these hosts. If that fails, the hosts in `former` get these configurations back. */
  | { readonly kind: 'tunnel-check'; readonly ends: readonly TunnelEnd[]; readonly former?: FormerConfigs }
  /** Replaces the host's key, on it and on its peers, and tests its pairs. */
  | { readonly kind: 'tunnel-rotate'; readonly ends: readonly TunnelEnd[] }
  | { readonly kind: 'tunnel-remove' };

export type TunnelIssueCode =
  | 'tunnel-bound'
  | 'tunnel-impossible'
  | 'tunnel-install'
  | 'tunnel-move-first'
  | 'tunnel-needs-hosts'
  | 'tunnel-network'
  | 'tunnel-outside'
  | 'tunnel-pause'
  | 'tunnel-unchosen';
