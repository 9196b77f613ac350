/**
 * Previous versions of the files that an agent restart replaces: an old container that is restored starts with its old files. Kept in
 * memory only, since they include secrets; an interrupted apply does not roll back either.
 */

import { reloadDuePath, settingsPath } from '../../../../shared/desired/agent-config/settings.js';
import { traitsOf } from '../../../../shared/plan/step-kinds.js';
import type { Step, StepAction } from '../../../../shared/plan/types.js';
import type { FormerFile, StepContext } from '../context.js';
import { keyPathOf, writeTogether } from '../file-script.js';
import { inspectOrNull } from './containers.js';
import { runAsRoot } from './files.js';

/** Returns the path of the file that a step writes or removes; undefined for other steps. */
function pathOf(action: StepAction): string | undefined {
  if (action.kind === 'record') return action.statePath;
  return action.kind === 'file' || action.kind === 'secret-file' || action.kind === 'file-remove'
    ? action.path
    : undefined;
}

/** Returns the key of the services files that a node's agent has not reloaded yet. */
export const servicesKey = ({ step }: StepContext): string => `services of ${step.node ?? ''}`;

/** Records that the running agent needs a reload, so that the next plan reloads it if this run is interrupted. */
async function noteReloadDue({ connection, nodes, step, topology, cutOff }: StepContext): Promise<void> {
  const name = nodes.get(step.node ?? '')?.container;
  if (name === undefined) return;
  const state = (await inspectOrNull(await connection.docker(), name))?.State;
  if (state?.Running === true)
    await connection.writeFile(reloadDuePath(topology.workdir), state.StartedAt, 0o644, {
      parents: true,
      signal: cutOff,
    });
}

/** Returns whether a step changes a file of an agent's restart, or a file that the agent is to reload. */
export function needsBackup({ action, node, turn }: Step, { topology, run }: StepContext): boolean {
  const path = pathOf(action);
  if (path === undefined || node === undefined) return false;
  if (turn !== undefined) return true;
  return (
    (path.endsWith('/services.json') || path === settingsPath(topology.workdir)) && run.kind !== 'destroy'
  );
}

/** Saves a file before a step overwrites or removes it, if it {@link needsBackup}. */
export async function backUpFile(context: StepContext): Promise<void> {
  const { step, apply, connection } = context;
  // An agent that starts reads the new services file.
  if (traitsOf(step).changes === 'container') apply.former.delete(servicesKey(context));
  const path = pathOf(step.action);
  if (path === undefined || step.node === undefined || !needsBackup(step, context)) return;
  if (step.turn === undefined) await noteReloadDue(context);
  const key = step.turn === undefined ? servicesKey(context) : step.node;
  const files = apply.former.get(key) ?? new Map<string, FormerFile>();
  apply.former.set(key, files);
  if (files.has(path)) return;
  const content = await connection.readFile(path);
  if (content === null) {
    files.set(path, null);
    return;
  }
  const { stdout } = await connection.exec(['stat', '-c', '%a', path], { root: true });
  files.set(path, { content, mode: Number.parseInt(stdout, 8) });
}

/** Discards the saved files once the agent runs with the new ones. */
export const discardBackups = ({ step, apply }: StepContext): boolean => apply.former.delete(step.node ?? '');

/**
 * Restores the saved files, including the state file.
 * @throws RaftyardError for the first file that cannot be restored
 */
export async function restoreBackups(context: StepContext, key = context.step.node ?? ''): Promise<void> {
  const { apply, connection } = context;
  const files = apply.former.get(key);
  for (const [path, was] of files ?? []) {
    const keyPath = keyPathOf(path) ?? '';
    const formerKey = files?.get(keyPath);
    if (was === null) await runAsRoot(connection, ['rm', '-f', path]);
    else if (formerKey)
      await writeTogether(context, [
        { path, ...was },
        { path: keyPath, ...formerKey },
      ]);
    else await connection.writeFile(path, was.content, was.mode, { signal: context.cutOff });
  }
  apply.former.delete(key);
}
