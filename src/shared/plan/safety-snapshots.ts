/** Saves a server's data before all other steps of a plan that deletes it: as a snapshot, or else as a copy of its data directory. */

import { imageFamily } from '../consul/index.js';
import { primaryDatacenter } from '../desired/index.js';
import { commandLine } from '../shell/quote.js';
import { isMessage, type Message, msg, suggest } from '../text/index.js';
import { hostOf } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { addressOf, quorumOf, sameAddress } from '../values/index.js';
import { has } from '../versions/index.js';
import { PlanBuilder, stepWith, type Written } from './builder.js';
import { disruptionsOf } from './cluster/disruption.js';
import { temporaryName } from './cluster/taken-back.js';
import { addBackup, backupOf } from './data-backups.js';
import type { AgentFacts, ContainerFacts, Facts } from './facts.js';
import { withLastCopies } from './lost-data/last-copies.js';
import { type FoundServer, losesData, serversOn } from './server-data.js';
import type { RunningServer, SnapshotAccess, SnapshotRefusal } from './snapshot-source.js';
import type { PlanIssue, Step } from './types.js';

/** Issue code for data that a plan deletes although no snapshot of it can be saved. */
export const NO_SNAPSHOT = 'no-snapshot';

export interface SnapshotOptions {
  /** false: save no snapshot. */
  readonly snapshot?: boolean | undefined;
  /** Absent: every responding server can provide a snapshot. */
  readonly snapshotAccess?: SnapshotAccess | undefined;
}

type Answering = FoundServer & { readonly container: ContainerFacts; readonly agent: AgentFacts };

const answers = (server: FoundServer): server is Answering =>
  server.container !== undefined && server.agent !== undefined;

const leaderOf = ({ agent }: FoundServer): string => agent?.leader ?? '';

/** State that one snapshot covers: that of a datacenter, or of servers that have split off from it. */
interface State {
  readonly datacenter: string;
  readonly diverged: boolean;
  /** It is only in the memory of a server that follows the datacenter's leader, so the request must not be forwarded. */
  readonly local?: true;
  /** Servers that have this state. */
  readonly servers: readonly FoundServer[];
}

/** A server, and the address by which the others know it. */
type Server = FoundServer & { readonly address: string };

/** Returns whether these servers have a server as a Raft peer, or saw it leave. Only then do they have its data. */
const know = (servers: readonly FoundServer[], { node, address }: Server): boolean =>
  servers.some(
    ({ agent }) =>
      agent?.peers.some((peer) => sameAddress(addressOf(peer), address)) === true ||
      agent?.members?.some(
        (one) =>
          [node, temporaryName(node)].includes(one.name) &&
          sameAddress(one.address, address) &&
          !one.alive &&
          one.failed !== true,
      ) === true,
  );

/** Returns the states that the servers of one datacenter have. */
function statesOf(datacenter: string, all: readonly Server[]): readonly State[] {
  const servers = all.filter((one) => (one.datacenter ?? datacenter) === datacenter);
  const current = servers.filter(({ returned }) => !returned);
  const led = current.filter((one) => leaderOf(one) !== '');
  const first = led.find(({ placed }) => placed) ?? led[0];
  // During an election, the servers of one Raft cluster can name different leaders.
  const leaders = led
    .filter((one) => one === first || (one.placed && first?.agent?.peers.includes(leaderOf(one)) === true))
    .map(leaderOf);
  const main = led.filter((one) => leaders.includes(leaderOf(one)));
  const follows = (one: Server): boolean =>
    leaderOf(one) === ''
      ? !one.returned && (main.length === 0 || know(main, one))
      : leaders.includes(leaderOf(one));
  // Servers with the same second leader have the same state; one without a leader has its own.
  const others = new Map<string, FoundServer[]>();
  for (const one of servers.filter((server) => !follows(server))) {
    const key = leaderOf(one) || one.host;
    others.set(key, [...(others.get(key) ?? []), one]);
  }
  return [
    { datacenter, diverged: false, servers: servers.filter(follows) },
    ...[...others.values()].map((some) => ({ datacenter, diverged: true, servers: some })),
    // The recovered leader overwrites the log of a returned server, but not the writes that this server has already applied.
    ...servers
      .filter((one) => one.returned && follows(one))
      .map((one): State => ({ datacenter, diverged: true, local: true, servers: [one] })),
  ];
}

/** Returns the servers to query, best first: those with a leader, or else the one with the longest Raft log. */
function candidatesOf({ servers }: State): readonly Answering[] {
  const answering = servers.filter(answers);
  const led = answering.filter((one) => leaderOf(one) !== '');
  if (led.length > 0) return led;
  return answering.toSorted((a, b) => (b.agent.raft?.lastIndex ?? 0) - (a.agent.raft?.lastIndex ?? 0));
}

type Obstacle = SnapshotRefusal | 'silent' | 'no-token' | 'too-old' | 'no-primary' | 'disrupted';

const OBSTACLES: Readonly<Record<Obstacle, { readonly why: Message; readonly hint?: Message }>> = {
  silent: { why: msg`no server with that data responds` },
  disrupted: { why: msg`lost servers have returned, and the datacenter has no working leader` },
  'no-token': {
    why: msg`this computer has no management token, or its vault is locked`,
    hint: msg`To save one, unlock the vault with the cluster’s secrets${suggest('vault')}.`,
  },
  'token-rejected': { why: msg`Consul does not accept the management token` },
  'too-old': { why: msg`this version of Consul has no snapshots` },
  'no-primary': { why: msg`it cannot be requested through a server of the primary datacenter` },
  'no-forwarding': {
    why: msg`the SSH server does not allow TCP forwarding`,
    hint: msg`To save one, set AllowTcpForwarding yes in sshd_config, install bash, or run consul snapshot save on a server’s host first.`,
  },
  'servers-changed': {
    why: msg`the leader was lost right after a membership change, and Raft cannot take a snapshot in that state`,
  },
  'no-state': { why: msg`the server has had no leader since it started, and has not loaded its data` },
};

const running = ({ node, host, container, agent }: Answering): RunningServer => ({
  node,
  host,
  container: container.name,
  datacenter: agent.datacenter,
});

type Saving = Extract<Step['action'], { kind: 'snapshot' }>;

/** Returns the action that saves a snapshot of a state, or the reason that none can be saved. */
function savingOf(
  topology: Topology,
  state: State,
  all: readonly Server[],
  { token, refused }: SnapshotAccess,
): Saving | Obstacle {
  const { datacenter, diverged } = state;
  const candidates = candidatesOf(state);
  const [best] = candidates;
  const acl = topology.secure.acl && best?.agent.acl?.enabled !== false;
  // Without a token, an agent with ACLs appears unreachable.
  if (acl && !token && state.servers.some(({ container }) => container?.running === true)) return 'no-token';
  if (best === undefined) return 'silent';
  // On practice hosts, progrium/consul has the API of Consul 0.5, but reports a later version.
  const isProgrium = imageFamily(best.container.image).family === 'progrium';
  if (isProgrium || !has(best.agent.version, 'command', 'consul snapshot')) return 'too-old';
  const primary = primaryDatacenter(topology);
  const forwarded = acl && datacenter !== primary;
  const [main] = statesOf(primary, all);
  // A forwarded request would reach the running datacenter instead of the servers that split off.
  const askable = !forwarded ? candidates : diverged || main === undefined ? [] : candidatesOf(main);
  const asked = askable.find(({ host }) => refused[host] === undefined);
  if (asked === undefined) return refused[askable[0]?.host ?? ''] ?? 'no-primary';
  const server = forwarded ? best : asked;
  const source = {
    server: running(server),
    ...(forwarded ? { through: running(asked) } : {}),
    stale: state.local ?? leaderOf(server) === '',
    diverged,
  };
  return { kind: 'snapshot', datacenter, image: server.container.image, acl, source };
}

function issueOf({ datacenter, diverged, servers }: State, obstacle: Obstacle): PlanIssue {
  const { why, hint } = OBSTACLES[obstacle];
  return {
    severity: 'confirm',
    code: NO_SNAPSHOT,
    scope: diverged ? servers.map(({ node }) => `${datacenter} ${node}`) : [datacenter],
    message: diverged
      ? msg`Cannot save a snapshot of the diverged data of ${servers.map(({ node }) => node)} first: ${why}`
      : msg`Cannot save a snapshot of ${datacenter} first: ${why}`,
    ...(hint === undefined ? {} : { hint }),
  };
}

/** Returns whether servers that keep their data have this state. */
const isKept = ({ diverged, servers }: State, losing: readonly FoundServer[]): boolean =>
  !diverged && servers.some((one) => !losing.includes(one) && leaderOf(one) !== '');

/** Returns whether the servers keep their quorum while one of them is paused. */
function canSpareOne({ servers }: State): boolean {
  const led = servers.filter((one) => leaderOf(one) !== '');
  return led.length > quorumOf(led[0]?.agent?.peers.length ?? 0).needed;
}

/** The command that does the same as the plan, but keeps the data volumes. */
type KeepData = 'keep-data' | 'destroy-keep-data';

interface Copying {
  /** Servers whose data the plan deletes. */
  readonly losing: readonly FoundServer[];
  readonly facts: Facts;
  readonly ids: string[];
  readonly keepData: KeepData;
}

/**
 * Adds the copies of the data directories of a state without a snapshot, one after the other, or blocks the plan.
 * @returns the issues that remain
 */
function addBackups(
  builder: PlanBuilder,
  state: State,
  obstacle: Obstacle,
  { losing, facts, ids, keepData }: Copying,
): readonly PlanIssue[] {
  const { why } = OBSTACLES[obstacle];
  const backups = state.servers
    .filter((server) => losing.includes(server))
    .map((server) => ({ server, action: backupOf(server, state.datacenter, facts) }));
  const stallsWrites = backups.some(({ server }) => leaderOf(server) !== '') && !canSpareOne(state);
  if (isKept(state, losing) && (stallsWrites || backups.some(({ action }) => isMessage(action))))
    return [issueOf(state, obstacle)];
  return backups.flatMap(({ server, action }): PlanIssue[] => {
    const { node, host } = server;
    if (isMessage(action))
      return [
        {
          severity: 'blocker',
          code: 'no-copy',
          host,
          node,
          message: msg`The plan would delete data that only ${node} on ${host} may have. No snapshot is possible: ${why}. Its data directory cannot be copied: ${action}`,
          hint: msg`Fix either cause, or keep the data volumes${suggest(keepData)}. If you do not need this data, continue without a snapshot${suggest('no-snapshot')}.`,
        },
      ];
    // A volume of unknown origin belongs to a state of every datacenter.
    if (!builder.stepsOn(host).some((step) => step.action.kind === 'data-backup'))
      ids.push(addBackup(builder, server, action, why, ids.slice(-1)));
    return [];
  });
}

function wordsOf({ datacenter, diverged, servers }: State, { source }: Saving) {
  const stale = source?.stale === true ? ['--stale'] : [];
  return {
    ...(source === undefined ? {} : { node: source.server.node }),
    title: diverged
      ? msg`Save a snapshot of the diverged data of ${servers.map(({ node }) => node)} on this computer`
      : msg`Save a snapshot of ${datacenter} on this computer`,
    before: diverged ? msg`may contain writes that ${datacenter} does not have` : msg`only on the servers`,
    after: msg`saved and verified; if that fails, nothing is changed`,
    risk: 'none' as const,
    commands: [
      commandLine(
        diverged
          ? ['docker', 'exec', source?.server.container ?? '', 'consul', 'snapshot', 'save', ...stale, 'FILE']
          : ['raftyard', 'snapshot', 'save', 'FILE', '--datacenter', datacenter, ...stale],
      ),
    ],
  };
}

/**
 * Returns the steps with the snapshots first. Every host waits for them itself, since steps of a host that cannot be locked are left out.
 * @param replaced IDs of snapshots before an upgrade that are no longer needed
 */
function snapshotsFirst(steps: readonly Step[], ids: readonly string[], replaced: readonly string[]): Step[] {
  const hosts = new Map(steps.map(({ id, host }) => [id, host]));
  const others = steps
    .filter(({ id }) => !ids.includes(id) && !replaced.includes(id))
    .map((step) => {
      const needs = step.needs.filter((id) => !replaced.includes(id));
      const waits = needs.some((id) => hosts.get(id) === step.host);
      return stepWith(step, { needs: waits ? needs : [...ids, ...needs] });
    });
  return [...steps.filter(({ id }) => ids.includes(id)), ...others];
}

/**
 * Returns a plan's steps and issues with a snapshot of every state from which a step deletes a server's data. It replaces the snapshot that
 * precedes an upgrade of the same datacenter. Where no snapshot is possible, the data directories are copied.
 */
export function withSafetySnapshots(
  written: Written,
  topology: Topology,
  facts: Facts,
  { snapshot, snapshotAccess = { token: true, refused: {} } }: SnapshotOptions,
  keepData: KeepData = 'keep-data',
): Written {
  if (snapshot === false) return written;
  const all = serversOn(topology, facts).map((one) => ({
    ...one,
    address: hostOf(topology, one.host).advertise,
  }));
  const losingIn = (steps: readonly Step[]): readonly Server[] =>
    all.filter((server) =>
      steps.some(({ host, action }) => host === server.host && losesData(action, server)),
    );
  const losing = losingIn(written.steps);
  // A recovery keeps its own copy of the Raft data that it rewrites.
  const deleted = losingIn(written.steps.filter(({ action }) => action.kind !== 'raft-peers'));
  const datacenters = new Set(
    losing.flatMap(({ datacenter }) => datacenter ?? topology.datacenters.map(({ name }) => name)),
  );
  const builder = new PlanBuilder(written);
  const issues: PlanIssue[] = [];
  const ids: string[] = [];
  // A request can reach either set of servers, and a returned leader would send its new snapshot to the current ones.
  for (const { datacenter, reverted } of disruptionsOf(topology, facts)) {
    const servers = all.filter((one) => (one.datacenter ?? datacenter) === datacenter);
    // It is not certain which server has the newest writes, so all are copied before a reverted one changes.
    const copiesAll = reverted.some(({ host }) =>
      builder
        .stepsOn(host)
        .some(({ action }) => ['container-restart', 'container-remove'].includes(action.kind)),
    );
    const copied = servers.filter((one) => copiesAll || losing.includes(one));
    if (copied.length === 0) continue;
    datacenters.delete(datacenter);
    const state = { datacenter, diverged: true, servers };
    issues.push(...addBackups(builder, state, 'disrupted', { losing: copied, facts, ids, keepData }));
  }
  const states = [...datacenters]
    .flatMap((name) => statesOf(name, all))
    .filter(({ servers }) => servers.some((server) => losing.some((one) => one === server)));
  const covered = new Set<string>();
  for (const state of states) {
    const saving = savingOf(topology, state, all, snapshotAccess);
    if (typeof saving === 'string')
      issues.push(
        ...(state.servers.some((server) => deleted.some((one) => one === server))
          ? addBackups(builder, state, saving, { losing: deleted, facts, ids, keepData })
          : [issueOf(state, saving)]),
      );
    else {
      const { through, server } = saving.source ?? {};
      ids.push(builder.add((through ?? server)?.host ?? '', saving, wordsOf(state, saving)));
      if (!state.diverged) covered.add(state.datacenter);
    }
  }
  const replaced = written.steps.flatMap(({ id, action }) =>
    action.kind === 'snapshot' && covered.has(action.datacenter) ? [id] : [],
  );
  const saving = {
    steps: ids.length === 0 ? written.steps : snapshotsFirst(builder.steps, ids, replaced),
    issues: [...issues, ...written.issues],
    last: written.last,
  };
  const surviving = all.filter((one) => !losing.includes(one) || covered.has(one.datacenter ?? ''));
  return withLastCopies(saving, facts, surviving);
}
