/** Finds the plans in which a host cannot stand for its node. */
import type { IssueCode } from './issue-codes.js';
import type { Plan, StepAction } from './types.js';

const STEPS: ReadonlySet<StepAction['kind']> = new Set(['leave', 'server-rename', 'node-register'] as const);

const ISSUES: ReadonlySet<string> = new Set<IssueCode>([
  'node-still-member',
  'node-leaves',
  'node-dead',
  'node-gone',
  'leave-waits',
  'sole-server',
  'old-servers-unavailable',
  'returned',
  'returned-mixed',
  'returned-removed',
]);

/** Returns whether nodes leave, move or are renamed. The document then has a node's new host, while the plan also speaks of its old one. */
export const isAboutNodeNames = ({ steps, issues }: Pick<Plan, 'steps' | 'issues'>): boolean =>
  steps.some(({ action }) => STEPS.has(action.kind)) || issues.some(({ code }) => ISSUES.has(code));
