import { Select } from '@mantine/core';
import { clusterPresence } from '../../../../shared/live/index.js';
import { msg } from '../../../../shared/text/index.js';
import { offeredImages } from '../../../../shared/versions/index.js';
import { showUpgrade } from '../../../commands/upgrade.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { hasAgents, useLive } from '../../../stores/live.js';
import { useRun } from '../../../stores/run.js';
import { Connect } from '../../../ui/parts.js';
import styles from './inspector.module.css';
import { useSetting } from './Section.js';

/** Offers to upgrade a running cluster; the plan page shows the upgrade path. */
export function Upgrade() {
  const say = useSay();
  const valid = useDocument((state) => state.model.topology !== undefined);
  const busy = useRun((state) => state.phase !== 'idle');
  const runs = useLive(hasAgents);
  const setting = useSetting(say(msg`Upgrade Consul`));
  const unseen = useLive((live) => !live.watching && clusterPresence(live) !== 'absent');
  if (!valid || (!runs && !unseen)) return null;
  return (
    <div data-testid="upgrade" {...setting}>
      <div className={styles.label}>{say(msg`Upgrade Consul`)}</div>
      {!runs && <Connect size="compact-xs" variant="default" />}
      {runs && (
        <Select
          aria-label={say(msg`Upgrade Consul`)}
          placeholder={say(msg`Choose a target version`)}
          data={offeredImages().map((offered) => offered.version)}
          value={null}
          onChange={(version) => {
            if (version !== null) void showUpgrade(version);
          }}
          disabled={busy}
          data-testid="upgrade-to"
        />
      )}
    </div>
  );
}
