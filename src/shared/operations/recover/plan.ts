/**
 * Plans the recovery of a datacenter that has permanently lost quorum: its remaining servers get a new list of voters. Source:
 * https://developer.hashicorp.com/consul/docs/manage/disaster-recovery#manual-recovery-using-peers-json
 */

import { PlanBuilder } from '../../plan/builder.js';
import { leadershipOf } from '../../plan/cluster/leadership.js';
import { noteOldHosts } from '../../plan/cluster/old-hosts.js';
import {
  type MissingServer,
  type Outage,
  outageOf,
  peersText,
  type Survivor,
} from '../../plan/cluster/outage.js';
import { dataDirectory } from '../../plan/cluster/rejoin-age.js';
import { addWipes } from '../../plan/cluster/returned.js';
import { addQuorum } from '../../plan/cluster/steps.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts, GoneServer } from '../../plan/facts.js';
import { isInspected } from '../../plan/host/containers.js';
import { changeableBlockers } from '../../plan/host/issues.js';
import { addRecord } from '../../plan/host/steps.js';
import type { IssueCode } from '../../plan/issue-codes.js';
import { whileUnmanaged } from '../../plan/not-managed.js';
import { finishPlan } from '../../plan/plan.js';
import { type SnapshotOptions, withSafetySnapshots } from '../../plan/safety-snapshots.js';
import { addRevokeAgain } from '../../plan/security/revoke-again.js';
import type { Plan, PlanIssue } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { because, msg, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { firstWith, has } from '../../versions/index.js';

export interface RecoverOptions extends SnapshotOptions {
  /** Names of servers that the user declared permanently lost. */
  readonly gone: readonly string[];
  /** Time of the recovery, ISO 8601: names the copies. */
  readonly at: string;
}

const isUnconfirmed =
  (gone: readonly string[]) =>
  ({ name, off }: MissingServer): boolean =>
    off !== true && !gone.includes(name);

/** Returns the datacenters without a leader that once had one. */
function outagesOf(topology: Topology, facts: Facts, gone: readonly string[]): readonly Outage[] {
  const nodes = desiredOn(topology, facts);
  return topology.datacenters.flatMap(({ name }) => {
    const own = nodes.filter(({ datacenter }) => datacenter === name);
    const servers = own.filter(({ role }) => role === 'server');
    const silent = servers.every(({ host }) => !isInspected(facts[host]));
    return silent || leadershipOf(own, facts) === 'leaderless' ? [outageOf(name, servers, facts, gone)] : [];
  });
}

/** Returns why a datacenter cannot be recovered, regardless of which servers are lost; empty if it can. */
function obstacles(topology: Topology, outage: Outage): PlanIssue[] {
  const { datacenter, survivors, restartable, notOff, withoutDocker, needed, voters, known } = outage;
  const blocker = (code: IssueCode, words: Pick<PlanIssue, 'message' | 'hint' | 'host'>): PlanIssue[] => [
    { severity: 'blocker', code, ...words },
  ];
  if (notOff.length > 0)
    return notOff.flatMap(({ node, container: { name } }) =>
      blocker('still-there', {
        host: node.host,
        message: msg`${node.node} was declared permanently lost, but its container could start again`,
        hint: msg`Disable it: run ${commandLine(['docker', 'update', '--restart=no', name])} && ${commandLine(['docker', 'stop', name])} on its host.`,
      }),
    );
  if (withoutDocker.length > 0)
    return withoutDocker.flatMap(({ node: { node, host }, found: { dockerProblem } }) =>
      blocker(dockerProblem?.code ?? 'docker-failed', {
        host,
        message: msg`${node} may still have its data, but Docker cannot be used on its host: ${dockerProblem?.message ?? msg`no host information`}`,
        hint: msg`Repair Docker first. If ${node} is permanently lost, use ${commandLine(['--gone', node])}.`,
      }),
    );
  if (survivors.length === 0)
    return blocker('nothing-left', {
      message: msg`no reachable server of ${datacenter} has its data`,
      hint: msg`Restore a snapshot into a new cluster.`,
    });
  const there = survivors.length + restartable.length;
  if (there >= needed)
    return blocker('has-quorum', {
      message: msg`${datacenter} does not need recovery: ${there} of its ${voters} servers have or may have their data, and electing a leader needs ${needed}`,
      hint: msg`Apply the document to start stopped agents${suggest('apply')}. If a server can no longer start, stop its container and confirm that it is gone${suggest('gone')}.`,
    });
  if (!known) {
    const [reason] = survivors.flatMap(
      ({ found }) => found.unread?.agent?.reason ?? found.agentProblem?.message ?? [],
    );
    return blocker('voters-unknown', {
      message: because(msg`no server of ${datacenter} responds, so its voters are unknown`, reason),
      hint: msg`Apply the document to start the stopped agents${suggest('apply')}, then try again.`,
    });
  }
  return survivors.flatMap(({ node, id, found }) => {
    if (!has(node.version, 'feature', 'raftyard recover'))
      return blocker('too-old', {
        host: node.host,
        message: msg`Consul ${node.version ?? ''} on ${node.node} is too old: recovery requires Consul ${firstWith('feature', 'raftyard recover')} or later`,
      });
    if (found.workdir.state?.clusterId !== topology.id)
      return blocker('not-ours', {
        host: node.host,
        message: msg`Raftyard neither created nor adopted the container of ${node.node}`,
        hint: msg`Adopt it first${suggest('adoption')}.`,
      });
    return id === undefined
      ? blocker('no-node-id', { host: node.host, message: msg`the node ID of ${node.node} cannot be read` })
      : changeableBlockers(node, found);
  });
}

/**
 * Returns the servers that the user must declare permanently lost before their datacenter can be recovered; none if it cannot be recovered.
 * @param gone names already declared lost
 */
export function missingServers(
  topology: Topology,
  facts: Facts,
  gone: readonly string[],
): readonly MissingServer[] {
  return outagesOf(topology, facts, gone).flatMap((outage) =>
    obstacles(topology, outage).length > 0 ? [] : outage.missing.filter(isUnconfirmed(gone)),
  );
}

/** Returns the remaining server with the longest Raft log; undefined if no agent reports it. */
const furthest = (survivors: readonly Survivor[]): Survivor | undefined =>
  survivors
    .filter(({ lastIndex }) => lastIndex !== undefined)
    .toSorted((a, b) => (b.lastIndex ?? 0) - (a.lastIndex ?? 0))[0];

function addIssues(builder: PlanBuilder, { datacenter, missing, survivors }: Outage): void {
  const names = survivors.map(({ node }) => node.node);
  const best = furthest(survivors);
  builder.issue({
    severity: 'confirm',
    code: 'recover',
    message: msg`${datacenter} continues with ${names}, without ${missing.map(({ name }) => name)}. Data that only the missing servers had is lost, and applications may lose their locks. If they start again with their old data, they can elect their own leader: never start them until they are wiped`,
  });
  if (best?.lastIndex !== undefined)
    builder.issue({
      severity: 'note',
      code: 'furthest',
      message: msg`${best.node.node} has the longest Raft log (last index ${best.lastIndex})`,
    });
  const unknown = missing.filter(({ id }) => id === undefined).map(({ name }) => name);
  if (unknown.length > 0)
    builder.issue({
      severity: 'warning',
      code: 'id-unknown',
      message: msg`The node IDs of ${unknown} are unknown: Raftyard cannot warn if they return with their old data`,
    });
}

/** Adds the steps for one datacenter: stop all remaining servers, write the same list to all of them, start them. */
function addRecovery(
  builder: PlanBuilder,
  outage: Outage,
  at: string,
  topology: Topology,
  facts: Facts,
): void {
  const { datacenter, survivors, missing } = outage;
  const lanes = survivors.map((one) => ({ ...one, lane: builder.lane(one.node) }));
  const given = missing.flatMap(({ name, id }): GoneServer[] =>
    id === undefined ? [] : [{ node: name, id, since: at }],
  );
  const stopped = lanes.flatMap(({ lane, node, found, container: { name, id, running } }) => {
    const {
      since: _since,
      updated: _updated,
      lastPlan: _plan,
      gone = [],
      ...state
    } = found.workdir.state ?? {};
    if ('version' in state) {
      const others = gone.filter((one) => !given.some((other) => other.id === one.id));
      addRecord(lane, { node, facts: found }, { ...state, gone: [...others, ...given] });
    }
    return lane.add(
      { kind: 'container-stop', name, id },
      {
        title: msg`Stop ${name}`,
        before: running ? msg`running, without a leader` : msg`stopped`,
        after: msg`stopped until all remaining servers have the new peer list`,
        risk: 'medium',
        commands: [commandLine(['docker', 'stop', name])],
      },
    );
  });
  const list = peersText(survivors);
  const copy = `raft-before-${at.replace(/\.\d+/, '').replaceAll(':', '')}`;
  const written = lanes.map(({ lane, container: { name, id }, mountedAt }) =>
    lane.add(
      { kind: 'raft-peers', name, container: id, mountedAt, list, copy },
      {
        title: msg`Write the new peer list on ${name}`,
        before: msg`its Raft configuration has ${outage.voters} servers`,
        after: msg`${mountedAt}/raft/peers.json lists ${survivors.map(({ node }) => node.node)}; ${mountedAt}/${copy} is kept as a copy of the Raft data`,
        risk: 'high',
        note: msg`Consul reads the list at its next start, and deletes it.`,
        needsRoot: true,
        needs: stopped,
        commands: [
          `cd "$(${dataDirectory(name, mountedAt)})"`,
          commandLine(['cp', '-a', 'raft', copy]),
          `${commandLine(['echo', list])} > raft/peers.json`,
          'chmod 644 raft/peers.json',
        ],
        undo: msg`stop all servers, and replace the raft directories with the copies`,
      },
    ),
  );
  const started = lanes.map(({ lane, container: { name, id } }) =>
    lane.add(
      { kind: 'container-start', name, id },
      {
        title: msg`Start ${name} again`,
        before: msg`stopped`,
        after: msg`running`,
        commands: [commandLine(['docker', 'start', name])],
        needs: written,
      },
    ),
  );
  const quorum = addQuorum(builder, survivors, started);
  const index = furthest(survivors)?.lastIndex;
  const [first] = survivors;
  if (first !== undefined) addRevokeAgain(builder, topology, facts, first.node, [quorum]);
  if (index === undefined || first === undefined) return;
  builder.add(
    first.node.host,
    { kind: 'raft-index', datacenter, index },
    {
      title: msg`Check that ${datacenter} has its data`,
      before: msg`checked with Consul`,
      after: msg`the leader’s Raft log reaches index ${index}`,
      risk: 'none',
      commands: ['consul info'],
      needs: [quorum],
    },
  );
}

/** Plans the recovery of all datacenters that have lost their quorum. Pure, like {@link planApply}. */
export function planRecover(topology: Topology, facts: Facts, options: RecoverOptions): Plan {
  const blocked = whileUnmanaged(topology);
  if (blocked !== undefined) return finishPlan('apply', topology, facts, blocked);
  const { gone, at } = options;
  const builder = new PlanBuilder();
  const outages = outagesOf(topology, facts, gone);
  // A returned server blocks the apply that such an outage needs. It is kept if it may have the last data.
  const waits = (outage: Outage): boolean =>
    outage.survivors.length > 0 && obstacles(topology, outage).length > 0;
  const wipes = outages.every(waits) && addWipes(builder, topology, facts);
  if (outages.length === 0 && !wipes)
    builder.issue({
      severity: 'blocker',
      code: 'led',
      message: msg`every datacenter has a leader, or never had one: there is nothing to recover`,
    });
  for (const outage of wipes ? [] : outages) {
    const found = obstacles(topology, outage);
    const unconfirmed = found.length > 0 ? [] : outage.missing.filter(isUnconfirmed(gone));
    for (const issue of found) builder.issue(issue);
    for (const { name } of unconfirmed)
      builder.issue({
        severity: 'blocker',
        code: 'maybe-there',
        node: name,
        message: msg`${name} is unreachable and has not been declared permanently lost`,
        hint: msg`If it is lost, use ${commandLine(['--gone', name])}. If the outage is temporary, wait: servers that return together would elect a second leader.`,
      });
    if (found.length > 0 || unconfirmed.length > 0) continue;
    addIssues(builder, outage);
    addRecovery(builder, outage, at, topology, facts);
  }
  noteOldHosts(builder, topology);
  const saving = withSafetySnapshots(builder, topology, facts, options);
  return finishPlan('apply', topology, facts, new PlanBuilder(saving));
}

/** What is left to do once a datacenter has quorum again. */
export const AFTER_RECOVERY = msg`The datacenter now has fewer servers, and tolerates fewer failures or none. In the document, move the lost servers to new hosts, and then apply it${suggest('apply')}.`;
