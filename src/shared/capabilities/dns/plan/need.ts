/** DNS changes that a host needs to resolve names through Consul, and changes of ours to be undone. Pure. */

import type { DesiredDns, DesiredNode } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { DnsFacts, DnsHostState, DnsNeed } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { busyWith } from '../../../plan/host/engine-restart.js';
import { defined } from '../../../values/defined.js';
import { resolverFile } from '../desired/index.js';
import { HOST_ENDPOINT } from '../desired/resolver.js';
import {
  engineChange,
  engineUndoOf,
  isDefault,
  lacksDefault,
  optedInByExport,
  optsIn,
} from './engine-need.js';
import { recordsOf } from './records.js';
import { hasResolver, keepsResolverFor, resolverChange } from './resolver-need.js';
import { rulesOf } from './rules.js';
import { upstreamOf } from './upstream.js';
import { watchdogChange } from './watchdog.js';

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
  const content = resolverFile(at.address, at.port);
  const sha256 = sha256Hex(content);
  const path = wanted.resolverPath;
  return {
    record: { path, sha256 },
    ...(dns.resolved.sha256 === sha256 ? {} : { need: { path, content } }),
  };
}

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

/** Some of a host's changes, and what the host state records of them afterwards. */
interface Part {
  readonly need: Partial<DnsNeed>;
  readonly state: Partial<DnsHostState>;
}

/** Returns what a plan sets up: the resolver, and the settings of Docker and systemd-resolved. */
function additions(node: DesiredNode, facts: ReachableFacts, dns: DnsFacts, undoesResolved: boolean): Part {
  const wanted = node.dns;
  if (wanted === undefined) return { need: {}, state: {} };
  const servers = upstreamOf(wanted, facts);
  const resolved = resolvedChange(wanted, dns);
  const resolver = resolverChange(node, facts, undoesResolved || resolved.need !== undefined);
  const engine = engineChange(wanted, facts, dns, servers, resolver.handover !== undefined);
  const optIn = optsIn(wanted, facts);
  const isBusy = busyWith(facts).length > 0;
  const check = (engine.need ?? resolved.need) && endpointOf(wanted, dns);
  return {
    need: {
      ...resolver,
      ...watchdogChange(node, facts),
      ...(optIn && { optIn }),
      ...(engine.need && isBusy && { withoutRestart: true }),
      ...(isBusy && lacksDefault(dns) && { restartDue: true }),
      ...defined({ engine: engine.need, resolved: resolved.need, check }),
    },
    state: {
      upstream: wanted.upstream.length > 0 ? [] : servers,
      search: engine.search,
      ...(optIn && wanted.containers && { optIn }),
      ...defined({ engine: engine.record, resolver: resolved.record }),
    },
  };
}

/** Returns what a plan removes of an earlier setup, and the record of what has to stay for now. */
function removals(node: DesiredNode, facts: ReachableFacts, dns: DnsFacts, recorded?: DnsHostState): Part {
  const wanted = node.dns;
  const undo = {
    ...engineUndoOf(facts, wanted?.containers && !optsIn(wanted, facts) ? undefined : recorded?.engine),
    ...defined({ resolvedUndo: wanted?.hosts ? undefined : recorded?.resolver }),
  };
  if (!undo.undoDeferred || recorded === undefined)
    return { need: { ...undo, ...formerResolver(node, facts, dns, undo) }, state: {} };
  const { upstream, search, engine } = recorded;
  return { need: undo, state: { upstream, search, ...defined({ engine }) } };
}

/** Returns the DNS changes of a host; undefined if the document does not enable DNS and nothing of it is left. */
export function dnsNeed(node: DesiredNode, facts: ReachableFacts): DnsNeed | undefined {
  const { dns } = facts;
  const recorded = facts.workdir.state?.clusterId === node.clusterId ? facts.workdir.state.dns : undefined;
  if (dns === undefined || (node.dns ?? recorded ?? dns.resolver) === undefined) return undefined;
  const removed = removals(node, facts, dns, recorded);
  const added = additions(node, facts, dns, removed.need.resolvedUndo !== undefined);
  const isLeftOver =
    node.dns?.at !== 'bridge' && (removed.need.undoDeferred ?? removed.need.resolverKeptFor) !== undefined;
  const need = { ...added.need, ...removed.need, rules: rulesOf(node, facts, dns, isLeftOver) };
  const isFirst = optedInByExport(facts) || (recorded?.engine === undefined && !hasResolver(node, facts));
  const neverDefault = (need.optIn || isLeftOver) && !isDefault(dns) && (isFirst || recorded?.neverDefault);
  const after: DnsHostState = {
    upstream: [],
    search: [],
    rules: need.rules.ours,
    ...added.state,
    ...removed.state,
    ...(neverDefault && { neverDefault }),
  };
  return { ...need, ...recordsOf(need, recorded, after) };
}

/** Returns whether any DNS setting on the host changes. */
export const dnsChanges = (need: DnsNeed | undefined): boolean =>
  need !== undefined &&
  ([
    need.engine,
    need.engineUndo,
    need.resolved,
    need.resolvedUndo,
    need.resolver,
    need.resolverUndo,
    need.watchdog,
  ].some((change) => change !== undefined) ||
    need.rules.open.length + need.rules.close.length > 0);

/** Returns whether obsolete rules stay until the end, because containers ask port 53 until then. */
export const closesLast = ({ resolverUndo, engineUndo }: Partial<DnsNeed>): boolean =>
  resolverUndo === 'unused' || engineUndo !== undefined;
