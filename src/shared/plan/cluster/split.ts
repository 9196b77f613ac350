/** Two sets of servers that claim one datacenter, each with its own Raft cluster and its own data. */
import { CLUSTER_LABEL } from '../../desired/labels.js';
import { type Message, msg, suggest } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { AgentFacts, Facts, ReachableFacts } from '../facts.js';
import { STEP_KINDS } from '../step-kinds.js';

type Answering = ReachableFacts & { readonly agent: AgentFacts };

export interface Split {
  readonly datacenter: string;
  /** Servers with a leader on hosts that have a node. */
  readonly placed: readonly Answering[];
  /** Servers on other hosts that share no Raft peer with them. */
  readonly others: readonly Answering[];
}

/**
 * Returns the datacenters that have a second set of servers on hosts without a node.
 * @param placed names of the hosts that have a node
 */
export function splitsOf(clusterId: string, facts: Facts, placed: ReadonlySet<string>): readonly Split[] {
  const servers = Object.values(facts).filter(
    (found): found is Answering => found.reachable && found.agent?.server === true,
  );
  const former = servers.filter(
    ({ host, agent, containers }) =>
      !placed.has(host) &&
      agent.peers.length > 0 &&
      containers.some(({ labels, running }) => running && labels[CLUSTER_LABEL] === clusterId),
  );
  return [...new Set(former.map(({ agent }) => agent.datacenter))].flatMap((datacenter) => {
    const led = servers.filter(
      ({ host, agent }) => placed.has(host) && agent.datacenter === datacenter && agent.leader !== '',
    );
    const peers = new Set(led.flatMap(({ agent }) => [agent.leader, ...agent.peers]));
    const others = former.filter(
      ({ agent }) => agent.datacenter === datacenter && !agent.peers.some((peer) => peers.has(peer)),
    );
    return led.length === 0 || others.length === 0 ? [] : [{ datacenter, placed: led, others }];
  });
}

const named = (servers: readonly Answering[]): readonly Message[] =>
  servers.map(({ agent, host }) => msg`${agent.nodeName} on ${host}`);

/** Requests confirmation of the set of servers that a plan removes. */
export function reportSplits(builder: PlanBuilder, splits: readonly Split[]): void {
  for (const { datacenter, placed, others } of splits) {
    const removed = others.filter(({ host }) =>
      builder.stepsOn(host).some(({ action }) => STEP_KINDS[action.kind].deletesData),
    );
    builder.issue({
      severity: removed.length > 0 ? 'confirm' : 'warning',
      code: 'split-servers',
      message:
        removed.length > 0
          ? msg`${datacenter} has two sets of servers with different data. This plan removes ${named(removed)}, and keeps ${named(placed)}`
          : msg`${datacenter} has two sets of servers with different data: ${named(placed)}, and ${named(others)}`,
      hint: msg`Compare their age and number of keys first${suggest('status')}. Their data is not merged. To keep the other set instead, put the servers on its hosts in the document.`,
    });
  }
}
