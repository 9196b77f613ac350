/** Reads how the containers of a host get through its firewall. */

import type { ReachableFacts, Unread } from '../../../shared/plan/facts.js';
import { visibleIn } from '../../../shared/reading.js';
import { defined } from '../../../shared/values/defined.js';
import type { InspectedHost } from '../../capabilities/contract.js';
import { attempt } from '../../consul/reading.js';
import { followsFirewalld } from '../../host/firewall/index.js';
import { peersOf, readCoveringNetworks } from '../../probes/covered-members.js';
import { readForwardFilter } from '../../probes/forwarding.js';
import { namedBridges, readBlocked } from '../../probes/own-host.js';
import { scriptRunner } from '../../probes/unprompted.js';
import { orUnread } from './reads.js';

async function resolverFacts({
  connection,
  engine,
  node,
  facts,
}: InspectedHost): Promise<Pick<ReachableFacts, 'namedBridges' | 'blockedServices'>> {
  const mayFilter = facts.firewall.active || facts.workdir.state?.firewallDisabled === true;
  if (engine === undefined || node?.dns?.resolver === undefined || !mayFilter) return {};
  const known = [...(facts.agent?.services ?? []), ...(node.services?.registered ?? [])];
  const services = [...new Map(known.map((one) => [one.id, one])).values()];
  const containers = services.length === 0 ? [] : await engine.containers();
  const [networks, read] = await Promise.all([
    engine.networks(),
    attempt(readBlocked(connection, scriptRunner(connection, true), { ...facts, containers, services })),
  ]);
  const blockedServices = read.state === 'complete' && visibleIn(read.value);
  return { namedBridges: namedBridges(networks), ...(blockedServices && { blockedServices }) };
}

async function forwardingFacts({
  connection,
  engine,
  facts,
}: InspectedHost): Promise<Pick<ReachableFacts, 'forwardFilter' | 'unread'>> {
  if (engine === undefined || facts.docker?.nftables !== true) return {};
  const unread: Unread = {};
  const read = readForwardFilter(scriptRunner(connection, true), await engine.networks());
  const forwardFilter = await orUnread(unread, 'forwarding', read);
  return defined({ forwardFilter, unread: unread.forwarding && unread });
}

async function coveringFacts({
  connection,
  topology,
  engine,
}: InspectedHost): Promise<Pick<ReachableFacts, 'covering'>> {
  if (engine === undefined || peersOf(topology, connection.host).length === 0) return {};
  const networks = await engine.networks();
  const covering = await readCoveringNetworks(scriptRunner(connection), topology, connection.host, networks);
  return covering.length === 0 ? {} : { covering };
}

export async function containerAccessFacts(inspection: InspectedHost): Promise<Partial<ReachableFacts>> {
  const { connection, engine, facts, options } = inspection;
  const { kind, active } = facts.firewall;
  const isStopped = kind === 'firewalld' && !active && facts.workdir.state?.firewallDisabled === true;
  const ignores = isStopped && engine !== undefined && !(await followsFirewalld(connection, options));
  const [ofResolver, ofForwarding, ofNetworks] = await Promise.all([
    resolverFacts(inspection),
    forwardingFacts(inspection),
    coveringFacts(inspection),
  ]);
  return { ...ofResolver, ...ofForwarding, ...ofNetworks, ...(ignores && { ignoresFirewalld: true }) };
}
