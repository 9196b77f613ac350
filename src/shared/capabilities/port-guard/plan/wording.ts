/** Describes a guard in the steps of a plan. */

import { API_PORT } from '../../../consul/index.js';
import type { GuardSettings } from '../../../desired/types.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { firstOf, joinReasons, type Message, msg } from '../../../text/index.js';
import { equal } from '../../../topology/compare.js';
import { WEB_PORTS } from '../../../topology/public-ports.js';
import { subtractPorts } from '../../../values/index.js';
import { SHARED_NETWORK } from '../desired/labeled-ports.js';
import { installedGuard } from './installed.js';

const API_GUARDED = msg`port ${API_PORT} accepts connections from this host and its containers only`;

const portsOf = (rules: GuardSettings['private']): string[] => [
  ...(rules?.consul ?? []),
  ...(rules?.ports ?? []),
];

const without = (all: readonly string[], others: readonly string[]): string[] =>
  all.filter((one) => !others.includes(one));

/** Returns a sentence for each port that some rules open to machines that the others do not. */
const openedBeyond = (
  some: GuardSettings['private'],
  others: GuardSettings['private'],
  say: (port: string, from: readonly string[]) => Message,
): Message[] =>
  (some?.openings ?? []).flatMap(({ port, from }) => {
    const shared = (others?.openings ?? []).flatMap((other) => (other.port === port ? other.from : []));
    const only = without(from, shared);
    return only.length === 0 ? [] : say(port, only);
  });

const named = (values: readonly string[], say: (list: ReturnType<typeof firstOf>) => Message): Message[] =>
  values.length === 0 ? [] : [say(firstOf(values))];

function privateEffects(rules: GuardSettings['private']): Message[] {
  const ports = portsOf(rules);
  if (rules === undefined || ports.length === 0) return [];
  return [
    msg`only this host, its containers and ${firstOf(rules.admitted)} reach the ports ${ports}`,
    ...(rules.openings ?? []).map(({ port, from }) => msg`port ${port} is also open to ${from}`),
  ];
}

function labeledEffects(rules: GuardSettings['labeled']): Message[] {
  if (rules === undefined) return [];
  if (rules.kept !== undefined)
    return [msg`only the cluster and private addresses reach ${firstOf(rules.kept)}`];
  const open = [...new Set([...WEB_PORTS, ...rules.publicPorts, ...rules.spared])];
  return [msg`only the cluster and private addresses reach the ports of labeled containers, except ${open}`];
}

/** Returns what a guard does. */
export function effectOf({
  api,
  private: rules,
  labeled,
  local = [],
}: Omit<GuardSettings, 'bridge'>): Message {
  const parts = [
    ...privateEffects(rules),
    ...labeledEffects(labeled),
    ...(api ? [API_GUARDED] : []),
    ...named(local, (addresses) => msg`a local route leads ${addresses} to this host`),
  ];
  const [first = msg`no port is private`] = parts;
  return parts.length <= 1 ? first : msg`${joinReasons(parts)}`;
}

const withoutRoute = (addresses: readonly string[]): Message[] =>
  named(addresses, (list) => msg`no local route for ${list}`);

const admittedBy = ({ private: rules, labeled }: Omit<GuardSettings, 'bridge'>): readonly string[] =>
  rules?.admitted ?? labeled?.admitted ?? [];

function labeledDifferences(had: GuardSettings['labeled'], wanted: GuardSettings['labeled']): Message[] {
  if (wanted === undefined || wanted.kept !== undefined) return [];
  if (had === undefined || had.kept !== undefined)
    return [msg`a label does not close a port to the internet`];
  return [
    ...(wanted.hasSharedNetwork && !had.hasSharedNetwork
      ? [msg`all of ${SHARED_NETWORK} counts as private`]
      : []),
    ...named(subtractPorts(wanted.publicPorts, had.publicPorts), (ports) => msg`not public yet: ${ports}`),
    ...named(subtractPorts(had.publicPorts, wanted.publicPorts), (ports) => msg`still public: ${ports}`),
    ...named(
      without(wanted.spared, had.spared),
      (ports) => msg`a label could close these ports of SSH or a tunnel: ${ports}`,
    ),
  ];
}

/** Returns what a guard does otherwise than a wanted one. */
export function differenceOf(
  had: Omit<GuardSettings, 'bridge'>,
  wanted: GuardSettings,
  ifNone = effectOf(had),
): Message {
  const [from, to] = [portsOf(had.private), portsOf(wanted.private)];
  const [admits, willAdmit] = [admittedBy(had), admittedBy(wanted)];
  const parts = [
    named(subtractPorts(to, from), (ports) => msg`not private: ${ports}`),
    named(subtractPorts(from, to), (ports) => msg`still private: ${ports}`),
    named(without(willAdmit, admits), (addresses) => msg`not admitted yet: ${addresses}`),
    named(without(admits, willAdmit), (addresses) => msg`still admitted: ${addresses}`),
    openedBeyond(wanted.private, had.private, (port, from) => msg`port ${port} is not open to ${from} yet`),
    openedBeyond(had.private, wanted.private, (port, from) => msg`port ${port} is still open to ${from}`),
    labeledDifferences(had.labeled, wanted.labeled),
    withoutRoute(without(wanted.local ?? [], had.local ?? [])),
    named(without(had.local ?? [], wanted.local ?? []), (addresses) => msg`still local: ${addresses}`),
  ].flat();
  return parts.length === 0 ? ifNone : msg`${joinReasons(parts)}`;
}

/** Returns how a guard with the wanted ports and sources may still differ. */
function otherDifference(
  had: Omit<GuardSettings, 'bridge'>,
  wanted: GuardSettings,
  isOutdated: boolean,
): Message {
  const unguarded = without(wanted.private?.alsoAt ?? [], had.private?.alsoAt ?? []);
  if (unguarded.length > 0)
    return msg`other machines can reach the private ports at ${firstOf(unguarded)} through this host`;
  const { dns } = wanted.private ?? {};
  if (dns !== undefined && !equal(had.private?.dns, dns))
    return msg`a neighbor can query Consul’s names through a route to ${dns.address}`;
  const isUpdate =
    isOutdated && had.api === wanted.api && equal(had.private?.bridges, wanted.private?.bridges);
  const keepsLabeled = equal(had.labeled, wanted.labeled);
  return isUpdate && keepsLabeled
    ? msg`another version of the script keeps the ports private`
    : effectOf(had);
}

/** Returns how a host's guard differs from a wanted one. */
export function stateOfGuard(facts: ReachableFacts, wanted: GuardSettings, isOutdated: boolean): Message {
  const { guard, watched, private: privatePorts, labeled, local } = facts.containerApi ?? {};
  const installed = installedGuard(facts);
  if (facts.containerApi?.leftovers !== undefined)
    return msg`the rules of a destroyed cluster are still in force`;
  const missing: Message[] = [];
  if (installed?.private !== undefined && privatePorts?.state !== 'set')
    missing.push(msg`the rules for the private ports are missing or incomplete`);
  if (installed?.labeled !== undefined && labeled?.isSet !== true)
    missing.push(msg`the rules for the labeled ports are missing or incomplete`);
  if (wanted.api && guard !== 'set')
    missing.push(msg`the drop rule for port ${API_PORT} is missing or incomplete`);
  if (local?.isSet === false) missing.push(...withoutRoute(wanted.local ?? []));
  if (missing.length > 0) return msg`${joinReasons(missing)}`;
  const isOnlyRoute = !wanted.api && (installed?.private ?? installed?.labeled) === undefined;
  if (installed !== undefined && watched !== true && isOnlyRoute) return msg`the local route may not persist`;
  if (installed !== undefined && watched !== true)
    return installed.private === undefined
      ? msg`the rules for the labeled ports may not persist`
      : msg`the rules for the private ports may not persist`;
  if (installed !== undefined)
    return differenceOf(installed, wanted, otherDifference(installed, wanted, isOutdated));
  if (wanted.private !== undefined) return msg`no port is private`;
  if (wanted.labeled !== undefined) return msg`a label does not close a port to the internet`;
  return isOutdated && watched === true
    ? msg`another version of the script keeps the drop rule for port ${API_PORT}`
    : msg`the drop rule for port ${API_PORT} may not persist`;
}
