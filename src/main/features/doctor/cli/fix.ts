/** `raftyard doctor --fix`: runs the repairs that Raftyard can run, the most fundamental first. */

import { repairOf } from '../../../../shared/doctor/repairs/index.js';
import { isSameFinding } from '../../../../shared/doctor/repairs/outcome.js';
import type { Repair, RepairOutcome } from '../../../../shared/doctor/repairs/types.js';
import type { Finding } from '../../../../shared/doctor/types.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { nodeMeant, type Topology } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { type ExecuteOptions, previewChange, runChange } from '../../../cli/execute.js';
import { declined } from '../../../cli/exit.js';
import {
  afterRepairs,
  type PreparedRepair,
  prepareRepair,
  type Repaired,
  runRepair,
  verifyRepair,
} from '../../../operations/doctor-fix/index.js';
import { diagnoseAgain } from '../../../operations/doctor-fix/verify.js';
import type { ClusterDiagnosis } from '../diagnose.js';
import type { DoctorTarget } from '../examine.js';
import { fixOptions, stepLines } from './repair-lines.js';

export interface FixOptions extends ExecuteOptions {
  readonly fix?: boolean;
  /** What is permanently gone: servers, members, instances or sessions. */
  readonly gone?: readonly string[];
  /** A server of the side of a split cluster that keeps its data. */
  readonly keep?: string;
}

/** A repair that ran. */
export interface Attempt extends Omit<RepairOutcome, 'diagnosis'> {
  readonly code: Finding['code'];
  readonly title: Message;
}

/** A cluster that keeps changing could otherwise keep the command running. */
const MAX_REPAIRS = 20;

const VERIFYING = msg`Diagnosing again, for up to a minute…`;

/** Returns the repair's targets if the user names them all. `--yes` names none. */
async function confirmGone(
  app: App,
  topology: Topology,
  { title, gone }: Repair,
  options: FixOptions,
): Promise<readonly string[] | undefined> {
  const unnamed = gone.filter((name) => options.gone?.includes(name) !== true);
  if (unnamed.length > 0 && (options.yes === true || !app.io.interactive)) {
    app.err.line(
      msg`Skipped: ${title}. Unreachable does not mean dead; if it is permanently gone, use ${fixOptions(gone)}`,
    );
    return undefined;
  }
  for (const name of unnamed) {
    const typed = (await app.askText(msg`If ${name} is permanently lost, type its name:`))?.trim();
    if (typed !== name && nodeMeant(topology, typed) !== name) return undefined;
  }
  return gone;
}

/** Returns undefined if its plan would change nothing. A blocked plan is a failed repair, after which the diagnosis is still printed. */
async function carryOut(
  app: App,
  prepared: PreparedRepair,
  options: FixOptions,
  onRan: () => void,
): Promise<Repaired | undefined> {
  const { change, examination } = prepared;
  const [cluster, { signal }] = [await app.cluster(), app];
  const question = msg`Run this repair?`;
  const onVerify = (): void => {
    onRan();
    app.notify(VERIFYING);
  };
  if (change === undefined) {
    if (options.yes !== true && !(await app.confirm(question))) throw declined();
    return await runRepair(cluster, prepared, {
      signal,
      breakLock: options.breakLock,
      onVerify,
    });
  }
  const applied = await runChange(app, examination.topology, options, {
    change,
    question,
    withoutEvents: true,
    hasNothingToDo: ({ changes, applicable }) => applicable && changes === 0,
  }).catch((error: unknown) => {
    if (!(error instanceof RaftyardError) || error.code !== 'blocked') throw error;
    app.err.line(app.untold(error.text));
    return undefined;
  });
  if (applied === null) return undefined;
  if (applied?.summary.result === 'cancelled')
    throw applied.summary.changed === 0
      ? declined()
      : new RaftyardError('cancelled', msg`This repair did not finish: ${prepared.repair.title}`);
  if (app.json) for (const { error } of applied?.summary.failed ?? []) app.err.line(error.message);
  if (applied?.summary.result !== 'done')
    return { ...(await diagnoseAgain(cluster, prepared, signal)), result: 'failed' };
  onVerify();
  return await verifyRepair(cluster, prepared, signal);
}

/** @throws RaftyardError usage if no side has that server, or its commands would be a guess */
function choiceOf({ choices = [] }: Repair, keep: string) {
  const choice = choices.find((one) => one.keep.includes(keep));
  if (choice !== undefined) return choice;
  throw new RaftyardError('usage', msg`there are no commands that keep the side of ${keep}`);
}

/** Raftyard gives up no side itself: it prints the commands for the one that the user chooses. */
async function showSides(
  app: App,
  topology: Topology,
  repair: Repair,
  snapshots: readonly string[],
  options: FixOptions,
): Promise<void> {
  const { operation, choices = [] } = repair;
  if (operation?.kind !== 'snapshot-sides') return;
  for (const [index, node] of operation.nodes.entries())
    app.notify(msg`Saved the side of ${node}: ${snapshots[index] ?? ''}`);
  if (choices.length === 0) return;
  const names = choices.flatMap(({ keep }) => keep.slice(0, 1));
  const asks = options.yes !== true && app.io.interactive;
  const keep =
    options.keep ?? (asks ? (await app.askText(msg`Which side keeps its data (${names})?`))?.trim() : '');
  if (!keep) return app.notify(msg`For the commands that keep one side, add --keep with one of ${names}.`);
  for (const line of stepLines(choiceOf(repair, nodeMeant(topology, keep)).steps, app.style))
    (app.json ? app.err : app.out).line(line);
}

const verdictOf = ({ result, title }: Attempt): Message =>
  ({
    repaired: msg`Repaired: ${title}`,
    remains: msg`The problem remains after this repair: ${title}`,
    failed: msg`This repair did not finish: ${title}`,
  })[result];

const withNodesMeant = (topology: Topology, options: FixOptions): FixOptions => ({
  ...options,
  ...(options.gone && { gone: options.gone.map((name) => nodeMeant(topology, name)) }),
  ...(options.keep && { keep: nodeMeant(topology, options.keep) }),
});

/** Returns the last diagnosis. Stops after a repair that did not work. @throws the errors of the repairs; RaftyardError cancelled */
export async function fix(
  app: App,
  target: DoctorTarget,
  first: ClusterDiagnosis,
  given: FixOptions,
): Promise<{ readonly diagnosis: ClusterDiagnosis; readonly attempts: readonly Attempt[] }> {
  const { topology } = first;
  const options = withNodesMeant(topology, given);
  let diagnosis = first;
  const attempts: Attempt[] = [];
  const ran: Message[] = [];
  const seen: Finding[] = [];
  const unused = new Set(options.gone);
  while (attempts.length < MAX_REPAIRS) {
    const { evidence, result } = diagnosis;
    const finding = result.findings.find((one) => !seen.some((old) => isSameFinding(old, one)));
    if (finding === undefined) break;
    seen.push(finding);
    const repair = repairOf(finding, evidence);
    if (repair?.operation === undefined) continue;
    const { title, notes, choices } = repair;
    for (const name of repair.gone) unused.delete(name);
    if (choices?.length && options.keep !== undefined) choiceOf(repair, options.keep);
    const check = finding.unconfirmed ? [finding.next] : [];
    for (const line of [finding.message, ...check, msg`Repair: ${title}`, ...notes]) app.err.line(line);
    if (app.dryRun) {
      // A plan changes nothing, so its targets need no confirmation.
      const { change, examination } = prepareRepair({
        target,
        examination: diagnosis,
        finding,
        gone: repair.gone,
      });
      if (change !== undefined && !app.json) await previewChange(app, examination.topology, options, change);
      continue;
    }
    const gone = await confirmGone(app, topology, repair, options);
    if (gone === undefined) continue;
    const outcome = await carryOut(
      app,
      prepareRepair({ target, examination: diagnosis, finding, gone }),
      options,
      () => ran.push(title),
    ).catch((error: unknown) => {
      throw afterRepairs(ran, error);
    });
    if (outcome === undefined) {
      app.notify(msg`The hosts already match the document, so an apply cannot repair this.`);
      continue;
    }
    const attempt = { code: finding.code, title, result: outcome.result, snapshots: outcome.snapshots };
    attempts.push(attempt);
    diagnosis = outcome.examination;
    if (choices === undefined) app.notify(verdictOf(attempt));
    else await showSides(app, topology, repair, outcome.snapshots, options);
    if (outcome.result !== 'repaired') break;
  }
  if (unused.size > 0)
    app.note(msg`--gone ${[...unused]} had no effect: no repair that Raftyard can run removes that name.`);
  const isRepairable = seen.some((one) => repairOf(one, diagnosis.evidence)?.operation !== undefined);
  if (attempts.length === 0) {
    if (isRepairable) app.notifyUnchanged();
    else app.notify(msg`Nothing was changed: no finding has a repair that Raftyard can run.`);
  }
  return { diagnosis, attempts };
}
