/** The check around every change of a running agent: what worked for its applications before must work afterwards. */
import { gapOf, visibleIn } from '../../../../shared/reading.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { attempt } from '../../../consul/reading.js';
import { type GateContext, pollInStep } from '../context.js';
import type { ChangeTraits, Difference } from './differences.js';
import { watchLeader } from './leaderless.js';
import { recordLocks } from './locks.js';
import { type Probe, workingProbes } from './probes.js';
import { type Finding, findingsText, Regression } from './regression.js';
import { type AgentReport, healthyIn, readReport } from './report.js';
import { ApplicationRun, findingsOn } from './run.js';
import { type Baseline, type Settled, settle } from './settle.js';
import { NotChanged } from './turns.js';

export { Regression } from './regression.js';

export interface ApplicationCheck {
  /** What the agent reported before the change; undefined if it is down or cannot be read. */
  readonly before: AgentReport | undefined;
  /** Records the agent again. Call it right before the stop, after any other wait. */
  refresh(): Promise<void>;
  /** Waits until what worked has returned. @throws Regression */
  verify(): Promise<void>;
  /** Waits again after going back. @returns what has still not returned, or null */
  afterRollback(): Promise<Text | null>;
}

export interface CheckOptions extends ChangeTraits {
  /** Returns further requests that must succeed after the change. */
  readonly moreProbes?: ((before: AgentReport) => Promise<readonly Probe[]>) | undefined;
}

interface Recorded extends Baseline {
  /** Nothing worked. */
  readonly isDown: boolean;
  readonly gaps: readonly Finding[];
  readonly at: number;
}

const READ_AGAIN = { everyMs: 250, withinMs: 1000 };
const CURRENT_MS = 1000;

async function record(context: GateContext, node: string, { moreProbes }: CheckOptions): Promise<Recorded> {
  const read = await pollInStep(
    context,
    READ_AGAIN,
    () => attempt(readReport(context, node)),
    ({ state }) => state === 'complete',
  );
  const report = visibleIn(read);
  if (report === undefined) {
    const { code, reason = '' } = gapOf(read) ?? {};
    const gaps = [{ id: 'agent', message: msg`the agent could not be read before the change: ${reason}` }];
    return { report, probes: [], gaps, isDown: code === 'connection-lost', at: performance.now() };
  }
  const { probes, gaps } = await workingProbes(context, node, report);
  probes.push(...((await moreProbes?.(report)) ?? []));
  if (report.filtered) gaps.push({ id: 'agent', message: msg`ACLs hide some entries from this token` });
  return { report, probes, gaps, isDown: false, at: performance.now() };
}

/** Returns why an agent must not return to its previous program and files. */
function whyIrreversible(before: AgentReport | undefined, now: AgentReport | undefined): Text | undefined {
  if (before === undefined || now === undefined) return msg`its version is unknown`;
  if (before.self.version !== now.self.version)
    return msg`Consul ${now.self.version} may have changed its data`;
  if (before.self.server !== now.self.server) return msg`its role has changed`;
  if (before.self.address !== now.self.address) return msg`its address has changed`;
  // It would load the key from its data, and reject the other agents.
  if (before.self.gossip?.encrypted !== now.self.gossip?.encrypted) return msg`it has stored the gossip key`;
  return undefined;
}

const namesOf = (report: AgentReport): string[] => [...new Set(healthyIn(report).map(({ name }) => name))];

/** Counts what worked before and was seen to work again. */
function verifiedIn({ report: before, probes }: Recorded, { report: now, allowed, unverified }: Settled) {
  if (before === undefined || now === undefined) return undefined;
  const doubtful = [...allowed, ...unverified];
  const isClear = (service: string): boolean =>
    !doubtful.some(({ kind, serviceId }) => kind !== 'dns' && ['', service].includes(serviceId));
  const healthy = new Set(healthyIn(now).map(({ id }) => id));
  const present = new Set(now.checks.map(({ check }) => check));
  return {
    services: healthyIn(before).filter(({ id }) => healthy.has(id) && isClear(id)).length,
    checks: before.checks.filter(
      ({ check, status }) =>
        status !== 'critical' && present.has(check) && !doubtful.some(({ id }) => id === check),
    ).length,
    dnsNames: probes.filter(
      ({ kind, serviceId }) =>
        kind === 'dns' &&
        (serviceId === '' || healthy.has(serviceId)) &&
        !doubtful.some((one) => one.kind === kind && one.serviceId === serviceId),
    ).length,
  };
}

class Check implements ApplicationCheck {
  /** Services whose instances here are still waiting for a check; undefined until the change is verified. */
  late: readonly string[] | undefined;

  constructor(
    readonly context: GateContext,
    readonly node: string,
    readonly run: ApplicationRun,
    readonly traits: CheckOptions,
    private recorded: Recorded,
  ) {}

  get before(): AgentReport | undefined {
    return this.recorded.report;
  }

  /** @throws NotChanged */
  async takeTurn(): Promise<void> {
    const { context, node, run, before } = this;
    const names = before === undefined ? (this.recorded.isDown ? [] : null) : namesOf(before);
    try {
      await run.turns.begin(context, node, names?.filter((name) => !run.continuePast.includes(name)) ?? null);
    } catch (error) {
      if (error instanceof NotChanged && error.service !== undefined)
        run.regressions.push({ node, id: error.service, message: error.text });
      throw error;
    }
    await this.refresh();
  }

  async refresh(): Promise<void> {
    if (this.recorded.isDown || performance.now() - this.recorded.at < CURRENT_MS) return;
    const again = await record(this.context, this.node, this.traits);
    if (again.report !== undefined) this.recorded = again;
  }

  #isAllowed = (difference: Difference): boolean =>
    this.run.allows(
      this.node,
      difference,
      this.before?.services.find(({ id }) => id === difference.serviceId)?.name,
    );

  async #settle(): Promise<Settled> {
    let waitingSince: number | undefined;
    const settled = await settle(this.context, this.node, this.recorded, {
      editsDefinitions: this.run.editsDefinitions(this.node),
      ...this.traits,
      isAllowed: this.#isAllowed,
      onWait: () => {
        waitingSince ??= performance.now();
      },
    });
    if (waitingSince !== undefined) this.run.waited(waitingSince);
    return settled;
  }

  async verify(): Promise<void> {
    const { context, node, run, recorded, before } = this;
    if (recorded.isDown) return;
    const settled = await this.#settle();
    const { report, regressions, allowed, unverified } = settled;
    if (regressions.length > 0) {
      run.turns.stop(node);
      run.agents.delete(node);
      run.regressions.push(...findingsOn(node, regressions));
      throw new Regression(context.connection.host.name, node, regressions, whyIrreversible(before, report));
    }
    run.accepted.push(...findingsOn(node, allowed));
    run.agents.set(node, {
      verified: verifiedIn(recorded, settled),
      unverified: [...recorded.gaps, ...unverified],
    });
    const pending = new Set(
      unverified
        .filter((one) => one.kind === 'pending' && !this.#isAllowed(one))
        .map(({ serviceId }) => serviceId),
    );
    this.late = (before === undefined ? [] : healthyIn(before))
      .filter(({ id }) => pending.has(id) || pending.has(''))
      .map(({ name }) => name);
  }

  async afterRollback(): Promise<Text | null> {
    if (this.recorded.isDown) return null;
    const { regressions, unverified } = await this.#settle();
    this.run.agents.set(this.node, { unverified });
    return regressions.length === 0 ? null : findingsText(regressions);
  }
}

/**
 * Records an agent's applications, waits until their services can spare it, and runs `work`, which changes the agent and verifies it.
 * @throws NotChanged before `work`; what `work` throws
 */
export async function withApplicationCheck<T>(
  context: GateContext,
  node: string,
  work: (applications: ApplicationCheck) => Promise<T>,
  traits: CheckOptions = {},
): Promise<T> {
  const run = context.apply.applications ?? new ApplicationRun();
  const recorded = await record(context, node, traits);
  const check = new Check(context, node, run, traits, recorded);
  let endWatch: (() => number) | undefined;
  let locks: Awaited<ReturnType<typeof recordLocks>> | undefined;
  try {
    await check.takeTurn();
    if (!recorded.isDown) locks = await recordLocks(context, node);
    if (context.nodes.get(node)?.role === 'server' && !traits.reload) endWatch = watchLeader(context, node);
    return await work(check);
  } finally {
    if (endWatch !== undefined) run.leaderlessMs = Math.max(run.leaderlessMs ?? 0, endWatch());
    run.turns.end(node, check.late);
    // Fails only if the run is cancelled.
    const { ended = [], unverified = [] } = (await locks?.().catch(() => undefined)) ?? {};
    run.lostLocks.push(...findingsOn(node, ended));
    const result = run.agents.get(node);
    if (unverified.length > 0)
      run.agents.set(node, { ...result, unverified: [...(result?.unverified ?? []), ...unverified] });
  }
}
