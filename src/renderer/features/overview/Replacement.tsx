import { UNFINISHED } from '../../../shared/plan/security/exposed-access.js';
import { msg } from '../../../shared/text/index.js';
import { isSecured } from '../../../shared/topology/index.js';
import { replaceAllSecrets } from '../../commands/keys.js';
import { useSay } from '../../i18n/index.js';
import { useSecretsState } from '../../lib/secrets-state.js';
import { useRun } from '../../stores/run.js';
import { Dot } from '../../ui/parts.js';
import { useAppliedAccess } from './applied.js';
import { Action, Card } from './Card.js';
import styles from './overview.module.css';

/** Reports an unfinished replacement of all secrets that only the secret store records, as it does until the plan runs. */
export function Replacement() {
  const say = useSay();
  const busy = useRun(({ phase }) => phase !== 'idle');
  const stored = useSecretsState(isSecured(useAppliedAccess()));
  if (stored?.replacing !== true) return null;
  return (
    <Card
      title={say(msg`Lost or exposed secrets`)}
      testId="overview-replacement"
      actions={<Action label={msg`Replace all secrets…`} disabled={busy} run={replaceAllSecrets} />}
    >
      <p className={styles.none}>
        <Dot tone="bad" /> {say(UNFINISHED)}
      </p>
    </Card>
  );
}
