/** The actions of the key/value page. Those that need keys apply to the page's selection, open key or folder. */
import { type Message, msg } from '../../../shared/text/index.js';
import { startKvTask } from '../../commands/pages.js';
import { toggleValues, useValuesHidden } from '../../stores/hidden-values.js';
import type { KvTask } from '../../stores/pages.js';
import { action } from './action.js';
import type { Entry } from './search.js';

const ACTIONS: readonly (readonly [task: KvTask, title: Message, synonyms: Message])[] = [
  ['new-key', msg`New key…`, msg`KV-store key/value put create{#synonyms}`],
  ['import-keys', msg`Import key/value pairs…`, msg`KV-store keys JSON file{#synonyms}`],
  ['export-keys', msg`Export key/value pairs…`, msg`KV-store keys JSON file{#synonyms}`],
  ['search-values', msg`Search in values`, msg`KV-store keys find grep text{#synonyms}`],
  ['copy-keys', msg`Copy keys or a folder…`, msg`KV-store prefix tree{#synonyms}`],
  ['move-keys', msg`Move or rename keys…`, msg`KV-store prefix tree{#synonyms}`],
  ['delete-keys', msg`Delete keys or a folder…`, msg`KV-store prefix tree{#synonyms}`],
  [
    'key-history',
    msg`History of keys`,
    msg`KV-store earlier values versions undo revert your edits{#synonyms}`,
  ],
  ['compare-snapshot', msg`Compare keys with a snapshot…`, msg`KV-store diff restore folder{#synonyms}`],
  [
    'compare-cluster',
    msg`Compare keys with another cluster…`,
    msg`KV-store diff sync copy folder{#synonyms}`,
  ],
];

export const kvActions = (unavailable: Message | undefined): readonly Entry[] => [
  ...ACTIONS.map(([task, title, synonyms]) =>
    action(title, () => startKvTask(task), synonyms, { unavailable }),
  ),
  action(
    useValuesHidden.getState() ? msg`Show values` : msg`Hide values`,
    toggleValues,
    msg`KV-store keys screen sharing mask{#synonyms}`,
  ),
];
