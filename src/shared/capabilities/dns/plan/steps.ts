/** The steps that change a host's firewall, engine and systemd-resolved for DNS, and those that undo them. */

import { statePath } from '../../../desired/paths.js';
import type { Lane } from '../../../plan/builder.js';
import type { DnsHostState, DnsNeed, EngineNeed, Handover } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { addClosing } from '../../../plan/host/closing.js';
import { restartCommands } from '../../../plan/host/engine-restart.js';
import type { CapabilityState } from '../../../plan/host/steps.js';
import type { NodeWork } from '../../../plan/host/work.js';
import type { EngineDns } from '../../../shell/engine-file.js';
import { isOpenable, opening, ruleTarget } from '../../../shell/firewall.js';
import { commandLine } from '../../../shell/quote.js';
import { type Message, msg, rulesIn } from '../../../text/index.js';
import { defined } from '../../../values/defined.js';
import type { RemovalOptions } from '../../contract/plan.js';
import { registrarName } from '../../registrar/desired/paths.js';
import { resolverPaths } from '../desired/resolver.js';
import { defersUndo } from './need.js';
import { hasResolver, keepsResolverFor } from './resolver-need.js';
import { keptIssue } from './resolver-notes.js';
import { addResolverRemoval, CONSUL_NAME, type Order } from './resolver-steps.js';
import { deferralIssues, restartIssue, restartText } from './restart.js';
import { markedRules } from './rules.js';

/** Returns the directory with the backup of the engine's original file. */
export const keepDirectory = (workdir: string): string => `${workdir}/.raftyard`;

/** Returns the resolver lists as a plan shows them. */
const listed = ({ dns, search }: EngineDns): Message =>
  dns.length + search.length === 0
    ? msg`no DNS settings: containers use the host’s`
    : msg`dns ${dns.length === 0 ? '–' : dns}; search ${search.length === 0 ? '–' : search}`;

/** Returns the lists as they appear in daemon.json. */
const jsonLine = ({ dns, search }: EngineDns): string =>
  JSON.stringify({ dns, ...(search.length === 0 ? {} : { 'dns-search': search }) });

const optionLine = ({ dns, search }: EngineDns): string =>
  `DOCKER_OPTS="… ${[...dns.map((server) => `--dns ${server}`), ...search.map((domain) => `--dns-search ${domain}`)].join(' ')}"`;

/** Adds the rules that let containers reach Consul's DNS, and removes obsolete ones. */
export function addDnsRules(lane: Lane, facts: ReachableFacts, { open, close }: DnsNeed['rules']): void {
  const { firewall } = facts;
  const { kind } = firewall;
  if (open.length > 0 && isOpenable(kind)) {
    const at = ruleTarget(firewall, open);
    lane.add(
      { kind: 'firewall-open', firewall: kind, ...at, rules: open },
      {
        title: msg`Allow containers to reach Consul's DNS through ${kind}`,
        before: msg`port 53 is closed to containers`,
        after: msg`${open.join('\n')}`,
        needsRoot: true,
        commands: opening(kind, open, at),
        undo: msg`destroy removes exactly these rules`,
      },
    );
  }
  addClosing(lane, firewall, close, (count, from) => msg`Remove ${rulesIn(count)} for DNS from ${from}`);
}

/** Adds the step that gives the engine its DNS servers and restarts it. */
export function addEngine(
  lane: Lane,
  { node, facts }: Place,
  need: EngineNeed,
  handover: Handover | undefined,
  order: Order,
): string {
  const { file, now, dns, search, ours } = need;
  const line = file === 'daemon-json' ? jsonLine(need) : optionLine(need);
  return lane.add(
    {
      kind: 'engine-dns',
      file,
      path: now.path,
      sha256: now.sha256 ?? null,
      mode: now.mode,
      keep: keepDirectory(node.workdir),
      dns,
      search,
      ours,
      ...defined({ handover }),
    },
    {
      title:
        node.dns?.resolver === undefined
          ? msg`Set Consul as the DNS server for containers on ${node.host}, and restart Docker`
          : msg`Set the resolver as the DNS server for containers on ${node.host}, and restart Docker`,
      before: listed(now),
      after: listed(need),
      risk: 'medium',
      note: restartText(node, facts),
      needsRoot: true,
      commands: [
        ...(handover === undefined
          ? []
          : [
              `write ${handover.agentFile.path}   # the agent gives up port 53`,
              `write ${resolverPaths(node.clusterId).corefile}   # the resolver takes it`,
            ]),
        `edit ${commandLine([now.path])}   # ${line}; other settings are kept`,
        ...(file === 'daemon-json'
          ? ['dockerd --validate --config-file …   # if the engine supports it']
          : []),
        ...restartCommands('on failure, restore the file and restart the engine'),
      ],
      undo: msg`destroy restores the previous settings`,
      ...order,
    },
  );
}

type Place = Pick<NodeWork, 'node' | 'facts'>;

/** Returns our containers that are gone after the host's steps so far. */
function removedOn({ builder, node }: Lane, { containers }: ReachableFacts): string[] {
  const actions = builder.stepsOn(node.host).map(({ action }) => action);
  const agent = node.container.name;
  const hasAgent =
    containers.some(({ name }) => name === agent) ||
    actions.some(({ kind }) => kind === 'container-run' || kind === 'container-replace');
  const removed = actions.flatMap((action) => {
    if (action.kind === 'registrar-remove') return registrarName(node.clusterId);
    return action.kind === 'container-remove' && action.successor === undefined ? action.name : [];
  });
  return hasAgent ? removed : [...removed, agent];
}

/** Adds the step that removes our resolvers from the engine. */
export function addEngineUndo(
  lane: Lane,
  { node, facts }: Place,
  { file, path, existed, dns, search, displaced }: NonNullable<DnsHostState['engine']>,
  order: Order,
): string {
  return lane.add(
    {
      kind: 'engine-dns-undo',
      file,
      path,
      existed,
      keep: keepDirectory(node.workdir),
      ours: { dns, search, ...defined({ displaced }) },
    },
    {
      title: msg`Restore Docker’s DNS settings on ${node.host}, and restart it`,
      before: listed({ dns, search }),
      after: msg`the original settings, with later changes by others; containers no longer resolve service names`,
      risk: 'medium',
      note: restartText(node, facts, removedOn(lane, facts)),
      needsRoot: true,
      commands: [
        existed
          ? `edit ${commandLine([path])}   # remove the entries that Raftyard added`
          : `rm -f ${commandLine([path])}   # only if unchanged since Raftyard wrote it`,
        ...restartCommands(),
      ],
      ...order,
    },
  );
}

const RESOLVED_RESTART = 'systemctl restart systemd-resolved';

/** Adds the step that removes our file from systemd-resolved. */
export function addResolvedUndo(lane: Lane, { path, sha256 }: NonNullable<DnsHostState['resolver']>): void {
  lane.add(
    { kind: 'host-resolver', path, content: null, sha256 },
    {
      title: msg`Restore name resolution on ${lane.node.host}`,
      before: msg`systemd-resolved forwards .consul to Consul`,
      after: msg`${path} is deleted`,
      needsRoot: true,
      commands: [commandLine(['rm', '-f', path]), RESOLVED_RESTART],
    },
  );
}

/** Adds the step that makes systemd-resolved forward `.consul`. */
export function addResolved(
  lane: Lane,
  { path, content }: NonNullable<DnsNeed['resolved']>,
  needs: readonly string[],
): void {
  lane.add(
    { kind: 'host-resolver', path, content },
    {
      title: msg`Resolve .consul with Consul on ${lane.node.host}`,
      before: msg`systemd-resolved sends all queries to other servers`,
      after: msg`${content.split('\n').slice(1).join('\n').trim()}`,
      needsRoot: true,
      commands: [
        `install -D -m 644 /dev/stdin ${commandLine([path])}   # content: see above`,
        RESOLVED_RESTART,
      ],
      undo: msg`destroy removes it`,
      needs,
    },
  );
}

/** Adds a query from the host, which waits until Consul's DNS answers. */
export function addCheck(lane: Lane, { address, port }: NonNullable<DnsNeed['check']>, order: Order): string {
  const name = CONSUL_NAME;
  return lane.add(
    { kind: 'dns-check', address, port, name },
    {
      title: msg`Query Consul's DNS on ${lane.node.host}`,
      before: msg`not used yet`,
      after: msg`${address}:${port} resolves ${name}`,
      risk: 'none',
      commands: [`dig +tcp @${address} -p ${port} ${name}`],
      ...order,
    },
  );
}

/** Adds the step that records the host state without what the plan has removed. */
export function addAfter(lane: Lane, { node, names }: NodeWork): void {
  if (names?.need.after === undefined) return;
  const { after } = names.need;
  const { dns: _dns, ...rest } = names.state;
  const path = statePath(node.workdir);
  lane.add(
    { kind: 'record', statePath: path, state: after === null ? rest : { ...rest, dns: after } },
    {
      title: msg`Record the resources that Raftyard manages`,
      before: msg`recorded earlier`,
      after: msg`${path} records the previous state and what Raftyard creates`,
      needsRoot: true,
      risk: 'none',
      commands: [`write ${path}`],
    },
  );
}

/**
 * Restores the DNS settings of containers and host from before Raftyard, and removes the resolver unless containers still use it.
 * @returns the record of what stays because Docker cannot be restarted
 */
export function undoDns(
  lane: Lane,
  facts: ReachableFacts,
  recorded: DnsHostState | undefined,
  command?: RemovalOptions['command'],
): CapabilityState {
  const { node, builder } = lane;
  const { engine, resolver: resolved, rules = [] } = recorded ?? {};
  const plan = { engineUndo: engine, removesOurs: true };
  const keptFor = facts.dns && keepsResolverFor(facts.dns, facts, plan);
  const isPresent = hasResolver(node, facts);
  if (resolved !== undefined) addResolvedUndo(lane, resolved);
  if (recorded !== undefined && defersUndo(facts, engine)) {
    for (const issue of deferralIssues(facts, command)) builder.issue(issue);
    const { resolver: _removed, ...dns } = recorded;
    return { dns };
  }
  if (engine !== undefined) {
    const need = { rules: { open: [], close: [] }, engineUndo: engine };
    for (const issue of restartIssue(node, facts, need, removedOn(lane, facts))) builder.issue(issue);
    addEngineUndo(lane, { node, facts }, engine, { needs: [] });
  }
  if (!isPresent) addDnsRules(lane, facts, { open: [], close: rules });
  if (keptFor !== undefined) builder.issue(keptIssue(node, keptFor));
  if (keptFor !== undefined || !isPresent) return {};
  addDnsRules(lane, facts, { open: [], close: recorded === undefined ? markedRules(node, facts) : rules });
  addResolverRemoval(lane, false);
  return {};
}
