/** Describes an edit of `privatePorts` by its effect. */
import type { Plan } from '../types.js';
import { ofKind } from './steps.js';
import type { Purpose } from './types.js';

/** More users of the ports would make the title too long, so they stay a warning. */
const MAX_IN_TITLE = 4;

/**
 * Returns the sentence that says what becomes private, for all hosts together. On a host that joins the cluster, the user may not expect
 * that, so it stays a warning.
 */
export function closingPurpose({ issues, steps }: Plan): Purpose | undefined {
  const closing = issues.filter(({ code }) => code === 'private-ports');
  const [first] = closing;
  const joining = new Set(ofKind(steps, 'container-run').map(({ host }) => host));
  if (first === undefined || closing.some(({ host = '' }) => joining.has(host))) return undefined;
  const users = [...new Set(closing.flatMap(({ message }) => message.values.flat()))];
  if (users.length > MAX_IN_TITLE) return undefined;
  return { text: { ...first.message, values: [users] }, states: first.code };
}
