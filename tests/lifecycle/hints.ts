/** Finds the commands that Raftyard's output advises. Pure. */

/**
 * The commands that an operator runs on advice, with their options. Options that assert a fact or waive a safeguard, such as `--gone`,
 * `--start-empty`, `--overwrite` and `--no-snapshot`, are never added, and a command that is advised with one is not run.
 */
const FOLLOWED = [
  'apply',
  'apply --keep-data',
  'recover',
  'rotate',
  'acl-reset',
  'pull',
  'pull --host',
  'secrets restore',
  'secrets restore --force',
] as const;

export type Advice = (typeof FOLLOWED)[number];

export interface Finding {
  readonly message: string;
  readonly hint?: string;
}

export const needsKit = (advice: Advice): boolean => advice.startsWith('secrets restore');

/** Returns the commands in a finding, such as `(raftyard secrets restore --force KIT)`, without their placeholders. */
function commandsIn({ message, hint = '' }: Finding): Advice[] {
  return [...`${message} ${hint}`.matchAll(/\(raftyard ([^)]+)\)/g)].flatMap(([, command = '']) =>
    FOLLOWED.filter((advice) => advice === command.replaceAll(/ [A-Z@]+\b/g, '')),
  );
}

/**
 * Returns one command for each finding, in order and without repetitions. Of a finding's alternatives, the operator takes the recovery
 * kit if there is a newer one, and otherwise the first.
 */
export function adviceIn(findings: readonly Finding[], hasKit: boolean): Advice[] {
  const chosen = findings.flatMap((finding) => {
    const commands = commandsIn(finding);
    return (hasKit ? commands.find(needsKit) : undefined) ?? commands.find((one) => !needsKit(one)) ?? [];
  });
  return [...new Set(chosen)];
}
