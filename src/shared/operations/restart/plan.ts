/** Plans the restart of one agent or all of them, managed or imported, with the program and files that their hosts have now. Pure. */
import { groupBy } from '../../group-by.js';
import { PlanBuilder } from '../../plan/builder.js';
import { reportPeerLists } from '../../plan/cluster/peer-lists.js';
import { atOnceBy, ONE_AT_A_TIME, writesStop } from '../../plan/cluster/rolling.js';
import { keptScopes } from '../../plan/continuity/baselines.js';
import { desiredOn } from '../../plan/discovered.js';
import { unreachableHost } from '../../plan/host/issues.js';
import type { RestartRequest } from '../../plan/operation-data/restart.js';
import { finishPlan } from '../../plan/plan.js';
import { snapshotWords } from '../../plan/snapshot-words.js';
import type { Plan, PlanIssue } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { asAgent, firstOf, msg, suggest } from '../../text/index.js';
import { allNodes, type Topology } from '../../topology/index.js';
import { defined } from '../../values/defined.js';
import { addressOf, sameAddress } from '../../values/index.js';
import { has } from '../../versions/index.js';
import type { RestartFacts } from './facts.js';
import { agentIssues, changesVersion, type Turn, versionIssues } from './issues.js';
import { type Place, restartedNodes } from './scope.js';

/** Returns a node's turn, or why it has none. */
function turnOf(place: Place, facts: RestartFacts, request: RestartRequest): Turn | PlanIssue {
  const { name: node, host, role } = place.node;
  const found = facts[host];
  if (found?.reachable !== true && role === 'client' && request.node === undefined)
    return unreachableHost(host, found);
  const inspected = found?.reachable === false ? found.error : found?.restart;
  if (inspected !== undefined && 'target' in inspected) return { ...place, ...inspected };
  return {
    severity: 'blocker',
    code: 'restart-refused',
    host,
    node,
    message: msg`${node} cannot be restarted: ${inspected?.message ?? msg`no host information`}`,
    ...(inspected?.hint === undefined ? {} : { hint: msg`${inspected.hint}` }),
  };
}

/** Returns a datacenter's turns in groups that restart together: unhealthy servers, followers, the leader, and then the clients. */
function batchesOf(turns: readonly Turn[], facts: RestartFacts, atOnce: number): Turn[][] {
  const rank = ({ host }: Turn): number => {
    const found = facts[host.name];
    const leader = found?.reachable === true ? found.agent?.leader : undefined;
    return !leader ? 0 : sameAddress(addressOf(leader), host.advertise) ? 2 : 1;
  };
  const servers = turns.filter(({ node }) => node.role === 'server').sort((a, b) => rank(a) - rank(b));
  const clients = turns.filter(({ node }) => node.role === 'client');
  return [
    ...servers.map((turn) => [turn]),
    ...clients.flatMap((_, at) => (at % atOnce === 0 ? [clients.slice(at, at + atOnce)] : [])),
  ];
}

function addSnapshot(builder: PlanBuilder, { image, secure }: Topology, turns: readonly Turn[]): string[] {
  const first = turns.find(changesVersion);
  if (first === undefined || !has(first.current, 'command', 'consul snapshot')) return [];
  const datacenter = first.datacenter.name;
  return [
    builder.add(
      first.host.name,
      { kind: 'snapshot', datacenter, image, acl: secure.acl },
      { ...snapshotWords(datacenter), before: msg`only on the servers` },
    ),
  ];
}

function addRestart(
  builder: PlanBuilder,
  turn: Turn,
  request: RestartRequest,
  needs: readonly string[],
): string {
  const { node, target, running, current } = turn;
  const { anyway, quorumWaitMs } = request;
  const alone = request.node !== undefined;
  const named = (version: string | undefined) =>
    version === undefined || !changesVersion(turn)
      ? msg`${target.name}`
      : msg`${target.name} with Consul ${version}`;
  return builder.add(
    node.host,
    { kind: 'agent-restart', target, alone, ...defined({ anyway, quorumWaitMs }) },
    {
      node: node.name,
      title: running ? msg`Restart agent ${node.name}` : msg`Start agent ${node.name}`,
      before: named(current),
      after:
        target.form === 'unit'
          ? msg`${named(target.version)}, restarted without leaving the cluster; a temporary drop-in in /run skips ExecStop and replaces a signal that would make it leave`
          : msg`${named(target.version)}, restarted without leaving the cluster`,
      risk: anyway === true ? 'high' : 'medium',
      ...(alone || node.role === 'client' ? {} : { note: ONE_AT_A_TIME }),
      commands: [commandLine([target.form === 'unit' ? 'systemctl' : 'docker', 'restart', target.name])],
      needsRoot: target.form === 'unit',
      needs,
    },
  );
}

const anywayIssue = ({ node, datacenter }: Turn): PlanIssue => ({
  severity: 'confirm',
  code: 'restart-anyway',
  message: msg`${asAgent(node.name)} is restarted even if ${datacenter.name} loses quorum`,
});

/** Returns the turns that an unfinished restart of all agents has done, and that nothing has undone. */
function doneEarlier(topology: Topology, turns: readonly Turn[], facts: RestartFacts): Turn[] {
  const done = turns.filter(({ done, running, host }) => {
    const found = facts[host.name];
    return done && running && found?.reachable === true && !keptScopes(topology.id, found).includes('agent');
  });
  return done.length === allNodes(topology).length ? [] : done;
}

const resumeIssue = (skipped: readonly Turn[]): PlanIssue => ({
  severity: 'warning',
  code: 'restart-resumes',
  message: msg`This continues an unfinished restart, and leaves out the agents that it has done: ${firstOf(skipped.map(({ node }) => node.name))}`,
  hint: msg`You can restart them again too${suggest('restart-from-start')}.`,
});

function addMarksRemoval(builder: PlanBuilder, turns: readonly Turn[], needs: readonly string[]): string[] {
  const hosts = turns.map(({ host }) => host.name);
  return hosts.slice(0, 1).map((host) =>
    builder.add(
      host,
      { kind: 'restart-marks-remove', hosts },
      {
        title: msg`Forget which agents were restarted`,
        before: msg`recorded in /run on their hosts`,
        after: msg`absent`,
        risk: 'none',
        needs,
      },
    ),
  );
}

export function planRestart(topology: Topology, facts: RestartFacts, request: RestartRequest): Plan {
  const builder = new PlanBuilder();
  const found = restartedNodes(topology, request).map((place) => turnOf(place, facts, request));
  const all = found.filter((one) => 'target' in one);
  const isAll = request.node === undefined;
  const skipped = isAll && request.fromStart !== true ? doneEarlier(topology, all, facts) : [];
  const turns = all.filter((turn) => !skipped.includes(turn));
  const datacenters = [...groupBy(turns, ({ datacenter }) => datacenter.name)];
  builder.issues.push(
    ...found.filter((one) => 'severity' in one),
    ...(skipped.length === 0 ? [] : [resumeIssue(skipped)]),
    ...versionIssues(turns, facts),
    ...turns.flatMap(agentIssues),
    ...turns.filter(({ node }) => request.anyway === true && node.role === 'server').map(anywayIssue),
  );
  const saved =
    request.snapshot === false ? [] : datacenters.flatMap(([, own]) => addSnapshot(builder, topology, own));
  // The step of a host that cannot be locked is left out, so each one waits for the snapshots and the earlier servers itself.
  const always = [...saved, ...addMarksRemoval(builder, isAll ? turns.filter(({ done }) => done) : [], [])];
  let previous: readonly string[] = [];
  for (const [name, own] of datacenters)
    for (const batch of batchesOf(own, facts, atOnceBy(topology)(name))) {
      const needs = [...new Set([...always, ...previous])];
      previous = batch.map((turn) => addRestart(builder, turn, request, needs));
      if (batch[0]?.node.role === 'server') always.push(...previous);
    }
  // The marks stay for the agents on unreachable hosts.
  if (isAll && all.length === found.length)
    addMarksRemoval(
      builder,
      all,
      builder.steps.map(({ id }) => id),
    );
  writesStop(builder, desiredOn(topology, facts), facts);
  reportPeerLists(builder, topology, facts, (host) => builder.stepsOn(host).length > 0);
  return finishPlan('apply', topology, facts, builder);
}
