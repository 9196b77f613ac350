/** Reads Docker's default bridge, and its zone in firewalld. */

import { cleanField } from '../../../shared/clean.js';
import type { Bridge } from '../../../shared/desired/discovered.js';
import { DEFAULT_BRIDGE } from '../../../shared/desired/discovered.js';
import type { ReachableFacts } from '../../../shared/plan/facts.js';
import { busSetting } from '../../host/firewall/bus-answer.js';
import type { Sections } from '../../host/script-sections.js';

/** POSIX sh functions that print the firewalld zone of the bridge $1 for {@link isTrusted}. They need `have` and {@link BUS_FUNCTIONS}. */
export const BRIDGE_ZONE_FUNCTIONS = `bridge_over_bus() {
  have busctl || return 1
  zone=$(bus '' .zone getZoneOfInterface s "$1" 2>/dev/null) || return 1
  [ "$zone" != 's ""' ] || return 0
  zone=$(bus_text "$zone")
  [ -n "$zone" ] || return 1
  settings=$(bus '' .zone getZoneSettings2 s "$zone" 2>/dev/null) || return 1
  printf 'bridge-settings=%s %s\\n' "$1" "$settings"
}
bridge_over_programs() {
  zone=$(firewall-cmd --get-zone-of-interface="$1" 2>/dev/null)
  [ -z "$zone" ] || firewall-cmd --zone="$zone" --list-all 2>/dev/null | sed -n 's/^ *target: //p' | sed "s/^/bridge-target=$1 /"
}
`;

/** Returns the target of a bridge's firewalld zone, which applies to traffic that no rule matches; undefined if unknown. */
function targetOf(all: Sections, bridge: string): string | undefined {
  const of = (name: string): string | undefined =>
    all
      .get(name)
      ?.find((line) => line.startsWith(`${bridge} `))
      ?.slice(bridge.length + 1);
  const settings = of('bridge-settings');
  return settings === undefined ? of('bridge-target') : busSetting(settings, 'target');
}

/** Returns whether firewalld accepts all traffic from a bridge. */
export const isTrusted = (all: Sections, bridge: string | undefined): boolean =>
  bridge !== undefined && targetOf(all, bridge) === 'ACCEPT';

/** Returns the interface of the default bridge among the engine's networks; undefined if it has none. */
export function defaultBridge(
  networks: readonly {
    readonly Name: string;
    readonly Options?: Readonly<Record<string, string>> | undefined;
  }[],
): string | undefined {
  const standard = networks.find(({ Name }) => Name === 'bridge');
  return standard && cleanField(standard.Options?.['com.docker.network.bridge.name'] ?? DEFAULT_BRIDGE, 15);
}

/** Returns a bridge with its IPv4 address; nothing if it has none. */
export function withAddress(
  name: string | undefined,
  addresses: ReachableFacts['addresses'],
): { readonly bridge?: Bridge } {
  const address = addresses.find(
    (entry) => entry.interface === name && !entry.address.includes(':'),
  )?.address;
  return name === undefined || address === undefined ? {} : { bridge: { interface: name, address } };
}
