import type { Finding } from '../../../shared/doctor/types.js';
import { msg } from '../../../shared/text/index.js';
import { isExact } from '../../../shared/values/mutes.js';
import { addMutes, removeMutes } from '../../commands/mute.js';
import { attempt } from '../../commands/notify.js';
import { useDocument } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';

/** Adds the exact entries that a finding offers to the document, or removes those that it reports. */
export function MuteButton({ finding }: { readonly finding: Pick<Finding, 'mutes' | 'prune'> }) {
  const editable = useDocument(({ model }) => model.topology !== undefined);
  const { mutes = [], prune } = finding;
  const offered = mutes.filter(isExact);
  if (prune === undefined && offered.length === 0) return null;
  return (
    <ActionButton
      label={prune ? msg`Remove the mute` : msg`Mute`}
      size="compact-sm"
      disabled={!editable}
      onClick={() => attempt(() => (prune ? removeMutes(prune) : addMutes(offered)))}
      data-testid={prune ? 'doctor-unmute' : 'doctor-mute-exactly'}
    />
  );
}
