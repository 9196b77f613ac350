/** Reads the rules of private and labeled ports from a host's packet filter. The script needs the shell function `lines`. */

import type { LabeledPort } from '../../shared/desired/labeled-ports.js';
import { groupBy } from '../../shared/group-by.js';
import type { LabeledInForce } from '../../shared/probes/labeled-ports.js';
import type { RulesInForce } from '../../shared/probes/reach.js';
import type { Opening } from '../../shared/topology/private-ports.js';
import { withoutHostPrefix } from '../../shared/values/index.js';
import type { Sections } from '../host/script-sections.js';

/** Only the unit of a guard with private or labeled ports has the option `--wait`. A host without one needs no root. */
export const PRIVATE_PORTS_SCRIPT = `if grep -qs -e ' --wait$' /etc/systemd/system/raftyard-api-guard-*.service; then
  [ "$(id -u)" = 0 ] || echo private-unread=yes
  for table in $(nft list tables 2>/dev/null | sed -n 's/^table inet \\(raftyard_[0-9A-Za-z_]*\\)$/\\1/p'); do
    case $table in raftyard_private_*) kind=private ;; raftyard_labeled_*) kind=labeled ;; *) continue ;; esac
    lines $kind-nft "$(nft -nn list table inet "$table" | sed "s/^/$table /")"
  done
  for program in iptables ip6tables; do
    [ $program = iptables ] || [ -e /proc/net/if_inet6 ] || continue
    listed=$($program -w 1 -t mangle -S 2>/dev/null)
    for kind in private labeled; do
      lines $kind-$program "$(echo none; printf '%s\\n' "$listed" | grep "raftyard_\${kind}_")"
    done
  done
fi`;

const matches = (lines: readonly string[], pattern: RegExp): string[] => [
  ...new Set(lines.flatMap((line) => pattern.exec(line)?.[1] ?? [])),
];

const entryOf = (port: string): string => port.replace(/^(\d+):\1$/, '$1').replace(':', '-');

const isNamed = (name: string): boolean => name !== 'lo' && !/[*+]$/.test(name);

/**
 * Returns the parts that the rules of earlier releases lack.
 * @param opening matches a source and its port
 */
function additions(
  lines: readonly string[],
  opening: RegExp,
  guardedTargets: readonly string[],
): Pick<RulesInForce, 'openings' | 'guardedTargets'> {
  const pairs = lines.flatMap((line) => {
    const [, source, port] = opening.exec(line) ?? [];
    return source === undefined || port === undefined ? [] : { source, port: entryOf(port) };
  });
  const openings: Opening[] = [...groupBy(pairs, ({ port }) => port)].map(([port, own]) => ({
    port,
    from: [...new Set(own.map(({ source }) => withoutHostPrefix(source)))],
  }));
  return { ...(openings.length > 0 && { openings }), ...(guardedTargets.length > 0 && { guardedTargets }) };
}

/** Returns the rules of one table; none if they lack the rule that drops. */
function ofNft(lines: readonly string[]): RulesInForce[] {
  if (!lines.some((line) => /^\S+\s+drop\b/.test(line))) return [];
  const bridges = matches(lines, /oifname "([^"]+)" jump/);
  return [
    {
      ports: matches(lines, /tcp dport ([\d-]+) jump/),
      admitted: matches(lines, / saddr (\S+) accept/),
      bridges: bridges.filter(isNamed),
      closesRoutes: bridges.length > 0,
      ...additions(
        lines,
        / saddr (\S+) tcp dport ([\d-]+) accept/,
        matches(lines, / daddr (\S+) jump relay /),
      ),
    },
  ];
}

const isComplete = (lines: readonly string[]): boolean =>
  [/^-A PREROUTING /, /^-A \S+_s -m comment .* -j DROP$/].every((rule) =>
    lines.some((line) => rule.test(line)),
  );

/** @param ofIpv6 undefined if the host has no IPv6 */
function ofIptables(lines: readonly string[], ofIpv6: readonly string[] | undefined): RulesInForce[] {
  const families = ofIpv6 === undefined ? [lines] : [lines, ofIpv6];
  if (!families.every(isComplete)) return [];
  const bridges = matches(lines, / -o (\S+) .* -j \S+_s$/);
  const seesRouted = families.every((own) => own.some((line) => line.startsWith('-A FORWARD ')));
  return [
    {
      // A rule for one destination, as for the resolver, does not make its port private.
      ports: matches(lines, /^(?!.* -d ).* -p tcp .*--dport ([\d:]+) .*-j \S+_s$/).map(entryOf),
      admitted: matches(families.flat(), /^-A \S+_s -s (\S+) /).map(withoutHostPrefix),
      bridges: bridges.filter(isNamed),
      closesRoutes: bridges.length > 0 && seesRouted,
      ...additions(
        families.flat(),
        /^-A \S+_p -s (\S+) -p tcp .*--dport ([\d:]+) /,
        seesRouted ? matches(families.flat(), / -d (\S+) .*-j \S+_r$/).map(withoutHostPrefix) : [],
      ),
    },
  ];
}

const byCluster = (lines: readonly string[] = []) =>
  groupBy(lines, (line) => /raftyard_(?:private|labeled)_(\w{8})/.exec(line)?.[1] ?? '');

/** Returns the rules of each cluster that has some on the host; undefined if only root can read them. */
export function parsePrivatePorts(all: Sections): RulesInForce[] | undefined {
  if (all.has('private-unread')) return undefined;
  const ofIpv6 = all.has('private-ip6tables') ? byCluster(all.get('private-ip6tables')) : undefined;
  return [
    ...[...byCluster(all.get('private-nft')).values()].flatMap(ofNft),
    ...[...byCluster(all.get('private-iptables'))].flatMap(([cluster, lines]) =>
      ofIptables(lines, ofIpv6 && (ofIpv6.get(cluster) ?? [])),
    ),
  ];
}

const labeledPortsOf = (protocol: string | undefined, ports = ''): LabeledPort[] =>
  protocol === 'tcp' || protocol === 'udp'
    ? (ports.match(/\d+/g) ?? []).map((port) => ({ port: Number(port), protocol }))
    : [];

const distinct = (ports: readonly LabeledPort[]): LabeledPort[] => [
  ...new Map(ports.map((one) => [`${one.port}/${one.protocol}`, one])).values(),
];

/** The guard closes a port for the host's own sockets only if it also closes it for translated packets, so those rules tell both. */
function labeledOfNft(lines: readonly string[]): LabeledInForce[] {
  if (!lines.some((line) => /^\S+\s+drop\b/.test(line))) return [];
  const closed = lines.flatMap((line) => {
    const [, protocol, ports] = /^\S+\s+(tcp|udp) dport ([\d,{} ]+) jump /.exec(line) ?? [];
    return labeledPortsOf(protocol, ports);
  });
  return [{ closed: distinct(closed), admitted: matches(lines, / saddr (\S+) accept/) }];
}

function closedByIptables(lines: readonly string[]): LabeledPort[] {
  const isInPlace = [/^-A INPUT /, /^-A FORWARD /, /^-A \S+_s -m comment .* -j DROP$/].every((rule) =>
    lines.some((line) => rule.test(line)),
  );
  return (isInPlace ? lines : []).flatMap((line) => {
    const [, protocol, port] = / -p (tcp|udp) .*--dport (\d+) .*-j \S+_s$/.exec(line) ?? [];
    return labeledPortsOf(protocol, port);
  });
}

/** @param ofIpv6 undefined if the host has no IPv6 */
function labeledOfIptables(lines: readonly string[], ofIpv6: readonly string[] | undefined): LabeledInForce {
  const inIpv6 = closedByIptables(ofIpv6 ?? lines);
  return {
    closed: closedByIptables(lines).filter(({ port, protocol }) =>
      inIpv6.some((one) => one.port === port && one.protocol === protocol),
    ),
    admitted: matches([...lines, ...(ofIpv6 ?? [])], /^-A \S+_s -s (\S+) /).map(withoutHostPrefix),
  };
}

/** Returns the labeled ports that each cluster closes on the host; undefined if only root can read them. */
export function parseLabeledPorts(all: Sections): LabeledInForce[] | undefined {
  if (all.has('private-unread')) return undefined;
  const ofIpv6 = all.has('labeled-ip6tables') ? byCluster(all.get('labeled-ip6tables')) : undefined;
  return [
    ...[...byCluster(all.get('labeled-nft')).values()].flatMap(labeledOfNft),
    ...[...byCluster(all.get('labeled-iptables'))].map(([cluster, lines]) =>
      labeledOfIptables(lines, ofIpv6 && (ofIpv6.get(cluster) ?? [])),
    ),
  ].filter(({ closed }) => closed.length > 0);
}
