import { PENDING } from '../../live/evidence.js';
import { mergedMembers } from '../../live/merge.js';
import { placeOf, serverAt } from '../../live/server-place.js';
import { visibleIn } from '../../reading.js';
import { asName, msg } from '../../text/index.js';
import {
  type Agent,
  atAgent,
  type CauseRule,
  eachPool,
  hasOutage,
  isBlamed,
  observed,
  ofNodes,
  openProblems,
  quoted,
  saw,
  sees,
} from './case.js';
import { departuresIn } from './departures.js';
import { leavesNamesUp } from './down.js';
import { peersOf } from './raft.js';

/** With a leader, a dead peer stops nothing yet. */
const stalePeers: CauseRule = (c) =>
  openProblems(c).map(({ code, datacenter, node = '', message }) => {
    const peer = c.datacenters
      .find(({ name }) => name === datacenter)
      ?.raft?.find((one) => one.node === node);
    if (code !== 'node-missing' || peer === undefined) return undefined;
    if (c.agents.some((one) => one.node === node && one.responds)) return undefined;
    const seen = c.evidence.datacenters.find(({ name }) => name === datacenter);
    const view = seen?.servers.find((one) => one.node === seen.readingFrom);
    const host = c.agents.find((one) => one.node === view?.node)?.host ?? c.agents[0]?.host ?? '';
    return {
      code: 'stale-peer',
      datacenter,
      node,
      message: msg`Raft still counts ${peer.address}, where no member is`,
      targets: [peer.address],
      evidence: [observed(host, (view?.members ?? PENDING).at || c.at, message)],
      explains: ofNodes(c, datacenter, [node]),
    };
  });

const hasEndedCleanly = ({ runtime }: Pick<Agent, 'runtime'>): boolean => (runtime?.exit?.code ?? 0) === 0;

/** Returns whether an agent ended by `consul leave`, which sends it no signal. */
function wasToldToLeave({ runtime, seen }: Agent): boolean {
  const log = visibleIn(seen.log) ?? [];
  const lastRun = log.slice(
    Math.max(
      0,
      log.findLastIndex(({ text }) => text.includes('Consul agent running')),
    ),
  );
  return (
    hasEndedCleanly({ runtime }) &&
    lastRun.some(({ text }) => /(client|server) starting leave/.test(text)) &&
    !lastRun.some(({ text }) => /Caught:? ?signal/.test(text))
  );
}

/** A client also leaves whenever it is stopped, so the status alone shows no intent. A document says that its nodes should run. */
const leftOnPurpose: CauseRule = (c) =>
  c.agents.map((agent) => {
    const { node, runtime, settings } = agent;
    if (c.evidence.inspection.target === 'document' || runtime?.state !== 'stopped') return undefined;
    const name = settings?.nodeName ?? node;
    // Consul forgets a member some time after it has left.
    const witness = c.agents.find(
      ({ leader, members, seen, datacenter }) =>
        leader &&
        (members?.some((one) => one.name === name && one.status === 'left') ||
          (datacenter === agent.datacenter &&
            seen.members.state === 'complete' &&
            members?.length &&
            hasEndedCleanly(agent) &&
            members.every((one) => one.name !== name))),
    );
    if (witness === undefined) return undefined;
    const isRemoved = departuresIn(c, agent.datacenter, 'lan').get(name)?.how === 'removed';
    if (!(runtime.isDisabled || isRemoved || wasToldToLeave(agent))) return undefined;
    return atAgent(c, agent, {
      code: 'member-left',
      message: runtime.isDisabled
        ? msg`${node} has left the cluster, and its unit is disabled`
        : msg`${node} was told to leave the cluster, and has left`,
      evidence: [saw(witness, msg`${name} is no longer a member`)],
      explains: (problem) => problem.node === node,
    });
  });

/** Raft finds a server by its ID, so it works under an old address. A leader never corrects its own. */
const oldAddresses: CauseRule = (c) =>
  c.datacenters.flatMap(({ name: datacenter, raft }, index) => {
    const seen = c.evidence.datacenters[index];
    const members = (seen && mergedMembers(seen)) ?? [];
    return (raft ?? []).map((peer) => {
      const member = members.find(({ id, status }) => id === peer.id && status === 'alive');
      if (
        member === undefined ||
        members.some(
          (one) => one.status === 'alive' && one.server && placeOf(one) === serverAt(peer.address),
        ) ||
        hasOutage(c, datacenter) ||
        isBlamed(c, member.name)
      )
        return undefined;
      const host = (c.agents.find(({ node }) => node === member.name) ?? c.agents[0])?.host ?? '';
      return {
        code: 'peer-address-old',
        datacenter,
        node: member.name,
        message: msg`Raft still has ${member.name} under its old address, ${peer.address}`,
        evidence: [observed(host, c.at, msg`${member.name} advertises ${member.address}`)],
        explains: ({ code, node = '' }) =>
          ['node-missing', 'not-a-voter'].includes(code) && [member.name, peer.node].includes(node),
      };
    });
  });

/** The leader compares its peers with the members once a minute. */
const leftOut: CauseRule = (c) =>
  eachPool(c).flatMap((pool) =>
    pool.map((agent) => {
      const { node, settings, isServer, leader } = agent;
      const place = placeOf({ address: settings.advertise, rpcPort: settings.ports.rpc });
      const led = pool.find((other) => other.isServer && other.leader && sees(other, agent));
      const peers = led && peersOf(led);
      if (
        !isServer ||
        leader !== '' ||
        isBlamed(c, node) ||
        !led ||
        !peers ||
        peers.some((peer) => serverAt(peer) === place)
      )
        return undefined;
      return atAgent(c, agent, {
        code: 'not-joining',
        message: msg`${node} is a member, but the leader has not added it to Raft`,
        evidence: [
          saw(led, msg`its Raft peers are ${peers}`),
          ...c.agents
            .flatMap((other) => quoted(other, /failed to reconcile member|failed to add raft peer/))
            .slice(0, 1),
        ],
        next: msg`Wait a minute for the leader’s next attempt. If that does not help, restart the agent.`,
      });
    }),
  );

/** Gossip keeps an agent's old name as a failed member with the same address. */
const renamed: CauseRule = (c) =>
  c.evidence.datacenters.flatMap((seen) => {
    const members = mergedMembers(seen) ?? [];
    return openProblems(c).map(({ code, datacenter, node = '' }) => {
      const old =
        code === 'node-failed' && datacenter === seen.name && members.find(({ name }) => name === node);
      const now =
        old &&
        members.find(
          (one) =>
            one.status === 'alive' &&
            one.name !== node &&
            one.address === old.address &&
            one.rpcPort === old.rpcPort,
        );
      if (!old || !now || c.agents.some((one) => one.node === node && one.responds)) return undefined;
      const host = (c.agents.find((one) => one.node === now.name) ?? c.agents[0])?.host ?? '';
      return {
        code: 'node-renamed',
        mayBeIntended:
          !old.server &&
          now.id !== old.id &&
          !openProblems(c).some(ofNodes(c, datacenter, [now.name])) &&
          visibleIn(seen.checks)?.some((check) => check.node === now.name) &&
          leavesNamesUp(c, datacenter, [node]),
        // Two agents on one host have different IDs too.
        ...(now.id !== old.id && { likely: true }),
        datacenter,
        node,
        message: msg`the agent at ${now.address} is now named ${asName(now.name)}, and its old name ${asName(node)} remains as a failed member`,
        targets: [node],
        evidence: [observed(host, c.at, msg`${node} and ${now.name} have the same address`)],
        // With the same ID, the agent may refuse to join until its old name is gone.
        nodes: [node, now.name],
        explains: ofNodes(c, datacenter, [node, now.name]),
      };
    });
  });

export const LEFT_RULES = [leftOnPurpose];
export const RENAME_RULES = [renamed];
export const MEMBER_RULES = [oldAddresses, leftOut, stalePeers];
