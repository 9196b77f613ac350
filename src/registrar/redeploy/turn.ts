/** Waits until a run may replace this host's instances, and decides which of them leave DNS. */
import { hostNamed, type Run } from './host.js';
import { isSameName, isUndecided } from './instances.js';
import { lastInstanceAdvice, type OtherNodes, singleHostAdvice } from './last-instance.js';
import { Peers } from './peers.js';
import { BEAT_MS, claimsIn, type Place, Queue } from './queue.js';
import { Failure, type Reading } from './reader.js';
import { seconds } from './request.js';
import { healthyElsewhere, namesIn, obstacleOf, type Survey, servingIn } from './survey.js';

/** An election, or a registrar that has just started, needs this long. */
const START_MS = 5000;
/** How long the catalog may take to show a change of the agent. */
export const SYNC_MS = 15_000;
/** After a restart of the agent, a check runs within its interval, by default 10 s. */
const UNDECIDED_MS = 12_000;
/** A host that was started together with this one may be about to repair the other instance. A slow SSH login can take 25 s. */
const REPAIR_MS = 30_000;
/** The instances of a turn that has just ended need a moment to pass again. */
const RETURN_MS = 3000;

export interface Turn {
  readonly reading: Reading;
  /** The services that leave DNS here. */
  readonly protect: readonly Survey[];
  /** The services that stay in DNS, because this host has their last healthy instances. */
  readonly last: readonly Survey[];
  /** The other hosts' instances, on which the protected services rely. */
  readonly peers: Peers;
}

const ownClaims = ({ hold }: Run, { surveys }: Reading) =>
  surveys.flatMap(({ here }) =>
    here.flatMap(({ Service }) => (hold.claimIds.includes(Service.ID) ? Service : [])),
  );

/** Registers the run's claims, and returns its ticket. */
async function join(run: Run): Promise<number> {
  const { host, caller, hold, reader } = run;
  await reader.until(caller.signal, START_MS, () => true);
  host.holds.add(hold);
  host.wake();
  const deadline = performance.now() + SYNC_MS;
  return await reader.until(caller.signal, SYNC_MS, (reading) => {
    const own = ownClaims(run, reading);
    const hasAllClaims = own.length === reading.surveys.length;
    if (hasAllClaims) return Math.max(...own.map(({ CreateIndex }) => CreateIndex));
    if (performance.now() < deadline) return undefined;
    throw new Failure(
      `The registrar cannot register ${namesIn(reading.surveys)} in the catalog. "raftyard status FILE" shows what to repair.`,
    );
  });
}

/** The nodes serve only for advice and to spare a wait, so a failed read stops nothing. */
async function readOtherNodes({ host }: Run): Promise<OtherNodes> {
  const nodes = await host
    .agent()
    .nodesForDns()
    .catch(() => undefined);
  const others = nodes?.filter(({ Node }) => !isSameName(Node, host.settings().node));
  // A list without this host's own node was filtered by ACLs.
  return others?.length === nodes?.length ? undefined : others;
}

/** Returns a function that says whether a condition has been true, at each call, for at least `ms`. */
function forAtLeast(ms: number): (condition: boolean) => boolean {
  let since: number | undefined;
  return (condition) => {
    since = condition ? (since ?? performance.now()) : undefined;
    return since !== undefined && performance.now() - since >= ms;
  };
}

/** One run's wait in the queue of the hosts. */
class Wait {
  readonly #queue: Queue;
  readonly #peers: Peers;
  readonly #staysUndecided = forAtLeast(UNDECIDED_MS);
  readonly #staysUnrepaired = forAtLeast(REPAIR_MS);
  readonly #staysAlone = forAtLeast(RETURN_MS);
  #ticket: number;
  #movedAt = performance.now();
  #servedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly run: Run,
    ticket: number,
    private readonly otherNodes: OtherNodes,
  ) {
    this.#queue = new Queue(ticket);
    this.#peers = new Peers(run);
    this.#ticket = ticket;
  }

  /** Returns undefined while the run must wait. @throws Failure */
  decide(reading: Reading): Turn | undefined {
    const { surveys } = reading;
    const peers = this.#peers;
    const [obstacle] = surveys.flatMap((survey) => obstacleOf(survey) ?? []);
    if (obstacle !== undefined) throw new Failure(obstacle);

    const serving = surveys.filter((survey) => servingIn(survey).length > 0);
    const mayEnterDns = this.#mayEnterDns(reading);
    const hasFormerClients = this.#hasFormerClients(serving);
    const hasNothingToProtect = serving.length === 0 && !mayEnterDns && !hasFormerClients;
    if (hasNothingToProtect) return { reading, protect: [], last: [], peers };

    const place = this.#placeIn(reading);
    const hasReleaseToKeep = serving.length > 0;
    if (place.failed !== undefined && hasReleaseToKeep)
      throw new Failure(
        `The redeploy on ${hostNamed(this.run.host, place.failed)} failed while this host waited, so this host keeps its release.`,
      );
    this.#followQueue(place);

    const leaving = this.run.request.startFirst ? [] : serving;
    const last = leaving.filter((survey) => healthyElsewhere(survey).length === 0);
    const needsRepair = last.length > 0 && !this.run.request.last;
    const isOnlyNode = this.otherNodes?.length === 0;
    if (needsRepair && isOnlyNode) throw new Failure(...singleHostAdvice(last, reading.view.running));
    const isUnattended = needsRepair && place.turn === undefined;
    const isRepairOverdue = this.#staysUnrepaired(isUnattended);
    const isWorthTelling = this.#staysAlone(isUnattended);
    const isFirst = place.ahead.length === 0;
    if (!isFirst || mayEnterDns || hasFormerClients) return undefined;
    const protect = leaving.filter((survey) => !last.includes(survey));
    if (!needsRepair) return peers.areReliable(protect) ? { reading, protect, last, peers } : undefined;

    const advice = lastInstanceAdvice(last, this.run.host.sightings, this.otherNodes);
    if (isRepairOverdue)
      throw new Failure(
        ...advice,
        'Or see --help for --start-first, or pass --last to accept an interruption.',
      );
    if (isWorthTelling)
      this.run.blockage.sayOnce(
        'repair',
        ...advice,
        `Waiting up to ${seconds(REPAIR_MS)} for that to begin.`,
      );
    if (place.nextTicket !== undefined) this.#letPass(place.nextTicket, reading);
    return undefined;
  }

  /** An instance that leaves DNS during the run may only be busy, and its clients need the same wait as after a withdrawal. */
  #hasFormerClients(serving: readonly Survey[]): boolean {
    const now = performance.now();
    if (serving.length > 0) this.#servedAt = now;
    return serving.length === 0 && now - this.#servedAt < this.run.request.waitMs;
  }

  #mayEnterDns({ surveys }: Reading): boolean {
    const hasUndecided = surveys.some(({ agent, instances }) =>
      instances.some((instance) => isUndecided(agent, instance)),
    );
    return !this.#staysUndecided(hasUndecided) && hasUndecided;
  }

  #placeIn({ surveys }: Reading): Place {
    const { host, hold } = this.run;
    // A failure on this host is that of an earlier run, which stops no later one.
    const others = surveys
      .flatMap(({ visible }) => claimsIn(visible))
      .filter(({ id }) => !hold.claimIds.includes(id))
      .filter(({ node, phase }) => phase !== 'failed' || !isSameName(node, host.settings().node));
    return this.#queue.read(others, this.#ticket, performance.now());
  }

  /** @throws Failure if the queue stands still */
  #followQueue({ ahead: [first], turn, hasMoved }: Place): void {
    const { host, request, hold, blockage } = this.run;
    if (hasMoved) {
      this.#movedAt = performance.now();
      hold.moved();
    }
    if (first !== undefined)
      blockage.sayOnce(first, `Waiting for the redeploy on ${hostNamed(host, first)}.`);
    blockage.waitFor(turn);
    // A run tells of its progress only with its next beat.
    const standsStill = performance.now() - this.#movedAt > request.timeoutMs + BEAT_MS;
    if (first !== undefined && standsStill) throw blockage.timedOut(first);
  }

  /**
   * Goes behind the next run, which may be the repair: one that still serves another of its services must queue. The new ticket is the
   * index of a later write of the claims, so no other run has the same.
   */
  #letPass(nextTicket: number, reading: Reading): void {
    const { host, hold } = this.run;
    const lastWrite = Math.max(...ownClaims(this.run, reading).map(({ ModifyIndex }) => ModifyIndex));
    if (lastWrite > nextTicket) this.#ticket = lastWrite;
    else hold.beat();
    hold.claim.ticket = this.#ticket;
    host.wake();
  }
}

/** @throws Failure */
export async function awaitTurn(run: Run): Promise<Turn> {
  const { host, caller, request, hold, reader } = run;
  const ticket = await join(run);
  hold.claim.ticket = ticket;
  host.wake();
  const wait = new Wait(run, ticket, await readOtherNodes(run));
  const patienceMs = Math.max(request.timeoutMs, SYNC_MS);
  return await reader.until(caller.signal, patienceMs, (reading) => wait.decide(reading));
}
