import type { ContainerService } from '../../../shared/capabilities/registrar/live/containers.js';
import { REACH_TEXT } from '../../../shared/probes/reach.js';
import { msg } from '../../../shared/text/index.js';
import { KEEP_PRIVATE, keepPrivate } from '../../commands/private-ports.js';
import { useSay } from '../../i18n/index.js';
import { can } from '../../stores/connection.js';
import { useApplyWaits } from '../../stores/problems.js';
import { ActionButton } from '../../ui/buttons.js';
import styles from './containers.module.css';

/** Says who can reach a service, and offers to make its ports private. */
export function ServiceReach({ service }: { readonly service: ContainerService }) {
  const say = useSay();
  const applyWaits = useApplyWaits();
  const { name, reach, openPorts = [] } = service;
  if (reach === undefined) return null;
  return (
    <div className={styles.reach} data-testid={`reach-${name}`} data-reach={reach}>
      <span className={reach === 'internet' ? 'warn' : 'muted'}>{say(REACH_TEXT[reach])}</span>
      {openPorts.length > 0 && reach !== 'host' && can('apply') && !applyWaits && (
        <ActionButton
          label={KEEP_PRIVATE}
          size="compact-xs"
          aria-label={say(msg`Keep private: ${name}`)}
          onClick={() => keepPrivate(openPorts.map(String))}
          data-testid="keep-private"
        />
      )}
    </div>
  );
}
