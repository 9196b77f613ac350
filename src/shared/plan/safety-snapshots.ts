/** Adds a safety snapshot before all other steps of a plan that deletes a server's data, or reports why none can be saved. */
import { primaryDatacenter } from '../desired/index.js';
import { commandLine } from '../shell/quote.js';
import { type Message, msg, suggest } from '../text/index.js';
import type { Topology } from '../topology/types.js';
import { has } from '../versions/index.js';
import { PlanBuilder, stepWith, type Written } from './builder.js';
import type { AgentFacts, ContainerFacts, Facts } from './facts.js';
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
  /** Servers that have this state. */
  readonly servers: readonly FoundServer[];
}

/** Returns the states that the servers of one datacenter have. */
function statesOf(datacenter: string, all: readonly FoundServer[]): readonly State[] {
  const servers = all.filter((one) => (one.datacenter ?? datacenter) === datacenter);
  const current = servers.filter(({ returned }) => !returned);
  const leadersOf = (some: readonly FoundServer[]): string[] => some.map(leaderOf).filter(Boolean);
  const placed = leadersOf(current.filter((one) => one.placed));
  const leaders = placed.length > 0 ? placed : leadersOf(current).slice(0, 1);
  const follows = (one: FoundServer): boolean =>
    leaderOf(one) === '' ? !one.returned : leaders.includes(leaderOf(one));
  // Servers with the same second leader have the same state; one without a leader has its own.
  const others = new Map<string, FoundServer[]>();
  for (const one of servers.filter((server) => !follows(server))) {
    const key = leaderOf(one) || one.host;
    others.set(key, [...(others.get(key) ?? []), one]);
  }
  return [
    { datacenter, diverged: false, servers: servers.filter(follows) },
    ...[...others.values()].map((some) => ({ datacenter, diverged: true, servers: some })),
  ];
}

/** Returns the servers to query, best first: those with a leader, or else the one with the longest Raft log. */
function candidatesOf({ servers }: State): readonly Answering[] {
  const answering = servers.filter(answers);
  const led = answering.filter((one) => leaderOf(one) !== '');
  if (led.length > 0) return led;
  return answering.toSorted((a, b) => (b.agent.raft?.lastIndex ?? 0) - (a.agent.raft?.lastIndex ?? 0));
}

type Obstacle = SnapshotRefusal | 'silent' | 'no-token' | 'too-old' | 'no-primary';

const OBSTACLES: Readonly<Record<Obstacle, { readonly why: Message; readonly hint?: Message }>> = {
  silent: { why: msg`no server with that data responds` },
  'no-token': {
    why: msg`this computer has no management token, or its vault is locked`,
    hint: msg`To save one, unlock the vault with the cluster’s keys${suggest('vault')}.`,
  },
  'token-rejected': { why: msg`Consul does not accept the management token` },
  'too-old': { why: msg`this version of Consul has no snapshots` },
  'no-primary': { why: msg`it cannot be requested through a server of the primary datacenter` },
  'no-forwarding': {
    why: msg`the SSH server does not allow TCP forwarding`,
    hint: msg`To save one, run consul snapshot save on a server’s host first.`,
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
  all: readonly FoundServer[],
  { token, refused }: SnapshotAccess,
): Saving | Obstacle {
  const { datacenter, diverged } = state;
  const candidates = candidatesOf(state);
  const [best] = candidates;
  const acl = topology.secure.acl && best?.agent.acl?.enabled !== false;
  // Without a token, an agent with ACLs appears unreachable.
  if (acl && !token && state.servers.some(({ container }) => container?.running === true)) return 'no-token';
  if (best === undefined) return 'silent';
  if (!has(best.agent.version, 'command', 'consul snapshot')) return 'too-old';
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
    stale: leaderOf(server) === '',
    diverged,
  };
  return { kind: 'snapshot', datacenter, image: server.container.image, acl, source };
}

function issueOf({ datacenter, diverged, servers }: State, obstacle: Obstacle): PlanIssue {
  const { why, hint } = OBSTACLES[obstacle];
  return {
    severity: 'confirm',
    code: NO_SNAPSHOT,
    message: diverged
      ? msg`Cannot save a snapshot of the diverged data of ${servers.map(({ node }) => node)} first: ${why}`
      : msg`Cannot save a snapshot of ${datacenter} first: ${why}`,
    ...(hint === undefined ? {} : { hint }),
  };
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
  const hostOf = new Map(steps.map(({ id, host }) => [id, host]));
  const others = steps
    .filter(({ id }) => !ids.includes(id) && !replaced.includes(id))
    .map((step) => {
      const needs = step.needs.filter((id) => !replaced.includes(id));
      const waits = needs.some((id) => hostOf.get(id) === step.host);
      return stepWith(step, { needs: waits ? needs : [...ids, ...needs] });
    });
  return [...steps.filter(({ id }) => ids.includes(id)), ...others];
}

/**
 * Returns a plan's steps and issues with a snapshot of every state from which a step deletes a server's data. It replaces the snapshot that
 * precedes an upgrade of the same datacenter.
 */
export function withSafetySnapshots(
  written: Written,
  topology: Topology,
  facts: Facts,
  { snapshot, snapshotAccess = { token: true, refused: {} } }: SnapshotOptions,
): Written {
  if (snapshot === false) return written;
  const all = serversOn(topology, facts);
  const losing = all.filter((server) =>
    written.steps.some(({ host, action }) => host === server.host && losesData(action, server)),
  );
  const datacenters = new Set(
    losing.flatMap(({ datacenter }) => datacenter ?? topology.datacenters.map(({ name }) => name)),
  );
  const states = [...datacenters]
    .flatMap((name) => statesOf(name, all))
    .filter(({ servers }) => servers.some((server) => losing.includes(server)));
  const builder = new PlanBuilder(written);
  const issues: PlanIssue[] = [];
  const ids: string[] = [];
  const covered = new Set<string>();
  for (const state of states) {
    const saving = savingOf(topology, state, all, snapshotAccess);
    if (typeof saving === 'string') issues.push(issueOf(state, saving));
    else {
      const { through, server } = saving.source ?? {};
      ids.push(builder.add((through ?? server)?.host ?? '', saving, wordsOf(state, saving)));
      if (!state.diverged) covered.add(state.datacenter);
    }
  }
  const replaced = written.steps.flatMap(({ id, action }) =>
    action.kind === 'snapshot' && covered.has(action.datacenter) ? [id] : [],
  );
  return {
    steps: ids.length === 0 ? written.steps : snapshotsFirst(builder.steps, ids, replaced),
    issues: [...issues, ...written.issues],
    last: written.last,
  };
}
