/** The step that writes a capability's file, such as a systemd unit. */

import type { DesiredFile } from '../../desired/types.js';
import { makeParent, shownWrite } from '../../shell/write-file.js';
import { msg } from '../../text/index.js';
import type { Lane } from '../builder.js';
import type { ReachableFacts } from '../facts.js';
import { digestAt } from './files.js';

export function addFileStep(
  lane: Lane,
  facts: ReachableFacts,
  { path, mode, content }: DesiredFile,
  needs: readonly string[] = [],
): void {
  lane.add(
    { kind: 'file', path, mode, content },
    {
      title: msg`Write ${path}`,
      before: digestAt(facts, path) === undefined ? msg`absent` : msg`an earlier version`,
      after: msg`${path}, mode ${mode.toString(8)}`,
      needsRoot: true,
      needs,
      commands: [makeParent(path), `${shownWrite(path, mode)}   # content: see the file`],
      undo: msg`destroy removes it`,
    },
  );
}
