/** Shows what a pull would write, and asks for it. */
import { RaftyardError } from '../../../../shared/errors.js';
import type { Difference, SensitiveValue } from '../../../../shared/features/pull/index.js';
import { NOT_SET, SENSITIVE_INTRO, SENSITIVE_KINDS } from '../../../../shared/features/pull/text.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import type { Screen } from '../../../cli/print/screen.js';

const COLOURS = { '+': 'green', '-': 'red', '@': 'dim' } as const;

/** @param lines of a unified diff, without control characters */
export function printDiff(screen: Screen, lines: readonly string[]): void {
  for (const line of lines) {
    const mark = line.charAt(0);
    screen.line(mark === '+' || mark === '-' || mark === '@' ? screen.style(COLOURS[mark], line) : line);
  }
}

/** Prints each key with both values. */
export function printConflicts(screen: Screen, conflicts: readonly Difference[]): void {
  for (const { key, ours, theirs } of conflicts) {
    screen.foreign(key);
    screen.line(`  ${screen.style.say(msg`ours (your document): ${ours ?? NOT_SET}`)}`);
    screen.line(`  ${screen.style.say(msg`theirs (applied): ${theirs ?? NOT_SET}`)}`);
  }
}

/**
 * Asks before a file is written. `--yes` does not cover what is sensitive.
 * @throws RaftyardError usage without a terminal or the option; cancelled
 */
export async function confirmPull(
  app: App,
  sensitive: readonly SensitiveValue[],
  question: Message,
): Promise<void> {
  const { yes, allowSecretReferences } = app.options;
  const cancelled = new RaftyardError('cancelled', msg`nothing was changed`);
  const unasked = allowSecretReferences === true;
  if (sensitive.length > 0 && !(unasked && app.json)) {
    app.err.line(SENSITIVE_INTRO);
    for (const { kind, key, value } of sensitive)
      app.err.line(`  ${app.errStyle.say(msg`${SENSITIVE_KINDS[kind]}: ${`${key} = ${value}`}`)}`);
  }
  if (sensitive.length > 0 && !unasked) {
    if (yes === true || !app.io.interactive)
      throw new RaftyardError(
        'usage',
        msg`settings from the host need your consent, so nothing was written`,
        {
          hint: msg`Pull in a terminal without --yes and confirm, or use --allow-secret-references if you trust the settings above.`,
        },
      );
    if (!(await app.confirm(msg`Accept these settings?`))) throw cancelled;
  }
  app.requireConfirmable(yes, 'pull');
  if (yes !== true && !(await app.confirm(question))) throw cancelled;
}
