/** DNS changes that a host needs to resolve names through Consul, and changes of ours to be undone. Pure. */

import { acceptedText } from '../../../desired/released-text.js';
import type { DesiredDns, DesiredNode } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type {
  DnsFacts,
  DnsHostState,
  DnsNeed,
  EngineFileFacts,
  EngineNeed,
} from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { restartObstacle } from '../../../plan/host/engine-restart.js';
import type { EngineDns, EngineFile } from '../../../shell/engine-file.js';
import { DOCKER_OPTS_PATH } from '../../../shell/engine-file.js';
import { defined } from '../../../values/defined.js';
import { resolverFile } from '../desired/index.js';
import { hasResolver, keepsResolverFor, resolverChange } from './resolver-need.js';
import { rulesOf } from './rules.js';

const same = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((entry, index) => entry === b[index]);

/** Returns which file sets this engine's resolvers. */
export function engineFile(facts: DnsFacts, recorded: DnsHostState | undefined): EngineFile {
  if (recorded?.engine !== undefined) return recorded.engine.file;
  const { dockerOpts: opts, daemonJson } = facts;
  if (opts === undefined) return 'daemon-json';
  const hasOptions = opts.dns.length + opts.search.length > 0;
  return hasOptions || opts.state === 'bad' || (opts.used && daemonJson.state === 'absent')
    ? 'docker-opts'
    : 'daemon-json';
}

/** Returns the current state of the engine's file; an absent one if it was not inspected. */
export const factsOf = (facts: DnsFacts, file: EngineFile): EngineFileFacts =>
  file === 'daemon-json'
    ? facts.daemonJson
    : (facts.dockerOpts ?? {
        path: DOCKER_OPTS_PATH,
        state: 'absent',
        used: false,
        mode: 0o644,
        dns: [],
        search: [],
      });

/** Returns the entries that Raftyard did not add. */
function others(facts: DnsFacts, recorded: DnsHostState | undefined): EngineDns {
  const { dns, search } = factsOf(facts, engineFile(facts, recorded));
  const ours = recorded?.engine;
  return {
    dns: dns.filter((entry) => ours?.dns.includes(entry) !== true),
    search: search.filter((entry) => ours?.search.includes(entry) !== true),
  };
}

/** Returns the resolvers for all other names: the document's, else those of the first apply or export, else the engine's own, else the host's. */
export function upstreamOf(wanted: readonly string[], { dns, workdir }: ReachableFacts): readonly string[] {
  if (wanted.length > 0) return wanted;
  const recorded = workdir.state?.dns;
  if ((recorded?.upstream.length ?? 0) > 0) return recorded?.upstream ?? [];
  if (dns === undefined) return [];
  if (dns.resolver?.upstream !== undefined) return dns.resolver.upstream;
  const listed = [...(recorded?.engine?.displaced ?? []), ...others(dns, recorded).dns];
  const engine = [...new Set(listed)].filter((entry) => entry !== dns.bridge?.address);
  return engine.length > 0 ? engine : dns.resolvers;
}

/** Returns where Consul's DNS answers on a host; undefined if Docker has no bridge there. */
export function endpointOf(
  { at, port }: DesiredDns,
  facts: DnsFacts,
): { readonly address: string; readonly port: number } | undefined {
  if (at === 'loopback') return { address: '127.0.0.1', port };
  return facts.bridge === undefined ? undefined : { address: facts.bridge.address, port };
}

interface EngineChange {
  readonly need?: EngineNeed;
  readonly record?: NonNullable<DnsHostState['engine']>;
  readonly search: readonly string[];
}

/**
 * Returns the engine's desired DNS lists. A resolver is the only name server, because musl asks all of them at once and takes the first
 * answer. Without one, Consul comes first, then the entries that Raftyard did not add, then the rest.
 * @param mustRestart the engine restarts even if its lists are right
 */
function engineChange(
  wanted: DesiredDns,
  facts: ReachableFacts,
  dns: DnsFacts,
  mustRestart: boolean,
): EngineChange {
  const recorded = facts.workdir.state?.dns;
  const { bridge } = dns;
  if (!wanted.containers || bridge === undefined) return { search: [] };
  const file = engineFile(dns, recorded);
  const now = factsOf(dns, file);
  if (now.state === 'bad') return { search: [] };
  const base = others(dns, recorded);
  // Our list replaces the host's own search domains, which its containers have inherited until now.
  const inherited = base.search.length > 0 ? [] : (recorded?.search ?? dns.search);
  const rest = wanted.resolver === undefined ? [...base.dns, ...upstreamOf(wanted.upstream, facts)] : [];
  const lists = {
    dns: [...new Set([bridge.address, ...rest])],
    search: [...new Set([...base.search, ...inherited, ...wanted.search])],
  };
  const removed = base.dns.filter((entry) => !lists.dns.includes(entry));
  const allRemoved = [...new Set([...(recorded?.engine?.displaced ?? []), ...removed])];
  const displaced = allRemoved.length === 0 ? {} : { displaced: allRemoved };
  const ours = {
    ...displaced,
    dns: lists.dns.filter((entry) => !base.dns.includes(entry)),
    search: lists.search.filter((entry) => !base.search.includes(entry)),
  };
  const good = same(now.dns, lists.dns) && same(now.search, lists.search) && !dns.pending && !mustRestart;
  return {
    search: inherited,
    record: { file, path: now.path, existed: recorded?.engine?.existed ?? now.state !== 'absent', ...ours },
    ...(good
      ? {}
      : {
          need: {
            file,
            now,
            ...lists,
            ours: {
              ...displaced,
              dns: [...new Set([...ours.dns, ...(recorded?.engine?.dns ?? [])])],
              search: [...new Set([...ours.search, ...(recorded?.engine?.search ?? [])])],
            },
          },
        }),
  };
}

interface ResolvedChange {
  readonly need?: NonNullable<DnsNeed['resolved']>;
  readonly record?: NonNullable<DnsHostState['resolver']>;
}

function resolvedChange(wanted: DesiredDns, dns: DnsFacts): ResolvedChange {
  const at = endpointOf(wanted, dns);
  if (!wanted.hosts || dns.resolved === undefined || at === undefined) return {};
  const content = acceptedText(resolverFile(at.address, at.port), dns.resolved.sha256);
  const sha256 = sha256Hex(content);
  const path = wanted.resolverPath;
  return {
    record: { path, sha256 },
    ...(dns.resolved.sha256 === sha256 ? {} : { need: { path, content } }),
  };
}

const nothing = ({ rules, engine, resolver }: DnsHostState): boolean =>
  rules.length === 0 && engine === undefined && resolver === undefined;

/** Returns what becomes of a resolver that the host has and the document does not. */
function formerResolver(
  node: DesiredNode,
  facts: ReachableFacts,
  dns: DnsFacts,
  engineUndo: EngineDns | undefined,
): Pick<DnsNeed, 'resolverUndo' | 'resolverKeptFor'> {
  if (node.dns?.resolver !== undefined || !hasResolver(node, facts)) return {};
  if (node.dns?.containers === true) return { resolverUndo: 'for-agent' };
  const users = keepsResolverFor(dns, facts, { engineUndo, removesOurs: false });
  return users === undefined ? { resolverUndo: 'unused' } : { resolverKeptFor: users };
}

/** Returns whether our settings have to stay in the engine, because removing them needs a restart that is not possible now. */
export function defersUndo(facts: ReachableFacts, ours: DnsHostState['engine']): boolean {
  if (ours === undefined || facts.dns === undefined || restartObstacle(facts) === undefined) return false;
  const { dns, search } = factsOf(facts.dns, ours.file);
  return (
    facts.dns.pending ||
    ours.dns.some((one) => dns.includes(one)) ||
    ours.search.some((one) => search.includes(one))
  );
}

/** Returns the DNS changes of a host; undefined if the document does not enable DNS and nothing of it is left. */
export function dnsNeed(node: DesiredNode, facts: ReachableFacts): DnsNeed | undefined {
  const { dns } = facts;
  const recorded = facts.workdir.state?.clusterId === node.clusterId ? facts.workdir.state.dns : undefined;
  const wanted = node.dns;
  if (dns === undefined || (wanted === undefined && recorded === undefined && dns.resolver === undefined))
    return undefined;
  const resolver = resolverChange(node, facts, upstreamOf(wanted?.upstream ?? [], facts));
  const engine: EngineChange =
    wanted === undefined ? { search: [] } : engineChange(wanted, facts, dns, resolver.handover !== undefined);
  const resolved: ResolvedChange = wanted === undefined ? {} : resolvedChange(wanted, dns);
  const unwanted = wanted?.containers === true ? undefined : recorded?.engine;
  const kept = defersUndo(facts, unwanted) ? recorded : undefined;
  const engineUndo = kept === undefined ? unwanted : undefined;
  const resolvedUndo =
    recorded?.resolver !== undefined && wanted?.hosts !== true ? recorded.resolver : undefined;
  const former = kept === undefined ? formerResolver(node, facts, dns, engineUndo) : {};
  const rules = rulesOf(node, facts, dns, kept !== undefined || former.resolverKeptFor !== undefined);
  const upstream = wanted === undefined || wanted.upstream.length > 0 ? [] : upstreamOf([], facts);
  const after: DnsHostState = {
    upstream: kept?.upstream ?? upstream,
    search: kept?.search ?? engine.search,
    rules: rules.ours,
    ...defined({ engine: kept?.engine ?? engine.record, resolver: resolved.record }),
  };
  const record: DnsHostState = {
    ...after,
    rules: [...rules.ours, ...rules.close],
    ...defined({ engine: engineUndo, resolver: resolvedUndo }),
  };
  const going = engineUndo !== undefined || resolvedUndo !== undefined || rules.close.length > 0;
  const at = wanted === undefined ? undefined : endpointOf(wanted, dns);
  return {
    rules,
    ...resolver,
    ...former,
    ...(kept && { undoDeferred: true }),
    ...defined({ engine: engine.need, engineUndo, resolved: resolved.need, resolvedUndo }),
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
