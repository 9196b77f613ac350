/** Buttons among the cluster's settings that lead to the tasks that belong to them. */
import { clusterPresence } from '../../../../shared/live/index.js';
import { msg } from '../../../../shared/text/index.js';
import { chooseUpgrade } from '../../../commands/upgrade.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { hasAgents, useLive } from '../../../stores/live.js';
import { useUi } from '../../../stores/ui.js';
import { ActionButton } from '../../../ui/buttons.js';
import { Connect } from '../../../ui/parts.js';
import { LabelRow, LinkButton } from './Panel.js';
import { useSetting } from './Section.js';

/** Offers to upgrade a running cluster. */
export function UpgradeButton() {
  const say = useSay();
  const valid = useDocument((state) => state.model.topology !== undefined);
  const runs = useLive(hasAgents);
  const setting = useSetting(say(msg`Upgrade Consul`));
  const unseen = useLive((live) => !live.watching && clusterPresence(live) !== 'absent');
  if (!valid || (!runs && !unseen)) return null;
  return (
    <div {...setting}>
      <LabelRow label={msg`Upgrade Consul`} />
      {runs ? (
        <ActionButton
          label={msg`Choose a target version`}
          size="xs"
          fullWidth
          onClick={chooseUpgrade}
          data-testid="choose-upgrade"
        />
      ) : (
        <Connect size="xs" fullWidth variant="default" />
      )}
    </div>
  );
}

/** Links to the Snapshots view. */
export function BackupsLink() {
  const say = useSay();
  const label = say(msg`Back up and restore snapshots`);
  return (
    <div {...useSetting(label, say(msg`Snapshots`))}>
      <LinkButton label={label} onClick={() => useUi.getState().show('backups')} data-testid="show-backups" />
    </div>
  );
}
