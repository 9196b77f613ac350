/** Issues of a new container in an adopted cluster, whether it replaces an adopted container or runs alongside them. Pure. */
import { apiVariable } from '../../desired/listeners.js';
import { statePath } from '../../desired/paths.js';
import type { DesiredNode } from '../../desired/types.js';
import { oncePer } from '../../memo.js';
import { type Message, msg, offering } from '../../text/index.js';
import type { SecurePart } from '../../topology/index.js';
import type { AgentFacts, Facts, ReachableFacts } from '../facts.js';
import type { PlanIssue } from '../types.js';
import { securedParts } from './steps.js';
import type { Leadership } from './work.js';

/** Security settings of the existing agents that a new agent also needs, by part. */
const IN_FORCE: readonly (readonly [SecurePart, (agent: AgentFacts) => boolean, Message])[] = [
  ['gossip', ({ gossip }) => gossip?.encrypted === true, msg`a gossip key`],
  ['tls', ({ tls }) => tls?.verifyIncoming === true, msg`a certificate`],
  ['acl', ({ acl }) => acl?.deny === true, msg`an ACL token`],
];

/** Returns `DATACENTER PART` for each part that an agent enforces with keys that Raftyard does not manage. */
const unmanagedParts = oncePer((all: Facts): ReadonlySet<string> => {
  const parts = new Set<string>();
  for (const facts of Object.values(all))
    for (const [part, isOn] of IN_FORCE) {
      if (!facts.reachable || facts.agent === undefined) continue;
      if (isOn(facts.agent) && !securedParts(facts.workdir.state).includes(part))
        parts.add(`${facts.agent.datacenter} ${part}`);
    }
  return parts;
});

/** Blocks a new agent in a cluster whose keys Raftyard does not manage, because it could not join. */
function keyless(node: DesiredNode, all: Facts): PlanIssue[] {
  const own = node.secret?.parts.map(({ part }) => part) ?? [];
  const lacking = IN_FORCE.filter(
    ([part]) => !own.includes(part) && unmanagedParts(all).has(`${node.datacenter} ${part}`),
  );
  if (lacking.length === 0) return [];
  return [
    {
      severity: 'blocker',
      code: 'keyless',
      host: node.host,
      message: msg`${node.node} would be unable to join ${node.datacenter}: its agents require ${lacking.map(([, , name]) => name)}, which Raftyard does not have`,
      hint: msg`Start this agent yourself, configured like the others, and adopt it.`,
    },
  ];
}

/** Reports data in the adopted container's mounts that a new container would not use. */
function formerData(
  node: DesiredNode,
  workdir: ReachableFacts['workdir'],
  leadership: Leadership,
): PlanIssue[] {
  const dataIn = workdir.state?.dataIn;
  if (dataIn === undefined) return [];
  const issue = {
    host: node.host,
    code: 'adopted-data' as const,
    message: msg`The adopted container of ${node.node} is gone, and a new one does not use its data in ${dataIn}`,
  };
  return leadership === 'led' || node.role === 'client'
    ? [
        {
          ...issue,
          severity: 'warning',
          hint: msg`The new agent gets the cluster’s data from the servers. To keep the node ID and the services registered with the agent, start the container again as it was.`,
        },
      ]
    : [
        {
          ...issue,
          severity: 'blocker',
          hint: msg`Start it again as it was: without a leader, a new server cannot get the data from the others. To start with an empty cluster instead, remove ${statePath(node.workdir)} on the host.`,
        },
      ];
}

/** Returns the issues of creating a container on a host that has none. */
export function newContainerIssues(
  node: DesiredNode,
  { workdir }: ReachableFacts,
  all: Facts,
  leadership: Leadership,
): PlanIssue[] {
  const beyond = workdir.state?.beyond ?? [];
  return [
    ...(beyond.length === 0
      ? []
      : [
          {
            severity: 'blocker' as const,
            code: 'adopted-beyond' as const,
            host: node.host,
            message: msg`The adopted container of ${node.node} is gone, and a new one would lack these start options: ${beyond}`,
            hint: msg`Start it again as it was. If the node does not need these options, remove ${statePath(node.workdir)} on the host.`,
          },
        ]),
    ...formerData(node, workdir, leadership),
    ...keyless(node, all),
  ];
}

/** Returns the blocker for `httpApi` on a new container; the key applies only to adopted agents. */
export const apiElsewhere = (node: DesiredNode): PlanIssue[] =>
  node.httpApi === undefined || node.container.env.includes(apiVariable(node.httpApi))
    ? []
    : [
        {
          severity: 'blocker',
          code: 'http-api-elsewhere',
          host: node.host,
          message: msg`The document sets the HTTP API of ${node.node} to ${node.httpApi}, which applies only to adopted agents; agents that Raftyard starts listen on loopback port 8500`,
          hint: offering(msg`Remove httpApi from the host in the document.`, 'hosts'),
        },
      ];
