/** The entry point of the command line and the app for changing a cluster. It finds an operation by its name, and hands it to the runner. */

import type { Topology } from '../../shared/topology/types.js';
import type { Operation } from '../engine/runner/operation.js';
import type { PlanDefinition } from '../engine/runner/plan-definition.js';
import type { PlanRun } from '../engine/runner/planned.js';
import { connect, runOperation } from '../engine/runner/run.js';
import type { ChangeOptions, PlannedRun, PreflightResult, RunOptions } from '../engine/runner/types.js';
import { type Caller, ClusterSession } from '../engine/session.js';
import type { ApplySummary, KeptSecrets, Site } from '../engine/types.js';
import {
  type Change,
  type Definer,
  type DirectName,
  OPERATIONS,
  type RequestOf,
  type ResultOf,
} from './registry.js';

export type { Change };

/** A planned change with everything needed to apply it. */
export interface PlannedChange extends PlannedRun {
  readonly change: Change;
}

interface Defined {
  readonly change: Change;
  readonly definition: PlanDefinition;
}

const planner = () => import('../engine/runner/planner.js');

/** Returns the definition of a change. An image archive becomes part of the change's options. */
async function define(topology: Topology, change: Change, imageArchive?: string): Promise<Defined> {
  const load = OPERATIONS[change.kind] as Definer<PlanDefinition>;
  const definition = (await load()).define(topology, change);
  if (imageArchive === undefined || definition.usesArchive !== true || !('options' in change))
    return { change, definition };
  const archive = await (await planner()).archiveOptions(topology, imageArchive);
  return await define(topology, { ...change, options: { ...change.options, ...archive } } as Change);
}

export class ClusterOperations extends ClusterSession {
  #runningOperations = 0;

  get isChanging(): boolean {
    return this.#runningOperations > 0;
  }

  /** Returns operations with connections and questions of their own, and the same secret store. */
  withPrompts(prompts: Pick<Caller, 'prompts' | 'confirmName'>): ClusterOperations {
    return new ClusterOperations({ ...this.caller, ...prompts }, undefined, this.secrets);
  }

  /** Runs an operation that has no plan. @throws RaftyardError cancelled, lock-held; errors of the operation */
  async run<Name extends DirectName>(
    name: Name,
    topology: Topology,
    request: RequestOf<Name>,
    options: RunOptions,
  ): Promise<ResultOf<Name>> {
    const load = OPERATIONS[name] as Definer<Operation<unknown, ResultOf<Name>>>;
    return await this.#runOperation(topology, (await load()).define(topology, request), options);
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
    const { checkedHosts } = await planner();
    // Without a token, a cluster with ACLs reveals little about its agents; the hosts provide the rest.
    const secrets = await this.secrets.forQueries(topology).catch(() => null);
    signal.throwIfAborted();
    return await this.#connected(topology, {}, secrets, signal, ({ context, ...site }) => {
      const fresh = logInAgain ? context.connector.fresh?.() : undefined;
      const connector = fresh ?? context.connector;
      return checkedHosts(this.caller, { ...site, context: { ...context, connector } }).finally(
        () => void fresh?.close(),
      );
    });
  }

  /** Plans an apply with the given secrets, which may be unavailable. Changes nothing. @throws RaftyardError cancelled */
  async planWith(
    topology: Topology,
    secrets: KeptSecrets,
    signal = new AbortController().signal,
  ): Promise<PlannedRun> {
    const options = { snapshot: false, acceptsOmissions: true } as const;
    const { definition } = await define(topology, { kind: 'apply', options });
    const { planWithoutEffects } = await planner();
    return await this.#connected(topology, definition, secrets, signal, (site) =>
      planWithoutEffects(this.caller, definition, site),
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
    const defined = await define(topology, change, imageArchive);
    const secrets = await defined.definition.secrets?.(this.secrets, apply);
    return await this.#connected(topology, defined.definition, secrets, signal, (site) =>
      this.#plan(defined, site, imageArchive),
    );
  }

  /**
   * Applies a confirmed plan. If it changes hosts, they are inspected again under their locks, and steps that were not shown are not run.
   * @param options.onBegin called before the first step
   * @throws RaftyardError plan-outdated, lock-held, blocked, conflict, secrets-needed, cancelled
   */
  async apply(
    agreed: PlannedChange,
    { onBegin, ...options }: RunOptions & { readonly onBegin?: () => void | Promise<void> },
  ): Promise<ApplySummary> {
    const { topology, change, imageArchive } = agreed;
    const defined = await define(topology, change);
    const begin = async (planned: PlannedChange, { secrets }: Site): Promise<true> => {
      await this.#begin(defined, planned, secrets);
      await onBegin?.();
      return true;
    };
    // The secrets of the plan have recorded the hosts that were inspected, so they are kept unless the hosts are inspected again.
    const secrets = agreed.needsConfirmation ? {} : { secrets: async () => agreed.secrets };
    const run = { agreed, imageArchive, begin, ...secrets };
    return (await this.#runPlan(topology, defined, run, options)) as ApplySummary;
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
      imageArchive,
      review,
      ...options
    }: ChangeOptions & RunOptions & { readonly review: (planned: PlannedChange) => Promise<boolean> },
  ): Promise<ApplySummary | null> {
    const defined = await define(topology, change, imageArchive);
    const begin = async (planned: PlannedChange, { secrets }: Site): Promise<boolean> => {
      if (!(await review(planned))) return false;
      await this.#begin(defined, planned, secrets);
      return true;
    };
    return await this.#runPlan(topology, defined, { imageArchive, begin }, options);
  }

  async #plan(
    { change, definition }: Defined,
    site: Site,
    imageArchive: string | undefined,
  ): Promise<PlannedChange> {
    return {
      ...(await (await planner()).planWithEffects(this.caller, definition, site, imageArchive)),
      change,
    };
  }

  async #runPlan(
    topology: Topology,
    defined: Defined,
    run: Omit<PlanRun<PlannedChange>, 'plan'>,
    options: RunOptions,
  ): Promise<ApplySummary | null> {
    const { change, definition } = defined;
    const { remaining } = definition;
    const { planOperation } = await import('../engine/runner/planned.js');
    const { inspectHosts } = await planner();
    const operation = planOperation(topology, change.kind, definition, {
      continuePast: options.continuePast,
      secrets: async (access) => await definition.secrets?.(access, true),
      plan: (site) => this.#plan(defined, site, run.imageArchive),
      planAgain:
        remaining && ((site) => remaining((limited) => inspectHosts({}, site, limited), site.secrets)),
      ...run,
    });
    return await this.#runOperation(topology, operation, options);
  }

  async #runOperation<Prepared, Result>(
    topology: Topology,
    operation: Operation<Prepared, Result>,
    options: RunOptions,
  ): Promise<Result> {
    this.#runningOperations += 1;
    try {
      return await runOperation(this, topology, operation, options);
    } finally {
      this.#runningOperations -= 1;
    }
  }

  /** A plan that is blocked creates no secrets. The runner refuses it before anything is changed. */
  async #begin(
    { definition }: Defined,
    { plan, facts, applicable }: PlannedRun,
    secrets: KeptSecrets,
  ): Promise<void> {
    if (!applicable) return;
    await definition.begin?.(facts);
    if (secrets) await definition.makeSecrets?.(secrets, plan);
    await this.secrets.announce(secrets);
  }

  #connected<T>(
    topology: Topology,
    { route }: Pick<PlanDefinition, 'route'>,
    secrets: KeptSecrets,
    signal: AbortSignal,
    work: (site: Site) => Promise<T>,
  ): Promise<T> {
    return connect(this, topology, route, signal, (context) => work({ topology, context, secrets }));
  }
}
