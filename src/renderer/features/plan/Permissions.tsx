import { Checkbox } from '@mantine/core';
import { TriangleAlert } from 'lucide-react';
import type { Plan, PlanIssue } from '../../../shared/plan/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { issueKey, useRun } from '../../stores/run.js';
import { permissionsOf, permissionText } from './attention.js';
import styles from './plan.module.css';

const inFull = ({ message, hint }: PlanIssue): Message => msg`${message}. ${hint ?? ''}`;

/** Confirms what new hosts get: the cluster's secrets, and all that the defaults of a new document are allowed to do. */
export function Permissions({ plan }: { readonly plan: Plan }) {
  const say = useSay();
  const { confirmed, confirm, phase } = useRun();
  const issues = permissionsOf(plan);
  if (issues.length === 0) return null;
  const keys = issues.map(issueKey);
  return (
    <div className={styles.issues}>
      <div className={styles.issue} data-severity="confirm" data-testid="permissions">
        <TriangleAlert size={16} aria-hidden className={styles.issueIcon} />
        <div className={styles.issueBody}>
          {issues.map((issue) => (
            <p key={issueKey(issue)}>{say(permissionText(issue) ?? inFull(issue))}</p>
          ))}
          <Checkbox
            mt={6}
            size="xs"
            label={say(msg`I have read this and confirm it`)}
            disabled={phase !== 'idle'}
            checked={keys.every((key) => confirmed.includes(key))}
            onChange={(event) => confirm(keys, event.currentTarget.checked)}
          />
        </div>
      </div>
    </div>
  );
}
