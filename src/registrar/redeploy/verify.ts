/** Waits until the instances that a command has left pass. */
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import type { StartedContainers } from './exits.js';
import type { Run } from './host.js';
import { type Instance, subjectOf } from './instances.js';
import { logLines } from './logs.js';
import { Failure, type Reading } from './reader.js';
import { type Pending, pendingIn } from './release.js';
import { seconds } from './request.js';
import { isAmong } from './successors.js';

/** The instances have not passed in time. */
export class Timeout extends Failure {}

const uncheckedIn = ({ surveys }: Reading): Instance[] =>
  surveys.flatMap(({ instances }) => instances.filter(({ service }) => service.Checks.length === 0));

const without = (old: readonly InspectedContainer[], reading: Reading): Reading => ({
  ...reading,
  surveys: reading.surveys.map((survey) => ({
    ...survey,
    instances: survey.instances.filter(({ container }) => !isAmong(old, container.id)),
  })),
});

/** Returns whether the registrar is still inspecting a container that matters to the release. */
function isChanging({ surveys, view }: Reading, started: StartedContainers): boolean {
  const named = surveys.flatMap(({ instances }) => instances.map(({ container }) => container.id));
  return [...view.unsettled].some((id) => started.has(id) || named.includes(id));
}

/** An instance without a check passes by staying up for the time of `--wait`. */
class Probation {
  readonly #upSince = new Map<string, number>();

  constructor(private readonly run: Run) {}

  /** Returns those of the instances that have not been up for long enough. */
  unproven(unchecked: readonly Instance[]): Instance[] {
    const { caller, request } = this.run;
    const now = performance.now();
    for (const instance of unchecked) {
      if (this.#upSince.has(instance.key)) continue;
      this.#upSince.set(instance.key, now);
      caller.warn(
        `${subjectOf(instance)} has no health check. Waiting ${seconds(request.waitMs)} to see that it stays up.`,
      );
    }
    return unchecked.filter(({ key }) => now - (this.#upSince.get(key) ?? now) < request.waitMs);
  }
}

/** A container that Docker restarts may still pass, such as when its database is back. The user need not wait to read its log. */
function tellCrashes(
  { host, request, blockage }: Run,
  pending: readonly Pending[],
  started: StartedContainers,
): void {
  for (const { text } of pending.filter(({ isUrgent }) => isUrgent))
    blockage.sayOnce(
      text,
      `${text} Waiting for it to start again.`,
      ...logLines(started, request.services, host.settings()),
    );
}

/**
 * Returns the reading in which the instances pass.
 * @param before the reading at the start of the turn
 * @param old the containers beside which the command has added others; they are not judged
 * @throws Failure
 */
export async function verify(
  run: Run,
  before: Reading,
  started: StartedContainers,
  old: readonly InspectedContainer[] = [],
): Promise<Reading> {
  const { host, caller, request, reader, listeners } = run;
  const expected = before.surveys.flatMap(({ name, instances }) => (instances.length > 0 ? name : []));
  const deadline = performance.now() + request.timeoutMs;
  const probation = new Probation(run);
  const isNew = (id: string): boolean => started.has(id);
  caller.say(`Waiting up to ${seconds(request.timeoutMs)} for ${request.services.join(', ')} to pass.`);
  return await reader.until(caller.signal, request.timeoutMs, (reading) => {
    const current = without(old, reading);
    const { surveys, view } = current;
    const ended = started.ended.filter(({ container }) => !isAmong(old, container.Id));
    const release = { surveys, expected, ended, isNew, view, options: host.settings() };
    const pending = pendingIn(release);
    const instances = surveys.flatMap((survey) => survey.instances);
    if (pending.length === 0)
      pending.push(...listeners.unconfirmed(instances, view.running).map((text) => ({ text })));
    const unchecked = uncheckedIn(current);
    const unproven = probation.unproven(unchecked);
    const hasPassed = pending.length === 0 && unproven.length === 0 && !isChanging(current, started);
    if (hasPassed) return reading;

    const reasons = pending.map(({ text }) => text);
    // While an old container can go on serving, nothing is gained by giving one that has crashed another chance.
    const hasFallback = view.running.some(({ Id }) => isAmong(old, Id));
    const cannotPass = pending.some(({ isFinal, isUrgent }) => isFinal || (isUrgent && hasFallback));
    if (cannotPass) throw new Failure(...reasons);
    tellCrashes(run, pending, started);

    const probationMs = unchecked.length > 0 ? request.waitMs : 0;
    const hasTimeLeft = performance.now() < deadline + probationMs;
    if (hasTimeLeft) return undefined;
    throw new Timeout(
      ...reasons,
      ...unproven.map(({ container }) => `The container ${container.name} does not stay up.`),
      `The timeout of ${seconds(request.timeoutMs)} has ended.`,
    );
  });
}
