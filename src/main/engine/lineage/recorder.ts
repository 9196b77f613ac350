/**
 * Records the lineage and revision of one run: on this computer, with the secrets, and on the hosts.
 *
 * A server's address is recorded before its container is created, and removed only after an apply without failures.
 */
import { randomUUID } from 'node:crypto';
import { statePath } from '../../../shared/desired/paths.js';
import { digestOf } from '../../../shared/digest.js';
import { RaftyardError } from '../../../shared/errors.js';
import { changeCount } from '../../../shared/plan/index.js';
import type { IssueCode } from '../../../shared/plan/issue-codes.js';
import { deployedDigest, documentChanges } from '../../../shared/plan/lineage/changes.js';
import { hostsOfCluster, serverAddresses, serverHosts } from '../../../shared/plan/lineage/find.js';
import { withDigests } from '../../../shared/plan/lineage/older.js';
import { movedPath } from '../../../shared/plan/lineage/paths.js';
import type { Lineage, Revision } from '../../../shared/plan/lineage/types.js';
import { withoutHosts, withServers } from '../../../shared/plan/lineage/update.js';
import { omittedChoices } from '../../../shared/plan/omitted-choices.js';
import { runsServer } from '../../../shared/plan/server-data.js';
import { traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../shared/plan/types.js';
import type { RecordedRun } from '../../../shared/run/history.js';
import type { Text } from '../../../shared/text/index.js';
import { allNodes, readTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HostConnection } from '../../host/types.js';
import type { ConnectionOf } from '../../host/with-host.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { MAX_CHANGED, MAX_EARLIER, MAX_TEXT } from '../state/lineage-formats.js';
import { amendState, type Identity } from '../state/state-file.js';
import { documentOf } from '../state/topology-of.js';
import type { UseCaseContext } from '../types.js';
import type { Baseline } from './check.js';
import { LocalRecords } from './local-records.js';
import { writeRevision } from './revision-file.js';

/** Issues of a plan after which former servers may still have data. */
const STAYS: ReadonlySet<IssueCode> = new Set<IssueCode>(['leave-waits', 'no-leader']);

/** Returns the revision of a run: the previous one if it changes neither a host nor what the document deploys or states. */
function revisionOf(topology: Topology, plan: Plan, baseline: Baseline, who: string): Revision | undefined {
  const { previous, lineage, records } = baseline;
  if (plan.kind !== 'apply' || !records) return undefined;
  const before = previous && readTopology(previous.document).topology;
  const changed = before === undefined ? [] : documentChanges(before, topology);
  const document = documentOf(topology);
  const statesMore = (): boolean =>
    omittedChoices(topology, document).length < omittedChoices(topology, previous?.document ?? '').length;
  if (before !== undefined && changed.length === 0 && changeCount(plan) === 0 && !statesMore())
    return previous;
  const earlier = (previous === undefined ? [] : [previous, ...previous.earlier]).slice(0, MAX_EARLIER);
  const revision = {
    clusterId: topology.id,
    lineage: lineage.id,
    number: (previous?.number ?? 0) + 1,
    id: randomUUID(),
    who: who.slice(0, MAX_TEXT),
    at: new Date().toISOString(),
    changed: changed.slice(0, MAX_CHANGED).map(({ key }) => key.slice(0, MAX_TEXT)),
    digest: deployedDigest(topology),
    document,
    implies: true as const,
    earlier: earlier.map(({ number, id, who: by, at, changed: keys }) => ({
      number,
      id,
      who: by,
      at,
      changed: keys,
    })),
  };
  return withDigests(revision, previous);
}

const contentOf = ({ id, name, servers }: Lineage): string => digestOf([id, name, servers]);

/** Writes the records of one run. A record that cannot be written never fails the run. */
export class LineageRecorder {
  readonly #topology: Topology;
  readonly #plan: Plan;
  readonly #local: LocalRecords;
  readonly #secrets: ClusterSecrets | undefined;
  readonly #revision: Revision | undefined;
  /** Hosts whose Docker answered. */
  readonly #inspected: ReadonlySet<string>;
  /** Hosts that had a state of the cluster before the run. */
  readonly #found: readonly string[];
  /** Hosts that get the revision: those of the document's servers, and those whose servers are about to leave. */
  readonly #servers: ReadonlySet<string>;
  /** Hosts that have the revision. */
  readonly #current = new Set<string>();
  /** The lineage that each host records, as a digest. */
  readonly #recorded = new Map<string, string>();
  #lineage: Lineage;
  #unfinished: boolean;
  #writing: Promise<void> = Promise.resolve();
  #failure: Text | undefined;

  constructor(
    topology: Topology,
    plan: Plan,
    baseline: Baseline,
    context: UseCaseContext,
    secrets: ClusterSecrets | undefined,
  ) {
    const found = hostsOfCluster(topology, baseline.facts).filter(
      ({ workdir }) => workdir.state?.clusterId === topology.id && workdir.changeable === undefined,
    );
    this.#topology = topology;
    this.#plan = plan;
    this.#local = new LocalRecords(context.journalDir, topology.id);
    this.#secrets = secrets;
    this.#revision = revisionOf(topology, plan, baseline, context.holder);
    this.#inspected = new Set(
      Object.values(baseline.facts).flatMap((one) =>
        one.reachable && one.docker !== undefined ? [one.host] : [],
      ),
    );
    this.#found = found.map(({ host }) => host);
    this.#servers = new Set([
      ...serverHosts(topology),
      ...found.flatMap(({ host, containers }) => (containers.some(runsServer) ? [host] : [])),
    ]);
    for (const { host, workdir } of found) {
      if (workdir.revision?.id === this.#revision?.id) this.#current.add(host);
      if (workdir.lineage !== undefined) this.#recorded.set(host, contentOf(workdir.lineage));
    }
    this.#lineage = baseline.lineage;
    this.#unfinished = baseline.unfinished;
    // Servers that already run count from the start.
    const running = found.flatMap(({ host, containers, agent }) =>
      containers.some((one) => runsServer(one) && one.hasRaftData !== false)
        ? this.#serverOn(host, agent)
        : [],
    );
    if (this.#lineage.servers.length === 0) this.#setServers(withServers([], running));
  }

  /** Why this computer's record could not be written; undefined if it was. */
  get failure(): Text | undefined {
    return this.#failure;
  }

  /** Names of the existing hosts whose records may change. The run must lock them. */
  get hosts(): readonly string[] {
    if (this.#plan.kind !== 'apply') return [];
    const { name } = this.#topology;
    const final = contentOf({ ...this.#lineage, name, servers: serverAddresses(this.#topology) });
    return this.#found.filter((host) => this.#lacksRevision(host) || this.#recorded.get(host) !== final);
  }

  /**
   * Records the revision before the first step, because an interrupted run has changed the cluster too.
   * @param locked those of {@link hosts} that could be locked
   */
  async begin(locked: readonly string[], connectionOf: ConnectionOf): Promise<void> {
    if (this.#plan.kind !== 'apply') return;
    const revision = this.#revision;
    if (revision !== undefined) this.#queue(() => this.#local.markSeen(revision));
    await this.#save(true);
    await Promise.allSettled([
      ...locked.filter((host) => this.#lacksRevision(host)).map((host) => this.write(host, connectionOf)),
      ...this.#recordMove(locked, connectionOf),
    ]);
  }

  /** Tells the hosts whose servers leave where the cluster goes. An old document that lists only them would deploy it again. */
  #recordMove(locked: readonly string[], connectionOf: ConnectionOf): Promise<void>[] {
    const topology = this.#topology;
    const staying = serverHosts(topology);
    const moved = { ...this.#lineage, servers: serverAddresses(topology), updated: this.#nextTime() };
    return locked
      .filter((host) => this.#servers.has(host) && !staying.has(host))
      .map(async (host) =>
        (await connectionOf(host)).writeFile(movedPath(topology.id), `${JSON.stringify(moved)}\n`, 0o644),
      );
  }

  /** Records a server before its agent starts: from then on, its host may have data. */
  async beforeStep(step: Step): Promise<void> {
    if (!traitsOf(step).createsAgent || !serverHosts(this.#topology).has(step.host)) return;
    if (this.#setServers(withServers(this.#lineage.servers, this.#serverOn(step.host))))
      await this.#save(false);
  }

  /**
   * Records the servers that the run has left.
   * @param left names of the hosts on which a step failed or was left out
   * @param complete no step failed
   */
  async end(left: ReadonlySet<string>, complete: boolean): Promise<void> {
    const isDone = (host: string): boolean => this.#inspected.has(host) && !left.has(host);
    const { kind, issues } = this.#plan;
    const { hosts } = this.#topology;
    if (kind === 'destroy') {
      const kept = new Set(issues.flatMap(({ code, host }) => (code === 'data-kept' ? [host] : [])));
      const emptied = hosts.filter(({ name }) => isDone(name) && !kept.has(name));
      if (!this.#setServers(withoutHosts(this.#lineage.servers, emptied))) return;
      this.#unfinished = false;
    } else if (
      complete &&
      !issues.some(({ code }) => STAYS.has(code)) &&
      [...serverHosts(this.#topology)].every(isDone)
    ) {
      this.#setServers(serverAddresses(this.#topology));
      this.#unfinished = false;
    }
    await this.#save(true);
  }

  /** Brings the records of a locked host up to date. @param run also added to the host's history */
  async write(host: string, connectionOf: ConnectionOf, run?: RecordedRun): Promise<void> {
    const path = statePath(this.#topology.workdir);
    const isCurrent = !this.#lacksRevision(host) && this.#recorded.get(host) === contentOf(this.#lineage);
    if (run !== undefined || !isCurrent)
      await amendState(connectionOf(host), path, run, (connection) => this.#identityOf(connection));
  }

  /** Returns what a host's state records. Writes the revision first, if it is a server's host that lacks it. */
  async #identityOf(connection: HostConnection): Promise<Identity> {
    const { name } = connection.host;
    const lineage = this.#lineage;
    const revision = this.#revision;
    this.#recorded.set(name, contentOf(lineage));
    if (revision === undefined) return { lineage };
    const mark = { number: revision.number, id: revision.id };
    if (!this.#servers.has(name)) return { lineage, changedBy: mark };
    if (!this.#current.has(name)) await writeRevision(connection, this.#topology.workdir, revision);
    this.#current.add(name);
    return { lineage, revision: mark };
  }

  #lacksRevision(host: string): boolean {
    return this.#revision !== undefined && this.#servers.has(host) && !this.#current.has(host);
  }

  #serverOn(name: string, agent?: { readonly datacenter: string }): Lineage['servers'] {
    const host = this.#topology.hosts.find((one) => one.name === name);
    const datacenter =
      agent?.datacenter ?? allNodes(this.#topology).find((one) => one.host === host)?.datacenter.name;
    return host === undefined || datacenter === undefined
      ? []
      : [{ datacenter, addresses: [host.advertise] }];
  }

  /** Returns whether the record has changed. */
  #setServers(servers: Lineage['servers']): boolean {
    const { name } = this.#plan.kind === 'apply' ? this.#topology : this.#lineage;
    const before = this.#lineage;
    if (contentOf({ ...before, name, servers }) === contentOf(before)) return false;
    this.#lineage = { ...before, name, servers, updated: this.#nextTime() };
    return true;
  }

  /** The latest record wins, also if this computer's clock is behind. */
  #nextTime(): string {
    return new Date(Math.max(Date.now(), Date.parse(this.#lineage.updated) + 1)).toISOString();
  }

  async #save(withSecrets: boolean): Promise<void> {
    const lineage = this.#lineage;
    const unfinished = this.#unfinished;
    this.#queue(() => this.#local.keep({ lineage, unfinished }));
    const secrets = this.#secrets;
    if (withSecrets && secrets !== undefined && secrets.names.length > 0)
      this.#queue(() => secrets.keepLineage(JSON.stringify(lineage)));
    await this.#writing;
  }

  /** Writes in order, so that the latest record is the one that stays. */
  #queue(write: () => Promise<void>): void {
    this.#writing = this.#writing.then(write).catch((error: unknown) => {
      if (error instanceof RaftyardError) this.#failure ??= error.text;
    });
  }
}
