import { beyond, countOf } from '../../../../shared/capabilities/registrar/live/running-now.js';
import { firstOf, msg } from '../../../../shared/text/index.js';
import { expectedServices } from '../../../../shared/values/expected.js';
import { showExpect } from '../../../commands/expect.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useListings } from '../../../stores/host-containers.js';
import { useVisit } from '../../../stores/visit.js';
import { ActionButton } from '../../../ui/buttons.js';
import styles from './expect.module.css';
import { declineBeyond, useRunning } from './running.js';

/** Proposes to expect what runs, whenever that is more than the document expects. It reads no host itself. */
export function ExpectOffer() {
  const say = useSay();
  const expect = useDocument(({ valid }) => valid?.topology.expect) ?? [];
  const running = useRunning(useListings(({ listings }) => listings));
  const declined = useVisit((visit) => visit.declined);
  const surplus = beyond(declined, beyond(expectedServices(expect), running));
  if (surplus.length === 0) return null;
  const names = surplus.map(({ entry }) =>
    countOf(entry) > 1 ? `${entry.service} ×${countOf(entry)}` : entry.service,
  );
  return (
    <div className={styles.offer} data-testid="expect-offer">
      <span className="muted">
        {say(
          expect.length === 0
            ? msg`Raftyard does not know yet what must be up.`
            : msg`More runs than is expected: ${firstOf(names)}.`,
        )}
      </span>
      <ActionButton
        label={msg`Expect what runs now`}
        size="compact-sm"
        onClick={showExpect}
        data-testid="expect-running"
      />
      <ActionButton
        label={msg`Hide`}
        variant="subtle"
        size="compact-sm"
        onClick={() => declineBeyond(expect, running)}
      />
    </div>
  );
}
