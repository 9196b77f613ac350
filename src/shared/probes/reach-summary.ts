/** Sums up who can connect to the ports of some containers, and what the user can change about it. Pure. */

import { groupBy } from '../group-by.js';
import { firstOf, type Message, msg } from '../text/index.js';
import { WEB_PORTS } from '../topology/public-ports.js';
import { overlapsPorts, portEntries } from '../values/index.js';
import { type Level, levelOf, type PortReach } from './reach.js';

/** A port of a container. Without `reach`, it is unknown who can connect. */
export interface HostPort extends Partial<PortReach> {
  readonly host: string;
  /** 0 if the container's ports could not be read. */
  readonly port: number;
  readonly protocol?: string | undefined;
}

export interface ReachSummary {
  readonly reach: Level;
  readonly admitted: readonly string[];
}

const OPEN: readonly Level[] = ['internet', 'network', 'firewall'];
const PRIVATE: readonly Level[] = ['networks', 'addresses', 'cluster'];
/** A port that is known to be open is worse than an unknown one. */
const WIDEST_FIRST: readonly Level[] = [...OPEN, 'unknown', 'internal', ...PRIVATE, 'host'];

export const isOpenReach = (reach: Level): boolean => OPEN.includes(reach);

/** A host that could not be checked may let others through to a private port. */
const certainReach = (port: Partial<PortReach>): Level =>
  port.uncheckedHosts === undefined || isOpenReach(levelOf(port)) ? levelOf(port) : 'unknown';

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
  if (reach === 'internal') return msg`internal`;
  return admitted.length === 0 ? msg`private` : msg`private + ${firstOf(admitted, 1)}`;
}

const ACTIONS = ['make-public', 'close-again', 'keep-private', 'allow-address', 'open-again'] as const;
export type ReachAction = (typeof ACTIONS)[number];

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

/** Returns the edit of `publicPorts` that changes a port. An entry has no effect on a port without a label, or on a private one. */
function publicActionsFor(
  port: HostPort,
  listed: readonly string[],
  listedPublic: readonly string[],
): ReachAction[] {
  const entry = String(port.port);
  if (port.labeled !== true || overlapsPorts(entry, [...listed, ...WEB_PORTS])) return [];
  if (overlapsPorts(entry, listedPublic)) return ['close-again'];
  return port.chosenPorts === undefined ? ['make-public'] : [];
}

/**
 * @param listed the ports and ranges of the document's `privatePorts`
 * @param listedPublic those of its `publicPorts`
 */
export function reachChoices(
  ports: readonly HostPort[],
  listed: readonly string[],
  listedPublic: readonly string[] = [],
): ReachChoice[] {
  const known = ports.filter(({ port }) => port > 0);
  const singles = [...groupBy(known, ({ port }) => port)].map(([port, onHosts]) => {
    const offered = onHosts.flatMap((onHost) => [
      ...publicActionsFor(onHost, listed, listedPublic),
      ...actionsFor(onHost, listed),
    ]);
    const actions = ACTIONS.filter((action) => offered.includes(action));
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
