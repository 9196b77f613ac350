/** `raftyard doctor` */

import { existsSync } from 'node:fs';
import { repairOf } from '../../../../shared/doctor/repairs/index.js';
import type { Repair } from '../../../../shared/doctor/repairs/types.js';
import type { DoctorResult } from '../../../../shared/doctor/result.js';
import type { Finding } from '../../../../shared/doctor/types.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { exactTimeText, msg, suggest } from '../../../../shared/text/index.js';
import { defined } from '../../../../shared/values/defined.js';
import type { App } from '../../../cli/app.js';
import { alreadyExists, writeNew } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { notePendingEdits } from '../../../cli/pending-edits.js';
import { type ClusterDiagnosis, diagnoseCluster } from '../diagnose.js';
import { doctorComputer } from './computer.js';
import type { Attempt, FixOptions } from './fix.js';
import { LISTENING_NOTICE } from './load-lines.js';
import { type PrintOptions, resultLines } from './print.js';
import { withProgress } from './progress.js';
import { repairLines } from './repair-lines.js';
import { periodOf } from './since.js';
import { type TargetOptions, targetOf } from './target.js';

export interface DoctorOptions extends TargetOptions, FixOptions {
  readonly report?: string;
  readonly force?: boolean;
  readonly from?: string;
  readonly verbose?: boolean;
  readonly load?: boolean;
  readonly since?: string;
}

interface Shown extends DoctorResult {
  readonly findings: readonly (Finding & { readonly repair?: Repair | undefined })[];
  /** With `--fix`: the repairs that ran before this diagnosis. */
  readonly repairs?: readonly Attempt[];
}

const withRepairs = ({ result, evidence }: ClusterDiagnosis): Shown => ({
  ...result,
  findings: result.findings.map((finding) => ({ ...finding, repair: repairOf(finding, evidence) })),
});

/** Prints a result, and returns its exit code. */
function show(app: App, result: Shown, options: PrintOptions): number {
  if (app.json) app.result<'doctor cluster'>(result);
  else {
    const linesOf = (finding: Shown['findings'][number]) => repairLines(finding.repair, app.style);
    for (const line of resultLines(result, app.style, { ...options, repairLines: linesOf }))
      app.out.line(line);
  }
  return result.health === 'healthy' ? EXIT.good : EXIT.failed;
}

async function fromReport(
  app: App,
  file: string,
  { since, verbose = false }: DoctorOptions,
): Promise<number> {
  const sinceMs = since === undefined ? undefined : periodOf(since).sinceMs;
  const result = await (await import('../report-file.js')).evaluateReport(file, sinceMs);
  app.notify(msg`This is the state recorded in ${file}. Nothing was contacted.`);
  const { history } = result;
  if (sinceMs !== undefined && history === undefined)
    app.notify(msg`The report has no episodes. Ask for one that was made with --since.`);
  else if (history && Date.parse(history.asOf) - Date.parse(history.since) < Math.floor(sinceMs ?? 0))
    app.notify(msg`The report reaches back only to ${exactTimeText(history.since, app.language)}.`);
  return show(app, result, { verbose });
}

async function ofCluster(app: App, file: string | undefined, options: DoctorOptions): Promise<number> {
  const { report, force = false, verbose = false } = options;
  if (report !== undefined && !force && existsSync(report)) throw alreadyExists(report);
  if (options.fix === true) app.requireConfirmable(options.yes, 'doctor --fix');
  else if ((options.gone ?? options.keep) !== undefined)
    throw new RaftyardError('usage', msg`--gone and --keep require --fix`);
  const history = periodOf(options.since);
  const target = await targetOf(app, file, options);
  const cluster = await app.cluster();
  const { load = false } = options;
  if (load) app.notify(LISTENING_NOTICE);
  const diagnosis = await withProgress(app, (onProgress) =>
    diagnoseCluster(cluster, target, { signal: app.signal, onProgress, load, history }),
  );
  if (report !== undefined) {
    const { reportText } = await import('../../../../shared/doctor/report.js');
    await writeNew(report, reportText(diagnosis.evidence, diagnosis.mutes), force, 0o600);
  }
  const fixed =
    options.fix === true && (await (await import('./fix.js')).fix(app, target, diagnosis, options));
  const result = fixed
    ? {
        ...defined({ history: diagnosis.result.history }),
        ...withRepairs(fixed.diagnosis),
        repairs: fixed.attempts,
      }
    : withRepairs(diagnosis);
  const code = show(app, result, { verbose });
  if (target.kind === 'document') notePendingEdits(app, target.topology);
  const offersMute = result.findings.some(({ severity, mutes }) => severity === 'fault' && mutes);
  if (offersMute && target.kind !== 'document' && !app.json)
    app.out.line(msg`Mutes need a document. To create one, import the cluster${suggest('import')}.`);
  if (report !== undefined)
    app.notify(msg`Wrote ${report}. It has names, addresses and log lines, so read it before you share it.`);
  return code;
}

/** Exit code 1 if the cluster has a fault or its health is unknown. Neither the directory nor the environment selects a cluster. */
export async function doctor(app: App, file: string | undefined, options: DoctorOptions): Promise<number> {
  const { address, host, hostsFrom, identity, token, report, from, since } = options;
  if (from !== undefined) {
    if (file !== undefined) throw new RaftyardError('usage', msg`--from cannot be combined with a document`);
    return await fromReport(app, from, options);
  }
  const isAboutCluster =
    (file ??
      address ??
      host ??
      hostsFrom ??
      identity ??
      token ??
      report ??
      since ??
      options.fix ??
      options.load) !== undefined;
  return await (isAboutCluster ? ofCluster(app, file, options) : doctorComputer(app));
}
