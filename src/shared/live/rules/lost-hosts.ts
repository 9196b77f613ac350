/** Marks the problems that follow from a host, or its Docker, being down, so that one outage is told with one cause. Pure. */
import { hostStateOf } from '../hosts.js';
import { canFollowFrom, hasTrait } from '../problem-codes.js';
import { isOfApplication, isVerdict } from '../problems.js';
import type { LiveNode, LiveProblem } from '../types.js';
import { nodesAt } from './expected.js';
import { type Cluster, nodesByHost } from './rule.js';

interface LostHost {
  readonly host: string;
  readonly datacenter: string;
  readonly node: LiveNode;
}

function lostHostsIn(problems: readonly LiveProblem[], cluster: Cluster): LostHost[] {
  const state = { problems, datacenters: cluster.datacenters };
  return problems.flatMap((one) => {
    const { host = '', datacenter, severity } = one;
    const node = nodesByHost(cluster).get(host)?.node;
    if (node === undefined || severity !== 'error' || !hasTrait(one, 'host-down')) return [];
    // If only this computer's login fails, the host's containers still run.
    return hostStateOf(state, { host, node: node.name }) === 'no-ssh' ? [] : { host, datacenter, node };
  });
}

/** A name is lost with its hosts if no other node lacks an instance. Only its host knows of an unlabeled container, so any lost one may have had it. */
function causesOfVerdict(
  { datacenter, nodes = [], expected }: LiveProblem,
  lost: readonly LostHost[],
): readonly LostHost[] {
  if (nodes.length === 0) return expected ? lost : [];
  const own = lost.filter((one) => one.datacenter === datacenter && nodes.includes(one.node.name));
  return own.length === nodes.length ? own : [];
}

/** @param hasLostName a proxy that still runs may then have nothing to pass requests to */
function causesOfSite(
  address: string,
  lost: readonly LostHost[],
  hasLostName: boolean,
  { evidence }: Cluster,
): readonly LostHost[] {
  const named = nodesAt(address, evidence);
  const own = lost.filter(({ host }) => named.some((node) => node.host === host));
  if (own.length > 0) return own;
  const isSilent = evidence.sites?.some(({ url, outcome }) => url === address && outcome === 'silent');
  return (isSilent ? named.length === 0 : hasLostName) ? lost : [];
}

function followsFrom(problem: LiveProblem, { host, datacenter, node }: LostHost): boolean {
  if (hasTrait(problem, 'host-down')) return problem.host === host;
  if (problem.datacenter !== datacenter) return false;
  // The outage of the servers has advice of its own.
  if (canFollowFrom(problem, 'servers')) return node.role === 'server' && problem.severity === 'warning';
  const isOfNode = canFollowFrom(problem, 'agent') || isOfApplication(problem);
  return isOfNode && problem.node === node.name;
}

/** Returns the problems with their {@link LiveProblem.lostHosts}. */
export function withLostHosts(problems: readonly LiveProblem[], cluster: Cluster): readonly LiveProblem[] {
  const lost = lostHostsIn(problems, cluster);
  if (lost.length === 0) return problems;
  const hasLostName = problems.some(
    (one) => one.code === 'name-down' && causesOfVerdict(one, lost).length > 0,
  );
  const causesOf = (one: LiveProblem): readonly LostHost[] => {
    if (one.code === 'site-down') return causesOfSite(one.address ?? '', lost, hasLostName, cluster);
    return isVerdict(one) ? causesOfVerdict(one, lost) : lost.filter((host) => followsFrom(one, host));
  };
  return problems.map((one) => {
    const lostHosts = causesOf(one).map(({ host }) => host);
    // The advice on an unmet expectation would lead away from the host.
    const { hint: _hint, ...withoutHint } = one;
    return lostHosts.length === 0 ? one : { ...(one.expected ? withoutHint : one), lostHosts };
  });
}
