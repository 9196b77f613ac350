import { hasOnlySymptoms } from '../../../../shared/live/status.js';
import type { App } from '../../../cli/app.js';
import { doctorAdvice } from '../../../cli/doctor-advice.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { noteOldReleases } from '../../../cli/old-releases.js';
import { notePendingEdits } from '../../../cli/pending-edits.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { kitLines, readKit } from '../../../operations/secrets/cli/kit-status.js';
import { readStatus } from '../operations.js';
import { statusLines } from './print.js';
import { adviser } from './remedies.js';

export interface StatusOptions extends VaultOptions {
  readonly detailedExitcode?: boolean;
}

/** `raftyard status FILE`: exit code 1 if the cluster is unhealthy; with `--detailed-exitcode` 2 if there are warnings. */
export async function status(app: App, file: string, { detailedExitcode }: StatusOptions): Promise<number> {
  const topology = await loadTopology(file);
  const live = await readStatus(await app.cluster(), topology, app.signal);
  const kit = await readKit(app, topology);
  const advise = adviser(
    file,
    topology,
    live.problems,
    live.datacenters.flatMap((one) => one.maintenance),
    app.hosts,
  );
  const found: typeof live = {
    ...live,
    problems: live.problems.map(advise),
    warnings: live.warnings.map(advise),
    notes: live.notes.map(advise),
    ...(kit !== null && { kit }),
  };
  if (app.json) app.result<'status'>(found);
  else
    for (const line of [...statusLines(found, app.style, app.options.verbose), ...kitLines(kit, app.style)])
      app.out.line(line);
  if (!app.json && hasOnlySymptoms(found.problems))
    for (const line of ['', doctorAdvice(app, [file])]) app.out.line(line);
  notePendingEdits(app, topology);
  noteOldReleases(app);
  if (!found.healthy) return EXIT.failed;
  return detailedExitcode === true && found.warnings.length > 0 ? EXIT.changes : EXIT.good;
}
