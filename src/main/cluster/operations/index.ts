/**
 * All operations on a cluster, used by the command line and the app. Decides which secrets are used for hosts and agents, what blocks a
 * change, and when secrets are created; the callers handle prompts and output.
 */

import type { AutopilotValues } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Alert } from '../../../shared/live/index.js';
import type { LookupResult } from '../../../shared/live/lookup.js';
import { checkHosts } from '../../../shared/plan/checks/index.js';
import { type Drift, driftOf, needsName } from '../../../shared/plan/index.js';
import type { PlannedOperation } from '../../../shared/plan/operation.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { History } from '../../../shared/run/history.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { labelKind } from '../../../shared/values/index.js';
import { ImageOperations } from '../../features/images/operations.js';
import type { Imported } from '../../features/import/index.js';
import type { LookupOptions } from '../../features/lookup/resolve.js';
import type { MaintenanceDone, MaintenanceWish } from '../../features/maintenance/mode.js';
import { placeOf } from '../../features/nodes/container.js';
import {
  type ContainerOperation,
  containerOperation,
  type OperationOptions,
} from '../../features/nodes/operation.js';
import { scrapeCredentials } from '../../features/secrets/prometheus.js';
import { SnapshotOperations } from '../../features/snapshots/operations.js';
import { UpgradeOperations } from '../../features/upgrade/operations.js';
import type { QuietOptions } from '../../features/watch/background.js';
import { Journal } from '../apply/journal.js';
import { SecretAccess } from '../secrets/access.js';
import { type Change, planChange } from '../secrets/change.js';
import { reading } from '../secrets/tokens.js';
import { askAgent } from '../sessions/chosen-agent.js';
import { Connections } from '../sessions/connections.js';
import type { ApplySummary, ClusterStatus, Interrupted, UseCaseContext } from '../types.js';
import { AGENT_TITLES, ASKED, effectsOf, plannedOperation } from './naming.js';
import { Planner } from './planner.js';
import { maintenanceTitle, OperationRecord, recordedRestore } from './recorded.js';
import type { AskOptions, Caller, ChangeOptions, Looked, PlannedChange, RunOptions } from './types.js';
import { type UseCases, useCases } from './use-cases.js';

/** Operations on clusters for one caller; they share its connections and secret store. */
export class ClusterOperations {
  readonly connections: Connections;
  readonly secrets: SecretAccess;
  readonly snapshots: SnapshotOperations;
  readonly images: ImageOperations;
  readonly upgrades: UpgradeOperations;
  readonly #planner: Planner;
  readonly #caller: Caller;
  readonly #use: UseCases;

  constructor(caller: Caller, use: UseCases = useCases) {
    this.#caller = caller;
    this.#use = use;
    this.connections = new Connections(caller, use.createConnector);
    this.secrets = new SecretAccess(caller.secrets);
    this.#planner = new Planner(caller, this.secrets, use);
    this.images = new ImageOperations(this.connections, use);
    this.upgrades = new UpgradeOperations(this, use);
    this.snapshots = new SnapshotOperations(
      this.connections,
      this.secrets,
      { ...use, restoreSnapshot: recordedRestore(use.restoreSnapshot) },
      (topology) => this.confirmProduction(topology, [msg`This deletes a snapshot from its host.`]),
    );
  }

  /** Runs the preflight on the hosts of a topology. @throws RaftyardError cancelled */
  async look(topology: Topology, signal: AbortSignal): Promise<Looked> {
    // Without a token, a cluster with ACLs reveals little about its agents; the hosts provide the rest.
    const secrets = await this.secrets.forAsking(topology).catch(() => null);
    signal.throwIfAborted();
    const facts = await this.connections.use(topology, signal, (context) =>
      this.#planner.facts(topology, context, secrets),
    );
    return { facts, checks: checkHosts(topology, facts) };
  }

  /**
   * Runs the preflight and plans a change. Changes nothing.
   * @param options.apply the plan will be applied: creates the secret store before connecting to any host
   * @throws RaftyardError usage, secrets-needed, cancelled
   */
  async plan(
    topology: Topology,
    change: Change,
    { signal, imageArchive, apply = false }: ChangeOptions & { readonly apply?: boolean },
  ): Promise<PlannedChange> {
    const known = await this.#planner.withArchive(topology, change, imageArchive);
    const secrets = await this.#planner.secretsFor(topology, change, apply);
    return await this.connections.use(topology, signal, (context) =>
      this.#planner.planned(topology, known, context, secrets, imageArchive),
    );
  }

  /** Returns the name under which a planned change is offered and recorded. */
  operationOf(planned: PlannedChange): PlannedOperation {
    return plannedOperation(planned);
  }

  /** Returns what differs from the document: the plan's own findings, by cause. @throws RaftyardError secrets-needed, cancelled */
  async drift(topology: Topology, { signal, unlock = true }: AskOptions): Promise<Drift> {
    const secrets = await (unlock
      ? this.secrets.of(topology, { create: false })
      : this.secrets.opened(topology));
    const facts = await this.connections.use(topology, signal, (context) =>
      this.#planner.facts(topology, context, secrets),
    );
    return driftOf(topology, facts, planChange({ kind: 'apply', options: {} }, topology, facts, secrets));
  }

  /**
   * Applies a confirmed plan. If it changes hosts, they are inspected again under their locks, and steps that were not shown are not run.
   * @param options.onBegin called before the first step
   * @throws RaftyardError plan-outdated, lock-held, blocked, conflict, secrets-needed, cancelled
   */
  async apply(
    agreed: PlannedChange,
    {
      signal,
      onEvent,
      breakLock = false,
      onBegin,
    }: RunOptions & { readonly onBegin?: () => void | Promise<void> },
  ): Promise<ApplySummary> {
    const { topology, change, imageArchive } = agreed;
    await this.#confirmPlan(agreed);
    // These secrets know the hosts inspected during planning.
    const secrets = agreed.toAgree ? await this.#planner.secretsFor(topology, change, true) : agreed.secrets;
    signal.throwIfAborted();
    const given = {
      breakLock,
      why: change.kind,
      operation: ASKED[change.kind],
      imageArchive,
      secrets: secrets ?? undefined,
    };
    const begin = async (plan: Plan): Promise<true> => {
      await this.#planner.complete(change, plan, secrets);
      await onBegin?.();
      return true;
    };
    return await this.connections.use(topology, signal, async (context) => {
      const telling = { ...context, onEvent };
      if (!agreed.toAgree) {
        await begin(agreed.plan);
        return await this.#use.applyPlan(topology, agreed.plan, telling, given);
      }
      return await this.#use.applyUnderLock(topology, telling, {
        ...given,
        plan: async (locked) =>
          (await this.#planner.planned(topology, change, locked, secrets, imageArchive)).plan,
        agreed: agreed.plan,
        begin,
      });
    });
  }

  /**
   * Plans and applies a change confirmed in advance: hosts are locked first, so one preflight is enough.
   * @param options.review called with the plan before any change; false cancels it
   * @returns null if `review` returns false
   * @throws RaftyardError usage, lock-held, blocked, conflict, secrets-needed, cancelled; errors of `review`
   */
  async planAndApply(
    topology: Topology,
    change: Change,
    {
      signal,
      onEvent,
      breakLock = false,
      imageArchive,
      review,
    }: ChangeOptions & RunOptions & { readonly review: (planned: PlannedChange) => Promise<boolean> },
  ): Promise<ApplySummary | null> {
    const known = await this.#planner.withArchive(topology, change, imageArchive);
    const secrets = await this.#planner.secretsFor(topology, change, true);
    let planned: PlannedChange | undefined;
    return await this.connections.use(topology, signal, (context) =>
      this.#use.applyUnderLock(
        topology,
        { ...context, onEvent },
        {
          breakLock,
          why: change.kind,
          operation: ASKED[change.kind],
          imageArchive,
          secrets: secrets ?? undefined,
          plan: async (locked) => {
            planned = await this.#planner.planned(topology, known, locked, secrets, imageArchive);
            return planned.plan;
          },
          begin: async (plan) => {
            if (planned === undefined) return false;
            await this.#confirmPlan(planned);
            if (!(await review(planned))) return false;
            await this.#planner.complete(change, plan, secrets);
            return true;
          },
        },
      ),
    );
  }

  /**
   * Has the user type the name of a cluster with the label `production`.
   * @param effects what is about to happen
   * @throws RaftyardError cancelled; errors of the caller
   */
  async confirmProduction({ name, label = '' }: Topology, effects: readonly Message[]): Promise<void> {
    if (labelKind(label) === 'production' && (await this.#caller.confirmName?.(name, effects)) !== true)
      throw new RaftyardError('cancelled', msg`nothing was changed`);
  }

  async #confirmPlan(planned: PlannedChange): Promise<void> {
    const { topology, plan, toAgree } = planned;
    if (toAgree && needsName(plan)) await this.confirmProduction(topology, effectsOf(planned));
  }

  /** Returns the last run for this cluster from this computer if it was interrupted; else null. */
  interrupted({ id }: Topology): Interrupted | null {
    return new Journal(this.connections.journalDir, id).interrupted();
  }

  /** Returns the runs that changed the cluster, as its hosts and this computer recorded them. @throws RaftyardError cancelled */
  history(topology: Topology, signal: AbortSignal): Promise<History> {
    return this.connections.use(topology, signal, (context) => this.#use.history(topology, context));
  }

  /** Returns the cluster's status as reported by Consul. @throws RaftyardError cancelled, secrets-needed */
  async status(topology: Topology, signal: AbortSignal): Promise<ClusterStatus> {
    const found = await this.ask(topology, (context) => this.#use.status(topology, context), { signal });
    signal.throwIfAborted();
    return found;
  }

  /** Reports problems that begin and end, until the signal aborts. @throws RaftyardError cancelled, secrets-needed */
  watch(topology: Topology, onAlert: (alert: Alert) => void, signal: AbortSignal): Promise<never> {
    return this.ask(topology, (context) => this.#use.watchAlerts(topology, context, onAlert), { signal });
  }

  /** Like {@link watch}, with connections of its own that end with it. Unlocks no vault. @param prompts answer without the user */
  async watchUnattended(
    topology: Topology,
    prompts: Caller['prompts'],
    onAlert: (alert: Alert) => void,
    options: QuietOptions & { readonly signal: AbortSignal },
  ): Promise<never> {
    const secrets = await this.secrets.readily(topology);
    const own = new Connections({ ...this.#caller, prompts }, this.#use.createConnector);
    try {
      return await own.use(topology, options.signal, (context) =>
        this.#use.watchAlerts(topology, reading(context, secrets), onAlert, options),
      );
    } finally {
      await own.close();
    }
  }

  /** Resolves a name by DNS and HTTP. */
  lookUp(topology: Topology, name: string, whom: LookupOptions, options: AskOptions): Promise<LookupResult> {
    return this.ask(topology, (context) => this.#use.lookUp(topology, name, whom, context), options);
  }

  /** Returns services and checks of a datacenter. @param through node whose agent is queried */
  readDatacenter(topology: Topology, datacenter: string, through: string, options: AskOptions) {
    return this.ask(
      topology,
      (context) => this.#use.readDatacenter(topology, datacenter, through, context),
      options,
    );
  }

  /** Returns autopilot's settings in a datacenter; none if its Consul is too old. @throws RaftyardError consul-api … */
  autopilot(topology: Topology, datacenter: string, options: AskOptions): Promise<AutopilotValues> {
    const read = (context: UseCaseContext) =>
      askAgent(
        topology,
        { datacenter },
        context,
        async ({ api }) => (await api.autopilotConfiguration())?.values ?? {},
      );
    return this.ask(topology, read, options);
  }

  /** Enables or disables maintenance mode for a node or service. @throws RaftyardError secrets-needed, cancelled … */
  async setMaintenance(
    topology: Topology,
    wish: MaintenanceWish,
    signal: AbortSignal,
  ): Promise<MaintenanceDone> {
    const secrets = await this.secrets.forAsking(topology);
    return await this.connections.use(topology, signal, async (context) => {
      const record = new OperationRecord(topology, context, 'maintenance', maintenanceTitle(wish));
      const done = await this.#use.setMaintenance(topology, wish, context, secrets);
      if (done.changed) await record.endOn('done', [placeOf(topology, wish.node).host.name]);
      return done;
    });
  }

  /** Starts, stops or restarts a node's agent: see {@link containerOperation}. */
  async operateAgent(
    topology: Topology,
    node: string,
    operation: ContainerOperation,
    { signal, ...options }: Pick<OperationOptions, 'anyway' | 'onWait'> & { readonly signal: AbortSignal },
  ): Promise<void> {
    const title = AGENT_TITLES[operation](node);
    if (operation !== 'start') await this.confirmProduction(topology, [title]);
    // With ACLs, the servers need a token to report whether one of them can be stopped.
    const secrets = operation === 'start' ? null : await this.secrets.forAsking(topology).catch(() => null);
    await this.connections.use(topology, signal, (context) => {
      const record = new OperationRecord(topology, context, operation, title);
      return containerOperation(topology, node, operation, reading(context, secrets), {
        ...options,
        secrets: secrets ?? undefined,
        onEnd: (result, connection) => record.endOnLocked(result, connection),
      });
    });
  }

  /** Returns the files that Prometheus needs for a secured cluster: see {@link scrapeCredentials}. */
  async scrapeCredentials(topology: Topology, renew: boolean, signal: AbortSignal) {
    const secrets = await this.secrets.of(topology, { create: false });
    return await this.connections.use(topology, signal, (context) =>
      scrapeCredentials(topology, context, secrets, renew),
    );
  }

  /** Creates a document from the Consul containers running on these hosts. Changes nothing. @throws RaftyardError cancelled … */
  async import(hosts: readonly Host[], signal: AbortSignal): Promise<Imported> {
    const found = await this.connections.use({ hosts }, signal, (context) =>
      this.#use.importCluster(hosts, context),
    );
    signal.throwIfAborted();
    return found;
  }

  /** Queries a running cluster, with the read-only token if it has one. */
  async ask<T>(
    topology: Topology,
    question: (context: UseCaseContext) => Promise<T>,
    { signal, unlock = true }: AskOptions,
  ): Promise<T> {
    const secrets = await (unlock ? this.secrets.forAsking(topology) : this.secrets.readily(topology));
    return await this.connections.use(topology, signal, (context) => question(reading(context, secrets)));
  }
}
