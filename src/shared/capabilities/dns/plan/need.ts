/** DNS changes that a host needs to resolve names through Consul, and changes of ours to be undone. Pure. */

import { acceptedText } from '../../../desired/released-text.js';
import type { DesiredDns, DesiredNode } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { DnsFacts, DnsHostState, DnsNeed } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { busyWith } from '../../../plan/host/engine-restart.js';
import { defined } from '../../../values/defined.js';
import { resolverFile } from '../desired/index.js';
import { HOST_ENDPOINT } from '../desired/resolver.js';
import { type EngineChange, engineChange, engineUndoOf, isDefault, optsIn } from './engine-need.js';
import { hasResolver, keepsResolverFor, resolverChange } from './resolver-need.js';
import { rulesOf } from './rules.js';
import { upstreamOf } from './upstream.js';

/** Returns where Consul's DNS answers on a host; undefined if Docker has no bridge there. */
export function endpointOf(
  { at, port }: DesiredDns,
  facts: DnsFacts,
): { readonly address: string; readonly port: number } | undefined {
  if (at === 'loopback') return { address: '127.0.0.1', port };
  return facts.bridge === undefined ? undefined : { address: facts.bridge.address, port };
}

interface ResolvedChange {
  readonly need?: NonNullable<DnsNeed['resolved']>;
  readonly record?: NonNullable<DnsHostState['resolver']>;
}

function resolvedChange(wanted: DesiredDns, dns: DnsFacts): ResolvedChange {
  const at = wanted.resolver?.hostPort ? HOST_ENDPOINT : endpointOf(wanted, dns);
  if (!wanted.hosts || dns.resolved === undefined || at === undefined) return {};
  const content = acceptedText(resolverFile(at.address, at.port), dns.resolved.sha256);
  const sha256 = sha256Hex(content);
  const path = wanted.resolverPath;
  return {
    record: { path, sha256 },
    ...(dns.resolved.sha256 === sha256 ? {} : { need: { path, content } }),
  };
}

const nothing = ({ rules, engine, resolver, optIn, neverDefault }: DnsHostState): boolean =>
  rules.length === 0 && engine === undefined && resolver === undefined && !optIn && !neverDefault;

/** Returns what becomes of a resolver that the host has and the document does not. */
function formerResolver(
  node: DesiredNode,
  facts: ReachableFacts,
  dns: DnsFacts,
  undo: Pick<DnsNeed, 'engineUndo' | 'withoutRestart'>,
): Pick<DnsNeed, 'resolverUndo' | 'resolverKeptFor'> {
  if (node.dns?.resolver !== undefined || !hasResolver(node, facts)) return {};
  if (node.dns?.containers === true) return { resolverUndo: 'for-agent' };
  const users = keepsResolverFor(dns, facts, { ...undo, removesOurs: false });
  return users === undefined ? { resolverUndo: 'unused' } : { resolverKeptFor: users };
}

/** Returns the DNS changes of a host; undefined if the document does not enable DNS and nothing of it is left. */
export function dnsNeed(node: DesiredNode, facts: ReachableFacts): DnsNeed | undefined {
  const { dns } = facts;
  const recorded = facts.workdir.state?.clusterId === node.clusterId ? facts.workdir.state.dns : undefined;
  const wanted = node.dns;
  if (dns === undefined || (wanted === undefined && recorded === undefined && dns.resolver === undefined))
    return undefined;
  const servers = upstreamOf(wanted, facts);
  const resolved: ResolvedChange = wanted === undefined ? {} : resolvedChange(wanted, dns);
  const resolvedUndo = wanted?.hosts === true ? undefined : recorded?.resolver;
  const resolver = resolverChange(node, facts, servers, (resolved.need ?? resolvedUndo) !== undefined);
  const engine: EngineChange =
    wanted === undefined
      ? { search: [] }
      : engineChange(wanted, facts, dns, servers, resolver.handover !== undefined);
  const optIn = optsIn(wanted, facts);
  const undo = engineUndoOf(facts, wanted?.containers === true && !optIn ? undefined : recorded?.engine);
  const { engineUndo } = undo;
  const kept = undo.undoDeferred ? recorded : undefined;
  const former = kept === undefined ? formerResolver(node, facts, dns, undo) : {};
  const isLeftOver = wanted?.at !== 'bridge' && (kept !== undefined || former.resolverKeptFor !== undefined);
  const rules = rulesOf(node, facts, dns, isLeftOver);
  const upstream = wanted === undefined || wanted.upstream.length > 0 ? [] : servers;
  const isFirst = recorded?.engine === undefined && !hasResolver(node, facts);
  const neverDefault = (optIn || isLeftOver) && !isDefault(dns) && (isFirst || recorded?.neverDefault);
  const after: DnsHostState = {
    upstream: kept?.upstream ?? upstream,
    search: kept?.search ?? engine.search,
    rules: rules.ours,
    ...(optIn && wanted?.containers && { optIn }),
    ...(neverDefault && { neverDefault }),
    ...defined({ engine: kept?.engine ?? engine.record, resolver: resolved.record }),
  };
  // Entries that this plan takes out of the engine's file stay ours until it has done so.
  const { record: next, need: change } = engine;
  const shrinks =
    next &&
    change &&
    change.ours.dns.length + change.ours.search.length > next.dns.length + next.search.length;
  const record: DnsHostState = {
    ...after,
    rules: [...rules.ours, ...rules.close],
    ...(shrinks && { engine: { ...next, ...change.ours } }),
    ...defined({ engine: engineUndo, resolver: resolvedUndo }),
  };
  const going =
    shrinks ||
    engineUndo !== undefined ||
    (former.resolverUndo && recorded?.neverDefault) ||
    resolvedUndo !== undefined ||
    rules.close.length > 0;
  const at = wanted === undefined ? undefined : endpointOf(wanted, dns);
  return {
    rules,
    ...resolver,
    ...former,
    ...undo,
    ...(optIn && { optIn }),
    ...(engine.need && busyWith(facts).length > 0 && { withoutRestart: true }),
    ...defined({ engine: engine.need, resolved: resolved.need, resolvedUndo }),
    ...(at === undefined || (engine.need === undefined && resolved.need === undefined) ? {} : { check: at }),
    ...(nothing(record) ? {} : { record }),
    ...(going ? { after: nothing(after) ? null : after } : {}),
  };
}

/** Returns whether any DNS setting on the host changes. */
export const dnsChanges = (need: DnsNeed | undefined): boolean =>
  need !== undefined &&
  ([need.engine, need.engineUndo, need.resolved, need.resolvedUndo, need.resolver, need.resolverUndo].some(
    (change) => change !== undefined,
  ) ||
    need.rules.open.length + need.rules.close.length > 0);

/** Returns whether obsolete rules stay until the end, because containers ask port 53 until then. */
export const closesLast = ({ resolverUndo, engineUndo }: Partial<DnsNeed>): boolean =>
  resolverUndo === 'unused' || engineUndo !== undefined;
