/** Consent to each loss of an adoption, which `--yes` does not give. */
import { RaftyardError } from '../../../../shared/errors.js';
import { groupBy } from '../../../../shared/group-by.js';
import type { Plan, PlanIssue } from '../../../../shared/plan/types.js';
import { commandLine } from '../../../../shared/shell/quote.js';
import { msg, nameList } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';

export interface LossOptions {
  readonly acceptLosses?: boolean;
  /** A name that the plan lacks is no error: the same command continues an interrupted adoption. */
  readonly acceptLoss?: readonly string[];
}

type Issues = Pick<Plan, 'issues'>;

function unaccepted({ issues }: Issues, { acceptLosses = false, acceptLoss = [] }: LossOptions) {
  const nameOf = ({ loss, code }: PlanIssue): string => loss ?? code;
  const open = issues.filter(
    (issue) => issue.code === 'adoption-loses' && !acceptLosses && !acceptLoss.includes(nameOf(issue)),
  );
  return groupBy(open, nameOf);
}

/** @throws RaftyardError usage unless the options accept every loss */
export function refuseLosses(plan: Issues, options: LossOptions): void {
  const open = unaccepted(plan, options);
  const [first, ...more] = [...open.values()].flat();
  if (first === undefined) return;
  const flags = commandLine([...open.keys()].flatMap((name) => ['--accept-loss', name]));
  throw new RaftyardError(
    'usage',
    more.length === 0 ? first.message : msg`${first.message} (and ${more.length} more)`,
    {
      hint: msg`Nothing was changed. Review the plan with --dry-run; then add ${flags}, or --accept-losses to accept all.`,
    },
  );
}

/** Asks about each loss that the options do not accept, until one is declined. */
export async function confirmLosses(
  app: Pick<App, 'confirm'>,
  plan: Issues,
  options: LossOptions,
): Promise<boolean> {
  for (const [name, issues] of unaccepted(plan, options)) {
    const nodes = nameList(issues.flatMap(({ node, host }) => node ?? host ?? []));
    if (!(await app.confirm(msg`Accept the loss ${name} on ${nodes}?`))) return false;
  }
  return true;
}
