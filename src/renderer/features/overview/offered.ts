/** Gives each action one place on the Overview: beside its problem, else with its fact. Pure. */
import type { ProblemRow } from '../../../shared/doctor/overview.js';
import type { Remedy } from '../../../shared/live/index.js';
import type { HintAction } from '../../../shared/text/index.js';

export type Task = Remedy['kind'] | HintAction | 'secure' | 'connect-application';

/** The tasks that have a button further up. */
export type Offered = ReadonlySet<Task>;

const taskOf = (remedy: Remedy): Task => (remedy.kind === 'hint' ? remedy.action : remedy.kind);

export const offeredBy = (problems: readonly ProblemRow[]): Offered =>
  new Set(problems.flatMap(({ remedies }) => remedies.map(taskOf)));
