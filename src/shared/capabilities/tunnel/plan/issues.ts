/** What keeps a host out of the tunnel, and what a plan says about the tunnel. Pure. */

import type { DesiredTunnel } from '../../../desired/types.js';
import type { Facts, ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { type Message, msg, nameList, offering } from '../../../text/index.js';
import { hasDiscovery } from '../../../topology/discovery.js';
import { allNodes } from '../../../topology/index.js';
import { TUNNEL_DEFAULTS } from '../../../topology/tunnel.js';
import { crossInternet } from '../../../topology/tunnel-choice.js';
import type { Topology } from '../../../topology/types.js';
import { insideOf } from '../../../values/index.js';
import type { PlannedHost } from '../../contract/plan.js';
import { TOOLS } from '../desired/files.js';

const OTHER_NETWORKS = ['10.187.0.0/16', '172.16.0.0/16', '100.87.0.0/16'];

const overlaps = (a: string, b: string): boolean => insideOf([a])(b) || insideOf([b])(a);

const routesOf = (all: Facts): string[] =>
  Object.values(all).flatMap((facts) => (facts.reachable ? (facts.tunnel?.routes ?? []) : []));

function routeBlocker({ facts, all }: PlannedHost, { network }: DesiredTunnel): PlanIssue[] {
  // A route that was added later must not block the repair of a running cluster.
  if (facts.tunnel?.installed?.addresses.some(insideOf([network]))) return [];
  const route = facts.tunnel?.routes.find((one) => overlaps(one, network));
  if (route === undefined) return [];
  const free = OTHER_NETWORKS.find((other) => !routesOf(all).some((one) => overlaps(one, other)));
  return [
    {
      severity: 'blocker',
      code: 'tunnel-network',
      host: facts.host,
      message: msg`${facts.host} has a route to ${route}, which overlaps the tunnel’s network ${network}`,
      hint:
        free === undefined
          ? msg`Set tunnel.network to a private network that no host routes.`
          : msg`Choose a network that no host routes, such as \`${`tunnel: { network: ${free} }`}\`.`,
    },
  ];
}

/** Returns why a host cannot run the tunnel, and what helps. */
function obstacleOn({ facts, all }: PlannedHost, { port }: DesiredTunnel): [Message, Message] | undefined {
  const { tunnel, systemd, listeners, host } = facts;
  if (tunnel === undefined) return undefined;
  if (!systemd)
    return [msg`the host does not run systemd`, msg`Write \`tunnel: false\`, or choose another host.`];
  if (!tunnel.hasDriver)
    return [
      msg`its kernel has no WireGuard, and it cannot run wireguard-go`,
      msg`Boot a kernel that has WireGuard, such as Linux 5.6 or later, or install wireguard-go, which needs /dev/net/tun.`,
    ];
  if (!tunnel.hasTools && tunnel.manager === undefined)
    return [msg`${facts.os.pretty} has neither apt nor dnf`, msg`Install ${TOOLS} yourself.`];
  const isPortTaken = listeners.some((one) => one.protocol === 'udp' && one.port === port);
  const isOwnPort = [tunnel.running?.port, tunnel.installed?.port].includes(port);
  if (isPortTaken && !isOwnPort)
    return [msg`another program uses ${`${port}/udp`}`, msg`Set tunnel.port to a free port.`];
  const twin = Object.values(all).find(
    (other) => other.reachable && other.host !== host && other.tunnel?.key === tunnel.key,
  );
  if (tunnel.key !== undefined && twin !== undefined)
    return [
      msg`${twin.host} has the same key, as after copying a disk`,
      msg`On the copy, remove the files whose names begin with /etc/wireguard/wgry.`,
    ];
  return undefined;
}

export function hostIssues(input: PlannedHost): PlanIssue[] {
  const { host, tunnel: wanted } = input.node;
  if (wanted === undefined) return [];
  const obstacle = obstacleOn(input, wanted);
  if (obstacle !== undefined) {
    const [reason, hint] = obstacle;
    const message = msg`${host} cannot join the tunnel: ${reason}`;
    return [{ severity: 'blocker', code: 'tunnel-impossible', host, message, hint }];
  }
  const installation: PlanIssue = {
    severity: 'confirm',
    code: 'tunnel-install',
    host,
    scope: [],
    message: msg`${TOOLS} will be installed from the distribution’s packages`,
    hint: msg`Destroying the cluster does not remove it.`,
  };
  return [...routeBlocker(input, wanted), ...(input.facts.tunnel?.hasTools === false ? [installation] : [])];
}

/** Names the containers that publish a port on a tunnel address that goes. @param kept the addresses that stay */
export function boundIssues({ host, tunnel }: ReachableFacts, kept: readonly string[] = []): PlanIssue[] {
  const bound = (tunnel?.bound ?? []).filter(({ address }) => !kept.includes(address));
  if (bound.length === 0) return [];
  const containers = [...new Set(bound.map(({ container }) => container))];
  return [
    {
      severity: 'confirm',
      code: 'tunnel-bound',
      host,
      scope: containers,
      message: msg`These containers publish ports on a tunnel address that ${host} loses, so they can neither be reached nor start again: ${nameList(containers)}`,
      hint: msg`Recreate them without that address.`,
    },
  ];
}

/** An agent that moves into the tunnel loses a host that is not in it. */
export const absentBlocker = (hosts: readonly string[]): PlanIssue => ({
  severity: 'blocker',
  code: 'tunnel-needs-hosts',
  message: msg`The tunnel must be set up on hosts that this plan does not reach: ${nameList(hosts)}`,
  hint: msg`Make these hosts reachable and apply without a limit, or remove their nodes from the document.`,
});

export const outsideNote = ({ port }: DesiredTunnel): PlanIssue => ({
  severity: 'note',
  code: 'tunnel-outside',
  message: msg`Calls by name go through the tunnel. Calls to a host’s public address keep working, and stay unencrypted`,
  hint: msg`A cloud security group must admit ${`${port}/udp`} from the other hosts.`,
});

/** Names the containers whose names will still lead past a new tunnel. */
export function bypassWarnings({ host, tunnel }: ReachableFacts): PlanIssue[] {
  const containers = tunnel?.boundOutside ?? [];
  if (containers.length === 0 || tunnel?.installed !== undefined) return [];
  const message = msg`Calls to these containers bypass the tunnel, because they publish ports on one address of ${host}: ${nameList(containers)}`;
  const hint = msg`Recreate them without that address.`;
  return [{ severity: 'warning', code: 'tunnel-outside', host, message, hint }];
}

export const pauseIssue = (): PlanIssue => ({
  severity: 'confirm',
  code: 'tunnel-pause',
  scope: [],
  message: msg`The tunnel’s port or MTU changes on all hosts at once, so their traffic pauses for a few seconds`,
  hint: msg`If the test then fails, the pause lasts until the hosts have their former settings back.`,
});

/** Blocks service discovery between public addresses until the document says whether to encrypt it. */
export function unchosenIssues(topology: Topology): PlanIssue[] {
  const hosts = allNodes(topology).map(({ host }) => host);
  const isChosen = topology.tunnel !== undefined;
  const callsOverWan = topology.wanServices === true && topology.datacenters.length > 1;
  const called = hosts.map(({ advertise, advertiseWan }) => (callsOverWan && advertiseWan) || advertise);
  const isPublic = [called, hosts.map(({ advertise }) => advertise)].some(crossInternet);
  if (isChosen || !hasDiscovery(topology) || !isPublic) return [];
  const hint = msg`To encrypt them with WireGuard, add this line to the document, and admit ${`${TUNNEL_DEFAULTS.port}/udp`} in your security groups: \`tunnel: true\`. To leave them unencrypted, add: \`tunnel: false\`.`;
  const hasWan = hosts.some(({ advertiseWan }) => advertiseWan !== undefined);
  const withoutWan = msg`${hint} With the tunnel, also write each advertiseWan as advertise instead.`;
  return [
    {
      severity: 'blocker',
      code: 'tunnel-unchosen',
      message: msg`With service discovery, calls between the public addresses of ${nameList(hosts.map(({ name }) => name))} would cross the internet unencrypted`,
      hint: hasWan ? offering(withoutWan, 'tunnel-off') : offering(hint, 'tunnel-on', 'tunnel-off'),
    },
  ];
}
