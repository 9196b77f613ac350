/** Rules on hosts: their logins, containers, disks, clocks and ports. */

import { API_PORT } from '../../consul/ports.js';
import { groupBy } from '../../group-by.js';
import { adoptionAdvice } from '../../plan/adopted/unfinished.js';
import { clockOf, diskOf } from '../../plan/checks/vitals.js';
import { ABANDON_HINT, FINISH_OR_ABANDON, hasUnreadList } from '../../plan/cluster/peer-lists.js';
import { isDiskFull } from '../../probes/disk.js';
import { visibleIn } from '../../reading.js';
import { asAgent, type Message, msg, sizeText, suggest } from '../../text/index.js';
import { failureOf, NO_LOGIN, PENDING } from '../evidence.js';
import { problem } from '../problems.js';
import type { Disk } from '../survey.js';
import type { ContainerState, LiveProblem } from '../types.js';
import { adoptingHosts } from './adopted.js';
import { type Cluster, eachHost, nodesByHost, rule, wholeCluster } from './rule.js';
import { lostServerHint } from './split.js';

const STOPPED: Readonly<Record<Exclude<ContainerState, 'running'>, (node: string) => Message>> = {
  exited: (node) => msg`the container of ${asAgent(node)} has stopped`,
  missing: (node) => msg`${asAgent(node)} has no container`,
  restarting: (node) => msg`the container of ${asAgent(node)} keeps restarting`,
  paused: (node) => msg`the container of ${asAgent(node)} is paused`,
};

/** It is an error if the agent cannot store its data, even while it still responds. */
function fullDisk(
  place: { datacenter: string; host: string },
  { mount, holds, unit, free }: Disk,
): LiveProblem {
  const message =
    unit === 'k'
      ? msg`${place.host}: the disk at ${mount} is full`
      : free === 0
        ? msg`${place.host}: the disk at ${mount} is full: no inodes are left`
        : msg`${place.host}: the disk at ${mount} is full: almost no inodes are left`;
  return holds === 'workdir'
    ? problem(
        'disk-filling',
        place,
        message,
        msg`Free up some space. Until then, no configuration or daily snapshot can be written there.`,
      )
    : {
        ...problem(
          'disk-filling',
          place,
          message,
          msg`Free up some space. Until then, Consul cannot store data there.`,
        ),
        severity: 'error',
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
      const [ofLogin, ofDocker] = [failureOf(login), failureOf(container)];
      if (ofLogin === undefined && ofDocker?.code === 'docker-not-running')
        return [
          {
            ...problem('docker-unavailable', place, msg`${name}: ${ofDocker.reason}`, ofDocker.hint),
            dockerStopped: true,
          },
        ];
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
  rule({
    subject: msg`disks`,
    codes: ['disk-filling'],
    over: eachHost,
    needs: ({ health }) => ({ health, disks: visibleIn(health)?.disks ?? PENDING }),
    acceptsPartial: true,
    check: ({ health, disks }, { host, place }) => {
      const full = disks.filter(({ free, unit }) =>
        isDiskFull(unit === 'k' ? { free } : { freeInodes: free }),
      );
      const own = disks.find(({ holds, unit }) => holds === 'agent' && unit === 'k');
      const { problem: low, hint } = diskOf(
        own === undefined ? health.vitals : { diskFreeBytes: own.free * 1024 },
      );
      return [
        ...[...groupBy(full, ({ mount }) => mount).values()].map(([disk]) => fullDisk(place, disk)),
        low &&
          full.every(({ holds }) => holds === 'workdir') &&
          problem(
            'disk-filling',
            place,
            own === undefined
              ? msg`${host}: ${low}`
              : msg`${host}: only ${sizeText(own.free * 1024)} are free at ${own.mount}`,
            hint,
          ),
      ];
    },
  }),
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
      eachHost(cluster).flatMap(({ place, standalone = [] }) =>
        standalone.map((found) => ({ place, found })),
      ),
    needs: ({ found }) => ({ found }),
    check: ({ found }) => found,
  }),
];
