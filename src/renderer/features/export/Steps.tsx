import type { ExportStep } from '../../../shared/export/steps.js';
import { msg } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../../ui/buttons.js';
import { CommandSteps } from '../../ui/Code.js';
import styles from './export.module.css';

interface StepsProps {
  readonly steps: readonly ExportStep[];
  /** The format starts the containers that Raftyard would, and the cluster is not known to run yet. */
  readonly canTakeOver: boolean;
}

/** Shows how to use an export. */
export function Steps({ steps, canTakeOver }: StepsProps) {
  const say = useSay();
  return (
    <section className={styles.steps} aria-label={say(msg`Steps`)} data-testid="export-steps">
      <CommandSteps steps={steps} testId="export-command" isNumbered />
      {canTakeOver && (
        <p className={styles.takeOver}>
          <span>{say(msg`Raftyard can take over a cluster that you have deployed this way.`)}</span>
          <ActionButton
            label={msg`Take over…`}
            size="compact-sm"
            onClick={() => showPlan()}
            data-testid="take-over"
          />
        </p>
      )}
    </section>
  );
}
