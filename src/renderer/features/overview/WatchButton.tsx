import { Bell, BellOff } from 'lucide-react';
import { msg } from '../../../shared/text/index.js';
import { setWatched } from '../../commands/background-watch.js';
import { notifyError } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useKnownClusters } from '../../lib/known-clusters.js';
import { useDocument } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';

/** Turns the notifications of the open cluster on or off. A document without a file cannot be watched. */
export function WatchButton() {
  const say = useSay();
  const path = useDocument((state) => state.path);
  const cluster = useKnownClusters().find((known) => known.path === path);
  if (cluster === undefined) return null;
  const isOn = cluster.watch !== 'off';
  const Icon = isOn ? Bell : BellOff;
  return (
    <ActionButton
      label={isOn ? msg`Watching{#button}` : msg`Watch`}
      variant={isOn ? 'subtle' : 'default'}
      leftSection={<Icon size={16} aria-hidden />}
      title={say(
        isOn ? msg`Turn notifications off` : msg`Notifications are off. Turn them on to hear of failures.`,
      )}
      onClick={() => void setWatched(cluster, !isOn).catch(notifyError)}
      data-testid="watch"
    />
  );
}
