/** Rules on hosts: their logins, containers, disks, clocks and ports. */

import { API_PORT } from '../../consul/ports.js';
import { adoptionAdvice } from '../../plan/adopted/unfinished.js';
import { clockOf, FREE_SPACE_THEN_START } from '../../plan/checks/vitals.js';
import { ABANDON_HINT, FINISH_OR_ABANDON, hasUnreadList } from '../../plan/cluster/peer-lists.js';
import { stopsResolver } from '../../probes/dns-outage.js';
import { type Gap, visibleIn } from '../../reading.js';
import { asAgent, type Message, msg, suggest } from '../../text/index.js';
import { failureOf, NO_LOGIN } from '../evidence.js';
import { problem } from '../problems.js';
import type { ContainerState, LiveProblem } from '../types.js';
import { adoptingHosts } from './adopted.js';
import { DISK_RULE, fullDockerDisk, METADATA_RULE } from './disks.js';
import { type Cluster, eachHost, nodesByHost, rule, wholeCluster } from './rule.js';
import { lostServerHint } from './split.js';

const NO_SSH: Gap = { cause: 'failed', reason: msg`SSH does not respond` };

const STOPPED: Readonly<Record<Exclude<ContainerState, 'running'>, (node: string) => Message>> = {
  exited: (node) => msg`the container of ${asAgent(node)} has stopped`,
  missing: (node) => msg`${asAgent(node)} has no container`,
  restarting: (node) => msg`the container of ${asAgent(node)} keeps restarting`,
  paused: (node) => msg`the container of ${asAgent(node)} is paused`,
};

/** Docker cannot start on a full disk, and its own error then blames its storage driver. */
function stoppedDocker(cluster: Cluster, place: { datacenter: string; host: string }, gap: Gap): LiveProblem {
  const { host } = place;
  const full = fullDockerDisk(cluster, host);
  if (full === undefined)
    return {
      ...problem('docker-unavailable', place, msg`${host}: ${gap.reason}`, gap.hint),
      dockerStopped: true,
    };
  const message = msg`${host}: ${gap.reason}, and the disk at ${full.mount} is full`;
  return {
    ...problem('docker-unavailable', place, message, FREE_SPACE_THEN_START),
    dockerStopped: true,
    diagnosed: true,
  };
}

/** An apply is blocked during an adoption, and the old agent may run in place of the container. */
const whenMissing = (cluster: Cluster, host: string): Message =>
  adoptingHosts(cluster).includes(host)
    ? adoptionAdvice(cluster.evidence.name, host)
    : msg`Apply the document to create the container${suggest('apply')}.`;

const hostsWithNodes = (cluster: Cluster) =>
  cluster.evidence.hosts.flatMap((host) => {
    const { datacenter = '', node } = nodesByHost(cluster).get(host.name) ?? {};
    return node === undefined ? [] : { ...host, node, place: { datacenter, host: host.name } };
  });

/** Returns whether a datacenter has a leader although one of its servers has not read the peer list of a recovery. */
export const isRecoveryOvertaken = (cluster: Cluster): boolean =>
  hostsWithNodes(cluster).some(
    ({ container, place }) =>
      visibleIn(container)?.hasPeerList &&
      cluster.datacenters.some(
        ({ name, leader, staleSince }) => name === place.datacenter && leader !== null && staleSince === null,
      ),
  );

const whenListed = (cluster: Cluster): Message =>
  isRecoveryOvertaken(cluster) ? ABANDON_HINT : FINISH_OR_ABANDON;

export const HOST_RULES = [
  rule({
    subject: [msg`other agents’ own answers`, msg`containers`, msg`disks`, msg`clocks`, msg`certificates`],
    codes: [
      'node-unreachable',
      'not-joined',
      'container-not-running',
      'docker-unavailable',
      'disk-filling',
      'clock-apart',
      'port-open',
      'certificate-expired',
    ],
    over: wholeCluster,
    needs: (_, { evidence }) => (evidence.offers.hosts ? undefined : { hosts: NO_LOGIN }),
    check: () => [],
  }),
  rule({
    subject: msg`containers`,
    codes: ['host-unreachable', 'docker-unavailable'],
    over: hostsWithNodes,
    needs: () => ({}),
    check: (_, { name, login, container, node, place }, cluster) => {
      const ofDocker = failureOf(container);
      // Docker was not asked if the login failed, although other work may since have ended without an error.
      const ofLogin = failureOf(login) ?? (ofDocker?.cause === 'no-access' ? NO_SSH : undefined);
      if (ofLogin === undefined && ofDocker?.code === 'docker-not-running')
        return [stoppedDocker(cluster, place, ofDocker)];
      const found = ofLogin
        ? problem(
            'host-unreachable',
            place,
            msg`${name} is unreachable: ${ofLogin.reason}`,
            lostServerHint(cluster, place.datacenter, node.name) ?? ofLogin.hint,
          )
        : ofDocker &&
          problem('docker-unavailable', place, msg`Docker on ${name} does not respond: ${ofDocker.reason}`);
      // Nothing shows that its agent is affected, so this is only a gap.
      const isGap = node.status === 'none' || (node.status === 'alive' && node.reachable !== false);
      return [found && isGap ? { ...found, severity: 'note' as const } : found];
    },
  }),
  rule({
    subject: msg`containers`,
    codes: ['container-not-running'],
    over: hostsWithNodes,
    needs: ({ container }) => ({ container }),
    check: (
      { container: { state = 'running', cause, hasPeerList } },
      { node: { name }, place: { datacenter, host } },
      cluster,
    ) => [
      state !== 'running' && {
        ...problem(
          'container-not-running',
          { datacenter, node: name },
          hasPeerList ? hasUnreadList(name) : (cause?.message ?? STOPPED[state](name)),
          state === 'missing' ? whenMissing(cluster, host) : hasPeerList ? whenListed(cluster) : cause?.hint,
        ),
        ...((hasPeerList || cause !== undefined) && { diagnosed: true }),
      },
    ],
  }),
  DISK_RULE,
  METADATA_RULE,
  rule({
    subject: [msg`clocks`, msg`open ports`],
    codes: ['clock-apart', 'port-open'],
    over: eachHost,
    needs: ({ health }) => ({ health }),
    check: ({ health }, { host, place }) => {
      const clock = clockOf(health.vitals);
      return [
        clock.problem && problem('clock-apart', place, msg`${host}: ${clock.problem}`, clock.hint),
        ...health.open.map((port) =>
          problem(
            'port-open',
            place,
            msg`${host} listens on port ${port} on a non-loopback address`,
            port === API_PORT
              ? msg`The document restricts the Consul API to the loopback address. Other machines can reach this port unless a firewall blocks it.`
              : msg`This is the port of the Docker API without TLS. Anyone who can reach it has root access to the host.`,
          ),
        ),
      ];
    },
  }),
  rule({
    subject: msg`registrars and env files`,
    codes: ['registrar-down', 'registrar-lagging', 'env-file-outdated'],
    over: (cluster) =>
      eachHost(cluster).flatMap(({ place, capabilities }) => capabilities.map((found) => ({ place, found }))),
    needs: ({ found }) => ({ found }),
    check: ({ found }) => found,
  }),
  rule({
    subject: msg`resolvers`,
    codes: ['resolver-down', 'resolver-silent'],
    over: (cluster) =>
      eachHost(cluster).flatMap(({ place, standalone = [], containerDns }) => {
        const outage = containerDns && visibleIn(containerDns)?.outage;
        // That outage is reported with its cause, and starting the resolver would not end it.
        return outage && stopsResolver(outage) ? [] : standalone.map((found) => ({ place, found }));
      }),
    needs: ({ found }) => ({ found }),
    check: ({ found }) => found,
  }),
];
