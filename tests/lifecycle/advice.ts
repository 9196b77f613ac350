/** An operator who does what `status` and `plan` advise, and agrees to every plan. Following that advice must never lose data. */

import { began, type Computer, type Ended } from './computer.js';
import { type Advice, adviceIn, advisesBreakingLock, type Finding, needsKit } from './hints.js';
import type { Scene } from './operations.js';
import { CLUSTER, type Operator } from './operator.js';

/** The advice is read again after each command that succeeds, at most so often. */
const ROUNDS = 8;

/** The issues of a plan that ask for a command without blocking it. */
const REMINDERS = ['revision-unseen', 'work-unfinished', 'token-overlap'];

export interface Situation {
  readonly computer: Computer;
  /** A recovery kit with newer secrets than this computer has. */
  readonly kit?: string;
  /** Commands that were just refused, and are not tried again before something has changed. */
  readonly refused?: readonly string[];
  /** The operator knows that another computer's run was killed, and breaks its lock if that is advised. */
  readonly isTakeover?: boolean;
  /** The command after which the operator stops. Default: an apply. */
  readonly goal?: (advice: Advice) => boolean;
}

interface Output {
  readonly error?: Finding;
  readonly problems?: readonly Finding[];
  readonly warnings?: readonly Finding[];
  readonly notes?: readonly Finding[];
  readonly changes?: number;
  readonly applicable?: boolean;
  readonly plan?: {
    readonly issues: readonly (Finding & { readonly severity: string; readonly code: string })[];
  };
}

/** Returns the error that a command with `--json` ended with. */
function errorOf({ stdout }: Ended): Finding[] {
  const last = stdout.trimEnd().split('\n').at(-1) ?? '';
  const { error }: Output = last.startsWith('{"type":"error"') ? JSON.parse(last) : {};
  return error === undefined ? [] : [error];
}

/** Returns the findings of `status`, and what stops or outdates `plan`. A plan with changes is itself the advice to apply it. */
async function findingsOn(computer: Computer): Promise<Finding[]> {
  const read = async (command: string): Promise<Finding[]> => {
    const words = [command, computer.file, '--json'];
    const ended = await computer.attempt(...words);
    const error = errorOf(ended);
    if (error.length > 0) return error;
    if (ended.stdout === '') throw computer.failure(words, 'printed no result', ended);
    const output: Output = JSON.parse(ended.stdout);
    const { problems = [], warnings = [], notes = [], plan, applicable, changes = 0 } = output;
    return [
      ...problems,
      ...warnings,
      ...notes,
      ...(plan?.issues ?? []).filter(
        ({ severity, code }) => severity === 'blocker' || severity === 'conflict' || REMINDERS.includes(code),
      ),
      ...(applicable === true && changes > 0 ? [{ message: 'The plan has changes (raftyard apply).' }] : []),
    ];
  };
  return (await Promise.all([read('status'), read('plan')])).flat();
}

/** Returns the value of `--host` for the host of a current server, and the options to log in there. */
function serverLogin(operator: Operator): string[] {
  const [server] = operator.withRole('server');
  if (server === undefined) throw new Error('the cluster has no server');
  const { host, range } = server.machine;
  return [`root@127.0.0.1:${host.sshPort}`, '--identity', range.identity, '--accept-new-host-keys'];
}

/** Returns the whole command for a piece of advice, with the answers to its questions. */
export function wordsOf(advice: Advice, { computer, kit = '' }: Situation, operator: Operator): string[] {
  const words = advice.split(' ');
  if (needsKit(advice)) return [...words, kit, '--kit-passphrase-file', operator.passphraseFile];
  words.splice(/^(app|secrets|snapshot) /.test(advice) ? 2 : 1, 0, computer.file);
  if (advice === 'pull --host') words.push(...serverLogin(operator));
  if (advice === 'rotate --all') words.push('--new-passphrase-file', operator.newPassphraseFile());
  if (advice === 'secrets reclaim') words.push('--confirm', CLUSTER);
  else if (advice.startsWith('snapshot restore')) words.push('--replace', CLUSTER);
  else words.push('--yes');
  return [...words, '--allow-secret-references'];
}

/**
 * Follows the advice until the goal is reached or none is left, and returns the commands that succeeded.
 * @throws Error if an advised command begins and then fails although every host can be reached. It may be refused.
 */
export async function followAdvice(
  scene: Pick<Scene, 'operator' | 'application'>,
  situation: Situation,
): Promise<Advice[]> {
  const { operator, application } = scene;
  const {
    computer,
    kit,
    refused = [],
    isTakeover = false,
    goal = (advice) => advice === 'apply',
  } = situation;
  const done: Advice[] = [];
  const firstToSucceed = async (skipped: readonly string[]): Promise<Advice | undefined> => {
    const findings = await findingsOn(computer);
    const advised = adviceIn(findings, kit !== undefined);
    const tried = new Set([...done, ...skipped]);
    operator.log(`Advice on ${computer.name}: ${advised.join(', ') || 'none'}`);
    for (let advice = advised.shift(); advice !== undefined; advice = advised.shift()) {
      if (tried.has(advice)) continue;
      tried.add(advice);
      const words = [...wordsOf(advice, situation, operator), '--json'];
      const breaksLock = (said: readonly Finding[]): boolean =>
        isTakeover && !/^(secrets|pull)/.test(advice) && advisesBreakingLock(said);
      let ended = await computer.attempt(...words, ...(breaksLock(findings) ? ['--break-lock'] : []));
      if (breaksLock(errorOf(ended))) ended = await computer.attempt(...words, '--break-lock');
      if (ended.code === 0) return advice;
      if (began(ended) && operator.listed.every((machine) => machine.isReachable))
        throw computer.failure(words, 'was advised, and failed', ended);
      // The advice of a refusal comes next.
      advised.unshift(...adviceIn(errorOf(ended), kit !== undefined));
    }
    return undefined;
  };
  while (done.length < ROUNDS) {
    const advice = await firstToSucceed(done.length === 0 ? refused : []);
    if (advice === undefined) break;
    done.push(advice);
    if (advice === 'acl-reset' || advice === 'rotate --all') await application.restart(operator.busy);
    if (goal(advice)) break;
  }
  return done;
}
