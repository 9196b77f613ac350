/** What the timer's program and Raftyard's own scripts know about a folder of daily snapshots. */

import { functionsText } from '../shell/program.js';
import ARCHIVES from './archives.sh?raw';
import { BESIDE_SNAPSHOTS, FOLDER_MARKS } from './snapshot-folder.js';

export { ARCHIVES };

export const ARCHIVE_VALUES = {
  owner_file: FOLDER_MARKS.owner,
  record_file: BESIDE_SNAPSHOTS.record,
  kit_file: BESIDE_SNAPSHOTS.kit,
};

/** The functions of archives.sh, with their values. */
export const ARCHIVE_FUNCTIONS = functionsText(ARCHIVE_VALUES, ARCHIVES);
