/** `raftyard upgrade FILE --to VERSION` */

import { runUpgrade, type UpgradeUi } from '../../../../shared/run/upgrade.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology, parseTopology } from '../../../cli/documents.js';
import { type ExecuteOptions, RESULT_CODES, runChange } from '../../../cli/execute.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { noteOldReleases } from '../../../cli/old-releases.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { withImage } from '../../../engine/state/topology-of.js';
import { readText } from '../../../store/input-file.js';
import { writeTopologyFile } from '../../../store/topology-file.js';
import { findUpgradePath, listUpgradeTasks, verifyUpgrade } from '../operations.js';
import { upgradePathLines } from './print.js';

export interface UpgradeOptions extends ExecuteOptions, VaultOptions {
  readonly to: string;
  /** false: save no snapshot before each version. */
  readonly snapshot: boolean;
  readonly exposeApi?: boolean;
}

const terminalUi = (app: App, file: string, options: UpgradeOptions): UpgradeUi => ({
  readDocument: () => readText(file),
  editDocument: async (edit) => await writeTopologyFile(file, edit(await readText(file))),
  change: async ({ kind, version, image, text, edited, beforeApply }) => {
    const topology = withImage(parseTopology(file, text), image);
    if (edited) app.note(msg`${file} was edited during the upgrade. The next plan includes these edits.`);
    const applied = await (kind === 'images'
      ? // The user confirmed the images together with the upgrade path.
        runChange(
          app,
          topology,
          { ...options, yes: true },
          {
            change: { kind: 'copy-images', options: {} },
            question: msg`Fetch the images?`,
            hasNothingToDo: ({ changes, applicable }) => applicable && changes === 0,
          },
        )
      : runChange(app, topology, options, {
          change: { kind, options: { snapshot: options.snapshot } },
          question: msg`Upgrade to Consul ${version}?`,
          exposeApi: options.exposeApi === true,
          begins: beforeApply,
        }));
    return applied ?? 'unchanged';
  },
  verify: async (version) => {
    const topology = await loadTopology(file);
    await verifyUpgrade(await app.cluster(), topology, version, app.signal);
    app.notify(msg`${topology.name} now runs Consul ${version}, and ${file} is up to date.`);
  },
});

/** Shows the upgrade path, asks for confirmation, and runs the upgrade. */
export async function upgrade(app: App, file: string, options: UpgradeOptions): Promise<number> {
  const only = app.dryRun;
  app.requireConfirmable(options.yes, 'upgrade');
  const topology = await loadTopology(file);
  const cluster = await app.cluster();
  const { signal } = app;
  const path = await findUpgradePath(cluster, topology, options.to, signal, (upgradePath) => {
    if (app.json && only) app.result<'upgrade'>(upgradePath);
    else if (app.json) app.event({ type: 'upgrade', way: upgradePath });
    else for (const line of upgradePathLines(upgradePath, topology.name, app.style)) app.out.line(line);
  });
  noteOldReleases(app);
  if (only || path.stops.length === 0) return EXIT.good;
  const tasks = await listUpgradeTasks(cluster, topology, path, {
    imageArchive: options.imageArchive,
    signal,
  });
  if (
    options.yes !== true &&
    !(await app.confirm(msg`Fetch these images on all hosts and start the upgrade?`))
  )
    throw declined();
  const stopped = await runUpgrade(path, tasks, terminalUi(app, file, options));
  if (stopped === null) return EXIT.good;
  if (stopped.task.kind === 'apply')
    app.note(msg`the upgrade stopped at Consul ${stopped.task.version}. Run the same command to continue.`);
  return RESULT_CODES[stopped.result];
}
