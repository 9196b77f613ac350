/** Evaluates a saved report. Contacts nothing. */
import { evaluate } from '../../../shared/doctor/index.js';
import { damagedReport, parseReport } from '../../../shared/doctor/report.js';
import type { DoctorResult } from '../../../shared/doctor/result.js';
import { msg } from '../../../shared/text/index.js';
import { FILE_KINDS, refuseCostlyJson } from '../../../shared/user-files.js';
import { readText } from '../../store/input-file.js';

/**
 * @param sinceMs lists the episodes of this period, as far as the report reaches
 * @throws RaftyardError io, usage
 */
export async function evaluateReport(file: string, sinceMs?: number): Promise<DoctorResult> {
  const text = await readText(file, FILE_KINDS.report);
  refuseCostlyJson(file, text);
  const { evidence, mutes } = parseReport(text, file);
  const { history } = evidence;
  const chosen = history &&
    sinceMs && { history: { ...history, since: Math.max(history.since, history.at - sinceMs), asked: true } };
  try {
    return evaluate({ ...evidence, ...(chosen || {}) }, mutes);
  } catch (error) {
    // The schema checks each field, but not that they fit together.
    throw damagedReport(file, msg`its evidence is inconsistent`, error);
  }
}
