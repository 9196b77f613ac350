/**
 * Plans the recovery of a datacenter that has permanently lost quorum: its remaining servers get a new list of voters. Source:
 * https://developer.hashicorp.com/consul/docs/manage/disaster-recovery#manual-recovery-using-peers-json
 */

import { lastSteps, PlanBuilder } from '../../plan/builder.js';
import { type Disruption, disruptionsOf } from '../../plan/cluster/disruption.js';
import { formerHosts } from '../../plan/cluster/former-hosts.js';
import { datacenterOfServer, lastDataOf, provenServers } from '../../plan/cluster/last-data.js';
import { leadershipOf } from '../../plan/cluster/leadership.js';
import { noteOldHosts } from '../../plan/cluster/old-hosts.js';
import { type MissingServer, type Outage, outageOf, type Survivor } from '../../plan/cluster/outage.js';
import { ABANDON_HINT } from '../../plan/cluster/peer-lists.js';
import { addWipes } from '../../plan/cluster/returned.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts } from '../../plan/facts.js';
import { isInspected } from '../../plan/host/containers.js';
import { changeableBlockers } from '../../plan/host/issues.js';
import { addVolumeRemoval } from '../../plan/host/removal.js';
import type { IssueCode } from '../../plan/issue-codes.js';
import type { KnownClusters } from '../../plan/lineage/types.js';
import { lostDatacenters } from '../../plan/lost-data/facts.js';
import { lossHint, lossText } from '../../plan/lost-data/text.js';
import { whileUnmanaged } from '../../plan/not-managed.js';
import { finishPlan } from '../../plan/plan.js';
import { type SnapshotOptions, withSafetySnapshots } from '../../plan/safety-snapshots.js';
import { OUTDATED_STORE } from '../../plan/security/token-state.js';
import { dataVolumeOf } from '../../plan/server-data.js';
import type { Plan, PlanIssue } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { actionsOf, because, type Message, msg, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { firstWith, has } from '../../versions/index.js';
import { abandonRecoveries } from './abandon.js';
import {
  type Begun,
  begunRecoveries,
  hasList,
  openValues,
  type Recovery,
  type RecoveryValues,
  recoveryOf,
  withRecorded,
} from './begun.js';
import { addMixedWipes, addReelection, reportUnwatched } from './disrupted.js';
import { addDoubts, addReadmissions, unseenServers } from './readmit.js';
import { addCompletion, addLists } from './steps.js';

export interface RecoverOptions extends SnapshotOptions {
  /** Names of servers that the user declared permanently lost. */
  readonly gone: readonly string[];
  /** Time of the recovery, ISO 8601: names the copies. */
  readonly at: string;
  /** Abandons an unfinished recovery instead of finishing it. */
  readonly abandon?: boolean | undefined;
  readonly known?: KnownClusters | undefined;
}

const isUnconfirmed =
  (gone: readonly string[]) =>
  ({ name, off }: MissingServer): boolean =>
    off !== true && !gone.includes(name);

/** Returns the datacenters without a leader that once had one, except those whose recovery only needs finishing. */
function outagesOf(
  topology: Topology,
  facts: Facts,
  gone: readonly string[],
  begun: readonly Begun[],
): readonly Outage[] {
  const nodes = desiredOn(topology, facts);
  return topology.datacenters.flatMap(({ name }) => {
    const own = nodes.filter(({ datacenter }) => datacenter === name);
    const servers = own.filter(({ role }) => role === 'server');
    const silent = servers.every(({ host }) => !isInspected(facts[host]));
    const earlier = begun.find(({ recovery }) => recovery.datacenter === name);
    if (earlier?.canFinish || !(silent || leadershipOf(own, facts) === 'leaderless')) return [];
    if (earlier === undefined || earlier.tookEffect) return outageOf(topology, name, servers, facts, gone);
    const declared = earlier.recovery.missing.map((one) => one.name);
    return withRecorded(outageOf(topology, name, servers, facts, [...gone, ...declared]), earlier.recovery);
  });
}

/** Returns why a datacenter cannot be recovered, regardless of which servers are lost; empty if it can. */
function obstacles(topology: Topology, outage: Outage): PlanIssue[] {
  const { datacenter, survivors, restartable, notOff, withoutDocker, needed, voters, known } = outage;
  const blocker = (code: IssueCode, words: Pick<PlanIssue, 'message' | 'hint' | 'host'>): PlanIssue[] => [
    { severity: 'blocker', code, ...words },
  ];
  if (survivors.some(({ found }) => found.raftStatus?.leader))
    return blocker('led', {
      message: msg`${datacenter} has a leader, but rejects this computer’s tokens`,
      hint: OUTDATED_STORE.hint,
    });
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
  // A server that has read its list counts only the survivors, but the others have yet to read theirs.
  const isHalfRead = survivors.some(hasList) && survivors.length >= voters && outage.missing.length > 0;
  if (there >= needed && !isHalfRead)
    return blocker('has-quorum', {
      message: msg`${datacenter} does not need recovery: ${there} of its ${voters} servers have or may have their data, and electing a leader needs ${needed}`,
      hint: msg`Apply the document to start stopped agents, after you correct any address that has changed${suggest('apply')}. If a server can no longer start, stop its container and confirm that it is gone${suggest('gone')}.`,
    });
  if (!known) {
    const [reason] = survivors.flatMap(
      ({ found }) => found.unread?.agent?.reason ?? found.agentProblem?.message ?? [],
    );
    return blocker('voters-unknown', {
      message: because(msg`no server of ${datacenter} responds, so its voters are unknown`, reason),
      hint: msg`Apply the document to start stopped agents, after you correct any address that has changed${suggest('apply')}. Then try again.`,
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
  const begun = begunRecoveries(topology, facts, { gone, at: '' });
  const last = begun.length === 0 ? lastDataOf(topology, facts) : [];
  if (last.length > 0)
    return last
      .flatMap((one) => unseenServers({ topology, facts }, one))
      .map(({ node, datacenter }) => ({ name: node, datacenter }))
      .filter(isUnconfirmed(gone));
  return outagesOf(topology, facts, gone, begun).flatMap((outage) =>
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
    message: msg`${datacenter} continues with ${names}, without ${missing.map(({ name }) => name)}. Data that only the missing servers had is lost, and applications may lose their locks. If they start again with their old data, they can elect their own leader: never start them until they are wiped. Services on the remaining servers can drop out of discovery while their agents are stopped`,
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

/** Refuses to continue an interrupted recovery with a wipe. */
const lastCopy = (name: string, host: string): PlanIssue => ({
  severity: 'blocker',
  code: 'returned',
  message: msg`the volume ${name} on ${host} may have the last data, because no current server provably has any`,
  hint: msg`If a current server is only out of reach, bring it back and try again. Otherwise abandon the recovery, which deletes nothing${suggest('abandon-recovery')}.`,
});

/** Adds the removal of the volumes whose containers an interrupted wipe has already removed. */
function addLeftVolumes(
  builder: PlanBuilder,
  topology: Topology,
  facts: Facts,
  { volumes }: RecoveryValues,
): void {
  const proven = provenServers(topology, facts).map(datacenterOfServer);
  const placed = desiredOn(topology, facts);
  for (const node of [...placed, ...formerHosts(topology, facts).map((one) => one.node)]) {
    const found = facts[node.host];
    // The datacenter of a former host is unknown.
    const candidates = placed.includes(node)
      ? [node.datacenter]
      : topology.datacenters.map(({ name }) => name);
    for (const { name } of volumes.filter(({ host }) => host === node.host)) {
      if (!isInspected(found) || found.containers.some((one) => dataVolumeOf(one) === name)) continue;
      if (candidates.every((one) => proven.includes(one)))
        addVolumeRemoval(builder.lane(node), found, name, 'server');
      else builder.issue(lastCopy(name, node.host));
    }
  }
}

/** Returns what prevents the recovery of a datacenter, including the servers that the user has yet to declare lost. */
function blockersOf(topology: Topology, outage: Outage, gone: readonly string[]): readonly PlanIssue[] {
  const found = obstacles(topology, outage);
  if (found.length > 0) return found;
  return outage.missing.filter(isUnconfirmed(gone)).map(({ name }) => ({
    severity: 'blocker',
    code: 'maybe-there',
    node: name,
    message: msg`${name} is unreachable and has not been declared permanently lost`,
    hint: msg`If it is lost, use ${commandLine(['--gone', name])}. If the outage is temporary, wait: servers that return together would elect a second leader.`,
  }));
}

/** Offers to abandon a recovery that cannot continue. @param outage undefined if the datacenter has a leader */
const offerToAbandon = ({ datacenter }: Recovery, outage: Outage | undefined): PlanIssue => ({
  severity: 'blocker',
  code: 'recovery-unfinished',
  message:
    outage === undefined
      ? msg`${datacenter} has a leader again, and finishing its recovery could erase newer writes`
      : msg`the unfinished recovery of ${datacenter} cannot continue with the servers as they are now`,
  hint: ABANDON_HINT,
});

/** Returns whether a disruption needs a repair of its own. If too few servers are left, a recovery restarts them anyway. */
function needsRepair(
  { datacenter, returned, current, mixed }: Disruption,
  outages: readonly Outage[],
): boolean {
  const needed = outages.find((one) => one.datacenter === datacenter)?.needed ?? Infinity;
  const responding = current.filter(({ agent }) => agent !== undefined).length;
  return returned.length > 0 || responding >= needed || (mixed.length > 0 && mixed.length < responding);
}

/** Adds the steps of all recoveries, new or begun, and returns the recoveries. */
function addRecoveries(
  builder: PlanBuilder,
  topology: Topology,
  facts: Facts,
  { gone, at, known }: RecoverOptions,
  begun: readonly Begun[],
): Recovery[] {
  const open = openValues(topology, facts);
  const last = lastDataOf(topology, facts);
  if (last.length > 0 && begun.length === 0) {
    addReadmissions(builder, { topology, facts }, last, gone);
    return [];
  }
  const outages = outagesOf(topology, facts, gone, begun);
  const finishing = begun.filter(({ canFinish }) => canFinish);
  const isHalfRead = finishing.some(({ present }) => present.some(hasList));
  for (const { recovery } of begun.filter(({ canFinish }) => !canFinish)) {
    const outage = outages.find(({ datacenter }) => datacenter === recovery.datacenter);
    // A half-read list in another datacenter blocks the abandonment, so that recovery is finished first.
    if (outage === undefined || obstacles(topology, outage).length > 0)
      builder.issue({ ...offerToAbandon(recovery, outage), ...(isHalfRead && { severity: 'warning' }) });
  }
  // A returned server blocks the apply that such an outage needs. It is kept if it may have the last data.
  const waits = (outage: Outage): boolean =>
    outage.survivors.length > 0 && obstacles(topology, outage).length > 0;
  const disruptions =
    begun.length > 0 ? [] : disruptionsOf(topology, facts).filter((one) => needsRepair(one, outages));
  const isUrgent = disruptions.some(({ mixed, returned }) =>
    [...mixed, ...returned].some(({ container }) => container?.running),
  );
  const wipesFirst = outages.every((one) => waits(one) || (isUrgent && one.survivors.length > 0));
  const repaired = wipesFirst ? disruptions : [];
  for (const one of repaired) addMixedWipes(builder, topology, facts, one);
  // Returned servers are also saved and wiped before a further list is read, since the new leader would overwrite their logs.
  const wipes =
    (begun.length === 0 || isHalfRead) && wipesFirst && addWipes(builder, topology, facts, !isHalfRead);
  for (const one of last)
    if (
      finishing.some(
        ({ recovery, present }) => recovery.datacenter === one.datacenter && present.some(hasList),
      )
    )
      addDoubts(builder, { topology, facts }, one);
  if (wipes) reportUnwatched(builder, topology, facts);
  if (open !== undefined && wipesFirst) addLeftVolumes(builder, topology, facts, open);
  for (const one of repaired) addReelection(builder, topology, facts, one);
  const wiped = lastSteps(builder);
  if (outages.length === 0 && begun.length === 0 && !wipes && open === undefined)
    builder.issue(nothingToRecover(topology, facts, known));
  for (const one of finishing)
    addCompletion(
      builder,
      { topology, facts },
      one,
      one.present.filter(({ container }) => !container.running),
      wiped,
    );
  const started = (wipes || wiped.length > 0 ? [] : outages).flatMap((outage) => {
    const earlier = begun.find(({ recovery }) => recovery.datacenter === outage.datacenter);
    const blockers = blockersOf(topology, outage, gone);
    // An apply is refused while a recovery is unfinished.
    const needsApply = ({ hint }: PlanIssue): boolean => actionsOf(hint ?? '').includes('apply');
    for (const issue of blockers)
      builder.issue((earlier ?? open) && needsApply(issue) ? { ...issue, hint: ABANDON_HINT } : issue);
    if (blockers.length > 0) return [];
    const recovery = recoveryOf(outage, { topology, facts, at }, earlier);
    const present = outage.survivors;
    addIssues(builder, outage);
    addCompletion(
      builder,
      { topology, facts },
      { recovery, present },
      present,
      addLists(builder, outage, at),
    );
    return recovery;
  });
  return [...finishing.map(({ recovery }) => recovery), ...started];
}

/** A recovery needs a server with data, so after a total loss only a snapshot helps. */
function nothingToRecover(topology: Topology, facts: Facts, known: KnownClusters | undefined): PlanIssue {
  const [lost] = lostDatacenters(topology, facts, known);
  if (lost !== undefined)
    return { severity: 'blocker', code: 'data-lost', message: lossText(lost), hint: lossHint(lost) };
  return {
    severity: 'blocker',
    code: 'led',
    message: msg`every datacenter has a leader, or never had one: there is nothing to recover`,
  };
}

function draftOf(topology: Topology, facts: Facts, options: RecoverOptions) {
  const builder = new PlanBuilder();
  const begun = begunRecoveries(topology, facts, options);
  if (options.abandon !== true)
    return { builder, recoveries: addRecoveries(builder, topology, facts, options, begun) };
  abandonRecoveries(builder, begun, openValues(topology, facts));
  return { builder, recoveries: begun.map(({ recovery }) => recovery) };
}

/** Plans the recovery of all datacenters that have lost their quorum. Pure, like {@link planApply}. */
export function planRecover(topology: Topology, facts: Facts, options: RecoverOptions): Plan {
  const blocked = whileUnmanaged(topology);
  if (blocked !== undefined) return finishPlan('apply', topology, facts, blocked);
  const { builder } = draftOf(topology, facts, options);
  noteOldHosts(builder, topology);
  const saving = withSafetySnapshots(builder, topology, facts, options);
  return finishPlan('apply', topology, facts, new PlanBuilder(saving));
}

/** Returns what another computer needs to finish the plan of {@link planRecover}. */
export function valuesToFinish(topology: Topology, facts: Facts, options: RecoverOptions): RecoveryValues {
  const { builder, recoveries } = draftOf(topology, facts, options);
  const volumes = builder.steps.flatMap(({ host, action }) =>
    action.kind === 'volume-remove' ? { host, name: action.name } : [],
  );
  return { recoveries, volumes };
}

/** What is left to do once a datacenter has quorum again. */
const AFTER_RECOVERY = msg`The datacenter now has fewer servers, and tolerates fewer failures or none. If a lost server’s host is gone, move that server to a new host in the document. Then apply the document${suggest('apply')}.`;

/** Returns what is left to do after the steps of a recovery. */
export function afterRecovery({ steps, issues }: Pick<Plan, 'steps' | 'issues'>): Message | undefined {
  const kinds = steps.map(({ action }) => action.kind);
  if (kinds.includes('lost-marks-remove'))
    return msg`The returned servers belong to the cluster again. Apply the document to start the others${suggest('apply')}. If too few are left to elect a leader, run the recovery again first${suggest('recover')}.`;
  if (kinds.includes('quorum') && kinds.includes('restart-policy')) return AFTER_RECOVERY;
  if (!kinds.includes('quorum') && issues.some(({ code }) => code === 'returned-mixed'))
    return msg`Too few intact servers are left to elect a leader. Run the recovery again to continue with them${suggest('recover')}.`;
  return kinds.includes('container-remove') || kinds.includes('volume-remove')
    ? msg`The returned servers are wiped. Apply the document to deploy any that it still lists${suggest('apply')}, and check your recent writes.`
    : undefined;
}
