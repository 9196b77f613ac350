import { CircleCheck, CircleDashed } from 'lucide-react';
import type { Outline } from '../../../shared/live/outline.js';
import { msg } from '../../../shared/text/index.js';
import { saveFile } from '../../commands/files.js';
import { saveKit } from '../../commands/keys.js';
import { backUp, connectApplication } from '../../commands/pages.js';
import { useSay } from '../../i18n/index.js';
import type { useSnapshots } from '../../lib/snapshots.js';
import { isDirty, useDocument } from '../../stores/document.js';
import { useVisit } from '../../stores/visit.js';
import { useAppliedAccess } from './applied.js';
import { Action, Card } from './Card.js';
import type { Kit } from './kit.js';
import styles from './overview.module.css';

interface NextStepsProps {
  readonly state: Outline;
  readonly backups: ReturnType<typeof useSnapshots>;
  readonly kit: Kit;
}

/** Lists what a new cluster still needs. Renders nothing once every step is done, or after the user has hidden the list. */
export function NextSteps({ state, backups, kit }: NextStepsProps) {
  const say = useSay();
  const hidden = useVisit((visit) => visit.nextStepsHidden);
  const saved = useDocument((document) => !isDirty(document));
  const { acl, applications } = useAppliedAccess();
  const steps = [
    {
      id: 'save',
      done: saved,
      title: msg`Save the document`,
      why: msg`You need it to manage this cluster later.`,
      action: { label: msg`Save…`, run: () => void saveFile() },
    },
    ['missing', 'current', 'outdated'].includes(kit.state) && {
      id: 'kit',
      done: kit.state !== 'missing',
      title: msg`Export a recovery kit`,
      why: msg`It keeps the cluster’s keys if this computer is lost.`,
      action: { label: msg`Export…`, run: saveKit },
    },
    {
      id: 'snapshot',
      done: backups.snapshots.length > 0,
      title: msg`Take a snapshot`,
      why: msg`It lets you restore keys, services and tokens.`,
      action: { label: msg`Back up…`, run: backUp },
    },
    {
      id: 'application',
      done: applications + (state.serviceCount ?? 0) > 0,
      title: msg`Connect an application`,
      why: acl ? msg`Give it a token and the cluster’s address.` : msg`Give it the cluster’s address.`,
      action: { label: msg`Add application…`, run: connectApplication },
    },
  ].filter((step) => step !== false);
  const next = steps.find(({ done }) => !done);
  if (hidden || !backups.complete || next === undefined) return null;
  return (
    <Card
      title={say(msg`Next steps`)}
      testId="next-steps"
      actions={
        <Action variant="subtle" label={msg`Hide`} run={() => useVisit.setState({ nextStepsHidden: true })} />
      }
    >
      <ol className={styles.steps}>
        {steps.map((step) => (
          <li key={step.id} data-done={step.done} data-testid={`next-${step.id}`}>
            {step.done ? (
              <CircleCheck size={18} role="img" aria-label={say(msg`done`)} />
            ) : (
              <CircleDashed size={18} aria-hidden />
            )}
            <strong>{say(step.title)}</strong>
            <p>{say(step.why)}</p>
            {!step.done && <Action {...step.action} variant={step === next ? 'filled' : 'default'} />}
          </li>
        ))}
      </ol>
    </Card>
  );
}
