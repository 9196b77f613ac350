/** Finds the commands that Raftyard's output advises. Pure. */

/**
 * The commands that an operator runs on advice, with their options. Options that assert a fact or waive a safeguard, such as `--gone`,
 * `--start-empty`, `--overwrite` and `--no-snapshot`, are never added, and a command that is advised with one is not run.
 */
const FOLLOWED: readonly string[] = [
  'apply',
  'apply --keep-data',
  'recover',
  'recover --abandon',
  'rotate',
  'rotate --all',
  'rotate --ca',
  'app rotate shop --finish',
  'acl-reset',
  'pull',
  'pull --host',
  'secrets reclaim',
  'secrets restore',
  'secrets restore --force',
];

/** Commands that the operator runs only to finish unfinished work: whoever began it has made that decision. */
const FINISHING =
  /^(destroy|recover --gone( [^-\s]\S*)+|snapshot restore [^-\s]\S*( --(datacenter|replace) \S+)*)$/;

/** The words of a command, without placeholders and `--break-lock`. */
export type Advice = string;

export interface Finding {
  readonly code?: string;
  readonly message: string;
  readonly hint?: string;
}

export const needsKit = (advice: Advice): boolean => advice.startsWith('secrets restore');

/** Returns the commands in a finding, such as `(raftyard secrets restore --force KIT)`, without their placeholders. */
function commandsIn({ code, message, hint = '' }: Finding): Advice[] {
  return [...`${message} ${hint}`.matchAll(/\(raftyard ([^)]+)\)/g)]
    .map(([, command = '']) => command.replaceAll(/ ([A-Z@]+\b|--break-lock)/g, ''))
    .filter((advice) => FOLLOWED.includes(advice) || (code === 'work-unfinished' && FINISHING.test(advice)));
}

export const advisesBreakingLock = (findings: readonly Finding[]): boolean =>
  findings.some(({ hint = '' }) => hint.includes('--break-lock'));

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
