/** Plans that the window has been shown. The renderer refers to plans by ID and never sends steps. */
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { PlannedChange } from '../operations/cluster.js';

/** Number of plans kept for the renderer; older ones are outdated anyway. */
const HELD = 8;

export class HeldPlans {
  readonly #plans = new Map<string, PlannedChange>();

  add(planned: PlannedChange): void {
    this.#plans.set(planned.plan.id, planned);
    for (const id of [...this.#plans.keys()].slice(0, -HELD)) this.#plans.delete(id);
  }

  /** Returns a plan by its ID. @throws RaftyardError plan-outdated */
  get(id: string): PlannedChange {
    const found = this.#plans.get(id);
    if (found !== undefined) return found;
    throw new RaftyardError('plan-outdated', msg`this plan is no longer available`, {
      hint: msg`Plan again, review the plan, and apply it.`,
    });
  }
}
