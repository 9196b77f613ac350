/** DNS in exports: one script for every format, the manual equivalent of an apply's DNS steps on a host. */

import { busyFunction } from '../../../desired/busy.js';
import { RESTART_HOME, RESTART_OR_FAIL } from '../../../desired/engine-restart.js';
import type { DesiredDns, DesiredNode } from '../../../desired/types.js';
import type { ExportedFile } from '../../../export/types.js';
import { quote } from '../../../shell/quote.js';
import { ENGINE_IS_MARKED, ENGINE_MARK, MARK_ENGINE } from '../desired/engine-mark.js';
import { EXPORT_FOLDER, OPT_IN_MARK } from '../desired/export-marks.js';
import { RESOLVED_PORTS, resolverFile } from '../desired/index.js';
import { HOST_ENDPOINT } from '../desired/resolver.js';
import { findUpstream, REMOVE_RESOLVER, resolverSettings, START_RESOLVER } from './resolver-script.js';

export const DNS_SCRIPT = 'consul-dns.sh';

/**
 * Adds our entries to the two lists of daemon.json; all else stays, and the whole text if there is nothing to add. Used only if the file
 * has content. With a resolver, its address replaces the other DNS servers.
 */
const merge = ({ resolver }: DesiredDns): string => `import json, sys
path, dns, search = sys.argv[1], sys.argv[2].split(), sys.argv[3].split()
text = open(path).read()
value, before = json.loads(text), json.loads(text)
for key, ours in (("dns", dns), ("dns-search", search)):
    there = [entry for entry in value.get(key, []) if entry not in ours]
    new = ${resolver ? 'ours' : 'ours[:1] + there + ours[1:]'} if key == "dns" else there + ours
    if new:
        value[key] = new
if value == before:
    sys.stdout.write(text)
else:
    json.dump(value, sys.stdout, indent=2)
    print()`;

/** Returns the variables that the following parts read. */
const settings = (dns: DesiredDns, { workdir, role, container }: DesiredNode): string[] => [
  ...(dns.at === 'bridge'
    ? [
        `bridge=${quote(dns.bridge)}`,
        `upstream=${quote(dns.upstream.join(' '))}`,
        `keep=${quote(`${workdir}/${EXPORT_FOLDER}`)}`,
        `client=${quote(role === 'client' ? container.name : '')}`,
        'daemon=/etc/docker/daemon.json',
      ]
    : []),
  ...(dns.containers ? [`search=${quote(dns.search.join(' '))}`, `merge=${quote(merge(dns))}`] : []),
  ...(dns.hosts || dns.resolver ? [`resolver=${quote(dns.resolverPath)}`] : []),
];

const head = ({ resolver, sparesBusyHost }: DesiredDns): string[] => [
  '#!/bin/sh',
  '# Configures this host or its containers to use Consul DNS. Written by Raftyard.',
  '#',
  '#   consul-dns.sh          apply the settings; if daemon.json changes, Docker Engine and its containers restart',
  '#   consul-dns.sh --undo   restore the previous settings',
  ...(resolver ? ['#   consul-dns.sh --pull   only pull the image of the resolver'] : []),
  '#',
  `# Run it as root, on one host at a time, once the local agent responds. It does not restart Docker while ${sparesBusyHost ? 'other containers run' : 'a container with --rm runs'}.`,
  'set -eu',
  'umask 022',
];

const FUNCTIONS = `say() {
  printf '%s\\n' "$*"
}
fail() {
  printf 'consul-dns.sh: %s\\n' "$*" >&2
  exit 1
}`;

const start = ({ resolver }: DesiredDns): string => `undo=no
case \${1-} in
  '') ;;
  --undo) undo=yes ;;${resolver ? '\n  --pull)\n    get_image\n    exit 0\n    ;;' : ''}
  *)
    say 'usage: consul-dns.sh [--undo${resolver ? ' | --pull' : ''}]' >&2
    exit 64
    ;;
esac
[ "$(id -u)" = 0 ] || fail 'Run this script as root.'`;

const engineFunctions = ({ sparesBusyHost }: DesiredDns, { clusterId }: DesiredNode): string[] => [
  RESTART_OR_FAIL,
  ...(sparesBusyHost ? [busyFunction(clusterId)] : []),
  `may_restart() { ${sparesBusyHost ? '! is_busy' : 'true'}; }
# Succeeds if Docker still runs with settings that were changed without a restart.
engine_outdated() { ${ENGINE_IS_MARKED}; }
# Takes pairs of a source and a target, and describes the result in $effect.
change_engine() {
  if may_restart; then
    restart_or_fail restart "$client" "$@"
    effect='the engine was restarted'
  else
    ${MARK_ENGINE}
    restart_or_fail write "$@"
    effect='this takes effect when Docker next restarts'
  fi
}`,
];

const UNDO_CONTAINERS = `  if [ -e "$keep/written" ]; then
    cmp -s "$keep/written" "$daemon" ||
      fail "$daemon was edited since; take dns and dns-search out of it by hand, restart Docker (which deletes containers with --rm), and remove $keep"
    if may_restart && ! restart_docker check >&2; then
      fail 'The DNS setup for containers is kept, and still works. Run consul-dns.sh --undo again when Docker can be restarted.'
    fi
    original=$keep/daemon.json
    [ -e "$original" ] || original=
    change_engine "$original" "$daemon" '' "$keep/written"
    say "changed: $daemon is as it was; $effect"
  elif engine_outdated && may_restart; then
    restart_or_fail restart "$client" '' ${ENGINE_MARK}
    say 'changed: the engine was restarted'
  fi
  rm -rf "$keep"`;

const FIND_ADDRESS = `address=$(ip -4 -o addr show dev "$bridge" 2>/dev/null | sed -n 's/.* inet \\([0-9.]*\\)\\/.*/\\1/p' | head -n 1)
[ -n "$address" ] || fail "There is no bridge $bridge with an IPv4 address. Does Docker run?"`;

const HOST_UPSTREAM = `if [ -z "$upstream" ]; then
  # Use the host's current DNS servers, except loopback stubs.
  upstream=$(cat /run/systemd/resolve/resolv.conf /etc/resolv.conf 2>/dev/null |
    sed -n 's/^nameserver[[:space:]]*\\([^[:space:]]*\\).*/\\1/p' |
    grep -v -e '^127\\.' -e '^::1$' -e '^fe80:' -e "^$address$" | awk '!seen[$0]++' | tr '\\n' ' ')
fi`;

const REFUSE_OPTIONS = `if [ -r /var/run/docker.pid ] && tr '\\000' '\\n' <"/proc/$(cat /var/run/docker.pid)/cmdline" | grep -q -e '^--dns'; then
  fail 'The engine is started with --dns by its service, and refuses the same in daemon.json. Move the options there first.'
fi`;

/** @param servers how messages name the list of DNS servers */
const writeDaemon = (servers: string): string => `mkdir -p "$keep" "\${daemon%/*}"
chmod 700 "$keep"
# If this script wrote the current file, start again from the original.
base=$daemon
if [ -e "$keep/written" ] && cmp -s "$keep/written" "$daemon"; then base=$keep/daemon.json; fi
if [ -s "$base" ]; then
  command -v python3 >/dev/null 2>&1 ||
    fail "Without python3 $daemon cannot be merged. Add to it by hand: dns with ${servers}, dns-search with $search"
  python3 -c "$merge" "$base" "$address $upstream" "$search" >"$keep/new" || fail "$daemon cannot be read; nothing was changed."
else
  list() {
    for word in "$@"; do printf '%s"%s"' "\${comma-}" "$word"; comma=', '; done
    comma=
  }
  # shellcheck disable=SC2086 # words
  {
    printf '{\\n  "dns": [%s]' "$(list $address $upstream)"
    [ -z "$search" ] || printf ',\\n  "dns-search": [%s]' "$(list $search)"
    printf '\\n}\\n'
  } >"$keep/new"
fi
if cmp -s "$keep/new" "$daemon"; then
  rm -f "$keep/new"
  rmdir "$keep" 2>/dev/null || true
  say "$daemon is as it should be"
elif [ -e "$keep/written" ] && [ "$base" = "$daemon" ]; then
  rm -f "$keep/new"
  fail "$daemon was edited since; give it dns with ${servers}, and dns-search with $search, by hand, and restart Docker (which deletes containers with --rm)"
else
  if [ ! -e "$keep/written" ]; then
    rm -f "$keep/daemon.json"
    [ ! -e "$daemon" ] || cp -p "$daemon" "$keep/daemon.json"
  fi
  change_engine "$keep/new" "$daemon" "$keep/new" "$keep/written"
  rm -f "$keep/new"
  say "changed: $daemon; $effect"
fi`;

const SAY_OPT_IN = `say "Docker keeps its DNS settings. To resolve services, a container needs --dns $address, or dns: $address in Compose."`;

const CHOOSE_OPT_IN = `# On a busy host, containers opt in. That stays so when the host becomes idle.
opt_in=no
if ! grep -qsF "\\"$address\\"" "$daemon" && ! engine_outdated && { [ -e "$keep/${OPT_IN_MARK}" ] || is_busy; }; then opt_in=yes; fi`;

function containersPart(dns: DesiredDns): string[] {
  const { resolver, containers, sparesBusyHost } = dns;
  const find = resolver
    ? ['find_address']
    : ["# The address of Docker's bridge, on which Consul listens.", FIND_ADDRESS];
  const prepare = resolver
    ? [
        findUpstream(resolver),
        ...(resolver.asksStub || resolver.hostPort ? [DROP_LOOPING_FILE] : []),
        START_RESOLVER,
      ]
    : [HOST_UPSTREAM];
  const write = writeDaemon(resolver ? 'only $address' : '$address and then $upstream');
  if (!containers) return [...find, ...prepare, SAY_OPT_IN];
  if (!sparesBusyHost) return [...find, REFUSE_OPTIONS, ...prepare, write];
  return [
    ...find,
    CHOOSE_OPT_IN,
    'if [ "$opt_in" = no ]; then',
    indented(REFUSE_OPTIONS),
    'fi',
    ...prepare,
    'if [ "$opt_in" = yes ]; then',
    `  mkdir -p "$keep" && touch "$keep/${OPT_IN_MARK}"`,
    indented(SAY_OPT_IN),
    'else',
    indented(write),
    'fi',
  ];
}

const indented = (text: string): string => text.replace(/^/gm, '  ');

/** An earlier script's file makes systemd-resolved send every name to the resolver, which may now forward them back. */
const DROP_LOOPING_FILE = `if grep -qsxF "DNS=$address" "$resolver"; then
  rm -f "$resolver"
  systemctl restart systemd-resolved
fi`;

const ADDRESS_FUNCTION = `# Finds the address of Docker's bridge, on which the resolver listens.
find_address() {
${indented(FIND_ADDRESS)}
}`;

const UNDO_HOSTS = `  if [ -e "$resolver" ]; then
    rm -f "$resolver"
    systemctl restart systemd-resolved
    say "changed: $resolver is gone"
  fi`;

function hostsPart(dns: DesiredDns): string[] {
  const server = dns.at === 'bridge' ? '$address' : '127.0.0.1';
  const { address, port } = dns.resolver?.hostPort ? HOST_ENDPOINT : { address: server, port: dns.port };
  const text = resolverFile(address, port).trimEnd();
  return [
    '# Forward .consul queries from systemd-resolved to Consul. Other names are resolved as before.',
    "systemctl -q is-active systemd-resolved || fail 'systemd-resolved does not run here.'",
    ...(port !== HOST_ENDPOINT.port
      ? []
      : [
          `[ "$(systemctl --version | awk 'NR == 1 { print $2 + 0 }')" -ge ${RESOLVED_PORTS} ] || fail 'This systemd can query DNS servers on port 53 only.'`,
        ]),
    `content="${text.replaceAll('`', '')}"`,
    'if [ "$(cat "$resolver" 2>/dev/null)" != "$content" ]; then',
    `  mkdir -p "\${resolver%/*}"`,
    `  if ! printf '%s\\n' "$content" >"$resolver.new" || ! mv -f "$resolver.new" "$resolver"; then`,
    '    rm -f "$resolver.new"',
    '    fail "$resolver cannot be written; nothing was changed."',
    '  fi',
    '  systemctl restart systemd-resolved',
    '  say "changed: $resolver"',
    'fi',
  ];
}

/** Returns consul-dns.sh of a node; undefined if the document does not enable DNS. */
export function dnsScript(node: DesiredNode): string | undefined {
  const { dns } = node;
  if (dns === undefined) return undefined;
  const onBridge = dns.at === 'bridge';
  const lines = [
    ...head(dns),
    '',
    ...settings(dns, node),
    FUNCTIONS,
    ...(onBridge ? engineFunctions(dns, node) : []),
    ...(dns.resolver ? [ADDRESS_FUNCTION, ...resolverSettings(node, dns.resolver)] : []),
    '',
    start(dns),
    ...(onBridge ? [`[ ! -e ${RESTART_HOME} ] || restart_or_fail resume`] : []),
    '',
    'if [ "$undo" = yes ]; then',
    ...(dns.hosts ? [UNDO_HOSTS] : []),
    ...(onBridge ? [UNDO_CONTAINERS] : []),
    ...(dns.resolver ? [REMOVE_RESOLVER] : []),
    '  exit 0',
    'fi',
    '',
    ...(onBridge ? containersPart(dns) : []),
    ...(dns.hosts ? hostsPart(dns) : []),
  ];
  return `${lines.join('\n').replaceAll('’', "'")}\n`;
}

/** Returns the script for a host's folder; empty if there is none. */
export function dnsFiles(node: DesiredNode): ExportedFile[] {
  const content = dnsScript(node);
  return content === undefined ? [] : [{ path: DNS_SCRIPT, mode: 0o755, content }];
}
