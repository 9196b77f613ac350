/** DNS in exports: one script for every format, the manual equivalent of an apply's DNS steps on a host. */

import { RESTART_HOME, RESTART_OR_FAIL } from '../../../desired/engine-restart.js';
import { REGISTRY_PASSWORD } from '../../../desired/image.js';
import type { DesiredDns, DesiredNode, DesiredResolver } from '../../../desired/types.js';
import { code, shellBlock } from '../../../export/text.js';
import type { ExportedFile } from '../../../export/types.js';
import { quote } from '../../../shell/quote.js';
import { resolverFile } from '../desired/index.js';
import { bridgeRules } from './firewall.js';
import { FIND_UPSTREAM, REMOVE_RESOLVER, resolverSettings, START_RESOLVER } from './resolver-script.js';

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
  ...(dns.containers
    ? [
        `bridge=${quote(dns.bridge)}`,
        `upstream=${quote(dns.upstream.join(' '))}`,
        `search=${quote(dns.search.join(' '))}`,
        `keep=${quote(`${workdir}/dns-before`)}`,
        `client=${quote(role === 'client' ? container.name : '')}`,
        'daemon=/etc/docker/daemon.json',
        `merge=${quote(merge(dns))}`,
      ]
    : []),
  ...(dns.hosts ? [`resolver=${quote(dns.resolverPath)}`] : []),
];

const head = ({ resolver }: DesiredDns): string[] => [
  '#!/bin/sh',
  '# Configures this host or its containers to use Consul DNS. Written by Raftyard.',
  '#',
  '#   consul-dns.sh          apply the settings; if daemon.json changes, Docker Engine and its containers restart',
  '#   consul-dns.sh --undo   restore the previous settings',
  ...(resolver ? ['#   consul-dns.sh --pull   only pull the image of the resolver'] : []),
  '#',
  '# Run it as root, on one host at a time, once the local agent responds. It does not restart Docker while a container with --rm runs.',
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

const UNDO_CONTAINERS = `  if [ -e "$keep/written" ]; then
    cmp -s "$keep/written" "$daemon" ||
      fail "$daemon was edited since; take dns and dns-search out of it by hand, restart Docker (which deletes containers with --rm), and remove $keep"
    if ! restart_docker check >&2; then
      fail 'The DNS setup for containers is kept, and still works. Run consul-dns.sh --undo again when Docker can be restarted.'
    fi
    original=$keep/daemon.json
    [ -e "$original" ] || original=
    restart_or_fail restart "$client" "$original" "$daemon" '' "$keep/written"
    say "changed: $daemon is as it was; the engine was restarted"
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
  restart_or_fail restart "$client" "$keep/new" "$daemon" "$keep/new" "$keep/written"
  rm -f "$keep/new"
  say "changed: $daemon; the engine was restarted"
fi`;

function containersPart({ resolver }: DesiredDns): string[] {
  if (resolver === undefined)
    return [
      "# The address of Docker's bridge, on which Consul listens.",
      FIND_ADDRESS,
      HOST_UPSTREAM,
      REFUSE_OPTIONS,
      writeDaemon('$address and then $upstream'),
    ];
  return [
    'find_address',
    REFUSE_OPTIONS,
    FIND_UPSTREAM,
    HOST_UPSTREAM,
    START_RESOLVER,
    writeDaemon('only $address'),
  ];
}

const ADDRESS_FUNCTION = `# Finds the address of Docker's bridge, on which the resolver listens.
find_address() {
${FIND_ADDRESS.replace(/^/gm, '  ')}
}`;

const UNDO_HOSTS = `  if [ -e "$resolver" ]; then
    rm -f "$resolver"
    systemctl restart systemd-resolved
    say "changed: $resolver is gone"
  fi`;

function hostsPart(dns: DesiredDns): string[] {
  const server = dns.at === 'bridge' ? '$address' : '127.0.0.1';
  const text = resolverFile(server, dns.port).trimEnd();
  return [
    '# Forward .consul queries from systemd-resolved to Consul. Other names are resolved as before.',
    "systemctl -q is-active systemd-resolved || fail 'systemd-resolved does not run here.'",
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
  const lines = [
    ...head(dns),
    '',
    ...settings(dns, node),
    FUNCTIONS,
    ...(dns.containers ? [RESTART_OR_FAIL] : []),
    ...(dns.resolver ? [ADDRESS_FUNCTION, ...resolverSettings(node, dns.resolver)] : []),
    '',
    start(dns),
    ...(dns.containers ? [`[ ! -e ${RESTART_HOME} ] || restart_or_fail resume`] : []),
    '',
    'if [ "$undo" = yes ]; then',
    ...(dns.hosts ? [UNDO_HOSTS] : []),
    ...(dns.containers ? [UNDO_CONTAINERS] : []),
    ...(dns.resolver ? [REMOVE_RESOLVER] : []),
    '  exit 0',
    'fi',
    '',
    ...(dns.containers ? containersPart(dns) : []),
    ...(dns.hosts ? hostsPart(dns) : []),
  ];
  return `${lines.join('\n').replaceAll('’', "'")}\n`;
}

/** Returns the script for a host's folder; empty if there is none. */
export function dnsFiles(node: DesiredNode): ExportedFile[] {
  const content = dnsScript(node);
  return content === undefined ? [] : [{ path: DNS_SCRIPT, mode: 0o755, content }];
}

/** Returns the DNS section for a host with a resolver. The firewall comes first, because containers will have no other DNS server. */
function resolverSection(
  node: DesiredNode,
  { bridge, upstream }: DesiredDns,
  { container, image }: DesiredResolver,
): string[] {
  return [
    '## DNS',
    `${code(DNS_SCRIPT)} starts the resolver, a CoreDNS container named ${code(container.name)}, on port 53 of Docker’s bridge ${code(bridge)}. The resolver sends .consul queries to the agent, or to the servers while the agent is down, and all other queries to the upstream DNS servers. The script then makes it the only DNS server in ${code('/etc/docker/daemon.json')} and restarts Docker Engine, which also restarts its containers.`,
    `${code(DNS_SCRIPT)} 先启动解析器（CoreDNS 容器），再将其设为 Docker 唯一的 DNS 服务器，并重启 Docker 引擎及其容器。`,
    ...(upstream.length === 0
      ? [
          'The document specifies no upstream DNS servers, so the resolver uses Docker’s current servers, or else the host’s. 文档未指定上游 DNS 服务器，解析器将沿用 Docker 当前的 DNS 服务器；若没有，则沿用主机的。',
        ]
      : []),
    ...(image.user === undefined
      ? []
      : [
          `To pull the resolver’s image, the script needs the registry’s password in ${code(REGISTRY_PASSWORD)}, or an existing Docker login. 拉取解析器镜像时，需要通过该环境变量提供镜像仓库密码，或事先登录仓库。`,
        ]),
    ...bridgeRules(node),
    'Run the script as root on one host at a time, once the agent responds. agent 启动并正常响应后，以 root 身份逐台执行：',
    shellBlock([`sh ${DNS_SCRIPT}`]),
    'Undo these changes before you remove the agents. The resolver is kept while a running container still uses it. 移除 agent 之前请先撤销上述变更；只要仍有运行中的容器在使用解析器，就会保留它：',
    shellBlock([`sh ${DNS_SCRIPT} --undo`]),
  ];
}

/** Returns the DNS section of a host's README. */
export function dnsSection(node: DesiredNode): string[] {
  const { dns } = node;
  if (dns === undefined) return [];
  if (dns.resolver !== undefined) return resolverSection(node, dns, dns.resolver);
  return [
    '## DNS',
    dns.containers
      ? `Consul serves DNS on port ${dns.port} of Docker’s bridge ${code(dns.bridge)}. ${code(DNS_SCRIPT)} configures containers to use it: the script updates ${code('/etc/docker/daemon.json')} and restarts Docker Engine, which also restarts its containers. Containers that keep running use Consul DNS after their next restart. Run it on one host at a time, once the agent responds.`
      : `${code(DNS_SCRIPT)} configures systemd-resolved on this host to forward .consul queries to Consul.`,
    'agent 启动并正常响应后，以 root 身份逐台执行（容器 DNS 需重启 Docker 引擎）：',
    shellBlock([`sh ${DNS_SCRIPT}`]),
    ...(dns.upstream.length === 0
      ? [
          'The document specifies no upstream DNS servers. The script uses the host’s current servers, and Consul resolves only .consul names. 文档未指定上游 DNS 服务器，脚本将沿用主机当前的 DNS 服务器。',
        ]
      : []),
    ...bridgeRules(node),
    'Undo these changes before you remove the agents. 移除 agent 之前请先撤销上述变更：',
    shellBlock([`sh ${DNS_SCRIPT} --undo`]),
  ];
}
