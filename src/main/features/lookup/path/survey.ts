/** Reads how a host and its containers resolve names, and what listens there. It runs nothing inside a container. */

import type Docker from 'dockerode';
import { OWN_LABELS } from '../../../../shared/desired/own-containers.js';
import type {
  ContainerSetup,
  Forwarder,
  HostSetup,
  ResolverSetup,
} from '../../../../shared/doctor/paths/evidence.js';
import { domainOf } from '../../../../shared/doctor/paths/walk.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { groupBy } from '../../../../shared/group-by.js';
import { parseLookup } from '../../../../shared/live/index.js';
import { type Gap, gapOf, visibleIn } from '../../../../shared/reading.js';
import { SEARCH_PATH } from '../../../../shared/shell/quote.js';
import { msg } from '../../../../shared/text/index.js';
import { isIpAddress, isLoopback } from '../../../../shared/values/index.js';
import { nameOf } from '../../../host/docker/name.js';
import { LINES_FUNCTION, type Sections, sections } from '../../../host/script-sections.js';
import type { HostConnection } from '../../../host/types.js';
import { containerSources } from '../../../probes/container-source.js';
import {
  ADDRESSES_SCRIPT,
  LISTENERS_SCRIPT,
  parseAddresses,
  parseListeners,
} from '../../../probes/network.js';
import { PRIVATE_PORTS_SCRIPT, parseLabeledPorts, parsePrivatePorts } from '../../../probes/private-ports.js';
import { parseResolver } from '../../../probes/resolv-conf.js';
import { readWorkloads } from '../../../probes/workloads.js';
import { FORWARDERS, parseRedirects } from './forwarders.js';

const NO_DOCKER: readonly Gap['code'][] = ['docker-not-installed', 'docker-not-running', 'docker-denied'];
const RESOLVED_STUB = '127.0.0.53';

/** A name of a service, a node or a query, with what precedes a TLS server name and what follows a setting's key. */
const MENTION = '([Nn][Aa][Mm][Ee]=)?[A-Za-z0-9_.-]+\\.(service|node|query)\\.[A-Za-z0-9.-]+=?|:8600';

/** glibc skips a name server whose line is indented, or whose address is directly followed by a comment or a carriage return. */
const IGNORED_LINE =
  '^[[:blank:]]+nameserver[[:blank:]]|^nameserver[[:blank:]]+[^[:blank:]]+([#;]|[^[:print:][:blank:]])';

const usualFiles = (name: keyof typeof FORWARDERS): string =>
  FORWARDERS[name].files.map((file) => `"$root"${file}`).join(' ');

/** The arguments are the PIDs of containers. A forwarder's files are read through its own root, because it may run in a container. */
const SCRIPT = `${SEARCH_PATH}
${LINES_FUNCTION}export LC_ALL=C
show() {
  section=$1 pattern=$2; shift 2
  for file; do shift; [ -f "$file" ] && [ -r "$file" ] && set -- "$@" "$file"; done
  [ $# = 0 ] || lines "$section" "$(grep -hE -m 500 "$pattern" "$@" 2>/dev/null)"
}
settings() {
  case $2 in
${Object.keys(FORWARDERS)
  .map(
    (name) =>
      `    ${name}) show "$1" '^[[:space:]]*[^#[:space:]]' ${usualFiles(name as keyof typeof FORWARDERS)} ;;`,
  )
  .join('\n')}
  esac
}
resolver='^[[:space:]]*(nameserver|search|domain|options)[[:space:]]|^# ExtServers:|^[0-9a-f].*\\.(service|node|query)\\.'
show resolver "$resolver|^hosts:" /etc/resolv.conf /etc/hosts /etc/nsswitch.conf
${ADDRESSES_SCRIPT}
(${LISTENERS_SCRIPT})
lines rule "$({ iptables -w 1 -t nat -S; iptables -w 1 -S; } 2>/dev/null | grep -E -m 200 -- '--dport 53 |-j (DROP|REJECT)')"
${PRIVATE_PORTS_SCRIPT}
lines route "$({ ip -o -4 route show table all; ip -o -6 route show table all; } 2>/dev/null | grep -E -m 200 '^(default|[0-9a-f.:/]+) .*dev ')"
show daemon . /etc/docker/daemon.json
files=/etc/resolv.conf
for pid; do
  [ -r "/proc/$pid/root/etc/resolv.conf" ] || continue
  files="$files /proc/$pid/root/etc/resolv.conf"
  echo "entered=$pid"
  show "resolver-$pid" "$resolver" "/proc/$pid/root/etc/resolv.conf" "/proc/$pid/root/etc/hosts"
  lines "sockets-$pid" "$(cd "/proc/$pid/net" && grep -sE -m 200 ':0000 (0A|07) ' tcp tcp6 udp udp6)"
  for file in "/proc/$pid/root/lib/"ld-musl-*; do [ -e "$file" ] && echo "musl=$pid"; done
done
lines ignored "$(grep -sHE -m 10 '${IGNORED_LINE}' $files)"
running= files=
for found in $(grep -sxE '${Object.keys(FORWARDERS).join('|')}|dockerd' /proc/[0-9]*/comm /dev/null); do
  name=\${found#*:} own=\${found%/comm:*}; id=\${own#/proc/}
  words=$(tr '\\0' '\\n' <"$own/cmdline" | sed 1d)
  [ "$name" != dockerd ] || { lines dockerd "$words"; continue; }
  running="$running $name" root=$own/root space=
  [ -r "$root/etc" ] || root=
  if [ -n "$root" ] && ! [ "$own/ns/net" -ef /proc/self/ns/net ]; then
    for pid; do [ "$own/ns/net" -ef "/proc/$pid/ns/net" ] && space=$pid; done
    [ -n "$space" ] || continue
  fi
  echo "forwarder=$name $id $space"
  lines "settings-$id" "$words"
  usual=yes
  set -f
  for word in $words; do
    file=\${word#*=}
    case $file in /dev/null) usual= ;; *.conf | *Corefile*) usual= ;; *) continue ;; esac
    case $file in /*) file=$root$file ;; *) file=$own/cwd/$file ;; esac
    case $file in *resolv.conf) usual=yes ;; *) show "settings-$id" '^[[:space:]]*[^#[:space:]]' "$file" ;; esac
    grep -qsE '^[[:space:]]*(include|conf-dir|conf-file|import /)' "$file" && usual=yes
    set -f
  done
  set +f
  case $words in *conf-dir* | *-7*) usual=yes ;; esac
  [ -z "$usual" ] || settings "settings-$id" "$name"
  [ "$name $space" != 'systemd-resolve ' ] || for kind in dns domain; do
    lines "settings-$id" "$(timeout 2 resolvectl $kind 2>/dev/null | sed "s/^/$kind /")"
  done
done
root=
for name in ${Object.keys(FORWARDERS).join(' ')}; do
  case "$running " in *" $name "*) ;; *) settings "stopped-$name" "$name" ;; esac
done
for pid in $(grep -sE 'system\\.slice/[^/]+\\.service$' /proc/[0-9]*/cgroup |
  grep -vE '/(consul|docker|containerd|ssh|systemd-|dnsmasq)[^/]*$' | cut -d / -f 3 | uniq | head -n 200); do
  files="$files /proc/$pid/cmdline /proc/$pid/environ"
done
[ -z "$files" ] || lines mention "$(grep -saoE '${MENTION}' $files | head -n 200)"
echo done=yes`;

/** Returns the names of Consul that a program's arguments and environment mention. One that has the agent's DNS port resolves them itself. */
export function namesIn(texts: readonly string[], domains: readonly string[]): string[] {
  const found = texts.flatMap((text) => text.match(new RegExp(MENTION, 'g')) ?? []);
  if (found.includes(':8600')) return [];
  const names = found.filter((one) => !one.includes('=')).map((one) => one.toLowerCase().replace(/\.$/, ''));
  return [...new Set(names)].filter((name) => {
    const domain = domainOf(domains, name);
    return domain !== undefined && parseLookup(name, domain).question !== undefined;
  });
}

/** Returns the resolver of the host, or of the container with this PID. */
function resolverIn(all: Sections, pid?: string): ResolverSetup {
  const file = `${pid === undefined ? '' : `/proc/${pid}/root`}/etc/resolv.conf:`;
  const ignored = (all.get('ignored') ?? []).flatMap(
    (line) => (line.startsWith(file) && /nameserver\s+([\da-f.:]+)/i.exec(line)?.[1]) || [],
  );
  return {
    ...parseResolver(all.get(pid === undefined ? 'resolver' : `resolver-${pid}`) ?? []),
    ...(ignored.length > 0 && { ignored }),
  };
}

type Inspected = Docker.ContainerInspectInfo;

const isOwn = ({ Config }: Inspected): boolean => OWN_LABELS.some((label) => label in (Config.Labels ?? {}));

function spaceOf(info: Inspected, all: readonly Inspected[]): string | undefined {
  const [mode, id] = (info.HostConfig.NetworkMode ?? '').split(':');
  const shared =
    all.find((one) => mode === 'container' && one !== info && (one.Id === id || nameOf(one) === id)) ?? info;
  return shared.HostConfig.NetworkMode === 'host' ? undefined : nameOf(shared);
}

function containerSetup(
  info: Inspected,
  others: readonly Inspected[],
  all: Sections,
  domains: readonly string[],
): ContainerSetup {
  const { State, Config, NetworkSettings, HostConfig, Path, Args } = info;
  const pid = String(State.Pid);
  const isEntered = all.get('entered')?.includes(pid) === true;
  const sockets = sections(
    (all.get(`sockets-${pid}`) ?? []).map((line) => `proc-${line.replace(':', '=')}`).join('\n'),
  );
  const command = [Path, ...(Args ?? [])];
  return {
    name: nameOf(info),
    space: spaceOf(info, others),
    networks: Object.keys(NetworkSettings.Networks ?? {}),
    addresses: Object.values(NetworkSettings.Networks ?? {}).flatMap((one) =>
      [one.IPAddress, one.GlobalIPv6Address].filter((address) => isIpAddress(address ?? '')),
    ),
    published: Object.entries(NetworkSettings.Ports ?? {}).flatMap(([key, bindings]) =>
      (bindings ?? []).map(({ HostIp, HostPort }) => ({
        address: HostIp || '0.0.0.0',
        port: Number(HostPort),
        protocol: key.endsWith('/udp') ? ('udp' as const) : ('tcp' as const),
        inner: Number.parseInt(key, 10),
      })),
    ),
    listeners: isEntered ? parseListeners(sockets) : undefined,
    resolver: isEntered ? resolverIn(all, pid) : undefined,
    ownDns: ((HostConfig.Dns ?? []) as string[]).filter(isIpAddress),
    isMusl: all.get('musl')?.includes(pid) === true,
    isInfrastructure:
      (command.includes('agent') && /consul/.test(`${Config.Image} ${command.join(' ')}`)) || isOwn(info),
    uses: namesIn([...command, ...(Config.Env ?? [])], domains),
  };
}

function forwardersIn(all: Sections, containers: readonly Inspected[]): Forwarder[] {
  return Object.entries(FORWARDERS).flatMap(([name, { program, parse }]) => {
    const running = (all.get('forwarder') ?? [])
      .map((line) => line.split(' '))
      .filter(([own]) => own === name);
    const stopped = all.get(`stopped-${name}`);
    return [
      ...running.map(([, pid, inside]) => {
        const container = containers.find(({ State }) => String(State.Pid) === inside);
        const sockets = (all.get('ss') ?? []).filter(
          (line) => line.startsWith('udp') && line.includes(`pid=${pid},`),
        );
        const listens = parseListeners(new Map([['ss', sockets]])).map(({ address, port }) => ({
          address,
          port,
        }));
        const settings = all.get(`settings-${pid}`) ?? [];
        const runsIt = ({ Args }: Inspected): boolean =>
          (Args ?? []).some((word) => word.endsWith('/Corefile') && settings.includes(word));
        return {
          program,
          isRunning: true,
          ...(containers.filter(isOwn).some(runsIt) && { isOwn: true }),
          space: container && spaceOf(container, containers),
          // It also has sockets for its own queries, on high ports.
          listens: listens.filter(
            ({ port }, index) =>
              port < 32_768 &&
              listens.findIndex((one) => one.port === port && one.address === listens[index]?.address) ===
                index,
          ),
          ...parse(settings.join('\n')),
        };
      }),
      ...(stopped === undefined
        ? []
        : [{ program, isRunning: false, listens: [], ...parse(stopped.join('\n')) }]),
    ];
  });
}

function hostSetup(
  { host }: HostConnection,
  all: Sections,
  {
    containers,
    bridges,
    cutOff,
  }: {
    readonly containers: readonly Inspected[];
    readonly bridges: readonly string[];
    readonly cutOff: readonly string[];
  },
  domains: readonly string[],
): HostSetup {
  const forwarders = forwardersIn(all, containers);
  const resolver = resolverIn(all);
  // With this module, the C library asks systemd-resolved whatever resolv.conf says.
  const usesResolved =
    all.get('resolver')?.some((line) => /^hosts:((?!\bdns\b).)*\bresolve\b/.test(line)) &&
    forwarders.some(
      ({ program, listens }) =>
        program === 'systemd-resolved' && listens.some(({ address }) => address === RESOLVED_STUB),
    );
  const rules = all.get('rule') ?? [];
  const privatePorts = parsePrivatePorts(all) ?? [];
  const labeledPorts = parseLabeledPorts(all) ?? [];
  const daemon = /"dns"\s*:\s*\[([^\]]*)\]/.exec((all.get('daemon') ?? []).join(' '))?.[1] ?? '';
  const flags = [...(all.get('dockerd') ?? []).join(' ').matchAll(/--dns[= ](\S+)/g)].map(
    ([, address = '']) => address,
  );
  const mentions = groupBy(all.get('mention') ?? [], (line) => line.split('/')[2]);
  return {
    name: host.name,
    addresses: [
      ...parseAddresses(all).map(({ address }) => address),
      ...(all.get('addr') ?? []).flatMap((line) => /\sinet (169\.254\.[\d.]+)/.exec(line)?.[1] ?? []),
      ...[host.address, host.advertise, host.advertiseWan ?? ''].filter(
        (address) => isIpAddress(address) && !isLoopback(address),
      ),
    ],
    ...(host.advertiseWan !== undefined && { wanAddress: host.advertiseWan }),
    bridges,
    resolver: usesResolved ? { ...resolver, nameservers: [RESOLVED_STUB], ignored: [] } : resolver,
    uses: [...new Set([...mentions.values()].flatMap((lines) => namesIn(lines, domains)))],
    listeners: parseListeners(all),
    forwarders,
    redirects: parseRedirects(rules),
    denials: rules
      .filter((rule) => /-j (DROP|REJECT)/.test(rule) && !rule.includes('DOCKER-ISOLATION'))
      .map((text) => ({ text })),
    ...(privatePorts.length > 0 && { privatePorts }),
    ...(labeledPorts.length > 0 && { labeledPorts }),
    containerSources: containerSources(all),
    dockerDns: [...daemon.split(/[\s",]+/), ...flags].filter(isIpAddress),
    containers: containers.map((info) => ({
      ...containerSetup(info, containers, all, domains),
      ...(cutOff.includes(nameOf(info)) && { isCutOff: true }),
    })),
  };
}

export interface Survey {
  /** @param domains the agents' DNS domains */
  setup(domains: readonly string[]): HostSetup;
  /** The PIDs of the containers, by name. */
  readonly pids: ReadonlyMap<string, number>;
}

/** @throws RaftyardError command-failed, docker-failed, timeout, and errors of the connection */
export async function surveyHost(
  connection: HostConnection,
  signal: AbortSignal | undefined,
  workloads = readWorkloads(connection),
): Promise<Survey> {
  const read = await workloads;
  // The host's own path can be followed without Docker, but not while its containers are merely unknown.
  const [gap] = [read.containers, read.bridges].flatMap((one) =>
    one.state === 'unavailable' || gapOf(one)?.code === 'timeout' ? (gapOf(one) ?? []) : [],
  );
  if (gap !== undefined && !NO_DOCKER.includes(gap.code))
    throw new RaftyardError(gap.code === 'timeout' ? 'timeout' : 'docker-failed', gap.reason, {
      host: connection.host.name,
      hint: gap.hint,
    });
  const containers = visibleIn(read.containers) ?? [];
  const bridges = (visibleIn(read.bridges) ?? []).map(({ subnet }) => subnet);
  const pids = new Map(containers.map((info) => [nameOf(info), info.State.Pid]));
  const { stdout } = await connection.script(SCRIPT, [...pids.values()].map(String), {
    root: 'if-possible',
    signal,
  });
  const all = sections(stdout);
  if (!all.has('done')) throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  return { pids, setup: (domains) => hostSetup(connection, all, { ...read, containers, bridges }, domains) };
}
