import { Button } from '@mantine/core';
import { KeyRound, SearchIcon } from 'lucide-react';
import { msg } from '../../../shared/text/index.js';
import { startKvTask } from '../../commands/pages.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../../ui/buttons.js';
import { EmptyState } from '../../ui/parts.js';
import type { Listing } from './reads.js';

/** What the page shows in place of an empty table. */
export function NoKeys({ listing: { search, inValues, complete } }: { readonly listing: Listing }) {
  const say = useSay();
  const limited = !complete;
  const hidden = msg`Only the keys that the token can read are listed.`;
  if (search !== '')
    return (
      <EmptyState
        icon={<SearchIcon size={26} />}
        title={say(msg`No matching keys`)}
        text={say(limited ? hidden : msg`No key in this folder matches the search.`)}
      >
        {!inValues && (
          <Button onClick={() => startKvTask('search-values')}>{say(msg`Search in values`)}</Button>
        )}
      </EmptyState>
    );
  return (
    <EmptyState
      icon={<KeyRound size={26} />}
      title={say(limited ? msg`No keys are visible` : msg`No keys here`)}
      text={say(limited ? hidden : msg`Create a key, or import a file from consul kv export.`)}
    >
      <Button onClick={() => startKvTask('new-key')}>{say(msg`Create a key…`)}</Button>
      <ActionButton label={msg`Import…`} onClick={() => startKvTask('import-keys')} />
    </EmptyState>
  );
}
