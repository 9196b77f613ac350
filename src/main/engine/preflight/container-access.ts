/** Reads how the containers of a host get through its firewall. */

import type { ReachableFacts, Unread } from '../../../shared/plan/facts.js';
import { visibleIn } from '../../../shared/reading.js';
import { defined } from '../../../shared/values/defined.js';
import type { InspectedHost } from '../../capabilities/contract.js';
import { attempt } from '../../consul/reading.js';
import { followsFirewalld } from '../../host/firewall/index.js';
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

export async function containerAccessFacts(inspection: InspectedHost): Promise<Partial<ReachableFacts>> {
  const { connection, engine, facts, options } = inspection;
  const { kind, active } = facts.firewall;
  const isStopped = kind === 'firewalld' && !active && facts.workdir.state?.firewallDisabled === true;
  const ignores = isStopped && engine !== undefined && !(await followsFirewalld(connection, options));
  const [ofResolver, ofForwarding] = await Promise.all([
    resolverFacts(inspection),
    forwardingFacts(inspection),
  ]);
  return { ...ofResolver, ...ofForwarding, ...(ignores && { ignoresFirewalld: true }) };
}
