/** Waits until a run may replace this host's instances, and decides which of them leave DNS. */
import type { Caller } from './caller.js';
import type { Hold } from './hold.js';
import type { Host } from './host.js';
import { isUndecided } from './instances.js';
import { BEAT_MS, claimsIn, Queue } from './queue.js';
import { Failure, type Reader, type Reading } from './reader.js';
import type { Request } from './request.js';
import { healthyElsewhere, obstacleOf, type Survey, servingIn } from './survey.js';

/** An election, or a registrar that has just started, needs this long. */
const START_MS = 5000;
/** How long the catalog may take to show a change of the agent. */
export const SYNC_MS = 15_000;
/** After a restart of the agent, a check runs within its interval, by default 10 s. */
const UNDECIDED_MS = 12_000;
/** A host that starts together with this one may be about to repair the other instance. */
const LAST_MS = 5000;

export interface Run {
  readonly host: Host;
  readonly caller: Caller;
  readonly request: Request;
  readonly hold: Hold;
  readonly reader: Reader;
}

export interface Turn {
  readonly reading: Reading;
  /** The services that leave DNS here. */
  readonly protect: readonly Survey[];
  /** The services that stay in DNS, because this host has their last healthy instances. */
  readonly last: readonly Survey[];
}

export const namesIn = (surveys: readonly Pick<Survey, 'name'>[]): string =>
  surveys.map(({ name }) => name).join(', ');

/** Registers the run's claims, and returns its ticket. */
async function join({ host, caller, hold, reader }: Run): Promise<number> {
  await reader.until(caller.signal, START_MS, () => true);
  host.holds.add(hold);
  host.wake();
  const deadline = performance.now() + SYNC_MS;
  return await reader.until(caller.signal, SYNC_MS, ({ surveys }) => {
    const own = surveys.flatMap(({ here }) =>
      here.flatMap(({ Service }) => (hold.claimIds.includes(Service.ID) ? Service.CreateIndex : [])),
    );
    if (own.length === surveys.length) return Math.max(...own);
    if (performance.now() < deadline) return undefined;
    throw new Failure(
      `The registrar cannot register ${namesIn(surveys)} in the catalog. "raftyard status FILE" shows what to repair.`,
    );
  });
}

/** Returns a function that says whether a condition has been true, at each call, for less than `ms`. */
function forAtMost(ms: number): (condition: boolean) => boolean {
  let since: number | undefined;
  return (condition) => {
    since = condition ? (since ?? performance.now()) : undefined;
    return since !== undefined && performance.now() - since < ms;
  };
}

/** @throws Failure */
export async function awaitTurn(run: Run): Promise<Turn> {
  const { host, caller, request, hold, reader } = run;
  const ticket = await join(run);
  hold.claim.ticket = ticket;
  host.wake();
  const queue = new Queue();
  const [mayEnterDns, mayGetCompany] = [forAtMost(UNDECIDED_MS), forAtMost(LAST_MS)];
  let movedAt = performance.now();
  let awaited: string | undefined;

  return await reader.until(caller.signal, Math.max(request.timeoutMs, SYNC_MS), (reading) => {
    const { surveys } = reading;
    const now = performance.now();
    const [obstacle] = surveys.flatMap((survey) => obstacleOf(survey) ?? []);
    if (obstacle !== undefined) throw new Failure(obstacle);

    const serving = surveys.filter((survey) => servingIn(survey).length > 0);
    const isHeldHere = [...host.holds].some(
      (other) => other.hasServed && other.withdrawn.some(({ service }) => hold.covers(service.Name)),
    );
    const isUnclear = mayEnterDns(
      !isHeldHere && surveys.some(({ agent, instances }) => instances.some((one) => isUndecided(agent, one))),
    );
    if (serving.length === 0 && !isHeldHere && !isUnclear) return { reading, protect: [], last: [] };

    const others = surveys
      .flatMap(({ visible }) => claimsIn(visible))
      .filter(({ id }) => !hold.claimIds.includes(id));
    const { ahead, failed, hasMoved } = queue.read(others, ticket, now);
    if (failed !== undefined && serving.length > 0)
      throw new Failure(
        `The redeploy on ${failed} failed while this host waited, so this host keeps its release.`,
      );
    if (hasMoved) {
      movedAt = now;
      hold.moved();
    }
    const [first] = ahead;
    if (first !== undefined && first !== awaited) caller.say(`Waiting for the redeploy on ${first}.`);
    awaited = first;
    // A run tells of its progress only with its next beat.
    if (first !== undefined && now - movedAt > request.timeoutMs + BEAT_MS)
      throw new Failure(
        `The redeploy on ${first} has made no progress within the timeout. Try again when it has ended, or raise --timeout.`,
      );

    const last = serving.filter((survey) => healthyElsewhere(survey).length === 0);
    const isFree = first === undefined && !isHeldHere && !isUnclear;
    if (mayGetCompany(isFree && last.length > 0 && !request.last) || !isFree) return undefined;
    if (last.length > 0 && !request.last)
      throw new Failure(
        `No other host has a healthy instance of ${namesIn(last)}. Start or repair one first, or pass --last to accept an interruption.`,
      );
    return { reading, protect: serving.filter((survey) => !last.includes(survey)), last };
  });
}
