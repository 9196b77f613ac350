import type { PlanIssue } from '../../../shared/plan/types.js';
import { useRun } from '../../stores/run.js';
import { EditButtons } from '../../ui/EditButtons.js';

/** Shows the edits that an issue names, while its plan applies the document and has not run. */
export function SettingButtons({ issue, mt = 6 }: { readonly issue: PlanIssue; readonly mt?: number }) {
  const isOpen = useRun(({ view, summary }) => view?.operation === 'apply' && summary === null);
  return isOpen && <EditButtons hint={issue.hint} mt={mt} plan={() => void useRun.getState().planAgain()} />;
}
