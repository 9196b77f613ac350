/** Sums up who can connect to the ports of some containers, and what the user can change about it. Pure. */

import { groupBy } from '../group-by.js';
import { firstOf, type Message, msg } from '../text/index.js';
import { overlapsPorts, portEntries } from '../values/index.js';
import type { PortReach, Reach } from './reach.js';

/** A port of a container. Without `reach`, it is unknown who can connect. */
export interface HostPort extends Partial<PortReach> {
  readonly host: string;
  /** 0 if the container's ports could not be read. */
  readonly port: number;
  readonly protocol?: string | undefined;
}

export interface ReachSummary {
  readonly reach: Reach;
  readonly admitted: readonly string[];
}

const OPEN: readonly Reach[] = ['internet', 'network', 'firewall'];
const PRIVATE: readonly Reach[] = ['networks', 'addresses', 'cluster'];
/** A port that is known to be open is worse than an unknown one. */
const WIDEST_FIRST: readonly Reach[] = [...OPEN, 'unknown', ...PRIVATE, 'host'];

export const isOpenReach = (reach: Reach): boolean => OPEN.includes(reach);

/** A host that could not be checked may let others through to a private port. */
const certainReach = ({ reach = 'unknown', uncheckedHosts }: Partial<PortReach>): Reach =>
  uncheckedHosts === undefined || isOpenReach(reach) ? reach : 'unknown';

/** Returns the reach of the most open port, with everyone whom any of them admits. */
export function widestReach(ports: readonly Partial<PortReach>[]): ReachSummary {
  const found = new Set(ports.map(certainReach));
  return {
    reach: WIDEST_FIRST.find((reach) => found.has(reach)) ?? 'unknown',
    admitted: [...new Set(ports.flatMap(({ admitted = [] }) => admitted))],
  };
}

/** Returns a reach in a word or two. */
export function reachWord({ reach, admitted }: ReachSummary): Message {
  if (isOpenReach(reach)) return msg`open{#port}`;
  if (reach === 'unknown') return msg`unknown`;
  return admitted.length === 0 ? msg`private` : msg`private + ${firstOf(admitted, 1)}`;
}

export type ReachAction = 'keep-private' | 'allow-address' | 'open-again';

/** A port or a long run of ports, on all hosts together, as `privatePorts` treats it. */
export interface ReachChoice extends ReachSummary {
  readonly entry: string;
  readonly actions: readonly ReachAction[];
}

function actionsFor(port: HostPort, listed: readonly string[]): ReachAction[] {
  const isBeyondRules = port.reach === 'host' || port.protocol === 'sctp' || port.chosenPorts !== undefined;
  const isListed = overlapsPorts(String(port.port), listed);
  if (isBeyondRules) return isListed ? ['open-again'] : [];
  // The document and the host differ until the next apply, and an action may be wanted for either.
  const isOpenOnHost = port.openPorts?.includes(port.port) === true;
  const isPrivateOnHost = PRIVATE.includes(port.reach ?? 'unknown');
  const actions: ReachAction[] = ['allow-address'];
  if (isOpenOnHost || !isListed) actions.unshift('keep-private');
  if (isPrivateOnHost || isListed) actions.push('open-again');
  return actions;
}

const ACTION_ORDER: readonly ReachAction[] = ['keep-private', 'allow-address', 'open-again'];

/** @param listed the ports and ranges of the document's `privatePorts` */
export function reachChoices(ports: readonly HostPort[], listed: readonly string[]): ReachChoice[] {
  const known = ports.filter(({ port }) => port > 0);
  const singles = [...groupBy(known, ({ port }) => port)].map(([port, onHosts]) => {
    const offered = onHosts.flatMap((onHost) => actionsFor(onHost, listed));
    const actions = ACTION_ORDER.filter((action) => offered.includes(action));
    return { port, ...widestReach(onHosts), actions };
  });
  const alike = groupBy(singles, ({ reach, admitted, actions }) => [reach, admitted, actions].join(' '));
  return [...alike.values()]
    .flatMap((same) => {
      const [{ reach, admitted, actions }] = same;
      return portEntries(same.map(({ port }) => port)).map((entry) => ({ entry, reach, admitted, actions }));
    })
    .sort((a, b) => a.entry.localeCompare(b.entry, 'en', { numeric: true }));
}
