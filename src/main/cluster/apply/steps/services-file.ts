/** Restores a services file that the agent rejects on reload: with that file, the agent would not start after the next reboot. */
import { RaftyardError } from '../../../../shared/errors.js';
import { statePath } from '../../../../shared/plan/host/steps.js';
import { msg } from '../../../../shared/text/index.js';
import { Absent } from '../../../consul/refusals.js';
import { sha256 } from '../../sha256.js';
import { readState, writeState } from '../../state-file.js';
import type { StepContext } from '../context.js';
import { putBack, servicesKey } from './former-files.js';

/** Reloads an agent; if that fails, restores the services files that this run replaced. @throws RaftyardError of the reload */
export async function reloadOrRestore(context: StepContext, reload: () => Promise<void>): Promise<void> {
  const { apply, connection, topology, run, cutOff } = context;
  const key = servicesKey(context);
  try {
    await reload();
    apply.former.delete(key);
  } catch (error) {
    const files = apply.former.get(key);
    // A refused token or a lost connection says nothing about the file.
    const rejected =
      error instanceof RaftyardError && error.code === 'consul-api' && !(error instanceof Absent);
    if (files === undefined || !rejected) throw error;
    await putBack(context, key);
    // Otherwise the next plan would take the restored file for a manual edit.
    const record = statePath(topology.workdir);
    const state = await readState(connection, record);
    if (state !== undefined) {
      const recorded = state.files.map((file) => {
        const was = files.get(file.path);
        return was == null ? file : { ...file, sha256: sha256(was.content) };
      });
      await writeState(connection, record, { ...state, files: recorded }, run, cutOff);
    }
    // A reload that fails midway may have unloaded the previous services.
    await reload().catch(() => undefined);
    throw new RaftyardError(error.code, msg`${error.text}; the previous services were restored`, {
      host: connection.host.name,
      hint: msg`Correct the services in the document, and apply again.`,
      cause: error,
    });
  }
}
