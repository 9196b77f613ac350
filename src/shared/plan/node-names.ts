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
export function isAboutNodeNames({ steps, issues }: Pick<Plan, 'steps' | 'issues'>): boolean {
  const recreated = new Set(
    steps.flatMap(({ action }) => (action.kind === 'container-replace' ? action.oldId : [])),
  );
  // It only gets another address or role.
  const returnsToItsHost = (action: StepAction): boolean =>
    action.kind === 'leave' && recreated.has(action.container?.id ?? '');
  const hasSuchStep = steps.some(({ action }) => STEPS.has(action.kind) && !returnsToItsHost(action));
  return hasSuchStep || issues.some(({ code }) => ISSUES.has(code));
}
