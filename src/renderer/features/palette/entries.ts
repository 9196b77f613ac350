/** Everything that the palette can find, besides keys. */
import { appEntries, clusterActions, pageEntries } from './actions.js';
import { itemActions } from './item-actions.js';
import {
  ownSettingEntries,
  redeployEntries,
  serviceEntries,
  settingEntries,
  topologyEntries,
} from './items.js';
import { pullEntries } from './pull.js';
import type { Entry } from './search.js';

/** Returns the entries that do not depend on the query. @param open whether a document is open */
export const fixedEntries = (open: boolean): readonly Entry[] =>
  open
    ? [
        ...clusterActions(),
        ...redeployEntries(),
        ...appEntries(),
        ...pullEntries(),
        ...pageEntries(),
        ...topologyEntries(),
        ...serviceEntries(),
        ...settingEntries(),
      ]
    : [...appEntries(), ...pullEntries()];

/** Returns the entries for the items that a query may mean. */
export const entriesFor = (query: string): readonly Entry[] => [
  ...itemActions(query),
  ...ownSettingEntries(query),
];
