/** The rules of a host's labeled ports: those that the document asks for, and those that apply while a plan runs. Pure. */

import type { LabeledPort, LabeledRules } from '../../../desired/labeled-ports.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { WEB_PORTS } from '../../../topology/public-ports.js';
import { canonicalAddress, coversPort, isInterfaceName } from '../../../values/index.js';
import type { OnHost, PlannedHost } from '../../contract/plan.js';
import { closedBy, namesPort, portWords } from '../../registrar/labels/guard-list.js';
import { isInSharedNetwork, publicAmong, TUNNEL_PREFIXES } from '../desired/labeled-ports.js';
import {
  clusterAddresses,
  installedOn,
  interfaceAddresses,
  notAdmitted,
  obstacleOn,
  ownBridges,
  withAdmitted,
} from './private-rules.js';
import { sparedPorts } from './spared-ports.js';

/** Returns the rules of the host's script; undefined if it closes no labeled ports. */
export const labeledOn = ({ containerApi }: ReachableFacts) => containerApi?.labeled?.installed;

/** Returns whether these rules close a port if a labeled container publishes it. */
export const closesPort = (rules: LabeledRules | undefined, port: number): boolean =>
  rules !== undefined &&
  !coversPort([...WEB_PORTS, ...rules.publicPorts, ...rules.spared], port) &&
  (rules.kept?.some((word) => coversPort([closedBy(word)?.entry ?? ''], port)) ?? true);

/** Returns whether a port is in the list that the host's guard has now; undefined if that could not be read. */
export function isListed(facts: ReachableFacts, port: LabeledPort): boolean | undefined {
  const { isSet, named, installed } = facts.containerApi?.labeled ?? {};
  // A guard that is in force may have released some of its kept ports.
  const words = (isSet ? named : undefined) ?? installed?.kept ?? named;
  return words && namesPort(words, port);
}

/** Returns the interfaces of tunnels that no prefix covers. One stays in the list while it is down. */
function namedTunnels(facts: ReachableFacts): string[] {
  const present = (facts.containerApi?.private?.tunnels ?? [])
    .map(({ name }) => name)
    .filter((name) => isInterfaceName(name) && facts.addresses.some((one) => one.interface === name))
    .filter((name) => !TUNNEL_PREFIXES.some((prefix) => name.startsWith(prefix)));
  return [...new Set([...present, ...(labeledOn(facts)?.tunnels ?? [])])].sort();
}

/** Returns the rules that the document asks for; undefined if it has no registrar, or the host cannot have them. */
export function lastLabeledRules(input: PlannedHost): LabeledRules | undefined {
  const { node, facts, all, membership } = input;
  const wanted = node.labeledPorts;
  if (wanted === undefined || obstacleOn(input, wanted.bridge) !== undefined) return undefined;
  // Rules need the ports of sshd and the tunnels. Preflight reads them on every host whose Docker answers.
  if (facts.containerApi?.labeled === undefined) return undefined;
  // A former node that the plan cannot remove stays admitted.
  const stuck = membership.stuck.map(({ address }) => canonicalAddress(address));
  const lacking = new Set(notAdmitted(stuck, labeledOn(facts)?.admitted ?? []));
  const staying = stuck.filter((one) => !lacking.has(one));
  const shared = facts.containerApi.labeled.hasSharedNetwork && ({ hasSharedNetwork: true } as const);
  // A member reaches an address in the shared network from its own there, whichever it advertises.
  const neighbors = shared ? interfaceAddresses(wanted.members, all).filter(isInSharedNetwork) : [];
  const tunnels = namedTunnels(facts);
  return {
    ...shared,
    ...(tunnels.length > 0 && { tunnels }),
    publicPorts: wanted.publicPorts,
    spared: sparedPorts(input),
    admitted: publicAmong(withAdmitted(clusterAddresses(wanted, all), [...staying, ...neighbors]), shared),
    bridges: ownBridges(input),
  };
}

/** Returns the rules that cut off no member: they admit the old addresses too. */
export function firstLabeledRules({ facts, membership }: PlannedHost, last: LabeledRules): LabeledRules {
  const leaving = membership.leaving.flatMap(({ address, alive }) =>
    alive ? canonicalAddress(address) : [],
  );
  const former = [...(labeledOn(facts)?.admitted ?? []), ...leaving];
  return { ...last, admitted: publicAmong(withAdmitted(last.admitted, former), last) };
}

/** Returns the closed ports that labeled containers still publish, each with its container; undefined if they could not be read. Private ports are left to their own rules. */
export function closedInUse({ node: { publicPorts = [] }, facts }: OnHost) {
  const { published, otherwise = [] } = facts.containerApi?.labeled ?? {};
  if (published === undefined) return undefined;
  const isClosed = (one: LabeledPort): boolean =>
    isListed(facts, one) !== false &&
    closesPort(labeledOn(facts), one.port) &&
    !coversPort([...publicPorts, ...(installedOn(facts)?.ports ?? [])], one.port);
  return [...published, ...otherwise].flatMap(({ container, ports }) =>
    ports.filter(isClosed).map((one) => ({ container, ...one })),
  );
}

/**
 * Returns the rules of a host that loses its registrar; undefined if it needs none. Its containers keep running, and a database among them
 * must not open to the internet. Without the list of containers, any closed port may be in use.
 */
export function keptRules(input: OnHost): LabeledRules | undefined {
  const { facts } = input;
  const installed = labeledOn(facts);
  if (installed === undefined || facts.containerApi?.labeled?.isPrivate) return undefined;
  const { api: _, ...rules } = installed;
  const inUse = closedInUse(input);
  const kept = [
    ...new Set((inUse && portWords(inUse)) ?? installed.kept ?? facts.containerApi?.labeled?.named),
  ].sort();
  return kept.length === 0 ? undefined : { ...rules, kept };
}
