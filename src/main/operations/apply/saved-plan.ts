/** Writes and reads saved plans. A saved plan is never executed directly, but computed again and compared. */
import { resolve } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import { jsonParts } from '../../../shared/json.js';
import { differencesFrom, type PlanOptions, type SavedContent } from '../../../shared/plan/index.js';
import type { Plan } from '../../../shared/plan/types.js';
import { firstOf, joinReasons, msg } from '../../../shared/text/index.js';
import { FILE_KINDS, refuseCostlyJson } from '../../../shared/user-files.js';
import { BUILD } from '../../lib/build.js';
import { writeFileAtomic } from '../../store/atomic.js';
import { cannotWrite } from '../../store/file-error.js';
import { readText } from '../../store/input-file.js';

/** File written by `plan --out`: enough to compute the plan again on any computer, and to check whether it is still valid. */
interface PlanFile {
  readonly raftyardPlan: 1;
  /** The build of Raftyard that saved it; absent in the files of earlier releases. */
  readonly build: string;
  /** Path of the document; if the file no longer exists, `document` is used instead. */
  readonly file: string;
  readonly document: string;
  readonly options: PlanOptions;
  readonly plan: Plan;
}

/** A saved plan as it was read. Of the plan itself, only the ID is validated. */
export interface SavedPlan extends Pick<PlanFile, 'file' | 'document' | 'options'> {
  readonly plan: SavedContent;
}

const DIFFERENCES_IN_MESSAGE = 6;

/** Returns the error for a saved plan that is no longer valid. */
export function outdatedError(saved: SavedContent, current: Plan): RaftyardError {
  const differences = differencesFrom(saved, current);
  const messages = differences.map(({ message }) => message);
  const reasons = joinReasons(firstOf(messages, DIFFERENCES_IN_MESSAGE));
  return new RaftyardError(
    'plan-outdated',
    msg`the document, the hosts or the options have changed since that plan was created: ${reasons}`,
    { hint: msg`No step has run. Plan again, review the plan, and apply it.`, differences },
  );
}

/** Saves a plan with its document. @throws RaftyardError usage if it would be too large to read again; io */
export async function writeSavedPlan(
  path: string,
  { file, document, options, plan }: Omit<PlanFile, 'raftyardPlan' | 'build'>,
): Promise<void> {
  const saved: PlanFile = {
    raftyardPlan: 1,
    build: BUILD,
    file: resolve(file),
    document,
    options: {
      adopt: options.adopt === true,
      keepData: options.keepData === true,
      archive: options.archive === true,
      withoutLeader: options.withoutLeader,
      limit: options.limit,
      ...(options.snapshot === false ? { snapshot: false } : {}),
    },
    plan,
  };
  const parts: string[] = [];
  let size = 0;
  for (const part of jsonParts(saved, 3)) {
    size += Buffer.byteLength(part);
    if (size >= FILE_KINDS.savedPlan.maxBytes)
      throw new RaftyardError(
        'usage',
        msg`this plan is too large to save: the limit is ${FILE_KINDS.savedPlan.maxBytes / 1024 ** 2} MiB`,
        {
          hint: msg`Apply the document itself, or plan some of the hosts with --limit.`,
        },
      );
    parts.push(part);
  }
  await writeFileAtomic(path, `${parts.join('')}\n`, 0o600).catch(cannotWrite(path));
}

/** Returns the current text of a saved plan's document, or the saved text if the file cannot be read. */
export const currentDocument = ({ file, document }: SavedPlan): Promise<string> =>
  readText(file).catch(() => document);

/** Parses a saved plan; null if the text is something else. @throws RaftyardError usage if it is incomplete or of a newer version */
export function parseSavedPlan(file: string, text: string): SavedPlan | null {
  if (!text.trimStart().startsWith('{')) return null;
  refuseCostlyJson(file, text);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return null; // YAML in flow style begins with a brace as well
  }
  if (typeof value !== 'object' || value === null || !('raftyardPlan' in value)) return null;
  const saved = value as Partial<Record<keyof PlanFile, unknown>>;
  if (saved.raftyardPlan !== 1)
    throw new RaftyardError('usage', msg`${file} was saved by a newer version of Raftyard`, {
      hint: msg`Use that version, or plan again.`,
    });
  const plan = saved.plan as { id?: unknown; kind?: unknown } | null | undefined;
  const options = (saved.options ?? {}) as Partial<Record<keyof PlanOptions, unknown>>;
  if (typeof saved.file !== 'string' || typeof saved.document !== 'string' || typeof plan?.id !== 'string')
    throw new RaftyardError('usage', msg`${file} is not a complete plan`, { hint: msg`Plan again.` });
  return {
    file: saved.file,
    document: saved.document,
    options: {
      adopt: options.adopt === true,
      archive: options.archive === true,
      keepData: options.keepData === true,
      snapshot: options.snapshot !== false,
      ...(options.limit === undefined ? {} : { limit: [options.limit].flat().map(String) }),
    },
    plan: { ...plan, id: plan.id, isOfThisBuild: saved.build === BUILD },
  };
}
