/** Reads what `api: containers`, `privatePorts` and the labeled ports depend on: Docker's default bridge, its zone in firewalld, and the guard. */

import {
  guardFunctions,
  guardLayout,
  guardPaths,
  setLine,
} from '../../../shared/capabilities/port-guard/desired/guard.js';
import { DEFAULT_BRIDGE } from '../../../shared/desired/index.js';
import { BUS_FUNCTIONS } from '../../../shared/shell/firewalld-bus.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import {
  BRIDGE_ZONE_FUNCTIONS,
  defaultBridge,
  isTrusted,
  withAddress,
} from '../../engine/preflight/bridge.js';
import { LINES_FUNCTION, sections } from '../../host/script-sections.js';
import type { CapabilityFacts, InspectedHost } from '../contract.js';
import { LABELED_SCRIPT, labeledPortFacts } from './labeled-facts.js';
import { addressesBehindNat, LOCAL_ADDRESS_SCRIPT, localAddressFacts } from './local-address-facts.js';
import { isLeftover, ownerOf } from './owner.js';
import { PRIVATE_SCRIPT, privatePortFacts } from './private-facts.js';
import { SCRIPT_FUNCTIONS } from './script-lists.js';

/**
 * Read-only, run as root if possible, after the guard's functions. $1: the active firewall; $2: the guard's service; $3: its script; $4: the line
 * with which a service runs that.
 * nftables.service flushes every table. The other firewalls flush only iptables, and ufw only its own chains.
 */
const SCRIPT = `LC_ALL=C; export LC_ALL
${SEARCH_PATH}
have() { command -v "$1" >/dev/null 2>&1; }
${BUS_FUNCTIONS}${BRIDGE_ZONE_FUNCTIONS}
${SCRIPT_FUNCTIONS}if in_force api; then echo guard=set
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
for service in /etc/systemd/system/raftyard-api-guard-*.service; do
  if [ "\${service##*/}" != "$2" ] && grep -qsxF -e "$4" "$service"; then echo "other_service=$service"; fi
done
${LINES_FUNCTION}${PRIVATE_SCRIPT}${LABELED_SCRIPT}${LOCAL_ADDRESS_SCRIPT}exit 0
`;

/** Returns the facts of the guard, if the document needs it or the host has files of it. */
export async function containerApiFacts(inspection: InspectedHost): Promise<CapabilityFacts> {
  const { connection, topology, facts, engine, options } = inspection;
  const { api, privatePorts, registerContainers, id, workdir } = topology;
  const paths = guardPaths(id, workdir);
  const hasFiles = facts.workdir.files.some(({ path }) => paths.includes(path));
  const isWanted =
    engine !== undefined && (api === 'containers' || (privatePorts ?? registerContainers) !== undefined);
  const { wanted, former } = addressesBehindNat(inspection);
  const mayNeedRoute = engine !== undefined && (wanted ?? former) !== undefined;
  if (!isWanted && !hasFiles && !mayNeedRoute) return {};
  const networks = (await engine?.networks())?.filter(({ Driver }) => Driver === 'bridge') ?? [];
  const name = defaultBridge(networks);
  const places = guardLayout(id, workdir);
  const { kind, active } = facts.firewall;
  const { stdout } = await connection.script(
    guardFunctions(places.name, { bridge: name ?? DEFAULT_BRIDGE, api: true }) + SCRIPT,
    [active ? kind : 'none', places.unit, places.script, setLine(places.script)],
    { ...options, root: 'if-possible' },
  );
  const all = sections(stdout);
  const takesOver = isWanted && isLeftover(all);
  const isOurs = takesOver || ownerOf(all) === undefined;
  const [ofPrivate, labeled, local] = await Promise.all([
    privatePortFacts(inspection, all, networks, takesOver),
    labeledPortFacts(inspection, all, takesOver),
    isOurs ? localAddressFacts(inspection, all) : undefined,
  ]);
  if (!isWanted && !hasFiles && local === undefined) return {};
  const leftovers = (isOurs ? (all.get('other_service') ?? []) : []).flatMap(
    (path) => /-(\w{8})\.service$/.exec(path)?.[1] ?? [],
  );
  // A removal must know the private and labeled ports even while Docker is down.
  if (engine === undefined && (ofPrivate ?? labeled ?? local?.installed) === undefined) return {};
  const guard = all.get('guard')?.[0];
  const atReload = all.get('reload')?.[0];
  return {
    containerApi: {
      ...withAddress(name, facts.addresses),
      bridgeTrusted: isTrusted(all, name),
      guard: guard === 'set' || guard === 'impossible' ? guard : 'missing',
      watched: all.has('watched'),
      ...(atReload === 'held' || atReload === 'lost' ? { atReload } : {}),
      ...(leftovers.length > 0 && { leftovers }),
      ...(ofPrivate && { private: ofPrivate }),
      ...(labeled && { labeled }),
      ...(local && { local }),
    },
  };
}
