/** Inspects hosts, and plans and applies changes. The operations of each feature build on this class. */

import { RaftyardError } from '../../shared/errors.js';
import { restartLocks } from '../../shared/operations/restart/scope.js';
import type { Plan } from '../../shared/plan/types.js';
import { type Message, msg } from '../../shared/text/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { labelKind } from '../../shared/values/index.js';
import { Connections } from '../engine/access/connections.js';
import { type ClusterAccess, openCluster } from '../engine/access/index.js';
import type { LockedRun } from '../engine/runner/planned.js';
import type {
  AskOptions,
  Caller,
  ChangeOptions,
  PlannedChange,
  PreflightResult,
  RunOptions,
} from '../engine/runner/types.js';
import { SecretAccess } from '../engine/secrets/access.js';
import type { Change, KeptSecrets } from '../engine/secrets/change.js';
import { withReadToken } from '../engine/secrets/tokens.js';
import { Journal } from '../engine/state/journal.js';
import type { ApplyOptions, ApplySummary, Interrupted, UseCaseContext } from '../engine/types.js';

const engine = () => import('../engine/runner/engine.js');

/** Operations on clusters for one caller; they share its connections and secret store. */
export class ClusterOperations {
  readonly connections: Connections;
  readonly secrets: SecretAccess;
  readonly #caller: Caller;

  constructor(
    caller: Caller,
    connections = new Connections(caller),
    secrets = new SecretAccess(caller.secrets),
  ) {
    this.#caller = caller;
    this.connections = connections;
    this.secrets = secrets;
  }

  /** Returns operations with connections and questions of their own, and the same secret store. */
  withPrompts(prompts: Pick<Caller, 'prompts' | 'confirmName'>): ClusterOperations {
    return new ClusterOperations({ ...this.#caller, ...prompts }, undefined, this.secrets);
  }

  /**
   * Runs the preflight on the hosts of a topology.
   * @param options.logInAgain an open connection outlives a stopped sshd or a revoked key, and would hide them
   * @throws RaftyardError cancelled
   */
  async preflight(
    topology: Topology,
    signal: AbortSignal,
    { logInAgain = false } = {},
  ): Promise<PreflightResult> {
    const planner = await this.#planner();
    // Without a token, a cluster with ACLs reveals little about its agents; the hosts provide the rest.
    const secrets = await this.secrets.forQueries(topology).catch(() => null);
    signal.throwIfAborted();
    const facts = await this.connections.use(topology, signal, (context) => {
      const fresh = logInAgain ? context.connector.fresh?.() : undefined;
      return planner
        .facts(topology, { ...context, connector: fresh ?? context.connector }, secrets)
        .finally(() => void fresh?.close());
    });
    return { facts, checks: (await engine()).checkHosts(topology, facts) };
  }

  /** Plans an apply with the given secrets, which may be unavailable. Changes nothing. @throws RaftyardError cancelled */
  async planWith(
    topology: Topology,
    secrets: KeptSecrets,
    signal: AbortSignal | undefined,
  ): Promise<PlannedChange> {
    const planner = await this.#planner();
    const change = { kind: 'apply', options: { snapshot: false } } as const;
    return await this.connections.use(topology, signal, (context) =>
      planner.withoutEffects(topology, change, context, secrets, undefined),
    );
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
    const planner = await this.#planner();
    const known = await planner.withArchive(topology, change, imageArchive);
    const secrets = await planner.secretsFor(topology, change, apply);
    return await this.#connected(topology, change, signal, (context) =>
      planner.planned(topology, known, context, secrets, imageArchive),
    );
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
      continuePast,
      onBegin,
    }: RunOptions & { readonly onBegin?: () => void | Promise<void> },
  ): Promise<ApplySummary> {
    const { applyPlan, applyUnderLock } = await engine();
    const planner = await this.#planner();
    const { topology, change, imageArchive } = agreed;
    await this.#confirmPlan(agreed);
    // This secrets object has recorded the hosts inspected during planning.
    const secrets = agreed.needsConfirmation
      ? await planner.secretsFor(topology, change, true)
      : agreed.secrets;
    signal.throwIfAborted();
    const begin = async (plan: Plan): Promise<true> => {
      await planner.complete(change, plan, secrets);
      await onBegin?.();
      return true;
    };
    return await this.#connected(topology, change, signal, async (context) => {
      const given = {
        breakLock,
        continuePast,
        imageArchive,
        ...(await this.#runOptions(topology, change, context, secrets)),
      };
      const reporting = { ...context, onEvent };
      if (!agreed.needsConfirmation) {
        await begin(agreed.plan);
        return await applyPlan(topology, agreed.plan, reporting, { ...given, baseline: agreed.baseline });
      }
      return await applyUnderLock(topology, reporting, {
        ...given,
        plan: (locked) => planner.planned(topology, change, locked, secrets, imageArchive),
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
      continuePast,
      imageArchive,
      review,
    }: ChangeOptions & RunOptions & { readonly review: (planned: PlannedChange) => Promise<boolean> },
  ): Promise<ApplySummary | null> {
    const { applyUnderLock } = await engine();
    const planner = await this.#planner();
    const known = await planner.withArchive(topology, change, imageArchive);
    const secrets = await planner.secretsFor(topology, change, true);
    let planned: PlannedChange | undefined;
    return await this.#connected(topology, change, signal, async (context) =>
      applyUnderLock(
        topology,
        { ...context, onEvent },
        {
          breakLock,
          continuePast,
          imageArchive,
          ...(await this.#runOptions(topology, change, context, secrets)),
          plan: async (locked) => {
            planned = await planner.planned(topology, known, locked, secrets, imageArchive);
            return planned;
          },
          begin: async (plan) => {
            if (planned === undefined) return false;
            await this.#confirmPlan(planned);
            if (!(await review(planned))) return false;
            await planner.complete(change, plan, secrets);
            return true;
          },
        },
      ),
    );
  }

  /**
   * Prompts the user to type the name of a cluster labeled `production`.
   * @param effects the pending changes
   * @throws RaftyardError cancelled; errors of the caller
   */
  async confirmProduction({ name, label = '' }: Topology, effects: readonly Message[]): Promise<void> {
    if (labelKind(label) === 'production' && (await this.#caller.confirmName?.(name, effects)) !== true)
      throw new RaftyardError('cancelled', msg`nothing was changed`);
  }

  /** Prompts for a management token, which is not remembered; null if none is given. */
  askManagementToken({ name }: Topology): Promise<string | null> {
    return this.#caller.prompts.secret({ host: name, kind: 'token', prompt: msg`Management token` });
  }

  async #planner() {
    return new (await engine()).Planner(this.#caller, this.secrets);
  }

  async #runOptions(
    topology: Topology,
    change: Change,
    context: UseCaseContext,
    secrets: KeptSecrets,
  ): Promise<ApplyOptions & Pick<LockedRun, 'hosts'>> {
    const planner = await this.#planner();
    return {
      why: change.kind,
      hosts: change.kind === 'restart' ? restartLocks(topology, change.request) : undefined,
      operation: (await engine()).operationOfChange(change),
      secrets: secrets ?? undefined,
      planAgain: () => planner.remaining(topology, change, context, secrets),
    };
  }

  /** Runs work with the connections for a change; those of an adoption also reach the old agents. */
  #connected<T>(
    topology: Topology,
    change: Change,
    signal: AbortSignal | undefined,
    work: (context: UseCaseContext) => Promise<T>,
  ): Promise<T> {
    if (change.kind !== 'adopt') return this.connections.use(topology, signal, work);
    return this.connections.use(change.adoption.source, signal, async (context) =>
      work({ ...context, connector: (await engine()).routedConnector(context.connector, change.adoption) }),
    );
  }

  async #confirmPlan(planned: PlannedChange): Promise<void> {
    const { topology, plan, needsConfirmation, change } = planned;
    if (change.kind === 'restart' && change.confirmed) return;
    const { effectsOf, needsName } = await engine();
    if (needsConfirmation && needsName(plan)) await this.confirmProduction(topology, effectsOf(planned));
  }

  /** Returns the last run for this cluster from this computer if it was interrupted; else null. */
  interrupted({ id }: Topology): Interrupted | null {
    return new Journal(this.connections.journalDir, id).interrupted();
  }

  /** Opens a running cluster while `work` runs. */
  open<T>(topology: Topology, work: (access: ClusterAccess) => Promise<T>, options: AskOptions): Promise<T> {
    return this.ask(topology, (context) => work(openCluster(topology, context)), options);
  }

  /** Queries a running cluster, with the read-only token if it has one. */
  async ask<T>(
    topology: Topology,
    question: (context: UseCaseContext) => Promise<T>,
    { signal, unlock = true, orAnonymous }: AskOptions,
  ): Promise<T> {
    const secrets = await (unlock ? this.secrets.forQueries(topology) : this.secrets.ifUnlocked(topology));
    return await this.connections.use(topology, signal, (context) =>
      question(withReadToken(context, secrets, { orAnonymous })),
    );
  }
}
