/**
 * The guard: packet filter rules that drop connections to the API's port unless they arrive on loopback or on one of Docker's bridges.
 *
 * Linux accepts packets for any of its addresses on any interface, so a machine that routes the bridge's address to this host would reach
 * the API. The rules have an nftables table of their own, else a chain in the iptables table `mangle`: a drop there holds whatever the
 * host's firewall accepts, and needs no firewall. They name no address, so they can be set before Docker creates its bridge.
 */

import { API_PORT } from '../../../consul/index.js';
import type { DesiredFile } from '../../../desired/types.js';
import { GATEWAY_BRIDGE } from '../../../shell/bridge-rules.js';
import { quote, SEARCH_PATH } from '../../../shell/quote.js';
import { unitQuote } from '../../../shell/systemd.js';
import { HOLD_FUNCTIONS } from './hold.js';

export const GUARD_SCRIPT = 'consul-api-guard.sh';

/** Interval at which the service checks the rules. */
export const WATCH_SECONDS = 5;

export interface GuardLayout {
  /** Name of the nftables table, or of the iptables chain. */
  readonly name: string;
  readonly script: string;
  /** Name of the systemd service that runs the script, and the path of its file. */
  readonly unit: string;
  readonly service: string;
  /** systemd's link to the service, which starts it with Docker. */
  readonly link: string;
}

/** Returns the names and paths of a cluster's guard. */
export function guardLayout(clusterId: string, workdir: string): GuardLayout {
  const id = clusterId.slice(0, 8).replace(/[^A-Za-z0-9]/g, '_');
  const unit = `raftyard-api-guard-${id}.service`;
  return {
    name: `raftyard_api_${id}`,
    script: `${workdir}/${GUARD_SCRIPT}`,
    unit,
    service: `/etc/systemd/system/${unit}`,
    link: `/etc/systemd/system/docker.service.wants/${unit}`,
  };
}

/** Returns the files that preflight has to read to compare the guard. */
export function guardPaths(clusterId: string, workdir: string): readonly string[] {
  const { script, service, link } = guardLayout(clusterId, workdir);
  return [script, service, link];
}

/**
 * POSIX sh functions for the variables `guard` (see {@link GuardLayout.name}) and `bridge`: `guard_is_set`, `guard_set` and `guard_remove`.
 *
 * Docker names the bridge of a network `br-` and twelve hexadecimal digits. Packet filters match only prefixes, so other interfaces that
 * begin alike, such as `br-ex`, are dropped by name first.
 */
export const GUARD_FUNCTIONS = `jump='INPUT -p tcp -m tcp --dport ${API_PORT} -j'
# Prints a verdict and an interface on each line; + stands for any ending.
interfaces() {
  for path in /sys/class/net/br-[0-9a-f]*; do
    name=\${path##*/}
    if [ ! -e "$path" ] || [ "$name" = "$bridge" ]; then continue; fi
    case \${#name}:\${name#br-} in 15:*[!0-9a-f]*) ;; 15:*) continue ;; esac
    echo "drop $name"
  done
  printf 'accept %s\\n' lo "$bridge" ${GATEWAY_BRIDGE}
  printf 'accept br-%s+\\n' 0 1 2 3 4 5 6 7 8 9 a b c d e f
}
nft_rules() { interfaces | sed 's/+$/*/; s/^\\([a-z]*\\) \\(.*\\)/iifname "\\2" \\1/'; echo drop; }
iptables_rules() {
  interfaces | sed "s/^accept \\(.*\\)/-A $guard -i \\1 -j RETURN/; s/^drop \\(.*\\)/-A $guard -i \\1 -j DROP/"
  echo "-A $guard -j DROP"
}
nft_is_set() {
  listed=$(nft -nn list table ip "$guard" 2>/dev/null) || return 1
  [ "$(echo "$listed" | sed -n 's/^[[:space:]]*//; /^tcp /p; /^iifname /p; /^drop$/p' | sort)" = \\
    "$({ echo 'tcp dport ${API_PORT} jump sources'; nft_rules; } | sort)" ]
}
iptables_is_set() {
  listed=$(iptables -w -t mangle -S 2>/dev/null) || return 1
  [ "$(echo "$listed" | grep -e "^-A $guard " -e " -j $guard\\$")" = "$(echo "-A $jump $guard"; iptables_rules)" ]
}
guard_is_set() { nft_is_set || iptables_is_set; }
# One transaction replaces the table.
nft_set() {
  nft -f - <<RULES
table ip $guard
delete table ip $guard
table ip $guard {
chain sources {
$(nft_rules)
}
chain input {
type filter hook input priority -10; policy accept;
tcp dport ${API_PORT} jump sources
}
}
RULES
}
# shellcheck disable=SC2086
iptables_set() {
  rules=$(printf '%s\\n' '*mangle' ":$guard - [0:0]" "$(iptables_rules)" COMMIT)
  # Before 1.6.2, iptables-restore cannot wait for the lock.
  echo "$rules" | iptables-restore -w -n 2>/dev/null || echo "$rules" | iptables-restore -n || return 1
  iptables -w -t mangle -C $jump "$guard" 2>/dev/null || iptables -w -t mangle -I $jump "$guard"
}
guard_set() { guard_is_set || { command -v nft >/dev/null && nft_set; } || iptables_set; }
# shellcheck disable=SC2086
guard_remove() {
  if nft list table ip "$guard" >/dev/null 2>&1; then nft delete table ip "$guard" || return 1; fi
  iptables -w -t mangle -S "$guard" >/dev/null 2>&1 || return 0
  while iptables -w -t mangle -D $jump "$guard" 2>/dev/null; do :; done
  iptables -w -t mangle -F "$guard" && iptables -w -t mangle -X "$guard"
}
`;

/** Keeps the second copy of the rules while the service runs, and tries again every minute where that is not possible. */
const HOLDING = `${HOLD_FUNCTIONS}if [ "\${1:-}" = --watch ]; then
  while :; do { can_hold && hold ${WATCH_SECONDS}; } || sleep 60; done &
fi
`;

const scriptOf = (name: string, bridge: string, holding: string): string => `#!/bin/sh
# Drops connections to Consul's HTTP API (port ${API_PORT}) that come neither from this host nor from its containers. Written by Raftyard.
#
#   ${GUARD_SCRIPT}            set the rules
#   ${GUARD_SCRIPT} --check    exit with 0 if they are set
#   ${GUARD_SCRIPT} --watch    set them again whenever they are gone
#   ${GUARD_SCRIPT} --remove   remove them
LC_ALL=C; export LC_ALL
${SEARCH_PATH}
guard=${quote(name)}
bridge=${quote(bridge)}

${GUARD_FUNCTIONS}${holding}
case \${1:-} in
  '') guard_set ;;
  --check) guard_is_set ;;
  --watch) while sleep ${WATCH_SECONDS}; do guard_is_set || { echo 'Setting the rules again.'; guard_set; }; done ;;
  --remove) guard_remove ;;
  *) echo "usage: $0 [--check | --watch | --remove]" >&2; exit 2 ;;
esac
`;

/**
 * Returns the service. It sets the rules before Docker starts, and then watches them: firewalld flushes iptables when it reloads or stops,
 * and nftables.service every table, without an event to wait for. Stopping it leaves the rules, because the agent may keep running.
 */
function serviceOf({ script }: GuardLayout): string {
  const run = `/bin/sh ${unitQuote(script)}`;
  return `# Written by Raftyard.
[Unit]
Description=Keep other machines from Consul's HTTP API on Docker's bridge
After=network-online.target remote-fs.target
After=firewalld.service ufw.service nftables.service iptables.service netfilter-persistent.service
Before=docker.service snap.docker.dockerd.service

[Service]
ExecStartPre=${run}
ExecStart=${run} --watch
Restart=always
RestartSec=${WATCH_SECONDS}

[Install]
WantedBy=multi-user.target docker.service
`;
}

/** Returns the script that sets the guard, and the systemd service that runs it before Docker starts. */
export function guardFiles(
  places: GuardLayout,
  bridge: string,
): readonly [script: DesiredFile, service: DesiredFile] {
  return [
    { path: places.script, mode: 0o755, content: scriptOf(places.name, bridge, HOLDING) },
    { path: places.service, mode: 0o644, content: serviceOf(places) },
  ];
}

/** Returns the script as releases wrote it, without the second copy of the rules. A host keeps it until its guard needs another change. */
export const releasedGuardScript = ({ name }: GuardLayout, bridge: string): string =>
  scriptOf(name, bridge, '');
