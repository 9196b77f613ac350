import type { HostCheck } from '../../../../shared/plan/checks/index.js';
import { english, type Message, msg } from '../../../../shared/text/index.js';
import type { DocumentPath } from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { fieldOfCheck, useHostFailures } from '../../../stores/host-problems.js';
import { HintButtons } from '../../../ui/HintButtons.js';
import { CHECK_NAMES } from '../../../ui/labels.js';
import { withCode } from '../../../ui/with-code.js';
import { fieldKey } from './fields.js';
import styles from './inspector.module.css';

/** Returns the failed host checks that the field at a path can correct. */
export function useChecksAt([top, index, ...field]: DocumentPath): readonly HostCheck[] {
  const host = useDocument((state) =>
    top === 'hosts' ? state.shown.draft.hosts[Number(index)]?.name : undefined,
  );
  return useHostFailures(host).filter((one) => fieldKey(fieldOfCheck(one)) === fieldKey(field));
}

/** Returns the sentence for a failed check. */
export const checkFailure = ({ check, message }: HostCheck): Message =>
  msg`${CHECK_NAMES[check]} check failed: ${message}`;

interface FailedChecksProps {
  readonly host: string;
  /** Keys of the host's fields in the panel, which show their own checks: `ssh.user`. */
  readonly except: readonly string[];
}

/** Shows the failed checks of a host that belong to no field of the panel. */
export function FailedChecks({ host, except }: FailedChecksProps) {
  const say = useSay();
  return useHostFailures(host)
    .filter((one) => !except.includes(fieldKey(fieldOfCheck(one))))
    .map((one) => (
      <div key={`${one.check}/${english(one.message)}`} role="status" data-testid="failed-check">
        <div className={styles.error}>{say(checkFailure(one))}</div>
        {one.hint !== undefined && <div className={styles.note}>{withCode(say(one.hint))}</div>}
        <HintButtons of={one} />
      </div>
    ));
}
