/** Plan issues of firewalls that allow networks, or should. */
import { sourceOfRule } from '../shell/firewall.js';
import { msg, nameList, offering } from '../text/index.js';
import { SECURE_PARTS } from '../topology/index.js';
import { canonicalAddress, insideOf, isLoopback } from '../values/index.js';
import type { PlanBuilder } from './builder.js';
import { type Draft, nodeWorkOf } from './draft.js';
import { hasPeerRules, isLarge } from './scale.js';

const hasFirewall = ({ facts }: Draft, host: string): boolean => {
  const found = facts[host];
  return found?.reachable === true && found.firewall.active;
};

/** Blocks hosts that connect to other nodes from an address outside the networks. */
function refuseOutsiders(builder: PlanBuilder, draft: Draft, networks: readonly string[]): void {
  const isInside = insideOf(networks);
  const nodes = new Map(draft.nodes.map((node) => [node.host, node]));
  for (const { host, datacenter, role } of draft.nodes) {
    const found = draft.facts[host];
    const routes = found?.reachable === true ? Object.entries(found.sourceTowards) : [];
    const outside = new Set([...new Set(routes.map(([, from]) => from))].filter((from) => !isInside(from)));
    const route = routes.find(
      ([peer, from]) =>
        outside.has(from) &&
        !isLoopback(from) &&
        hasFirewall(draft, peer) &&
        // Only servers connect to other datacenters.
        (nodes.get(peer)?.datacenter === datacenter ||
          (role === 'server' && nodes.get(peer)?.role === 'server')),
    );
    if (route === undefined) continue;
    builder.issue({
      severity: 'blocker',
      code: 'outside-networks',
      host,
      message: msg`${host} connects to ${route[0]} from ${route[1]}, which is outside networks`,
      hint: msg`Add the network of that address to networks, or change the host’s route.`,
    });
  }
}

/** Reports live members that the document does not have, and that lose their access when a network's rules are removed. */
function reportCutOff(builder: PlanBuilder, draft: Draft): void {
  const { topology, nodes, membership } = draft;
  const works = nodeWorkOf(draft);
  const closed = new Set<string>();
  for (const { ending } of works) for (const rule of ending?.rules ?? []) closed.add(rule);
  const sources = new Set([...closed].flatMap((rule) => sourceOfRule(rule) ?? []));
  const networks = [...sources].filter((source) => source.includes('/'));
  if (networks.length === 0) return;
  const [wasInside, isInside] = [insideOf(networks), insideOf(topology.networks ?? [])];
  const names = new Set([...nodes.map(({ node }) => node), ...membership.leaving.map(({ name }) => name)]);
  const addresses = new Set(nodes.map(({ advertise }) => canonicalAddress(advertise)));
  const others = works
    .flatMap(({ facts }) => facts.agent?.members ?? [])
    .filter(
      ({ name, address, alive }) => alive && !names.has(name) && !addresses.has(canonicalAddress(address)),
    )
    .filter(({ address }) => wasInside(address) && !isInside(address));
  if (others.length > 0)
    builder.issue({
      severity: 'blocker',
      code: 'networks-cut-off',
      message: msg`Closing ${networks} would disconnect members that are not in the document: ${nameList(others.map(({ name }) => name))}`,
      hint: msg`Keep their addresses in networks, or stop these agents first.`,
    });
}

/** Adds the issues of `networks`, or recommends the key. Runs after the hosts are prepared. */
export function networkIssues(builder: PlanBuilder, draft: Draft): void {
  const { topology, nodes } = draft;
  const { networks, firewall, secure } = topology;
  reportCutOff(builder, draft);
  if (hasPeerRules(topology) && isLarge(topology) && nodes.some(({ host }) => hasFirewall(draft, host)))
    builder.issue({
      severity: 'note',
      code: 'networks-recommended',
      message: msg`Each firewall has rules for ${nodes.length - 1} other hosts, and every new node changes all of them`,
      hint: offering(msg`Set networks in the document, such as networks: [10.0.0.0/16].`, 'networks'),
    });
  if (networks === undefined || firewall !== 'open') return;
  if (!SECURE_PARTS.every((part) => secure[part]))
    builder.issue({
      severity: 'confirm',
      code: 'firewall-networks',
      scope: [],
      message: msg`Consul’s ports are open to every machine in ${networks}, and the cluster is not fully secured against them`,
      hint: msg`Turn on gossip encryption, TLS and ACLs, or remove networks to allow only the cluster’s hosts.`,
    });
  refuseOutsiders(builder, draft, networks);
}
