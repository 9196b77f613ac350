/** Order in which the agents of a running cluster are stopped, and how many at a time. */

import type { DesiredNode } from '../../desired/types.js';
import { commandLine } from '../../shell/quote.js';
import { asAgent, type Message, msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Facts } from '../facts.js';
import { versionToCome } from '../host/image.js';
import type { Leadership, NodeWork } from '../host/work.js';
import { runsServer } from '../server-data.js';
import { traitsOf } from '../step-kinds.js';
import type { Step } from '../types.js';
import { currentAddress } from './addresses.js';
import { leadershipOf } from './leadership.js';
import { addGatedFiles } from './restart-files.js';
import { addLeaveOfAddress, addStepDown } from './stepping-down.js';
import { leaveLines, runLine } from './steps.js';
import { lateNodesIn } from './tunnel-moves.js';

/**
 * Sorts agents by stop order. Unhealthy servers come first, since no other server is safe to stop until they recover; then followers, the
 * leader, and the clients, because a client that is newer than its servers gets wrong responses. Source:
 * https://developer.hashicorp.com/consul/docs/upgrade/instructions/general
 */
export function inRestartOrder(works: readonly NodeWork[]): NodeWork[] {
  const leaders = new Set(works.map(({ facts }) => addressOf(facts.agent?.leader ?? '')));
  const rank = ({ node, existing, facts: { agent } }: NodeWork): number => {
    if (node.role === 'client') return 3;
    // Docker reports a container in a restart loop as running.
    if (existing?.running === false || existing?.restarting === true) return 0;
    if (leaders.has(currentAddress(node, existing))) return 2;
    return agent === undefined || agent.leader === '' ? 0 : 1;
  };
  return [...works].sort((a, b) => rank(a) - rank(b));
}

/** Returns how many clients of a datacenter are stopped at the same time. */
export type AtOnce = (datacenter: string) => number;

/** Returns the limit from the document's clientsAtOnce: a number, or a percentage of the datacenter's clients; 1 if not set. */
export function atOnceBy({ clientsAtOnce: written = 1, datacenters }: Topology): AtOnce {
  if (typeof written === 'number') return () => written;
  return (datacenter) => {
    const nodes = datacenters.find(({ name }) => name === datacenter)?.nodes ?? [];
    const clients = nodes.filter(({ role }) => role === 'client').length;
    return Math.max(1, Math.floor((clients * Number.parseInt(written, 10)) / 100));
  };
}

/** Returns the agents in order, in groups that are stopped together: a single server, or clients of one datacenter. */
export function restartBatches(works: readonly NodeWork[], atOnce: AtOnce): NodeWork[][] {
  const groups: NodeWork[][] = [];
  for (const work of inRestartOrder(works)) {
    const { role, datacenter } = work.node;
    const group = groups.at(-1);
    const [first] = group ?? [];
    const joins = role === 'client' && first?.node.role === 'client' && first.node.datacenter === datacenter;
    if (joins && group !== undefined && group.length < atOnce(datacenter)) group.push(work);
    else groups.push([work]);
  }
  return groups;
}

/** Note for agents of a running cluster that are stopped one at a time. */
export const ONE_AT_A_TIME = msg`Agents stop one at a time: servers first with the leader last, then clients. A server stops only if the others are healthy and have quorum, and the next waits until it has recovered.`;

/** Note for clients, if the document lets several be stopped at the same time. */
const SEVERAL_CLIENTS = msg`Clients follow the servers in batches of clientsAtOnce. Each batch waits until the previous one has recovered.`;

/** Returns the note for agents that are stopped together. */
export const batchNote = (group: readonly NodeWork[]): Message =>
  group.length > 1 ? SEVERAL_CLIENTS : ONE_AT_A_TIME;

const WITHOUT_LEADER = msg`One server at a time, with no leader to confirm that stopping it is safe. You requested this by entering the cluster name.`;

/**
 * Adds the recreations of agents.
 * @param leadership in a new datacenter all at once; otherwise in order, each group after the previous one
 * @param after steps that must succeed before the first agent is stopped
 * @returns their IDs
 */
export function addReplacements(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  leadership: Leadership,
  atOnce: AtOnce,
  after: readonly string[],
): string[] {
  const ids: string[] = [];
  const live = leadership === 'led';
  const wanted = works.filter(({ need }) => need === 'replace');
  const tests = wanted.find(({ move }) => move !== undefined)?.move?.tests ?? [];
  let gate = [...after, ...tests.filter((id) => !after.includes(id))];
  for (const group of restartBatches(wanted, atOnce)) {
    const ended: string[] = [];
    for (const work of group) {
      const { node, existing, move } = work;
      if (existing === undefined) continue;
      const lane = builder.lane(node);
      if (live && node.role === 'client' && runsServer(existing)) addStepDown(lane, existing, gate);
      if (work.turn !== undefined) addGatedFiles(lane, work.turn, gate);
      work.beforeReplace?.(lane, gate);
      const movesServer = move !== undefined && runsServer(existing) && node.role === 'server';
      const from = movesServer ? currentAddress(node, existing) : undefined;
      if (live && from !== undefined) addLeaveOfAddress(lane, existing, from, move?.changes ?? [], gate);
      const promoted = live && node.role === 'server' && !runsServer(existing);
      // The old client may still leave on SIGTERM, which would take its services out of the catalog.
      const isKilled =
        node.staysMember === true && node.volume !== undefined && move === undefined && !runsServer(existing);
      const version = versionToCome(node, work.facts);
      ended.push(
        lane.add(
          {
            kind: 'container-replace',
            container: node.container,
            oldId: existing.id,
            ...(version === undefined ? {} : { version }),
            live,
            ...(promoted ? { promoted } : {}),
            ...(from === undefined ? {} : { from }),
            ...(move === undefined ? {} : { addresses: move.changes }),
          },
          {
            title: msg`Recreate ${node.role} ${node.node}`,
            before: msg`${existing.name} (${existing.image})`,
            after: msg`${node.container.name}: ${work.why}`,
            risk: leadership === 'leaderless' ? 'high' : 'medium',
            note: live
              ? batchNote(group)
              : leadership === 'leaderless' && existing.running
                ? WITHOUT_LEADER
                : msg``,
            commands: [
              ...(node.staysMember && !isKilled ? leaveLines(existing) : []),
              commandLine(['docker', isKilled ? 'kill' : 'stop', existing.name]),
              runLine(node.container),
              commandLine(['docker', 'rm', existing.name]),
            ],
            needs: gate,
          },
        ),
      );
    }
    ids.push(...ended);
    // Each step verifies that its agent is back, and that all servers are healthy.
    if (leadership !== 'new' && ended.length > 0) gate = ended;
  }
  return ids;
}

/** Returns whether a step stops the agent on its host and starts it again. */
export function stopsAgent(step: Step, facts: Facts): boolean {
  const found = facts[step.host];
  const { agent } = traitsOf(step);
  const keeps = found?.reachable === true && found.docker?.liveRestore === true;
  return agent === 'recreate' || agent === 'restart' || (agent === 'engine' && !keeps);
}

/** Requests confirmation that writes stop while a server is restarted, in datacenters with only one or two servers. */
export function writesStop(builder: PlanBuilder, nodes: readonly DesiredNode[], facts: Facts): void {
  const late = lateNodesIn(builder.steps);
  for (const datacenter of new Set(nodes.map((node) => node.datacenter))) {
    const same = nodes.filter((node) => node.datacenter === datacenter && !late.includes(node.node));
    const servers = same.filter(({ role }) => role === 'server').map(({ node }) => node);
    if (servers.length > 2 || leadershipOf(same, facts) !== 'led') continue;
    // Docker is also restarted on a new host, before its server starts.
    const created = new Set(
      builder.steps.flatMap(({ node, action }) => (action.kind === 'container-run' ? [node] : [])),
    );
    const isBeforeStart = (step: Step): boolean =>
      traitsOf(step).agent === 'engine' && created.has(step.node);
    const stopped = builder.steps.flatMap((step) =>
      step.node !== undefined &&
      servers.includes(step.node) &&
      stopsAgent(step, facts) &&
      !isBeforeStart(step)
        ? [step.node]
        : [],
    );
    const [first, second] = new Set(stopped);
    if (first === undefined) continue;
    const away = second === undefined ? asAgent(first) : msg`${asAgent(first)} or ${asAgent(second)}`;
    builder.issue({
      severity: 'confirm',
      code: 'writes-stop',
      // Each stop is a step, which is compared by itself.
      scope: [],
      message:
        servers.length === 1
          ? msg`${datacenter} has one server: it accepts no writes while ${away} is stopped`
          : msg`${datacenter} has two servers: it accepts no writes while ${away} is stopped`,
    });
  }
}
