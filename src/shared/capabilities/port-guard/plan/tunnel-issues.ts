/** Keeps `privatePorts` from closing a tunnel that the SSH logins or the members need. Pure. */

import { oncePer } from '../../../memo.js';
import type { Tunnel } from '../../../plan/capability-data/port-guard.js';
import type { Facts, ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { type Message, msg, offering } from '../../../text/index.js';
import { entryText, type PrivateEntry } from '../../../topology/private-ports.js';
import { CONSUL_ENTRY, coversPort, insideOf, sameAddress, subtractPorts } from '../../../values/index.js';
import type { PlannedHost } from '../../contract/plan.js';
import { installedOn } from './private-rules.js';

/** The login to another host passes a tunnel if it comes from this host's end, as through a jump host, and may if it comes from inside. */
function neededOn(
  { host, addresses, containerApi }: ReachableFacts,
  hosts: readonly ReachableFacts[],
): Tunnel[] {
  return (containerApi?.private?.tunnels ?? []).flatMap((tunnel): Tunnel[] => {
    if (tunnel.carries === 'login' || tunnel.carries === 'members') return [tunnel];
    const inside = hosts
      .flatMap((other) => (other.host === host ? [] : (other.containerApi?.private?.loginFrom ?? [])))
      .filter(insideOf(tunnel.networks));
    if (inside.some((client) => addresses.some(({ address }) => sameAddress(address, client))))
      return [{ ...tunnel, carries: 'login' }];
    return inside.length > 0 || tunnel.carries === 'unknown' ? [{ ...tunnel, carries: 'unknown' }] : [];
  });
}

/** Returns the needed tunnels by host. */
export const neededIn = oncePer((all: Facts): ReadonlyMap<string, readonly Tunnel[]> => {
  const hosts = Object.values(all).filter((facts) => facts.reachable);
  return new Map(hosts.map((facts) => [facts.host, neededOn(facts, hosts)]));
});

const isCertain = ({ exact, carries }: Tunnel): boolean => exact && carries !== 'unknown';

function useOf({ name, carries }: Tunnel): Message {
  if (carries === 'login') return msg`The SSH login runs through ${name}`;
  return carries === 'members'
    ? msg`The members’ traffic runs through ${name}`
    : msg`It is unknown whether the SSH login or the members’ traffic runs through a tunnel`;
}

/** The entries apply to all hosts, so the hint leaves out the ports of every host's tunnels. */
function hintFor(entries: readonly PrivateEntry[], all: Facts, withCandidates: boolean): Message {
  const tunnels = [...neededIn(all).values()].flat().filter((one) => withCandidates || isCertain(one));
  const open = [...new Set(tunnels.flatMap(({ ports }) => ports))].map(String);
  const left = entries.flatMap((entry) => {
    if (typeof entry === 'string') return entry === CONSUL_ENTRY ? entry : subtractPorts([entry], open);
    return subtractPorts([entry.port], open).map((port) => entryText({ ...entry, port }));
  });
  return offering(
    msg`To keep the tunnel open, list only these in privatePorts: ${`[${left.join(', ')}]`}`,
    'private-ports',
  );
}

const withPrograms = ({ listeners }: ReachableFacts, ports: readonly number[]): string[] =>
  ports.map((port) => {
    const process = listeners.find((one) => one.port === port)?.process;
    return process === undefined ? String(port) : `${process} (${port})`;
  });

/** Refuses a tunnel's port that would become private, or asks if it is one of several. One that is private already is only a warning. */
export function tunnelIssues({ node, facts, all }: PlannedHost): Omit<PlanIssue, 'host'>[] {
  const { ports: wanted = [], entries = [] } = node.privatePorts ?? {};
  const installed = installedOn(facts)?.ports ?? [];
  return (neededIn(all).get(node.host) ?? []).flatMap((tunnel): Omit<PlanIssue, 'host'>[] => {
    const closed = tunnel.ports.filter((port) => coversPort(wanted, port));
    if (closed.length === 0) return [];
    const closing = closed.filter((port) => !coversPort(installed, port));
    const certain = isCertain(tunnel);
    const use = useOf(tunnel);
    const hint = hintFor(entries, all, !certain);
    if (closing.length === 0) {
      const message = certain
        ? msg`${use}. The tunnel may stop working at any time, because its port is private: ${closed.map(String)}`
        : msg`${use}. The tunnel may need one of these ports, which are private: ${withPrograms(facts, closed)}`;
      return [{ severity: 'warning', code: 'private-tunnel-closed', message, hint }];
    }
    const message = certain
      ? msg`${use}. The tunnel’s port cannot be private: ${closing.map(String)}`
      : msg`${use}. The tunnel may need one of these ports, which would become private: ${withPrograms(facts, closing)}`;
    return certain
      ? [{ severity: 'blocker', code: 'private-tunnel', message, hint }]
      : [
          {
            severity: 'confirm',
            code: 'private-tunnel-unknown',
            scope: withPrograms(facts, closing),
            message,
            hint,
          },
        ];
  });
}
