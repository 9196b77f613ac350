/** Lets the command run, verifies what it has left, and tells the user what has changed. */

import { endsNowhere, resolveCheck } from '../follow-redirects.js';
import { messageOf } from '../http.js';
import { ADVICE, httpCheckOf } from './check-advice.js';
import { StartedContainers } from './exits.js';
import { hostNamed, type Run } from './host.js';
import type { Instance } from './instances.js';
import { logLines } from './logs.js';
import { type Overlap, Undone } from './overlap.js';
import { Failure, type Reading } from './reader.js';
import { failingIn } from './release.js';
import { NotRemoved } from './retire.js';
import { Stops } from './stops.js';
import { imageLines, mistakenName, type Outcome, warningsAbout } from './summary.js';
import { isHidden, namesIn } from './survey.js';
import { Timeout, verify } from './verify.js';
import type { Withdrawal } from './withdraw.js';

/** @throws Failure if the command fails */
async function runCommand({ host, caller, hold }: Run, withdrawal: Withdrawal): Promise<void> {
  const ended = new AbortController();
  hold.enter('command');
  host.wake();
  void withdrawal.watchOthers(ended.signal);
  const code = await caller
    .run((pid) => {
      hold.commandStarted(pid);
      host.wake();
    })
    .finally(() => ended.abort());
  hold.enter('checks');
  hold.withdrawn = [];
  host.wake();
  if (code !== '0') throw new Failure(`The command exited with code ${code}.`);
}

function outcomeOf(run: Run, before: Reading, after: Reading, started: StartedContainers): Outcome {
  const isBystander = ({ service, container }: Instance): boolean => {
    const hasOwnRedeploy = [...run.neighbors].some((hold) => hold.covers(service.Name));
    return !run.hold.covers(service.Name) && (hasOwnRedeploy || started.hasExitedByItself(container.id));
  };
  return {
    before: before.instances.filter((instance) => !isBystander(instance)),
    after: after.instances,
    surveys: after.surveys,
  };
}

function tellChanges({ caller }: Run, outcome: Outcome, stops: Stops): void {
  for (const line of imageLines(outcome)) caller.say(line);
  for (const warning of [...warningsAbout(outcome), ...stops.warnings]) caller.warn(warning);
}

/** Returns a failure with the advice for a checked path that ends nowhere, which the agent's output need not show. */
async function withPathAdvice({ host }: Run, { lines }: Failure, { surveys }: Reading): Promise<Failure> {
  const checks = surveys.flatMap(failingIn).flatMap(({ service }) => httpCheckOf(service) ?? []);
  const resolutions = await Promise.all(checks.map((check) => resolveCheck(check, host.requestCheck)));
  if (!resolutions.some(endsNowhere)) return new Failure(...lines);
  const otherAdvice = Object.values(ADVICE);
  return new Failure(
    ...lines.filter((line) => !otherAdvice.includes(line)),
    `The checked path redirects, and ends at no page of this container. ${ADVICE['change-path']}`,
  );
}

function tellPassed({ host, caller }: Run, { surveys }: Outcome): void {
  const present = surveys.filter(({ instances }) => instances.length > 0);
  for (const survey of surveys)
    if (!present.includes(survey)) caller.warn(`This host has no instance of ${survey.name}.`);
    else if (isHidden(survey)) caller.warn(`ACLs hide ${survey.name} from DNS.`);
  caller.say(`${namesIn(present)} passes on ${hostNamed(host)}.`);
}

/**
 * @param before the reading at the start of the turn
 * @throws Failure
 */
export async function replace(
  run: Run,
  before: Reading,
  withdrawal: Withdrawal,
  overlap?: Overlap,
): Promise<void> {
  const { host, reader } = run;
  const started = new StartedContainers(host.engine);
  const stops = new Stops(before.surveys.flatMap(({ instances }) => instances));
  host.listeners.add(started.onEvent).add(stops.onEvent);
  try {
    await runCommand(run, withdrawal);
    await overlap?.requireNew();
    const passed = await verify(run, before, started, overlap?.old);
    const outcome = outcomeOf(run, before, (await overlap?.finish(passed)) ?? passed, started);
    const mistake = mistakenName(outcome);
    if (mistake !== undefined) throw new Failure(mistake);
    tellPassed(run, outcome);
    tellChanges(run, outcome, stops);
  } catch (error) {
    // After a failure, the old image is what the user goes back to.
    const after = error instanceof Failure ? await reader.read().catch(() => undefined) : undefined;
    if (after !== undefined) tellChanges(run, outcomeOf(run, before, after, started), stops);
    if (!(error instanceof Failure)) throw error;
    const isTimeout = after !== undefined && error instanceof Timeout;
    const { lines } = isTimeout ? await withPathAdvice(run, error, after) : error;
    if (error instanceof NotRemoved) throw error;
    const isUndone = await overlap?.undo().catch((cause: unknown) => run.caller.warn(messageOf(cause)));
    if (isUndone) throw new Undone(...lines);
    const failing = isTimeout ? after.surveys.flatMap(failingIn) : [];
    throw new Failure(...lines, ...logLines(started, run.request.services, host.settings(), failing));
  } finally {
    host.listeners.delete(started.onEvent);
    host.listeners.delete(stops.onEvent);
  }
}
