/** Saves and opens plan files for the window. */

import { RaftyardError } from '../../../../shared/errors.js';
import type { OpenedPlan } from '../../../../shared/ipc/index.js';
import { documentDigestOf } from '../../../../shared/plan/identity.js';
import { isStillValid } from '../../../../shared/plan/index.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { msg } from '../../../../shared/text/index.js';
import { FILE_KINDS } from '../../../../shared/user-files.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import { fileName } from '../../../features/export/ipc/index.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import { readText } from '../../../store/input-file.js';
import type { PlannedChange } from '../../cluster.js';
import { outdatedError, parseSavedPlan, type SavedPlan, writeSavedPlan } from '../saved-plan.js';

/** Returns whether a plan only applies the document: a file has no place for the options of other changes. */
export const isSavable = ({ change }: Pick<PlannedChange, 'change'>): boolean =>
  change.kind === 'apply' && change.options.rotation === undefined && change.options.minQuorum !== true;

/** The plan that the user opened last. All tabs share it, because it may belong to the cluster of another one. */
export interface LastOpenedPlan {
  plan?: SavedPlan['plan'];
}

/** The plan files of one tab. */
export class PlanFiles {
  constructor(
    private readonly dialogs: Pick<Dialogs, 'openPlan' | 'openArchive' | 'saveAs'>,
    private readonly opened: LastOpenedPlan,
  ) {}

  /**
   * Asks for a file and saves a plan to it; null if dismissed.
   * @param file path of the document
   * @throws RaftyardError usage, io
   */
  async save(
    planned: PlannedChange,
    file: string,
    document: string,
  ): Promise<{ readonly path: string } | null> {
    const { change, plan } = planned;
    if (
      change.kind !== 'apply' ||
      !isSavable(planned) ||
      documentDigestOf(topologyOf(document)) !== plan.documentDigest
    )
      throw new RaftyardError('usage', msg`only a plan that applies the current document can be saved`);
    const path = await this.dialogs.saveAs(`${fileName(plan.clusterName)}-plan.json`, 'json');
    if (path === null) return null;
    await writeSavedPlan(path, { file, document, options: change.options, plan });
    return { path };
  }

  /** Asks for a saved plan and reads it; null if dismissed. @throws RaftyardError usage, io, invalid-topology */
  async open(): Promise<OpenedPlan | null> {
    const path = await this.dialogs.openPlan();
    if (path === null) return null;
    const saved = parseSavedPlan(path, await readText(path, FILE_KINDS.savedPlan));
    if (saved === null) throw new RaftyardError('usage', msg`${path} is not a saved plan`);
    const clusterId = topologyOf(saved.document).id;
    const { archive, adopt, keepData, snapshot, limit } = saved.options;
    const imageArchive =
      archive === true
        ? await this.dialogs.openArchive(msg`Select the image archive that the plan was created with`)
        : undefined;
    if (imageArchive === null) return null;
    this.opened.plan = saved.plan;
    return {
      id: saved.plan.id,
      path,
      clusterId,
      document: { path: saved.file, text: saved.document },
      options: { adopt, keepData, snapshot, limit, imageArchive },
    };
  }

  /** Rejects a new plan that goes beyond the opened one with this ID. @throws RaftyardError plan-outdated */
  refuseOutdated(id: string, current: Plan): void {
    const saved = this.opened.plan;
    if (saved?.id !== id)
      throw new RaftyardError('plan-outdated', msg`this plan is no longer available`, {
        hint: msg`Plan again, review the plan, and apply it.`,
      });
    if (!isStillValid(saved, current)) throw outdatedError(saved, current);
  }
}
