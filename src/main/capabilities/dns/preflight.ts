/** Reads how a host resolves names: its resolvers, systemd-resolved, and the engine's bridge and DNS configuration. */

import { ENGINE_IS_MARKED } from '../../../shared/capabilities/dns/desired/engine-mark.js';
import { EXPORT_FOLDER, OPT_IN_MARK } from '../../../shared/capabilities/dns/desired/export-marks.js';
import { UPLINK_FILE } from '../../../shared/capabilities/dns/desired/host-servers.js';
import {
  bridgeIn,
  DNSMASQ_SERVERS,
  hasShortNames,
  lacksLocalAgent,
  resolverPaths,
  sourceIn,
  upstreamIn,
} from '../../../shared/capabilities/dns/desired/resolver.js';
import { CAN_WATCH, watchdogPaths } from '../../../shared/capabilities/dns/desired/watchdog-control.js';
import { INNER_ADDRESS } from '../../../shared/capabilities/dns/document/inner-address.js';
import { cleanField } from '../../../shared/clean.js';
import { sparesBusyHosts } from '../../../shared/desired/engine-restart.js';
import { DEFAULT_BRIDGE } from '../../../shared/desired/index.js';
import type { DnsFacts, EngineFileFacts, ResolvedFacts } from '../../../shared/plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../shared/plan/facts.js';
import {
  DOCKER_OPTS_PATH,
  dnsFlags,
  type EngineFile,
  readEngineFile,
} from '../../../shared/shell/engine-file.js';
import { BUS_FUNCTIONS } from '../../../shared/shell/firewalld-bus.js';
import { msg } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';
import { ipv4Network, isLinkLocal, isLoopback } from '../../../shared/values/index.js';
import {
  BRIDGE_ZONE_FUNCTIONS,
  defaultBridge,
  isTrusted,
  withAddress,
} from '../../engine/preflight/bridge.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { nameOf } from '../../host/docker/name.js';
import type { Sections } from '../../host/script-sections.js';
import { sections } from '../../host/script-sections.js';
import { sha256 } from '../../lib/sha256.js';
import { inspectAll, readBusyWith } from '../../probes/container/busy.js';
import { cutOffFromHost } from '../../probes/container/isolated.js';
import { nameServersIn, parseResolver } from '../../probes/resolv-conf.js';
import type { CapabilityFacts, InspectedHost } from '../contract.js';
import { FIND_ENGINE_CONFIG } from './engine-config.js';
import { ENGINE_HISTORY, engineHistory } from './engine-servers.js';
import { outageFacts } from './outage-facts.js';
import { onDnsPort, resolverImageFacts, resolversOn, usersOf } from './resolver-facts.js';

/**
 * Read-only, run as root if possible. $1: our systemd-resolved file, whose name has the cluster's ID; $2: the directory with the saved original files. Files are
 * base64-encoded, since they may contain anything. Only the engine's API reliably names its bridge, so the script checks the default bridge
 * and those in the engine's configuration: over D-Bus if available, since `firewall-cmd` takes a quarter of a second per call.
 */
export const DNS_SCRIPT = `LC_ALL=C; export LC_ALL
PATH=$PATH:/usr/sbin:/sbin; export PATH
section() { sed "s/^/$1=/"; }
have() { command -v "$1" >/dev/null 2>&1; }
${BUS_FUNCTIONS}file() {
  [ -e "$2" ] || return 0
  echo "$1-mode=$(stat -L -c %a -- "$2" 2>/dev/null)"
  echo "$1-size=$(stat -L -c %s -- "$2" 2>/dev/null)"
  echo "$1=$(head -c 262144 -- "$2" | base64 | tr -d '\\n')"
}
${FIND_ENGINE_CONFIG}
printf '%s\\n' "$words" | section arg
workdir=\${2%/*}
${ENGINE_HISTORY}
echo "config-path=$config"
file config "$config"
file opts ${DOCKER_OPTS_PATH}
if have systemctl && [ -d /run/systemd/system ]; then
  systemctl show docker.service -p EnvironmentFiles 2>/dev/null | sed -n 's/^EnvironmentFiles=//p' | section unit-env
  systemctl show docker.service -p ExecStart 2>/dev/null | section unit-exec
  echo "resolved=$(systemctl is-active systemd-resolved.service 2>/dev/null)"
  systemctl --version 2>/dev/null | head -n 1 | section systemd
fi
sed 's/[#;].*//' /etc/resolv.conf 2>/dev/null | grep -E '^(nameserver|search|domain)[[:space:]]' | section resolv
sed 's/[#;].*//' ${UPLINK_FILE} 2>/dev/null | grep -E '^(nameserver|search)[[:space:]]' | section uplink
grep '^hosts:' /etc/nsswitch.conf 2>/dev/null | section nss
uname -n | section hostname
grep -E '^[[:space:]]*(127[.]|::1)' /etc/hosts 2>/dev/null | head -n 200 | section loopback
if have resolvectl; then resolvectl dns 2>/dev/null | section global; fi
file ours "$1"
[ -e "$2/engine.pending" ] && echo pending=yes
[ -e "\${2%/*}/${EXPORT_FOLDER}/${OPT_IN_MARK}" ] && echo opt-in=yes
${ENGINE_IS_MARKED} && echo outdated=yes
id=\${1##*-}; id=\${id%.conf}
section corefile 2>/dev/null <"${resolverPaths('$id').corefile}"; echo
if [ -e "${watchdogPaths('$id').service}" ] && systemctl is-active -q "${watchdogPaths('$id').unit}"; then echo watchdog=active
elif ! ${CAN_WATCH}; then echo watchdog=unsupported; fi
${DNSMASQ_SERVERS}
${BRIDGE_ZONE_FUNCTIONS}if have firewall-cmd && [ "$(firewalld_state)" = running ]; then
  for path in /sys/class/net/*/bridge; do
    [ -d "$path" ] || continue
    bridge=\${path%/bridge}; bridge=\${bridge##*/}
    [ "$bridge" = ${DEFAULT_BRIDGE} ] || grep -qsF -- "$bridge" "$config" "/proc/$pid/cmdline" || continue
    bridge_over_bus "$bridge" || bridge_over_programs "$bridge"
  done
fi
exit 0
`;

const first = (all: Sections, name: string): string => all.get(name)?.[0] ?? '';

function engineFile(all: Sections, kind: EngineFile, name: string, path: string): EngineFileFacts {
  const encoded = all.get(name)?.[0];
  const none = { path, used: false, mode: 0o644, dns: [], search: [] };
  if (encoded === undefined) return { ...none, state: 'absent' };
  const bytes = Buffer.from(encoded, 'base64');
  const text = bytes.toString('utf8');
  const found = {
    ...none,
    sha256: sha256(bytes),
    mode: Number.parseInt(first(all, `${name}-mode`), 8) || 0o644,
  };
  const whole = Number(first(all, `${name}-size`)) === bytes.length;
  // Bytes that are not valid UTF-8 would be lost when the file is written.
  const problem = !whole
    ? msg`it is larger than 256 KiB`
    : Buffer.from(text, 'utf8').equals(bytes)
      ? undefined
      : msg`it is not UTF-8 encoded`;
  const read = readEngineFile(kind, text);
  if (problem !== undefined || !read.good)
    return { ...found, state: 'bad', used: true, problem: problem ?? (read.good ? '' : read.problem) };
  return { ...found, state: 'good', used: read.used, dns: read.dns, search: read.search };
}

const serversIn = (all: Sections, file: 'resolv' | 'uplink'): string[] => [
  ...new Set(nameServersIn(all.get(file) ?? [])),
];

const asksResolved = (all: Sections): boolean =>
  serversIn(all, 'resolv').some((address) => /^127\.0\.0\.5[34]$/.test(address));

/** Returns the domains in the lines of one kind. Unlike `parseResolver`, it keeps all of them as written, as existing clusters have them. */
function domainsIn(all: Sections, kind: 'search' | 'domain'): string[] {
  const lines = (all.get('resolv') ?? []).filter((line) => line.startsWith(kind));
  return [...new Set(lines.flatMap((line) => line.trim().split(/\s+/).slice(1)))];
}

const corefileIn = (all: Sections): string => (all.get('corefile') ?? []).join('\n');

/** Returns the settings of the present resolver, and the state of its watchdog. */
function presentResolver(all: Sections) {
  const corefile = corefileIn(all);
  const source = sourceIn(corefile);
  const followed = source === 'host' || source === 'stub' ? upstreamIn(corefile) : undefined;
  const watchdog = (['active', 'unsupported'] as const).find((state) => state === first(all, 'watchdog'));
  return {
    shortNames: hasShortNames(corefile),
    ...defined({ source, followed, watchdog }),
    ...(lacksLocalAgent(corefile) && { omitsLocalAgent: true }),
  };
}

/** A link-local IPv6 address needs an interface. An IPv4 one does not, and some clouds have no other server. The watchdog cannot read the mixed notation. */
const isServer = (address: string): boolean =>
  !(address.includes(':') && (isLinkLocal(address) || address.includes('.')));

/** Returns the servers that the host's programs ask, and whether the one on loopback passes every name to the resolver. */
function stubFacts(all: Sections, bridge: readonly string[]) {
  const ours = [...bridge, INNER_ADDRESS];
  const asked = serversIn(all, 'resolv');
  const ownFile = Buffer.from(first(all, 'ours'), 'base64').toString('utf8');
  const uplinks = serversIn(all, 'uplink').filter((one) => !ownFile.includes(`DNS=${one}`));
  // dnsmasq also forwards to the other servers in resolv.conf.
  const targets = [
    ...asked,
    ...uplinks,
    ...(all.get('server') ?? []).map((one) => one.trim().replace(/#53$/, '')),
  ];
  return {
    nameServers: asked.filter((address) => isServer(address) && !ours.includes(address)),
    stubLoops: targets.some((address) => ours.includes(address)),
  };
}

/** Returns the host's own names that its /etc/hosts maps to loopback, with or without a domain. */
function loopbackNames(all: Sections): string[] {
  const firstLabel = (name: string): string => name.toLowerCase().replace(/\..*/, '');
  const own = firstLabel(first(all, 'hostname'));
  if (own === 'localhost') return [];
  const names = parseResolver(all.get('loopback') ?? [])
    .pinned.filter(({ address }) => isLoopback(address))
    .map(({ name }) => name)
    // A hint puts them into a command.
    .filter((name) => /^\w[\w.-]{0,252}$/.test(name) && firstLabel(name) === own);
  return [...new Set(names)];
}

/**
 * Returns the host's current resolvers and search domains. Omits ours and loopback; replaces the systemd-resolved stub by its upstream
 * servers.
 */
export function resolversOf(
  all: Sections,
  ours: readonly string[],
): { resolvers: string[]; search: string[] } {
  const servers = [...(asksResolved(all) ? serversIn(all, 'uplink') : []), ...serversIn(all, 'resolv')];
  const search = domainsIn(all, 'search');
  return {
    resolvers: [
      ...new Set(
        servers.filter((address) => isServer(address) && !isLoopback(address) && !ours.includes(address)),
      ),
    ],
    search: (search.length > 0 ? search : domainsIn(all, 'domain'))
      .map((domain) => cleanField(domain, 253))
      .filter((domain) => domain !== '.'),
  };
}

/** Returns the facts of systemd-resolved; undefined if absent. `resolvectl dns` prints `Global: 192.0.2.1 127.0.0.1:8600#name`. */
function resolvedFacts(all: Sections, ours: readonly string[]): ResolvedFacts | undefined {
  const state = first(all, 'resolved');
  if (state === '') return undefined;
  const file = all.get('ours')?.[0];
  const nss = /\bresolve\b/.test(first(all, 'nss'));
  const global = (all.get('global') ?? []).find((line) => line.startsWith('Global:')) ?? '';
  return {
    active: state === 'active',
    version: Number(/^systemd (\d+)/.exec(first(all, 'systemd'))?.[1] ?? 0),
    asked: asksResolved(all) || nss,
    global: global
      .slice('Global:'.length)
      .trim()
      .split(/\s+/)
      .map((server) => cleanField(server, 60).replace(/#.*$/, ''))
      .filter(
        (server) => server !== '' && !ours.includes(server.replace(/:\d+$/, '')) && !/^127\./.test(server),
      ),
    ...(file === undefined ? {} : { sha256: sha256(Buffer.from(file, 'base64')) }),
  };
}

/** Returns the DNS facts from the script's output and Docker's answers. Pure. */
export function parseDns(
  all: Sections,
  engine: Pick<DnsFacts, 'subnets' | 'running'> & { readonly bridge?: string },
  addresses: ReachableFacts['addresses'],
): DnsFacts {
  const { bridge } = withAddress(engine.bridge, addresses);
  const ours = bridge === undefined ? [] : [bridge.address];
  const read =
    (all.get('unit-env') ?? []).some((line) => line.startsWith(DOCKER_OPTS_PATH)) &&
    (all.get('unit-exec') ?? []).some((line) => /\$\{?DOCKER_OPTS\}?/.test(line));
  const resolved = resolvedFacts(all, ours);
  const onLoopback = loopbackNames(all);
  return {
    ...(bridge === undefined ? {} : { bridge }),
    subnets: engine.subnets,
    bridgeTrusted: isTrusted(all, engine.bridge),
    ...resolversOf(all, ours),
    daemonJson: engineFile(all, 'daemon-json', 'config', cleanField(first(all, 'config-path'), 255)),
    ...(read ? { dockerOpts: engineFile(all, 'docker-opts', 'opts', DOCKER_OPTS_PATH) } : {}),
    flags: dnsFlags(all.get('arg') ?? []),
    pending: first(all, 'pending') === 'yes',
    running: engine.running,
    surroundings: {
      ...stubFacts(all, ours),
      ...(onLoopback.length > 0 && { loopbackNames: onLoopback }),
      ...(all.has('opt-in') && { exportOptedIn: true }),
      engineOutdated: all.has('outdated'),
      ...presentResolver(all),
    },
    ...(resolved === undefined ? {} : { resolved }),
  };
}

/** Returns the engine's bridge, the subnets of its networks, and the other running containers. */
async function engineFacts(engine: Engine, own: string | undefined) {
  const [all, inspected] = await Promise.all([engine.networks(), inspectAll(engine)]);
  const networks = all.filter(({ Driver }) => Driver === 'bridge');
  const bridge = defaultBridge(networks);
  return {
    inspected,
    ...(bridge === undefined ? {} : { bridge }),
    subnets: [
      ...new Set(
        networks
          .flatMap((network) => (network.IPAM?.Config ?? []).map((config) => config.Subnet ?? ''))
          .flatMap((subnet) => ipv4Network(subnet) ?? []),
      ),
    ].sort(),
    running: inspected
      .flatMap((info) => {
        const name = nameOf(info);
        if (!info.State.Running || name === own) return [];
        const policy = info.HostConfig.RestartPolicy?.Name ?? '';
        const { StopTimeout } = info.Config as { readonly StopTimeout?: number | null };
        return {
          name,
          returns: policy !== '' && policy !== 'no',
          ...(info.HostConfig.AutoRemove && { temporary: true }),
          ...(info.State.Paused && { paused: true }),
          ...defined({ stopSeconds: StopTimeout ?? undefined }),
        };
      })
      .sort((a, b) => a.name.localeCompare(b.name)),
  };
}

/** Part of the preflight script. It inspects DNS if the document enables it, the host state records changes to it, or a resolver is left. */
export const DNS_SECTION = `inspect_dns() (
${DNS_SCRIPT}
)
if [ "$names" = yes ] || { [ -f "$state" ] && grep -q '"dns":' "$state"; } || ls -d ${resolverPaths('*').root} >/dev/null 2>&1; then
  inspect_dns "$resolver" "$workdir/.raftyard" </dev/null | section names
fi`;

/** Returns the DNS facts of a host; empty if {@link DNS_SCRIPT} was not run or the engine does not answer. */
async function readDns(inspection: InspectedHost): Promise<CapabilityFacts> {
  const { engine, node, facts, output, topology } = inspection;
  if (engine === undefined) return {};
  const resolvers = await resolversOn(engine, topology.id);
  if (node?.dns === undefined && facts.workdir.state?.dns === undefined && resolvers.length === 0) return {};
  const names = sections((output.get('names') ?? []).join('\n'));
  const [{ inspected, ...found }, image] = await Promise.all([
    engineFacts(engine, node?.container.name),
    resolverImageFacts(inspection),
  ]);
  const parsed = parseDns(names, found, facts.addresses);
  const inheriting = inspected.filter(({ HostConfig }) => !HostConfig.Dns?.length);
  const networks = await engine.networks();
  const cutOff = cutOffFromHost(inheriting, networks);
  const ofOutage = await outageFacts(inspection, {
    dns: parsed,
    output: names,
    containers: inspected,
    networks,
  });
  // A resolver that cannot listen is in a restart loop, and would be found running in one plan and stopped in the next.
  const address = bridgeIn(corefileIn(names));
  const canListen = address === undefined || facts.addresses.some((one) => one.address === address);
  const containers = resolvers.map((one) => ({ ...one, running: one.running && canListen }));
  const dns = {
    ...parsed,
    surroundings: { ...parsed.surroundings, ...ofOutage, cutOff, onDnsPort: onDnsPort(inspected, parsed) },
  };
  if (containers.length === 0)
    return { dns: image ? { ...dns, resolver: { ...image, containers, users: [] } } : dns };
  const engineStart = facts.workdir.state?.dns?.neverDefault ? 0 : engineHistory(names).engineStart;
  const users = usersOf(inspected, dns, engineStart, topology.id).toSorted((a, b) =>
    a.name.localeCompare(b.name),
  );
  const isRecorded = facts.workdir.state?.dns !== undefined;
  const upstream = isRecorded ? undefined : upstreamIn(corefileIn(names));
  return { dns: { ...dns, resolver: { ...image, ...defined({ upstream }), containers, users } } };
}

/** Returns the DNS facts of a host, and its workloads if they decide whether Docker may restart. @throws Docker's errors */
export async function dnsFacts(inspection: InspectedHost): Promise<CapabilityFacts> {
  const { engine, topology } = inspection;
  const [facts, workloads] = await Promise.all([
    readDns(inspection),
    engine !== undefined && sparesBusyHosts(topology) ? readBusyWith(engine, topology.id) : undefined,
  ]);
  return { ...facts, ...defined({ workloads }) };
}
