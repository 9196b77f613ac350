/** Reads what `api: containers` depends on: Docker's default bridge, its zone in firewalld, and the guard. */

import {
  guardFunctions,
  guardLayout,
  guardPaths,
} from '../../../shared/capabilities/container-api/desired/guard.js';
import { DEFAULT_BRIDGE } from '../../../shared/desired/index.js';
import { BUS_FUNCTIONS } from '../../../shared/shell/firewalld-bus.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import {
  BRIDGE_ZONE_FUNCTIONS,
  defaultBridge,
  isTrusted,
  withAddress,
} from '../../engine/preflight/bridge.js';
import { sections } from '../../host/script-sections.js';
import type { CapabilityFacts, InspectedHost } from '../contract.js';

/**
 * Read-only, run as root if possible, after the guard's functions. $1: the active firewall; $2: the guard's service.
 * nftables.service flushes every table. The other firewalls flush only iptables, and ufw only its own chains.
 */
const SCRIPT = `LC_ALL=C; export LC_ALL
${SEARCH_PATH}
have() { command -v "$1" >/dev/null 2>&1; }
${BUS_FUNCTIONS}${BRIDGE_ZONE_FUNCTIONS}
if guard_is_set; then echo guard=set
elif [ "$(id -u)" = 0 ] && ! nft list tables >/dev/null 2>&1 && ! iptables -w -t mangle -S INPUT >/dev/null 2>&1; then
  echo guard=impossible
fi
if systemctl is-active -q "$2" 2>/dev/null; then echo watched=yes; fi
flushes() {
  case $1 in firewalld | iptables) have nft || return 0 ;; nftables) return 0 ;; esac
  systemctl is-active -q nftables 2>/dev/null
}
if [ "$(id -u)" = 0 ] && flushes "$1"; then
  if can_hold; then echo reload=held; else echo reload=lost; fi
fi
[ "$1" != firewalld ] || bridge_over_bus "$bridge" || bridge_over_programs "$bridge"
exit 0
`;

/** Returns the facts of `api: containers`, if the document has it or the host has files of the guard. */
export async function containerApiFacts({
  connection,
  topology,
  facts,
  options,
}: InspectedHost): Promise<CapabilityFacts> {
  const { api, id, workdir } = topology;
  const paths = guardPaths(id, workdir);
  const wanted = api === 'containers' || facts.workdir.files.some(({ path }) => paths.includes(path));
  if (!wanted || facts.docker === undefined) return {};
  const docker = await connection.docker();
  const name = defaultBridge(await docker.listNetworks({ filters: { driver: ['bridge'] } }));
  const places = guardLayout(id, workdir);
  const { kind, active } = facts.firewall;
  const { stdout } = await connection.script(
    guardFunctions(places.name, name ?? DEFAULT_BRIDGE) + SCRIPT,
    [active ? kind : 'none', places.unit],
    { ...options, root: 'if-possible' },
  );
  const all = sections(stdout);
  const guard = all.get('guard')?.[0];
  const atReload = all.get('reload')?.[0];
  return {
    containerApi: {
      ...withAddress(name, facts.addresses),
      bridgeTrusted: isTrusted(all, name),
      guard: guard === 'set' || guard === 'impossible' ? guard : 'missing',
      watched: all.has('watched'),
      ...(atReload === 'held' || atReload === 'lost' ? { atReload } : {}),
    },
  };
}
