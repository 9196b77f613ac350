/** Removal of env files from a host. */
import type { Lane } from '../../../plan/builder.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { commandLine } from '../../../shell/quote.js';
import { msg } from '../../../text/index.js';
import { envDirectory, envPath } from '../desired/env.js';

/**
 * Adds the steps that remove the cluster's env files, and their directory with the last one. Files of others stay.
 * @param kept applications whose files stay
 */
export function addEnvRemoval(
  lane: Lane,
  { applications }: ReachableFacts,
  kept: readonly string[] = [],
): void {
  const { workdir } = lane.node;
  const { files = [], changeable } = applications ?? {};
  const unwanted = files.filter(({ application, ours }) => ours && !kept.includes(application));
  if (unwanted.length === 0 || changeable !== undefined) return;
  for (const { application, sha256 } of unwanted) {
    const path = envPath(workdir, application);
    lane.add(
      { kind: 'file-remove', path, sha256, directory: false },
      {
        title: msg`Remove ${path}`,
        before: msg`a file managed by Raftyard`,
        after: msg`absent`,
        needsRoot: true,
        commands: [commandLine(['rm', '-f', path])],
      },
    );
  }
  if (kept.length > 0 || unwanted.length < files.length) return;
  const path = envDirectory(workdir);
  lane.add(
    { kind: 'file-remove', path, directory: true },
    {
      title: msg`Remove ${path}`,
      before: msg`a directory managed by Raftyard`,
      after: msg`deleted if it is empty`,
      needsRoot: true,
      commands: [commandLine(['rmdir', path])],
    },
  );
}
