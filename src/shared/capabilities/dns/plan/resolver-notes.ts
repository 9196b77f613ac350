/** What a plan says about the resolvers of a cluster. Pure. */

import { AGENT_DNS_PORT } from '../../../consul/ports.js';
import type { DesiredNode } from '../../../desired/types.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import { companionPullIssues } from '../../../plan/host/companion.js';
import type { NodeWork } from '../../../plan/host/work.js';
import type { PlanIssue } from '../../../plan/types.js';
import { isOpenable } from '../../../shell/firewall.js';
import { commandLine } from '../../../shell/quote.js';
import { withRestartWarning } from '../../../text/docker-restart.js';
import { msg, nameList, offering, suggest } from '../../../text/index.js';
import { isIpAddress, isLoopback } from '../../../values/index.js';
import { coversPort } from '../../../values/ports.js';
import type { RemovalOptions } from '../../contract/plan.js';
import { resolverName } from '../desired/resolver.js';
import { loadsArchive } from './resolver-steps.js';
import { chooseUpstream } from './upstream.js';

/** Returns the note for a resolver that stays although the document or the cluster is gone. */
export const keptIssue = (
  { host, clusterId }: DesiredNode,
  users: readonly string[],
  command: RemovalOptions['command'] = 'apply',
): PlanIssue => ({
  severity: 'warning',
  code: 'resolver-kept',
  host,
  message:
    users.length === 0
      ? msg`The resolver ${resolverName(clusterId)} is kept, because Docker’s settings still give its address to new containers`
      : msg`The resolver ${resolverName(clusterId)} is kept, because containers still use it: ${nameList(users)}`,
  hint:
    users.length === 0
      ? withRestartWarning(
          msg`Remove that address from Docker’s DNS settings, unless consul-dns.sh --undo has done so. Restart Docker or wait for the next reboot. Then run this command again to remove the resolver.`,
        )
      : msg`Restart each of these containers. If one names the resolver in dns: or --dns, remove it or recreate it without that option. Then remove the resolver${suggest(command)}.`,
});

/** Returns whether the private ports, or Raftyard's rules in an active firewall, limit who reaches an agent's DNS port. */
function isGuarded({ node, guard, facts: { firewall } }: NodeWork): boolean {
  const { consul = [], ports = [] } = guard?.last?.private ?? {};
  if (coversPort([...consul, ...ports], AGENT_DNS_PORT)) return true;
  return node.firewall.mode === 'open' && firewall.active && isOpenable(firewall.kind);
}

/** Returns the warning for services whose address only an agent with recursors could resolve; none if there are none. */
function hostNameIssues({ nodes }: Draft): readonly PlanIssue[] {
  const services = nodes.flatMap(({ dns, services }) => (dns?.resolver && services?.registered) ?? []);
  const isOutside = (address: string): boolean =>
    address !== '' && !isIpAddress(address) && !/\.consul\.?$/i.test(address);
  const names = [...new Set(services.filter(({ address }) => isOutside(address)).map(({ name }) => name))];
  if (names.length === 0) return [];
  return [
    {
      severity: 'warning',
      code: 'resolver-host-names',
      message: msg`Most programs cannot resolve these services, because their address is a host name and DNS returns only that name: ${nameList(names)}`,
      hint: msg`Give each of them an IP address, or let applications use the host name itself.`,
    },
  ];
}

/** Returns the note for changing resolvers that ask a DNS service on their host, which answers the host's own name from /etc/hosts. */
function loopbackNameIssues(draft: Draft): readonly PlanIssue[] {
  const found = nodeWorkOf(draft).flatMap(({ node, facts, names }) => {
    if (names?.need.resolver === undefined) return [];
    const { upstream, source } = chooseUpstream(node.dns, facts);
    if (source !== 'stub' || !upstream.some(isLoopback)) return [];
    const own = facts.dns?.surroundings?.loopbackNames ?? [];
    // The full name is the one that an upstream server most likely knows.
    const name = own.find((one) => one.includes('.')) ?? own[0];
    return name === undefined ? [] : [{ name, address: node.advertise }];
  });
  const [example] = found;
  if (example === undefined) return [];
  const option = commandLine(['--add-host', `${example.name}:${example.address}`]);
  return [
    {
      severity: 'note',
      code: 'resolver-loopback-name',
      message: msg`A container that uses the resolver cannot reach its own host by name, because the host’s /etc/hosts maps that name to a loopback address: ${nameList(found.map(({ name }) => name))}`,
      hint: offering(
        msg`If a container needs that name, start it with an option such as \`${option}\`. To ask the upstream servers directly instead, set dns.localUpstream: false.`,
        'dns-direct',
      ),
    },
  ];
}

/** Returns the notes and warnings about a cluster's resolvers. */
export const resolverNotes = (draft: Draft): readonly PlanIssue[] => [
  ...startNotes(draft),
  ...hostNameIssues(draft),
  ...loopbackNameIssues(draft),
];

/** Returns the notes and warnings for the resolvers that a plan starts. */
function startNotes(draft: Draft): readonly PlanIssue[] {
  const changing = nodeWorkOf(draft).filter(({ names }) => names?.need.resolver !== undefined);
  const wanted = changing[0]?.node.dns?.resolver;
  if (wanted === undefined) return [];
  const starting = changing.filter(
    ({ names }) =>
      names?.need.engine !== undefined || (names?.need.optIn && names.need.resolver?.cause === 'missing'),
  );
  const open = starting.filter((work) => work.node.role === 'server' && !isGuarded(work));
  const pulling = loadsArchive(draft.options)
    ? []
    : changing.filter(({ names }) => names?.need.resolver?.lacksImage);
  const issues = [
    ...companionPullIssues(
      wanted.image,
      pulling.map(({ facts }) => ({ host: facts.host, pullProblem: facts.dns?.resolver?.pullProblem })),
    ),
  ];
  if (starting.length > 0 && wanted.shortNames)
    issues.push({
      severity: 'note',
      code: 'resolver-short-names',
      message: msg`In containers, a name without a dot, such as web, resolves as a Consul service. While a container of that name restarts, its clients can connect to the service instead, and stay connected. Short names of your own network may stop resolving.`,
      hint: offering(
        msg`To use full names only, set dns.shortNames: false and dns.search: [].`,
        'dns-full-names',
      ),
    });
  if (open.length > 0)
    issues.push({
      severity: 'warning',
      code: 'resolver-servers-open',
      message: msg`The servers answer DNS on port ${AGENT_DNS_PORT} for the resolvers of the other hosts. Raftyard manages no firewall on ${nameList(open.map(({ node }) => node.host))}, so anyone who reaches that port can look up services and nodes.`,
      hint: msg`Allow TCP and UDP port ${AGENT_DNS_PORT} only from the cluster’s hosts, in a firewall or security group.`,
    });
  return issues;
}
