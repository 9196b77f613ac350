/** Decides whether an operation may cost the lock or a DNS answer: only if it cannot avoid that, and said so beforehand. Pure. */
import { LOCK, RESOLVED } from './application.js';

/** What a step did to a node: `damaged` by the test itself, as by a power cut, or `removed` from its host or role by an edit. */
export type Fate = 'kept' | 'removed' | 'damaged';

export interface Observed {
  readonly holder: Fate;
  readonly instances: readonly Fate[];
  readonly isLockHeld: boolean;
  readonly emptyAnswers: readonly string[];
  /** The step restored a snapshot, which replaces sessions and the catalog. */
  readonly isRestore: boolean;
  /** The lost servers returned during a killed recovery, and may have declared the stopped survivor failed. */
  readonly isEarlyReturn?: boolean;
  /** What the step's commands printed. */
  readonly output: string;
}

/** Returns whether a plan has an issue with this code that names the subject. */
const announces = (output: string, code: string, subject: string): boolean =>
  new RegExp(`\\b${code}:.*${subject}`).test(output);

/** Returns the losses that fail the step. */
export function unexcusedLosses(observed: Observed): string[] {
  const { holder, instances, isLockHeld, emptyAnswers, isRestore, output } = observed;
  if (isRestore && output.includes('It replaces all keys, services, sessions')) return [];
  const losses: string[] = [];
  // Nothing can renew a session while quorum is lost.
  const isRecovery = announces(output, 'recover', 'may lose their locks');
  if (!isLockHeld && holder === 'kept' && !isRecovery)
    losses.push(`the lock ${LOCK} was lost, although its node stayed`);
  if (!isLockHeld && holder === 'removed' && !announces(output, 'locks-lost', LOCK))
    losses.push(`the lock ${LOCK} was lost with its node, which no plan announced`);
  if (emptyAnswers.length === 0 || instances.every((fate) => fate === 'damaged')) return losses;
  const empty = `${emptyAnswers.length} DNS answers for ${RESOLVED} were empty (${emptyAnswers.slice(0, 5).join(', ')})`;
  const isAnnounced =
    announces(output, 'single-instance', RESOLVED) ||
    announces(output, 'service-lost', RESOLVED) ||
    (observed.isEarlyReturn && announces(output, 'recover', 'can drop out of discovery'));
  if (instances.filter((fate) => fate === 'kept').length > 1)
    losses.push(`${empty}, although both instances stayed`);
  else if (!isAnnounced) losses.push(`${empty}, which no plan announced`);
  return losses;
}
