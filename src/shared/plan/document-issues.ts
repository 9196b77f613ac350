/** Plan issues caused by choices in the document. Pure. */

import { imageFamily, listensOn, takesOption } from '../consul/index.js';
import { HTTPS_PORT } from '../desired/index.js';
import { hasPrometheus } from '../desired/telemetry.js';
import type { DesiredNode } from '../desired/types.js';
import { groupBy } from '../group-by.js';
import { english, type Message, msg } from '../text/index.js';
import type { Topology } from '../topology/types.js';
import { capability, firstWith, flagName, knowsFlag } from '../versions/index.js';
import type { PlanBuilder } from './builder.js';
import { unsentAge } from './cluster/rejoin-age.js';
import type { Facts } from './facts.js';
import type { IssueCode } from './issue-codes.js';
import { machineOf } from './machine.js';
import type { PlanIssue } from './types.js';

/** Returns whether all agents deny anonymous requests. An imported document has no `secure` to say so. */
const haveOwnAcls = (nodes: readonly DesiredNode[], facts: Facts): boolean =>
  nodes.every(({ host }) => {
    const found = facts[host];
    if (found?.reachable !== true) return false;
    return (found.agent?.acl?.enabled && found.agent.acl.deny) ?? found.unread?.agent?.cause === 'denied';
  });

/** Reports the exposed API; the severity depends on whether ACLs and TLS protect it. */
function exposedIssue(secure: Topology['secure'], builder: PlanBuilder): void {
  const port = secure.tls ? HTTPS_PORT : 8500;
  const [severity, message] = !secure.acl
    ? ([
        'confirm',
        msg`Port ${port} is open to everyone who can reach the hosts: without ACLs, they control the cluster.`,
      ] as const)
    : secure.tls
      ? ([
          'note',
          msg`Port ${port} is open to everyone who can reach the hosts: their tokens determine what they can do.`,
        ] as const)
      : ([
          'confirm',
          msg`Port ${port} is open to everyone who can reach the hosts: without TLS, tokens are sent unencrypted.`,
        ] as const);
  builder.issue({ severity, code: 'api-exposed', scope: [], message });
}

/** Reports ports that bind to the API's address, and so are exposed with it unless Raftyard manages the firewall. */
function exposedWithIt({ dns, firewall }: Topology, server: DesiredNode, builder: PlanBuilder): void {
  if (firewall === 'open') return;
  const ports = listensOn({ family: imageFamily(server.container.image, server.version), role: 'server' })
    .map(({ port }) => port)
    // With `dns` in the document, the addresses of the DNS port are set separately.
    .filter((port) => port === 8503 || (port === 8600 && dns === undefined));
  const [first, second] = ports;
  if (first === undefined) return;
  builder.issue({
    severity: 'note',
    code: 'api-exposed-ports',
    message: msg`The servers’ ${second === undefined ? first : msg`${first} and ${second}`} are exposed along with the API unless a host firewall blocks them: DNS, and gRPC in Consul ${firstWith('port', '8503')} and later`,
  });
}

/** Adds issues for risky choices in the document; some must be confirmed before anything runs. */
export function documentIssues(
  topology: Topology,
  nodes: readonly DesiredNode[],
  facts: Facts,
  builder: PlanBuilder,
): void {
  const secure = { ...topology.secure, acl: topology.secure.acl || haveOwnAcls(nodes, facts) };
  const confirm = (code: IssueCode, message: Message): void =>
    builder.issue({ severity: 'confirm', code, scope: [], message });
  if (topology.api === 'exposed') {
    exposedIssue(secure, builder);
    const server = nodes.find(({ role }) => role === 'server');
    if (server !== undefined) exposedWithIt(topology, server, builder);
  }
  if (topology.api === 'containers' && !secure.acl)
    confirm(
      'api-exposed',
      msg`The API is open to every container on these hosts: without ACLs, each of them controls the cluster.`,
    );
  if (topology.firewall === 'disable')
    confirm(
      'firewall-disable',
      msg`The firewall of every host is stopped and disabled; no port is protected afterwards.`,
    );
  if (topology.data === 'anonymous')
    confirm(
      'data-anonymous',
      msg`The Raft state is on an anonymous volume, and is lost if a container is removed or replaced without Raftyard.`,
    );
  for (const issue of [...sharedMachines(topology), ...optionIssues(topology, nodes)]) builder.issue(issue);
  unsentAge(nodes, topology.serverRejoinAgeMax, builder);
  const tooOld = topology.prometheus && nodes.find(({ version }) => !hasPrometheus(version))?.version;
  if (tooOld !== undefined)
    builder.issue({
      severity: 'warning',
      code: 'prometheus-version',
      message: msg`prometheus is ignored: Consul ${tooOld} does not support it and would not start with it`,
    });
}

/** Returns blockers for adopted agents that share a machine: they would also share the working directory and its record. */
export function sharedMachines({ hosts }: Topology): PlanIssue[] {
  const machines = groupBy(hosts, machineOf);
  return hosts.flatMap((host): PlanIssue[] => {
    const [other = host] = machines.get(machineOf(host)) ?? [];
    return other === host
      ? []
      : [
          {
            severity: 'blocker',
            code: 'shared-machine',
            host: host.name,
            message: msg`${other.name} and ${host.name} are the same machine: Raftyard can show several agents on one machine, but does not change them`,
            hint: msg`Run one agent on each machine.`,
          },
        ];
  });
}

/** Returns the options that are left out because a node's Consul would not start with them, each once for all nodes. */
function optionIssues({ agentOptions, datacenters }: Topology, nodes: readonly DesiredNode[]): PlanIssue[] {
  const own = new Map(
    datacenters.flatMap((datacenter) => datacenter.nodes.map((node) => [node.name, node.agentOptions])),
  );
  const issues = nodes.flatMap(({ node, version }) =>
    version === undefined
      ? []
      : [...agentOptions, ...(own.get(node) ?? [])]
          .filter((option) => !takesOption({ version }, option))
          .map((option) => optionIssue(version, option)),
  );
  return [...new Map(issues.map((issue) => [english(issue.message), issue])).values()];
}

function optionIssue(version: string, option: string): PlanIssue {
  const issue = { severity: 'warning', code: 'option-unknown' } as const;
  const name = flagName(option);
  const values = capability('flag', name)?.only?.values;
  if (!knowsFlag(version, option) || values === undefined)
    return {
      ...issue,
      message: msg`-${name} is ignored: Consul ${version} does not support it and would not start with it`,
    };
  return {
    ...issue,
    code: 'option-value',
    message: msg`${option} is ignored: Consul ${version} accepts only ${values} and would not start with it`,
  };
}
