/** consul-tunnel.sh: the commands of an apply for one host. The user or the playbook carries the public keys between the hosts. */

import type { DesiredNode, DesiredTunnel } from '../../../desired/types.js';
import { PUT_FUNCTION, putFile, shellFunction } from '../../../export/setup/shell.js';
import { TUNNEL_SCRIPT } from '../../../export/tunnel-steps.js';
import { APT_GET, aptInstall, dnfInstall } from '../../../shell/packages.js';
import { commandLine, SEARCH_PATH } from '../../../shell/quote.js';
import * as commands from '../desired/commands.js';
import { configText, networksOf, TOOLS, tunnelLayout, unitFiles } from '../desired/files.js';
import { configOf } from '../desired/index.js';

/** A line of the step `key`, as a regular expression. */
export const KEY_LINE = '^[0-9.]+=[A-Za-z0-9+/]{43}=';

const KEY_OF = `# key_of ADDRESS LINE…
key_of() {
  address=$1
  shift
  printf '%s\\n' "$@" | grep -E '${KEY_LINE}$' | sed -n "s/^$address=//p" | grep -m 1 . ||
    fail "The line of the host with the address $address is missing. Nothing was changed."
}
`;

const INSTALL = [
  'if ! command -v wg-quick >/dev/null; then',
  '  if command -v apt-get >/dev/null; then',
  `    ${commandLine([...APT_GET, 'update'])} || true`,
  `    ${commandLine(aptInstall(TOOLS))}`,
  '  else',
  `    ${commandLine(dnfInstall(TOOLS))}`,
  '  fi >&2 </dev/null',
  `  say 'changed: ${TOOLS}' >&2`,
  'fi',
];

export function tunnelScript({ clusterId, host, advertise }: DesiredNode, tunnel: DesiredTunnel): string {
  const layout = tunnelLayout(clusterId);
  const wanted = configOf(tunnel, host, advertise);
  const peers = wanted.peers.map((peer, index) => ({ ...peer, key: `$key${index}` }));
  const hasSettings = `ip -o address show dev ${layout.name} up 2>/dev/null | grep -qF ' ${wanted.addresses[0]} ' && ip -o link show ${layout.name} | grep -q 'mtu ${wanted.mtu} '`;
  const key = [
    `${commands.HAS_DRIVER} || fail 'The kernel has no WireGuard. Boot one that has it, or install wireguard-go.'`,
    ...INSTALL,
    ...commands.ensureKey(layout),
    `say "${advertise}=$(${commands.printPublicKey(layout)})"`,
  ];
  const start = [
    `[ -s ${layout.key} ] || fail "Run the step 'key' first. Nothing was changed."`,
    ...peers.map(({ addresses }, index) => `key${index}=$(key_of ${addresses[0]} "$@")`),
    // It has only addresses, numbers and these variables.
    `text="${configText({ ...wanted, peers })}"`,
    ...unitFiles(layout, networksOf(wanted)).map(putFile),
    `before=$(cksum ${layout.config} 2>/dev/null || true)`,
    ...commands.writeConfig(layout, '"$text"'),
    `[ "$(cksum ${layout.config})" = "$before" ] || say 'changed: ${layout.config}'`,
    ...commands.enableTunnel(layout),
    `if ${hasSettings}; then`,
    ...commands.reloadTunnel(layout),
    'else',
    ...commands.restartTunnel(layout),
    `say 'changed: ${layout.unit}'`,
    'fi',
  ];
  return [
    '#!/bin/sh',
    '# Sets up the tunnel of this host, in the steps that README.md describes. Each can be repeated. Written by Raftyard.',
    '# shellcheck disable=SC2034,SC2317',
    'set -eu',
    'umask 022',
    SEARCH_PATH,
    `say() { printf '%s\\n' "$*"; }`,
    `fail() { printf '${TUNNEL_SCRIPT}: %s\\n' "$*" >&2; exit 1; }`,
    `[ "$(id -u)" = 0 ] || fail 'Run this script as root.'`,
    PUT_FUNCTION,
    KEY_OF,
    shellFunction('step_key', key),
    shellFunction('step_start', start),
    `case \${1-} in`,
    '  key) step_key ;;',
    '  start) shift && step_start "$@" ;;',
    `  *) say 'usage: ${TUNNEL_SCRIPT} key | start LINE...' >&2; exit 64 ;;`,
    'esac',
    '',
  ].join('\n');
}
