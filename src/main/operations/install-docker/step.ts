/** The step that installs Docker Engine. It runs exactly the commands that its plan shows. */
import { RaftyardError } from '../../../shared/errors.js';
import type { DockerInstallAction } from '../../../shared/plan/operation-data/install-docker.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { runAsRoot } from '../../engine/apply/steps/files.js';
import { type Context, reasonOf, refreshLists, run, runOrThrow } from '../../engine/apply/steps/packages.js';
import { ENGINE_SCRIPT } from '../../engine/preflight/installer.js';

const NAME = 'Docker';

/** Adds Docker's repository. If it is not verified, its files are removed: they would make every later update of the host fail. */
async function addRepository(
  context: Context,
  { url, prepare, files, verify }: NonNullable<DockerInstallAction['repository']>,
  hint: Message,
): Promise<void> {
  const { connection, cutOff } = context;
  if (prepare !== undefined) await runOrThrow(context, NAME, prepare, hint);
  try {
    for (const { path, content } of files)
      await connection.writeFile(path, content, 0o644, { parents: true, signal: cutOff });
    const result = await run(context, NAME, verify);
    if (result.code !== 0)
      throw new RaftyardError(
        'command-failed',
        msg`${url} is unreachable or not signed with Docker’s key: ${reasonOf(result)}`,
        {
          host: connection.host.name,
          hint: msg`Nothing was installed from it. Set installDocker.mirror to an unmodified mirror of download.docker.com, or use the distribution’s package.`,
        },
      );
  } catch (error) {
    await runAsRoot(connection, ['rm', '-f', ...files.map(({ path }) => path)]).catch(() => undefined);
    throw error;
  }
}

/**
 * Installs and starts Docker Engine, unless the host has got an engine since it was inspected.
 * @throws RaftyardError command-failed, docker-not-running, cancelled
 */
export async function installDocker(action: DockerInstallAction, context: Context): Promise<StepResult> {
  const { connection, progress } = context;
  const engine = await connection.script(`${SEARCH_PATH}\n${ENGINE_SCRIPT}`, [], { root: true });
  if (engine.stdout.trim() !== '') return 'skipped';
  progress(undefined, msg`updating the package lists`);
  const hint = await refreshLists(context, NAME, action.refresh);
  if (action.repository !== undefined) await addRepository(context, action.repository, hint);
  progress(undefined, msg`downloading and installing the packages`);
  await runOrThrow(context, NAME, action.install, hint);
  await runOrThrow(context, NAME, action.start, msg`See \`journalctl -u docker\` on the host.`);
  await connection.docker();
  return 'done';
}
