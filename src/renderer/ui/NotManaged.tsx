import { KeyRound } from 'lucide-react';
import { msg } from '../../shared/text/index.js';
import { createManagementToken } from '../commands/pages.js';
import { ActionButton } from './buttons.js';
import { NeedsAdoption } from './Unavailable.js';
import { MANAGE } from './views.js';

/** Takes the place of every page that only a managed cluster has. */
export function NotManaged() {
  return (
    <NeedsAdoption
      icon={<MANAGE.icon size={26} />}
      title={msg`Planned changes, application tokens and exports need an adopted cluster`}
    >
      <ActionButton
        label={msg`Management token…`}
        variant="subtle"
        leftSection={<KeyRound size={14} />}
        onClick={createManagementToken}
        data-testid="management-token"
      />
    </NeedsAdoption>
  );
}
