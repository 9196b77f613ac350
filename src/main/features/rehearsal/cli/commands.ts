/** Commands that run on a twin cluster: `raftyard snapshot drill FILE`, `raftyard rehearse FILE`. */

import { RaftyardError } from '../../../../shared/errors.js';
import { visibleIn } from '../../../../shared/reading.js';
import { rehearsalLines, verdictOf } from '../../../../shared/run/rehearsal.js';
import { type DrillReport, drillVerdict, unlistedText } from '../../../../shared/snapshots/index.js';
import { ownSnapshots } from '../../../../shared/snapshots/label.js';
import { msg } from '../../../../shared/text/index.js';
import { defined } from '../../../../shared/values/defined.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { showPlan } from '../../../cli/execute.js';
import { EXIT } from '../../../cli/exit.js';
import { noteOf } from '../../../cli/print/progress.js';
import { table } from '../../../cli/print/style.js';
import type { VaultOptions } from '../../../cli/vault.js';
import * as snapshots from '../../../operations/snapshot/operations.js';
import { readSnapshots } from '../../../store/snapshots/index.js';
import { removeLeftovers } from '../../../twin/leftovers.js';
import { agreeToHosts } from '../../range/cli/commands.js';
import { drill } from '../drill.js';
import { rehearse } from '../rehearse.js';

export interface DrillOptions extends VaultOptions {
  /** Path or name of a snapshot. */
  readonly snapshot?: string;
  readonly consul?: readonly string[];
  readonly consulImage?: readonly string[];
  readonly yes?: boolean;
}

/** Returns a command's options for its practice hosts. */
export const twinOptions = (app: App, { consul, consulImage }: DrillOptions) => ({
  ...defined({ consul, consulImages: consulImage }),
  signal: app.signal,
  onProgress: noteOf(app),
});

function show(app: App, report: DrillReport): void {
  const { out, style } = app;
  out.line(msg`Restored with Consul ${report.consul} on practice hosts (servers: ${report.servers}).`);
  for (const row of table(
    report.returned.map(({ what, archived, restored, good }) => [
      `  ${style.say(what)}`,
      style(good ? 'green' : 'red', msg`${restored} of ${archived}`),
    ]),
  ))
    out.line(row);
  out.line(msg`Services: ${report.services}`);
  for (const what of report.notDrilled) app.note(msg`not covered by the drill: ${what}`);
  out.line(drillVerdict(report));
}

/** Restores a snapshot on practice hosts that are removed afterwards; exit code 1 if not all data was restored. */
export async function drillSnapshot(app: App, file: string, options: DrillOptions): Promise<number> {
  app.requireConfirmable(options.yes, 'snapshot drill');
  const cluster = await loadTopology(file);
  const local = await readSnapshots(cluster.id);
  if (options.snapshot === undefined && local.state !== 'complete') app.note(unlistedText(local.gap));
  const wanted = options.snapshot ?? ownSnapshots(visibleIn(local) ?? [])[0]?.path;
  if (wanted === undefined)
    throw new RaftyardError('usage', msg`this computer has no snapshot of ${cluster.name}`, {
      hint: msg`Save one first: raftyard snapshot save ${file}`,
    });
  app.notify(msg`Restoring ${wanted} on practice hosts. The hosts and their data are removed afterwards.`);
  if (options.yes !== true) await agreeToHosts(app);
  const operations = await app.cluster();
  const original = await snapshots.placeOf(wanted, cluster);
  const report = await snapshots.open(operations, wanted, cluster, app.signal, (archive) =>
    drill(
      {
        cluster,
        archive,
        original,
        ...twinOptions(app, options),
      },
      app.services,
    ),
  );
  app.err.setLive([]);
  if (app.json) app.event({ type: 'drill', ...report });
  else show(app, report);
  return report.good ? EXIT.good : EXIT.failed;
}

/** Creates a plan and runs it on practice hosts that are removed afterwards; exit code 1 if the rehearsal failed. */
export async function rehearsePlan(
  app: App,
  file: string,
  options: Omit<DrillOptions, 'snapshot'>,
): Promise<number> {
  app.requireConfirmable(options.yes, 'rehearse');
  const cluster = await app.cluster();
  const planned = await cluster.plan(
    await loadTopology(file),
    { kind: 'apply', options: {} },
    { signal: app.signal },
  );
  showPlan(app, planned, { verbose: app.options.verbose === true });
  if (planned.applicable && planned.changes === 0) {
    if (app.json) app.event({ type: 'rehearsal', report: null });
    return EXIT.good;
  }
  if (planned.applicable && options.yes !== true) await agreeToHosts(app);
  const report = await rehearse({ planned, cluster, ...twinOptions(app, options) }, app.services);
  app.err.setLive([]);
  if (app.json) app.event({ type: 'rehearsal', report });
  else
    for (const line of [
      app.style(report.good ? 'green' : 'red', verdictOf(report)),
      ...rehearsalLines(report),
      ...report.limits.map((what) => msg`not rehearsed: ${what}`),
    ])
      app.out.line(line);
  return report.good ? EXIT.good : EXIT.failed;
}

/** `raftyard range tidy` */
export async function tidy(app: App): Promise<number> {
  const removed = await removeLeftovers((await app.services.range()).rangeDown);
  if (app.json) app.result<'range tidy'>({ removed });
  else if (removed.length === 0) app.out.line(msg`No practice hosts were left behind.`);
  else for (const name of removed) app.out.line(msg`Removed the practice range ${name}.`);
  return EXIT.good;
}
