/** The history's record of one run of a plan. */
import { randomUUID } from 'node:crypto';
import type { PlannedOperation } from '../../../shared/plan/operation.js';
import type { PlanRequest } from '../../../shared/plan/request/types.js';
import { changesHost } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { NamedRun, RecordedRun } from '../../../shared/run/history.js';
import { agentsIn, doneTitles, rankedSteps } from '../../../shared/run/history.js';
import type { Journal } from '../state/journal.js';
import type { ApplySummary } from '../types.js';

/** Returns the operation that a plan performs. @param asked the requested operation; any apply can turn out to be an upgrade */
export function operationOfPlan({ kind, issues }: Plan, asked: PlannedOperation = kind): PlannedOperation {
  return asked === 'apply' && issues.some(({ code }) => code === 'upgrade') ? 'upgrade' : asked;
}

/** Lists only steps that were completed, and keeps the journal current, so that the record is true even if the process is killed. */
export class RunRecord {
  readonly #plan: Plan;
  /** Undefined for a run without changes, which is not part of the history. */
  readonly #journal: Journal | undefined;
  readonly #done = new Set<string>();
  #run: NamedRun;

  constructor(
    plan: Plan,
    about: Pick<RecordedRun, 'who' | 'image'> & { readonly operation: PlannedOperation },
    journal: Journal,
  ) {
    this.#plan = plan;
    this.#journal = plan.steps.some(changesHost) ? journal : undefined;
    this.#run = {
      run: randomUUID(),
      at: new Date().toISOString(),
      kind: plan.kind,
      plan: plan.id,
      ...about,
      ...doneTitles([]),
      agents: 0,
    };
    this.#journal?.run(this.#run);
  }

  /** The record up to now. */
  get run(): RecordedRun {
    return this.#run;
  }

  /** Adds a step that was completed, as opposed to skipped or failed. */
  completed(id: string): void {
    this.#done.add(id);
    const before = this.#run;
    const steps = this.#plan.steps.filter((step) => this.#done.has(step.id));
    const [main] = rankedSteps(steps);
    this.#run = {
      ...before,
      ...doneTitles(steps),
      ...(main && { mainStep: main.action.kind }),
      agents: agentsIn({ steps }),
    };
    const firstAgent = before.agents === 0 && this.#run.agents !== 0;
    if (firstAgent || this.#run.what.join() !== before.what.join()) this.#journal?.progress(this.#run);
  }

  /** Records the result, and returns the final record. Only a run that is done has achieved its request, and is named after it. */
  end({ result, changed }: ApplySummary, request?: PlanRequest): NamedRun {
    const achieved = result === 'done' && changed > 0 && request !== undefined;
    this.#run = {
      ...this.#run,
      ...(achieved && { request: request.title }),
      end: { at: new Date().toISOString(), result, changed },
    };
    this.#journal?.run(this.#run);
    return this.#run;
  }
}
