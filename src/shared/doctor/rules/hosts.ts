/** Causes at a host or address that shows no agent. */
import { failureOf } from '../../live/evidence.js';
import type { InspectedHost } from '../../live/inspection.js';
import type { LiveProblem } from '../../live/types.js';
import { FREE_SPACE_THEN_START } from '../../plan/checks/vitals.js';
import { visibleIn } from '../../reading.js';
import { msg, type Text } from '../../text/index.js';
import { addressOf, isIpAddress, isLoopback, sameAddress } from '../../values/index.js';
import {
  type Case,
  type Cause,
  type CauseRule,
  hasOutage,
  isBlamed,
  observed,
  ofNodes,
  openProblems,
} from './case.js';

const NO_LOGIN = /^(host-|auth-failed|timeout|invalid-topology)/;

/** Returns the node that a host should run: the document's, or a member or peer with its address. */
function nodeOn(c: Case, { name, address = '', facts }: InspectedHost) {
  const addresses =
    visibleIn(facts)?.addresses ?? (isIpAddress(address) && !isLoopback(address) ? [address] : []);
  return c.datacenters
    .flatMap((live, index) => {
      const planned = c.evidence.datacenters[index]?.planned?.find(({ host }) => host === name)?.name;
      const isHere = (address: string): boolean =>
        addresses.some((one) => sameAddress(one, addressOf(address)));
      const node = live.nodes.find((one) =>
        planned ? one.name === planned : one.name === name || isHere(one.address),
      );
      const peer = live.raft?.find(({ address }) => isHere(address))?.node;
      const found = node?.name ?? peer;
      return found === undefined
        ? []
        : {
            datacenter: live.name,
            node: found,
            isAlive: node?.status === 'alive' && node.reachable !== false,
          };
    })
    .at(0);
}

/** A host may be named by another address than its agent's. If only one host and one member are missing, they belong together. */
function soleMissing(c: Case, host: InspectedHost) {
  const unread = c.evidence.inspection.hosts.filter(({ facts }) => failureOf(facts));
  const [failed, ...more] = c.problems.filter(
    ({ code, node }) => code === 'node-failed' && !c.agents.some((one) => one.node === node),
  );
  const isSole = unread.length === 1 && unread[0] === host && more.length === 0;
  return isSole && failed ? { datacenter: failed.datacenter, node: failed.node, isAlive: false } : undefined;
}

const asMessage = (text: Text) => msg`${text}`;

/** Returns why Docker runs no agent on a host; undefined if Docker works. */
function dockerCause(c: Case, { name, facts }: InspectedHost): Omit<Cause, 'datacenter'> | undefined {
  const { docker, dockerDiskFull } = visibleIn(facts) ?? {};
  if (docker !== 'stopped' && docker !== 'slow') return undefined;
  const silence = observed(name, facts.at, msg`Docker is installed, but its socket gives no answer`);
  const doubt = c.evidence.inspection.target === 'hosts' && { likely: true as const };
  if (dockerDiskFull)
    return {
      ...doubt,
      code: 'disk-full',
      message: msg`Docker on ${name} does not run or respond, and its disk is full`,
      evidence: [silence],
      next: FREE_SPACE_THEN_START,
    };
  if (docker === 'slow')
    return {
      ...doubt,
      code: 'docker-unavailable',
      message: msg`Docker on ${name} did not respond in time`,
      evidence: [silence],
      next: msg`The host may be overloaded. Try again, or see \`journalctl -u docker\`.`,
    };
  return {
    ...doubt,
    code: 'docker-unavailable',
    message: msg`Docker on ${name} does not run or respond, and no agent runs there`,
    evidence: [silence],
  };
}

function hostCause(c: Case, host: InspectedHost): Cause | undefined {
  const { name, facts } = host;
  const own = c.agents.filter((agent) => agent.host === name);
  if (own.some(({ runtime, responds }) => runtime !== undefined || responds)) return undefined;
  const { isAlive, ...place } = nodeOn(c, host) ??
    soleMissing(c, host) ?? { datacenter: '', node: undefined, isAlive: false };
  const gap = failureOf(facts);
  // The cluster vouches for its agent, so only this computer's view is missing.
  if (isAlive && gap !== undefined) return undefined;
  const isOut = c.datacenters.filter((one) => hasOutage(c, one.name));
  const ofNode = place.node === undefined ? undefined : ofNodes(c, place.datacenter, [place.node]);
  const common = {
    datacenter: place.datacenter,
    ...(place.node !== undefined && { node: place.node }),
    host: name,
    explains: (problem: LiveProblem) => problem.host === name || ofNode?.(problem) === true,
  };
  if (gap !== undefined)
    return {
      ...common,
      code: NO_LOGIN.test(gap.code ?? '') ? 'host-unreachable' : 'unreadable',
      message: NO_LOGIN.test(gap.code ?? '')
        ? msg`${name} is unreachable: ${gap.reason}`
        : msg`${name} cannot be read: ${gap.reason}`,
      evidence: [observed(name, facts.at, gap.reason)],
      next: gap.hint === undefined ? undefined : asMessage(gap.hint),
    };
  // A list of hosts may include machines that never had an agent.
  if (place.node === undefined && c.agents.length > 0 && isOut.length === 0) return undefined;
  const ofDocker = dockerCause(c, host);
  if (ofDocker !== undefined) return { ...common, ...ofDocker };
  return {
    ...common,
    code: 'no-agent',
    // A client that has left, and whose agent is gone from its host, may have been retired.
    mayBeIntended:
      c.evidence.inspection.target === 'hosts' &&
      c.datacenters.some(({ nodes }) =>
        nodes.some((one) => one.name === place.node && one.role === 'client' && one.status === 'left'),
      ),
    message: msg`${name} has no Consul agent`,
    evidence: [observed(name, facts.at, msg`no process, container or systemd service of an agent was found`)],
    next: openProblems(c).find(({ node, code }) => node === place.node && code === 'container-not-running')
      ?.hint,
  };
}

export const HOST_RULES: readonly CauseRule[] = [
  (c) => c.evidence.inspection.hosts.map((host) => hostCause(c, host)),
  (c) => {
    const [agent] = c.agents;
    const gap = agent && failureOf(agent.seen.members);
    if (c.evidence.address === undefined || !agent || !gap || agent.responds || isBlamed(c, agent.node))
      return [];
    return [
      {
        code: 'address-unreachable',
        datacenter: agent.datacenter,
        message: msg`no Consul agent answers at ${agent.host}: ${gap.reason}`,
        evidence: [observed(agent.host, agent.seen.members.at, gap.reason)],
        explains: () => true,
      },
    ];
  },
];
