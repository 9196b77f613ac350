/** Follows a name from one host or container, for `lookup --from` and the window. Changes nothing. */

import { offersOf } from '../../../../shared/availability.js';
import type { PathCode } from '../../../../shared/doctor/codes/paths.js';
import { adviceFor } from '../../../../shared/doctor/managed-advice.js';
import type { HostSetup, Target } from '../../../../shared/doctor/paths/evidence.js';
import { Network } from '../../../../shared/doctor/paths/network.js';
import { domainOf, walk } from '../../../../shared/doctor/paths/walk.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { LookupResult } from '../../../../shared/live/index.js';
import { hostNameIn } from '../../../../shared/live/lookup-name.js';
import { type PathOrigin, type TracedPath, tracedPath } from '../../../../shared/live/lookup-path.js';
import { complete, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import type { Host } from '../../../../shared/topology/types.js';
import { sameAddress } from '../../../../shared/values/index.js';
import { consulApi } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import type { ClusterAccess } from '../../../engine/access/index.js';
import { type ConnectionOf, withHosts } from '../../../host/with-host.js';
import { inTime } from '../../../lib/wait.js';
import { readWorkloads } from '../../../probes/workloads.js';
import { agentOfNode, readMachine } from '../../doctor/inspect/machine.js';
import { type LookupOptions, lookUp } from '../resolve.js';
import { withSafeAdvice } from '../safe-advice.js';
import { readDnsAgent, readTarget } from './consul.js';
import { withDnsOutage } from './dns-outage.js';
import { containersOn, hostNamed } from './origins.js';
import { withFirewallRules } from './own-host.js';
import { beginEvidence, isSameMachine, surveyed, tryPaths } from './run.js';
import { surveyHost } from './survey.js';

/** Other hosts are read only to explain a hop, so neither their number nor a dead one may delay the result. */
const OTHERS = { most: 8, withinMs: 15_000 };
const AGENT_MS = 4000;

/** Returns the agents of a machine, that of this host entry first. */
async function agentsOn(
  { topology, routes, context }: ClusterAccess,
  connectionOf: ConnectionOf,
  host: Host,
) {
  const { signal = new AbortController().signal } = context;
  const own = routes
    .flatMap(({ node, via }) => (node !== null && isSameMachine(via, host) ? { node, via } : []))
    .sort((a, b) => Number(b.via === host) - Number(a.via === host));
  if (own.length === 0) return [];
  const machine = visibleIn(await attempt(readMachine(await connectionOf(host.name), signal)));
  return await Promise.all(
    own.map(async ({ node, via }) => {
      const connection = await connectionOf(via.name);
      const api = consulApi(connection, { container: node.container, signal, timeoutMs: AGENT_MS });
      const found = machine && agentOfNode({ ...machine, connection }, node, topology.id);
      return await readDnsAgent({ ...node, node: node.name, host: host.name }, api, found);
    }),
  );
}

/** Returns the addresses to which a host or its containers send queries. */
const serversOf = ({ resolver, dockerDns, containers, forwarders, redirects }: HostSetup): string[] => [
  ...resolver.nameservers,
  ...dockerDns,
  ...containers.flatMap((one) => [...one.ownDns, ...(one.resolver?.nameservers ?? [])]),
  ...[...forwarders.flatMap(({ routes }) => routes), ...redirects].flatMap(({ address }) => address ?? []),
];

async function trace(
  access: ClusterAccess,
  written: string,
  found: LookupResult,
  from: PathOrigin,
): Promise<TracedPath> {
  const { topology, context, routes } = access;
  const { signal } = context;
  const host = hostNamed(access, from.host);
  return await withHosts(topology.hosts, context, async (connectionOf) => {
    const connection = await connectionOf(from.host);
    const [survey, own] = await Promise.all([
      surveyHost(connection, signal, readWorkloads(connection, from.container)),
      agentsOn(access, connectionOf, host),
    ]);
    if (from.container !== undefined && !survey.pids.has(from.container)) {
      const { names: running } = await containersOn(access, from.host);
      throw new RaftyardError('usage', msg`no container ${from.container} is running on ${from.host}`, {
        hint: running.length === 0 ? undefined : msg`These are running: ${running.slice(0, 20)}.`,
      });
    }
    const servers = serversOf(survey.setup([]));
    const homes = routes
      .filter(({ node }) => found.instances.some((one) => one.node === node?.name))
      .map(({ via }) => via);
    const involved = [
      host,
      ...topology.hosts.filter(({ advertise }) => servers.some((one) => sameAddress(one, advertise))),
      ...homes,
    ];
    const related = involved
      .filter((one, index) => index > 0 && involved.findIndex((other) => isSameMachine(one, other)) === index)
      .slice(0, OTHERS.most);
    const readOther = async (other: Host) =>
      await Promise.all([
        surveyed(await connectionOf(other.name), signal),
        agentsOn(access, connectionOf, other),
      ]);
    const others = (
      await Promise.all(related.map((one) => inTime(OTHERS.withinMs, attempt(readOther(one)))))
    ).flatMap((one) => (one?.state === 'complete' ? [one.value] : []));
    const { evidence, senders } = beginEvidence(
      topology,
      [{ connection, survey: complete(survey) }, ...others.map(([one]) => one)],
      [...own, ...others.flatMap(([, agents]) => agents)],
    );
    const domains = [...evidence.agents.flatMap((agent) => agent.domains), found.settings.domain];
    const asked = hostNameIn(written).trim().toLowerCase();
    const absolute = asked.replace(/\.$/, '');
    const name =
      domainOf(domains, absolute) !== undefined && absolute.includes('.')
        ? absolute
        : found.name.toLowerCase();
    const { datacenter } = found.asked;
    const read = (target: Pick<Target, 'name'>): Promise<Target[]> =>
      access.query({ node: found.asked.node }, ({ api }) =>
        readTarget(api, target.name, datacenter, domains),
      );
    const targets = await Promise.all(
      [name, `consul.service.${domainOf(domains, name)}`].map((one) => read({ name: one })),
    );
    const trip = { ...from, written: asked, name, datacenter, dns: 'named' as const };
    const tried = await tryPaths(
      { ...evidence, dialsOutside: true, targets: targets.flat(), trips: [trip] },
      senders,
      read,
      signal,
    );
    const net = new Network(tried);
    const sender = { host: from.host, container: net.origin(from)?.space };
    const hops = walk(net, trip).map((hop) => {
      if (hop.code === undefined) return hop;
      const next = adviceFor(hop.code as PathCode, hop.next, offersOf(topology));
      return {
        ...hop,
        next:
          hop.code === 'name-unanswered'
            ? msg`${next} If it should be registered already, \`raftyard doctor\` looks for the cause in the agents’ logs and files.`
            : next,
      };
    });
    const explained = await withDnsOutage(hops, topology, connection, net.origin(from)?.container);
    return tracedPath(from, await withFirewallRules(explained, connection, sender, tried.targets));
  });
}

/**
 * Like {@link lookUp}, and with an origin also follows the name from there: through its resolv.conf and each forwarder to an agent, and
 * then to each instance.
 * @throws RaftyardError blocked by address; usage, consul-api, and connection errors
 */
export async function lookUpFrom(
  access: ClusterAccess,
  name: string,
  options: LookupOptions,
  from: PathOrigin | undefined,
): Promise<LookupResult> {
  if (from === undefined) return await withSafeAdvice(access, await lookUp(access, name, options));
  hostNamed(access, from.host);
  // A name without a datacenter means that of the application's own agent.
  const datacenter = access.routes.find(({ via }) => via.name === from.host)?.node?.datacenter;
  const found = await lookUp(access, name, { datacenter, ...options });
  const path = await trace(access, name, found, from);
  // These notes follow from the document, and the path has shown what really happens.
  const resolves = path.hops.every(
    ({ kind, state }) => state !== 'broken' || kind === 'catalog' || kind === 'instance',
  );
  const notes = found.notes.filter(
    ({ code }) =>
      code !== 'full-name-needed' &&
      code !== 'container-dns-opt-in' &&
      !((resolves || from.container === undefined) && code === 'container-dns-off'),
  );
  // The application may ask another agent than the one that was judged.
  const { verdict, ...unjudged } = found.dns;
  const holdsAtEveryAgent = verdict?.cause === 'address-invalid';
  const dns = holdsAtEveryAgent ? found.dns : unjudged;
  return await withSafeAdvice(access, { ...found, dns, notes, path });
}
