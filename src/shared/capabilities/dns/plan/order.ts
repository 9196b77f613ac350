/**
 * When each host's DNS changes. Docker is never given a DNS server that does not answer yet, and it restarts on one host at a time where
 * it has containers.
 */

import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import type { DnsNeed } from '../../../plan/capability-data/dns.js';
import { failedCheckPath } from '../../../plan/cluster/check-markers.js';
import { inRestartOrder } from '../../../plan/cluster/rolling.js';
import { addQuorum } from '../../../plan/cluster/steps.js';
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import { fileAt } from '../../../plan/host/files.js';
import type { NodeWork } from '../../../plan/host/work.js';
import type { PlanOptions } from '../../../plan/options.js';
import { isLarge } from '../../../plan/scale.js';
import { commandLine } from '../../../shell/quote.js';
import { msg } from '../../../text/index.js';
import { gainsLastAnswers } from '../../registrar/plan/last-answers.js';
import { RESOLVER_OWN_NAME } from '../desired/resolver.js';
import { addEngine, addEngineUndo, addEngineWrite } from './engine-steps.js';
import { closesLast, dnsChanges } from './need.js';
import { addProof, addResolver, addResolverRemoval, CONSUL_NAME, type Order } from './resolver-steps.js';
import { isIdle } from './restart.js';
import { addAfter, addCheck, addDnsRules, addResolved, addResolvedUndo } from './steps.js';
import { addWatchdog } from './watchdog.js';

/** How many clients of a datacenter resolve a name in a large cluster, besides its servers. */
const SAMPLED_CLIENTS = 3;

const RESTARTS = ['engine-dns', 'engine-dns-undo'];

const needOf = ({ names }: NodeWork): Partial<DnsNeed> => names?.need ?? {};

/** Returns whether a host has no agent that a restart of Docker would interrupt. */
const hasNoAgent = ({ need, facts }: NodeWork): boolean => need === 'run' && facts.containers.length === 0;

/** Returns whether a reload gives a host's resolver last answers, which must be in place before an agent restarts. */
function reloadsForLastAnswers(work: NodeWork): boolean {
  const { resolver, engineUndo } = needOf(work);
  return resolver?.cause === 'settings' && engineUndo === undefined && gainsLastAnswers(work);
}

/**
 * Returns whether a host's resolver and engine change before the agents do. A new host then needs no second start of its agent, a resolver
 * that containers depend on does not wait for quorum, and an agent gives up port 53 while Docker is down anyway.
 */
function goesFirst(work: NodeWork): boolean {
  const { engine, resolver, handover } = needOf(work);
  if (work.node.dns?.resolver === undefined) return false;
  if (engine === undefined)
    return resolver?.cause === 'missing' || resolver?.cause === 'stopped' || reloadsForLastAnswers(work);
  return hasNoAgent(work) || (handover !== undefined && work.need === 'replace');
}

/** Adds the start of a host's resolver and the change of its engine. @returns the step that restarts Docker, if there is one */
function addContainersDns(
  lane: Lane,
  work: NodeWork,
  options: PlanOptions,
  order: Order,
): string | undefined {
  const { resolver, engine, engineUndo, handover, withoutRestart, optIn } = needOf(work);
  if (resolver !== undefined) addResolver(lane, work.facts, resolver, options, { needs: [] });
  const reachable = { name: RESOLVER_OWN_NAME, server: work.facts.dns?.bridge?.address };
  if (optIn && resolver?.cause === 'missing') addProof(lane, reachable, { needs: [] });
  if (withoutRestart) {
    addEngineWrite(lane, needOf(work));
    return undefined;
  }
  if (engine === undefined) return engineUndo && addEngineUndo(lane, work, engineUndo, order);
  // During a handover, containers already reach that address.
  const isUntested = work.node.dns?.resolver !== undefined && handover === undefined;
  const tested = isUntested ? [addProof(lane, reachable, { needs: [] })] : [];
  return addEngine(lane, work, engine, handover, { ...order, needs: [...order.needs, ...tested] });
}

/** Returns the order of the next host after a restart of Docker: only a failed server stops the hosts after it. */
const after = (gate: Order, { node }: NodeWork, restart: string): Order =>
  node.role === 'server' ? { needs: [restart] } : { ...gate, startAfter: [restart] };

/** Returns the plan's restarts of Docker so far that interrupt containers. */
const restartsIn = ({ steps }: PlanBuilder): string[] =>
  steps.flatMap(({ id, action, risk }) => (RESTARTS.includes(action.kind) && risk !== 'low' ? id : []));

/** Adds the DNS steps that precede the agents' own. @returns the steps that must succeed before an agent is stopped */
export function addEarlySteps(builder: PlanBuilder, draft: Draft): readonly string[] {
  const handovers: string[] = [];
  let gate: Order = { needs: draft.saved, startAfter: restartsIn(builder) };
  for (const work of inRestartOrder(nodeWorkOf(draft))) {
    const lane = builder.lane(work.node);
    if (needOf(work).resolverUndo === 'for-agent' && work.need === 'run') addResolverRemoval(lane, true);
    if (!goesFirst(work)) continue;
    const idle = isIdle(work.node, work.facts);
    const restart = addContainersDns(lane, work, draft.options, idle ? { needs: [] } : gate);
    if (restart === undefined || idle) continue;
    gate = after(gate, work, restart);
    if (!hasNoAgent(work)) handovers.push(restart);
  }
  return handovers;
}

/** Adds the remaining steps of one host after another, the leader last among the servers. @returns the steps that restart Docker */
function addPerHostSteps(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  options: PlanOptions,
  order: Order,
): readonly string[] {
  let gate = order;
  const restarts: string[] = [];
  for (const work of inRestartOrder(works.filter(({ names }) => dnsChanges(names?.need)))) {
    const lane = builder.lane(work.node);
    const { resolved, resolvedUndo, resolverUndo, check, rules, finalCorefile, watchdog } = needOf(work);
    // Without a resolver, the agent must answer before Docker uses it. With one, only systemd-resolved waits for Consul.
    const isDirect = work.node.dns?.resolver === undefined;
    const checked: Order = check !== undefined && isDirect ? { needs: [addCheck(lane, check, gate)] } : gate;
    const restart = goesFirst(work) ? undefined : addContainersDns(lane, work, options, checked);
    if (resolvedUndo !== undefined) addResolvedUndo(lane, resolvedUndo);
    if (resolved !== undefined && check !== undefined && !isDirect) addCheck(lane, check, order);
    if (resolved !== undefined)
      addResolved(lane, resolved, restart === undefined ? checked.needs : [restart]);
    if (finalCorefile !== undefined)
      addResolver(
        lane,
        work.facts,
        { cause: 'settings', corefile: finalCorefile, lacksImage: false },
        options,
        { needs: [] },
      );
    if (watchdog !== undefined) addWatchdog(lane, watchdog);
    if (resolverUndo === 'unused') addResolverRemoval(lane, false);
    if (closesLast(needOf(work))) addDnsRules(lane, work.facts, { open: [], close: rules?.close ?? [] });
    addAfter(lane, work);
    if (restart === undefined) continue;
    restarts.push(restart);
    gate = after(gate, work, restart);
  }
  return restarts;
}

/** Adds a lookup from a container on each host whose path is new or failed this test before, or on a sample of them in a large cluster. */
function addProofs(builder: PlanBuilder, draft: Draft, works: readonly NodeWork[], order: Order): void {
  let clients = 0;
  for (const work of works) {
    const { node, facts } = work;
    const { engine, resolver, optIn, restartDue, rules } = needOf(work);
    const marker = failedCheckPath(node.workdir, 'dns-proof');
    const failedBefore = fileAt(facts, marker) !== undefined;
    const isNew = engine !== undefined || (resolver !== undefined && resolver.cause !== 'settings');
    const isRepair = restartDue || (resolver === undefined && (rules?.open.length ?? 0) > 0);
    if (node.dns?.resolver === undefined || !(isNew || isRepair || failedBefore)) continue;
    const mayBeSampled = !failedBefore && !restartDue;
    if (mayBeSampled && node.role === 'client' && isLarge(draft.topology) && ++clients > SAMPLED_CLIENTS)
      continue;
    const server = optIn ? facts.dns?.bridge?.address : undefined;
    const proof = addProof(builder.lane(node), { name: CONSUL_NAME, server, restartDue }, order);
    if (failedBefore)
      builder.add(
        node.host,
        { kind: 'file-remove', path: marker, directory: false },
        {
          node: node.node,
          title: msg`Record that containers on ${node.host} resolve names`,
          before: msg`a container could not resolve a name in an earlier run`,
          after: msg`absent`,
          needsRoot: true,
          commands: [commandLine(['rm', '-f', marker])],
          needs: [proof],
        },
      );
  }
}

/** Adds the DNS steps that wait for the servers of their datacenter. An unavailable client does not block other hosts. */
export function addLateSteps(builder: PlanBuilder, draft: Draft): void {
  const early = restartsIn(builder);
  for (const { name, works } of draft.datacenters) {
    if (works.some(({ held }) => held !== undefined)) continue;
    const needs = builder.steps.flatMap(({ id, action }) =>
      action.kind === 'quorum' && action.datacenter === name ? [id] : [],
    );
    const names = new Set(works.map(({ node }) => node.node));
    // Clients are recreated after the quorum check: no engine restarts meanwhile, and a client that fails blocks none.
    const startAfter = builder.steps.flatMap(({ id, node = '', action }) =>
      action.kind === 'container-replace' && names.has(node) ? [id] : [],
    );
    const restarts = addPerHostSteps(builder, works, draft.options, {
      needs,
      startAfter: [...startAfter, ...early],
    });
    const settled = restarts.length > 0 ? [addQuorum(builder, works, restarts)] : needs;
    // With ACLs, DNS needs the policy of the anonymous token.
    addProofs(builder, draft, works, { needs: [...settled, ...(draft.ordered.given ?? [])], startAfter });
  }
}
