/** Two sets of servers that claim one datacenter, each with its own Raft cluster and its own data. */
import { DEFAULT_DATACENTER, parseAgentCommand } from '../../consul/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../desired/labels.js';
import { areSplit } from '../../probes/raft.js';
import { type Message, msg, suggest } from '../../text/index.js';
import { addressOf, canonicalAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Facts, ReachableFacts } from '../facts.js';
import { STEP_KINDS } from '../step-kinds.js';

interface Server {
  readonly node: string;
  readonly datacenter: string;
  /** Addresses of its Raft peers; only its own if it does not answer. */
  readonly peers: readonly string[];
  readonly facts: ReachableFacts;
}

export interface Split {
  readonly datacenter: string;
  /** Servers with a leader on hosts that have a node. */
  readonly placed: readonly Server[];
  /** Servers on other hosts that share no Raft peer with them. */
  readonly others: readonly Server[];
}

/** Returns the cluster's running server on a host, if it has data. One with other ACL tokens does not answer. */
function serverOn(clusterId: string, facts: ReachableFacts): Server[] {
  const { agent, containers } = facts;
  const own = containers.find(({ labels, running }) => running && labels[CLUSTER_LABEL] === clusterId);
  if (own === undefined) return [];
  if (agent !== undefined) {
    const { server, nodeName: node, datacenter, peers } = agent;
    return server && peers.length > 0
      ? [{ node, datacenter, peers: peers.map(addressOf).map(canonicalAddress), facts }]
      : [];
  }
  // An agent that is leaving has the restart policy `no`. A server whose data is unknown is not reported here; its data is copied before it
  // is removed.
  if (own.hasRaftData !== true || own.restarting || own.restart === 'no') return [];
  const flags = parseAgentCommand(own.command);
  const flag = (wanted: string): string | undefined => flags.findLast(({ name }) => name === wanted)?.value;
  const address = flag('advertise');
  if (address === undefined || !flags.some(({ name }) => name === 'server')) return [];
  const datacenter = flag('datacenter') ?? flag('dc') ?? DEFAULT_DATACENTER;
  return [
    { node: own.labels[NODE_LABEL] ?? own.name, datacenter, peers: [canonicalAddress(address)], facts },
  ];
}

/**
 * Returns the datacenters that have a second set of servers on hosts without a node.
 * @param placed names of the hosts that have a node
 */
export function splitsOf(clusterId: string, facts: Facts, placed: ReadonlySet<string>): readonly Split[] {
  const servers = Object.values(facts).flatMap((found) =>
    found.reachable ? serverOn(clusterId, found) : [],
  );
  const former = servers.filter((one) => !placed.has(one.facts.host));
  return [...new Set(former.map(({ datacenter }) => datacenter))].flatMap((datacenter) => {
    const led = servers.filter(
      (one) =>
        placed.has(one.facts.host) && one.datacenter === datacenter && (one.facts.agent?.leader ?? '') !== '',
    );
    const others = former.filter(
      (one) => one.datacenter === datacenter && led.every((other) => areSplit(one, other)),
    );
    return led.length === 0 || others.length === 0 ? [] : [{ datacenter, placed: led, others }];
  });
}

const named = (servers: readonly Server[]): readonly Message[] =>
  servers.map(({ node, facts }) => msg`${node} on ${facts.host}`);

/** Requests confirmation of the set of servers that a plan removes. */
export function reportSplits(builder: PlanBuilder, splits: readonly Split[]): void {
  for (const { datacenter, placed, others } of splits) {
    const removed = others.filter(({ facts: { host } }) =>
      builder.stepsOn(host).some(({ action }) => STEP_KINDS[action.kind].deletesData),
    );
    builder.issue({
      severity: removed.length > 0 ? 'confirm' : 'warning',
      code: 'split-servers',
      scope: removed.map(({ node, facts }) => `${node} ${facts.host}`),
      message:
        removed.length > 0
          ? msg`${datacenter} has two sets of servers with different data. This plan removes ${named(removed)}, and keeps ${named(placed)}`
          : msg`${datacenter} has two sets of servers with different data: ${named(placed)}, and ${named(others)}`,
      hint: msg`Compare their age and number of keys first${suggest('status')}. Their data is not merged. To keep the other set instead, put the servers on its hosts in the document.`,
    });
  }
}
