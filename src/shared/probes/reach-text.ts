/** Says who can reach a port, and what keeps it from being private. Pure. */

import { firstOf, type Message, msg, plural, suggest } from '../text/index.js';
import type { Level, PortReach } from './reach.js';

type Found = Partial<PortReach>;

const TEXT: Readonly<Record<Level, (admitted: ReturnType<typeof firstOf>) => Message>> = {
  host: () => msg`only its host`,
  cluster: () => msg`private`,
  addresses: (admitted) => msg`private, and open to ${admitted}`,
  networks: (admitted) => msg`private to the cluster and ${admitted}`,
  internal: () => msg`closed to the internet`,
  firewall: () => msg`as the firewall allows`,
  network: () => msg`open to the host’s networks`,
  internet: () => msg`open to the internet`,
  unknown: () => msg`access unknown`,
};

export const reachText = (level: Level, admitted: readonly string[] = []): Message =>
  TEXT[level](firstOf(admitted, 5));

export const FIXED_PORT_ADVICE = msg`Docker chooses its port anew at each start. To keep it private, publish a fixed port, and add that to privatePorts.`;

export const CLOSED_BY_LABEL = msg`A labeled container’s port accepts only the cluster and private addresses, unless it is 80, 443 or in publicPorts.`;

export const directAdvice = (networks: readonly string[]): Message =>
  msg`It is also open at its own address on ${networks}, which the host’s rules do not cover. To keep it private, disconnect it from there.`;

function among(all: readonly Found[], key: 'directNetworks' | 'gateways' | 'uncheckedHosts'): string[] {
  return [...new Set(all.flatMap((one) => one[key] ?? []))];
}

/** Returns why `privatePorts` alone cannot close these ports of one container. */
export function containerReachNotes(all: readonly Found[]): Message[] {
  const networks = among(all, 'directNetworks');
  const isOpenAndChosen = ({ chosenPorts, closedToInternet }: Found): boolean =>
    chosenPorts !== undefined && !closedToInternet;
  return [
    ...(all.some(isOpenAndChosen) ? [FIXED_PORT_ADVICE] : []),
    ...(networks.length === 0 ? [] : [directAdvice(networks)]),
  ];
}

/** Returns what other members do to these ports of one host. */
export function hostReachNotes(all: readonly Found[]): Message[] {
  const unchecked = among(all, 'uncheckedHosts');
  const hosts = firstOf(unchecked, 5);
  const notChecked = plural(
    unchecked.length,
    msg`${hosts} could not be checked. If it masquerades for other machines, they may reach this host’s private ports.`,
    msg`${hosts} could not be checked. If one of them masquerades for other machines, those may reach this host’s private ports.`,
  );
  return [
    ...among(all, 'gateways').map(
      (gateway) =>
        msg`${gateway} masquerades for other machines, so they can reach this host’s private ports. To stop that, apply the document${suggest('apply')}.`,
    ),
    ...(unchecked.length === 0 ? [] : [notChecked]),
  ];
}
