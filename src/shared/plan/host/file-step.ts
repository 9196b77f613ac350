/** The steps that write and remove a capability's file, such as a systemd unit. */

import type { DesiredFile } from '../../desired/types.js';
import { commandLine } from '../../shell/quote.js';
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

/** Adds the step that removes a file of Raftyard's, or an empty directory. A file with another digest stays. */
export function addFileRemoval(
  lane: Lane,
  { path, sha256, directory = false }: { path: string; sha256: string | undefined; directory?: boolean },
  needs: readonly string[] = [],
): void {
  lane.add(
    { kind: 'file-remove', path, directory, ...(sha256 === undefined ? {} : { sha256 }) },
    {
      title: msg`Remove ${path}`,
      before: directory ? msg`a directory managed by Raftyard` : msg`a file managed by Raftyard`,
      after: directory ? msg`deleted if it is empty` : msg`absent`,
      needsRoot: true,
      needs,
      commands: [commandLine(directory ? ['rmdir', path] : ['rm', '-f', path])],
    },
  );
}
