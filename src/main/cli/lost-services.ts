/** Consent to the loss of a service's last instance, which `--yes` does not give. */
import { RaftyardError } from '../../shared/errors.js';
import { ANY_SERVICE } from '../../shared/plan/continuity/codes.js';
import type { Plan, PlanIssue } from '../../shared/plan/types.js';
import { commandLine } from '../../shared/shell/quote.js';
import { type Message, msg } from '../../shared/text/index.js';
import type { App } from './app.js';

export interface LostServiceOptions {
  /** A name that the plan lacks is no error: the same command continues an interrupted apply. */
  readonly loseService?: readonly string[];
}

type Issues = Pick<Plan, 'issues'>;

/** Like DNS, it ignores the case of a name. */
function unaccepted({ issues }: Issues, { loseService = [] }: LostServiceOptions): string[] {
  const accepted = new Set(loseService.map((name) => name.toLowerCase()));
  if (accepted.has(ANY_SERVICE)) return [];
  const lost = issues.flatMap(({ code, scope = [] }) => (code === 'service-lost' ? scope : []));
  return [...new Set(lost)].filter((name) => !accepted.has(name.toLowerCase()));
}

export const isAcceptedLoss = (issue: PlanIssue, options: LostServiceOptions): boolean =>
  issue.code === 'service-lost' && unaccepted({ issues: [issue] }, options).length === 0;

const optionsFor = (names: readonly string[]): string =>
  commandLine(names.flatMap((name) => ['--lose-service', name]));

/** Returns how to accept the losses of a plan that is only shown; undefined if it has none. */
export function howToAccept(plan: Issues): Message | undefined {
  const names = unaccepted(plan, {});
  return names.length === 0 ? undefined : msg`To accept that, apply with ${optionsFor(names)}.`;
}

/** @throws RaftyardError usage unless the options accept every loss */
export function refuseLostServices(plan: Issues, options: LostServiceOptions): void {
  const names = unaccepted(plan, options);
  if (names.length === 0) return;
  const known = names.filter((name) => name !== ANY_SERVICE);
  throw new RaftyardError(
    'usage',
    known.length > 0
      ? msg`this plan removes the last instance of ${known}`
      : msg`it is unknown whether this plan removes the last instance of a service`,
    { hint: msg`Nothing was changed. To accept that, run raftyard apply with ${optionsFor(names)}.` },
  );
}

/** Asks about the losses that the options do not accept, and returns whether the user accepts them. */
export async function confirmLostServices(
  app: Pick<App, 'confirm'>,
  plan: Issues,
  options: LostServiceOptions,
): Promise<boolean> {
  const names = unaccepted(plan, options);
  if (names.length === 0) return true;
  return await app.confirm(
    names.includes(ANY_SERVICE)
      ? msg`Accept that any service on these nodes may stop answering?`
      : msg`Accept that ${names} will stop answering?`,
  );
}
