/** What the repairs of one finding know about its cluster. */
import type {
  AgentData,
  AgentRuntime,
  AgentSettings,
  InspectedAgent,
  LogEntry,
} from '../../live/inspection.js';
import type { ObservedMember } from '../../live/observations.js';
import { quorumAfterLosing } from '../../live/quorum.js';
import { goneServers } from '../../live/rules/split.js';
import { buildLiveState } from '../../live/state.js';
import type { LiveState } from '../../live/types.js';
import { visibleIn } from '../../reading.js';
import type { Message } from '../../text/index.js';
import type { FindingCode } from '../codes.js';
import type { Finding, InspectedEvidence } from '../types.js';
import type { Repair, RepairOperation, RepairStep } from './types.js';

/** An inspected agent, with what could be read of it. */
export interface Agent {
  readonly node: string;
  readonly host: string;
  readonly runtime: AgentRuntime | undefined;
  readonly settings: AgentSettings | undefined;
  readonly data: AgentData | undefined;
  /** Empty if it knows none; undefined if it does not answer. */
  readonly leader: string | undefined;
  readonly peers: readonly string[] | undefined;
  /** Unlike the lines that a finding quotes, it is not redacted. */
  readonly log: readonly LogEntry[];
}

/** An agent for whose host commands can be written. */
export interface HostAgent extends Agent {
  readonly runtime: AgentRuntime;
}

export const isOnHost = (agent: Agent): agent is HostAgent => agent.runtime !== undefined;

const agentOf = ({ node, host, runtime, settings, data, leader, peers, log }: InspectedAgent): Agent => ({
  node,
  host,
  runtime: visibleIn(runtime),
  settings: visibleIn(settings),
  data: visibleIn(data),
  leader: visibleIn(leader),
  peers: visibleIn(peers),
  log: visibleIn(log) ?? [],
});

/** The findings of an agent whose log shows that it exits while it starts. */
const CANNOT_START: ReadonlySet<FindingCode> = new Set([
  'config-invalid',
  'bind-address',
  'permission-denied',
  'data-corrupt',
  'offline-too-long',
]);

const liveStates = new WeakMap<InspectedEvidence, LiveState>();

export class Site {
  /** The agents of the finding's datacenter. */
  readonly agents: readonly Agent[];
  readonly servers: readonly Agent[];
  /** The names of the agents to repair. */
  readonly names: readonly string[];
  /** Those agents; empty unless the hosts of all were read. */
  readonly faulty: readonly HostAgent[];
  readonly targets: readonly string[];

  constructor(
    readonly finding: Finding,
    readonly evidence: InspectedEvidence,
  ) {
    const { agents } = evidence.inspection;
    this.agents = agents.filter(({ datacenter }) => datacenter === finding.datacenter).map(agentOf);
    this.servers = this.agents.filter(({ settings }) => settings?.server === true);
    this.names = finding.nodes ?? (finding.node === undefined ? [] : [finding.node]);
    const found = this.names.flatMap((name) => this.agent(name) ?? []).filter(isOnHost);
    this.faulty = found.length === this.names.length ? found : [];
    this.targets = finding.targets ?? [];
  }

  /** Returns an agent of any datacenter, preferring the finding's. */
  agent(name: string): Agent | undefined {
    const other = this.evidence.inspection.agents.find(({ node }) => node === name);
    return this.agents.find(({ node }) => node === name) ?? (other && agentOf(other));
  }

  hostFacts(name: string | undefined) {
    const host = this.evidence.inspection.hosts.find((one) => one.name === name);
    return host && visibleIn(host.facts);
  }

  /** Whether Raftyard has the cluster's document, and manages all its agents. */
  get managed(): boolean {
    return this.evidence.inspection.target === 'document' && this.evidence.offers.agents;
  }

  /** The members that any agent of the datacenter lists; one can appear several times. */
  get members(): readonly ObservedMember[] {
    const { datacenter } = this.finding;
    return [
      ...this.evidence.inspection.agents.filter((agent) => agent.datacenter === datacenter),
      ...this.evidence.datacenters.flatMap(({ name, servers }) => (name === datacenter ? servers : [])),
    ].flatMap(({ members }) => visibleIn(members) ?? []);
  }

  get live(): LiveState {
    const { evidence } = this;
    const state = liveStates.get(evidence) ?? buildLiveState(evidence, null, evidence.inspection.at);
    liveStates.set(evidence, state);
    return state;
  }

  /** The servers of any datacenter that were declared lost in a recovery, and still have their old data. */
  get lostServers(): readonly string[] {
    const gone = goneServers(this.evidence);
    return this.evidence.inspection.agents.flatMap(({ node, data }) =>
      gone.has(visibleIn(data)?.nodeId ?? '') ? node : [],
    );
  }

  get hasLeader(): boolean {
    return (
      this.servers.some(({ leader }) => Boolean(leader)) ||
      this.live.datacenters.some(({ name, leader }) => name === this.finding.datacenter && leader !== null)
    );
  }

  /** Returns whether an agent may be taking part in a quorum. One that does not answer us still can. */
  mayVote({ node, runtime, settings, leader }: Agent): boolean {
    if (runtime?.state !== 'running' || settings?.server === false || leader === '') return false;
    // In a restart loop, it runs for a moment each time.
    if (leader === undefined && node === this.finding.node && CANNOT_START.has(this.finding.code))
      return false;
    // Servers that do not answer us may have a leader among themselves.
    return leader !== undefined || this.hasLeader || !this.servers.some((other) => other.leader === '');
  }

  /** Returns whether stopping an agent could stop the cluster's writes. */
  needs(agent: Agent): boolean {
    if (!this.mayVote(agent)) return false;
    const after = quorumAfterLosing(this.live, this.finding.datacenter, [agent.node]);
    return after === null || after.writes === 'stopped';
  }
}

export type Repairer = (site: Site) => Repair | undefined;

export const byOperation = (
  title: Message,
  operation: RepairOperation,
  gone: readonly string[] = [],
  notes: readonly Message[] = [],
): Repair => ({ title, notes, operation, steps: [], gone });

export const byCommands = (
  title: Message,
  steps: readonly RepairStep[],
  notes: readonly Message[] = [],
): Repair => ({ title, notes, steps, gone: [] });
