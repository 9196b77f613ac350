import type { PlanView } from '../../../shared/ipc/index.js';
import { msg } from '../../../shared/text/index.js';
import { useRun } from '../../stores/run.js';
import { Fold } from '../../ui/Fold.js';
import { isDetail } from './attention.js';
import { BeforeAfter } from './BeforeAfter.js';
import { Issues } from './Issues.js';
import styles from './plan.module.css';
import { StepList } from './StepList.js';
import { laneState } from './steps.js';

/** The steps of a plan, the nodes before and after it, and the full text of its routine notes. They open when a step fails. */
export function FoldedSteps({ view }: { readonly view: PlanView }) {
  const { plan, request, applicable } = view;
  const hasBegun = useRun(({ summary, phase }) => summary !== null || phase === 'applying');
  const hasEnded = useRun(({ summary }) => summary !== null);
  const hasFailed = useRun((run) => laneState(plan.steps, run.steps) === 'failed');
  if (plan.steps.length === 0 && !plan.issues.some((issue) => isDetail(issue, view))) return null;
  return (
    <div data-testid="plan-details">
      <Fold title={msg`Steps and details`} needed={hasFailed}>
        {!hasBegun && applicable && request.nodes !== undefined && <BeforeAfter {...request.nodes} />}
        <div className={styles.columns}>
          {plan.steps.length > 0 && <StepList plan={plan} />}
          {!hasEnded && <Issues view={view} only={(issue) => isDetail(issue, view)} isAside />}
        </div>
      </Fold>
    </div>
  );
}
