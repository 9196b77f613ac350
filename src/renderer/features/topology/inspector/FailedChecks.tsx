import { english, msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useFailedChecks } from '../../../stores/host-problems.js';
import { CHECK_NAMES } from '../../../ui/labels.js';
import styles from './inspector.module.css';

/** Shows why the last check of a host failed, above the fields that can correct it. */
export function FailedChecks({ host }: { readonly host: string }) {
  const say = useSay();
  return useFailedChecks()
    .filter((one) => one.host === host)
    .map(({ check, message, hint }) => (
      <div key={`${check}/${english(message)}`} role="status" data-testid="failed-check">
        <div className={styles.error}>
          <strong>{say(msg`${CHECK_NAMES[check]} check failed:`)}</strong> {say(message)}
        </div>
        {hint !== undefined && <div className={styles.note}>{say(hint)}</div>}
      </div>
    ));
}
