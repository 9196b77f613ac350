/** Finds the agents that the problems of `status` show to be down, and describes them. */
import { isStopped } from '../../live/deployed.js';
import { unreachableText } from '../../live/hosts.js';
import { verdictsOf } from '../../live/names/index.js';
import { hasTrait } from '../../live/problem-codes.js';
import type { LiveNode, LiveProblem } from '../../live/types.js';
import { asAgent, asNode, type Message, msg, namesOr, plural } from '../../text/index.js';
import type { FaultCode } from '../codes.js';
import { hasOutage, type LiveCase, openProblems } from './case.js';

/** An agent that is down, and why. */
export interface Down {
  readonly datacenter: string;
  readonly node: LiveNode;
  /** With `agent-stopped`, starting its container is enough, as far as its log shows. */
  readonly code: FaultCode;
  readonly shownBy: LiveProblem;
}

export const isCutOff = ({ code }: { readonly code: string }): boolean =>
  code === 'host-unreachable' || code === 'docker-unavailable';

function codeOf(node: LiveNode, { code, diagnosed }: LiveProblem): FaultCode {
  if (isStopped(node)) return diagnosed ? 'agent-crashed' : 'agent-stopped';
  if (node.container === 'missing') return 'no-agent';
  if (node.container === 'restarting') return 'agent-crashed';
  return code === 'node-failed' ? 'member-failed' : 'unexplained';
}

/** Returns the agents that are down for a reason that no earlier cause has named. */
export function downAgents(c: LiveCase): Down[] {
  const open = openProblems(c);
  const byHost = new Map(open.filter(isCutOff).map((one) => [one.host, one]));
  const byNode = new Map(
    open.filter((one) => hasTrait(one, 'agent-down')).map((one) => [`${one.datacenter}/${one.node}`, one]),
  );
  const inspected = new Map(c.agents.map((agent) => [agent.node, agent]));
  return c.datacenters.flatMap(({ name: datacenter, nodes }) => {
    const isLeaderless = hasOutage(c, datacenter);
    return nodes.flatMap((node): Down[] => {
      const [own, ofHost] = [byNode.get(`${datacenter}/${node.name}`), byHost.get(c.hostOf.get(node.name))];
      if (inspected.get(node.name)?.responds) return [];
      if (ofHost !== undefined) {
        const code = ofHost.code === 'host-unreachable' ? ofHost.code : 'docker-unavailable';
        // The agent of a host that this computer cannot reach may be fine.
        const inDoubt = code !== 'host-unreachable' || isLeaderless;
        const isSilent =
          own !== undefined || node.status !== 'alive' || (node.reachable === false && inDoubt);
        return isSilent ? [{ datacenter, node, code, shownBy: ofHost }] : [];
      }
      if (own === undefined) return [];
      const code = codeOf(node, own);
      // The last rule quotes the log of an inspected agent.
      return code === 'unexplained' && inspected.has(node.name)
        ? []
        : [{ datacenter, node, code, shownBy: own }];
    });
  });
}

/** Returns whether it is known that no name is down because of these nodes. */
export function leavesNamesUp({ evidence }: LiveCase, datacenter: string, nodes: readonly string[]): boolean {
  const verdicts = evidence && verdictsOf(evidence).get(datacenter);
  if (verdicts?.state !== 'complete') return false;
  return !verdicts.value.some(({ troubled }) =>
    troubled.some(({ node, reported }) => reported === 'down' && nodes.includes(node)),
  );
}

/** Returns whether these are clients that nobody has named, and that no name depends on. */
export const areDispensable = (c: LiveCase, down: readonly [Down, ...Down[]]): boolean =>
  down.every(({ node }) => node.role !== 'server' && !c.hostOf.has(node.name)) &&
  leavesNamesUp(
    c,
    down[0].datacenter,
    down.map(({ node }) => node.name),
  );

/** Returns a sentence about agents that are down. */
export function downText(down: readonly Down[]): Message {
  const count = down.length;
  const all = (code: FaultCode): boolean => down.every((one) => one.code === code);
  if (all('host-unreachable')) return unreachableText(down.map(({ shownBy }) => shownBy.host ?? ''));
  const names = namesOr(
    down.map(({ node }) => node.name),
    msg`${count} agents`,
  );
  const wiped = down.flatMap(({ node }) => (node.noVolume ? [node.name] : []));
  if (wiped.length === count)
    return plural(
      count,
      msg`${asAgent(names)} is down, and its data is gone`,
      msg`${asAgent(names)} are down, and their data is gone`,
    );
  if (wiped.length > 0)
    return msg`${asAgent(names)} are down, and the data of ${asNode(namesOr(wiped, msg`${wiped.length} agents`))} is gone`;
  if (all('member-failed'))
    return plural(
      count,
      msg`${asNode(names)} has failed: its agent is down, or cut off from the others`,
      msg`${asNode(names)} have failed: their agents are down, or cut off from the others`,
    );
  return all('agent-stopped')
    ? plural(count, msg`${asAgent(names)} is stopped`, msg`${asAgent(names)} are stopped`)
    : plural(count, msg`${asAgent(names)} is down`, msg`${asAgent(names)} are down`);
}
