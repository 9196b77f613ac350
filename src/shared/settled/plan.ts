/** Derives what to wait for after a plan from its steps and its facts, without reading the cluster again. Pure. */
import type { Facts } from '../plan/facts.js';
import { traitsOf } from '../plan/step-kinds.js';
import type { Plan, Step, StepKind } from '../plan/types.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { addressOf, sameAddress } from '../values/index.js';
import { RECORDED_WITHIN_MS } from './conditions.js';
import { ALL_CONDITIONS, type Expectation } from './pending.js';

/**
 * These steps change who is a member. They ask one server for the result, while the other agents and the catalog follow later. A restart is
 * not among them, because the gate and the application check have verified the agent and all servers.
 */
const CHANGES_MEMBERS: ReadonlySet<StepKind> = new Set<StepKind>([
  'container-run',
  'container-start',
  'leave',
  'server-rename',
  'raft-peers',
  'node-register',
]);

const needsWait = ({ action }: Step): boolean =>
  CHANGES_MEMBERS.has(action.kind) || (action.kind === 'acl-bootstrap' && action.reset);

const leavesAgentRunning = (step: Step): boolean =>
  ['create', 'start', 'recreate', 'restart'].includes(traitsOf(step).agent) ||
  step.action.kind === 'agent-token';

/** Returns undefined if the plan's own steps verify everything that it changes, as in a first apply and in a rolling change. */
export function expectationAfter(topology: Topology, plan: Plan, facts: Facts): Expectation | undefined {
  const reached = Object.values(facts).filter((found) => found.reachable);
  if (plan.kind === 'destroy' || reached.every(({ containers }) => containers.length === 0)) return undefined;
  const nodes = allNodes(topology).map(({ datacenter, node, host }) => {
    const found = facts[host.name];
    const agent = found?.reachable === true && found.agent?.nodeName === node.name ? found.agent : undefined;
    const steps = plan.steps.filter((step) => step.host === host.name);
    return { name: node.name, datacenter: datacenter.name, address: host.advertise, agent, steps };
  });
  const registered = plan.steps.flatMap(({ action }) =>
    action.kind === 'node-register' ? action.nodes : [],
  );
  const changed = nodes.filter(
    ({ name, steps }) => steps.some(leavesAgentRunning) || registered.some((one) => one.name === name),
  );
  // Without a leader, agents are restarted without the gate.
  if (!plan.steps.some(needsWait) && changed.every(({ agent }) => agent?.leader !== '')) return undefined;
  const led = new Set(nodes.flatMap(({ agent, datacenter }) => (agent?.leader ? datacenter : [])));
  const others = nodes.filter(({ agent, address, datacenter, steps }) => {
    if (agent === undefined || steps.some((step) => traitsOf(step).agent === 'stop')) return false;
    if (!led.has(datacenter)) return true;
    return (
      agent.leader !== '' &&
      (!agent.server || agent.peers.some((peer) => sameAddress(addressOf(peer), address)))
    );
  });
  const removed = plan.steps.flatMap(({ action }) =>
    action.kind === 'leave' && !nodes.some(({ name }) => name === action.member)
      ? { name: action.member, datacenter: action.datacenter }
      : [],
  );
  const affected = [...changed, ...removed];
  if (affected.length === 0) return undefined;
  return {
    datacenters: [...new Set(affected.map(({ datacenter }) => datacenter))],
    conditions: ALL_CONDITIONS,
    withinMs: RECORDED_WITHIN_MS,
    nodes: { changed: affected.map(({ name }) => name), others: others.map(({ name }) => name) },
    away: Object.values(facts).flatMap((found) => (found.reachable ? [] : found.host)),
  };
}
