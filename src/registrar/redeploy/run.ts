/** The stages of a redeploy: wait for this host's earlier runs, take the turn, withdraw, and replace. */
import type { Duplex } from 'node:stream';
import { messageOf } from '../http.js';
import { Blockage } from './blockage.js';
import { Caller } from './caller.js';
import { Hold } from './hold.js';
import { type Host, hostNamed, type Run } from './host.js';
import { Listeners } from './listeners.js';
import { Overlap, Undone } from './overlap.js';
import { awaitOwnHost } from './own-host.js';
import { BEAT_MS, claimsIn } from './queue.js';
import { Failure, Reader } from './reader.js';
import { replace } from './replace.js';
import { parseRequest, type Request, UsageError } from './request.js';
import { refuseSimilarNames } from './similar-names.js';
import { awaitTurn } from './turn.js';
import { Withdrawal, warnOfGaps } from './withdraw.js';

/** How long a failed claim stays for the hosts that have not seen it. */
const FAILED_MS = 15_000;
/** How long the end of a run waits for the catalog. */
const PUBLISH_MS = 3000;

function refuseForbiddenNames({ host, request }: Run): void {
  const { allowedNames } = host.settings();
  const refused = request.services.find((name) => allowedNames?.includes(name) === false);
  if (refused !== undefined)
    throw new Failure(
      `Containers may not register ${refused}. Add it to registerContainers.services, and apply.`,
    );
}

/** Introduces a run that has got its turn to those that have one for other services on this host. */
function meetNeighbors(run: Run): void {
  const neighbors = [...run.host.runs].filter((other) => other !== run && other.hold.claim.phase === 'turn');
  for (const neighbor of neighbors) {
    neighbor.neighbors.add(run.hold);
    run.neighbors.add(neighbor.hold);
  }
}

/** Waits until the catalog shows the failure, or until no run that was waiting for this one is left. */
async function tellFailure({ hold, reader }: Run, until: 'published' | 'seen'): Promise<void> {
  const ms = until === 'published' ? PUBLISH_MS : FAILED_MS;
  await reader
    .until(AbortSignal.timeout(ms), ms, ({ surveys }) => {
      const isDone = surveys.every(({ here, visible }) => {
        const own = claimsIn(here).find(({ id }) => hold.claimIds.includes(id));
        if (own?.phase !== 'failed') return false;
        const waiting = claimsIn(visible).filter(
          ({ phase, ticket }) => phase === 'waiting' && ticket < own.modifyIndex,
        );
        return until === 'published' || waiting.length === 0;
      });
      return isDone || undefined;
    })
    .catch(() => undefined);
}

async function redeploy(host: Host, caller: Caller, request: Request): Promise<void> {
  const hold = new Hold(request.services);
  const reader = new Reader(host, request.services);
  const run: Run = {
    host,
    caller,
    request,
    hold,
    reader,
    blockage: new Blockage(caller, (node) => hostNamed(host, node)),
    listeners: new Listeners(host.deafPorts),
    neighbors: new Set(),
  };
  host.runs.add(run);
  const beat = setInterval(() => {
    hold.beat();
    host.wake();
  }, BEAT_MS);
  let hasRun = false;
  try {
    refuseForbiddenNames(run);
    hold.processes = await caller.ready();
    await awaitOwnHost(run);
    const turn = await awaitTurn(run);
    await refuseSimilarNames(run, turn.reading);
    meetNeighbors(run);
    warnOfGaps(run, turn);
    const withdrawal = new Withdrawal(run, turn);
    const overlap = request.startFirst ? new Overlap(run) : undefined;
    const before = (await overlap?.begin(turn.reading)) ?? turn.reading;
    const named = before.surveys.flatMap(({ instances }) => instances);
    await Promise.all([
      request.startFirst || withdrawal.begin(),
      run.listeners.remember(named, before.view.running),
    ]);
    caller.say('Running the command.');
    await caller.ready();
    hasRun = true;
    await replace(run, before, withdrawal, overlap);
    caller.exit(0);
  } catch (error) {
    if (caller.signal.aborted) return;
    for (const line of error instanceof Failure ? error.lines : [messageOf(error)]) caller.warn(line);
    const aftermath = error instanceof Undone ? 'This host keeps its release.' : 'Nothing was rolled back.';
    caller.warn(hasRun ? `The redeploy has failed. ${aftermath}` : 'The command was not run.');
    if (!hasRun) return caller.exit(1);
    hold.fail();
    host.wake();
    // A fix that starts right after the exit must come later in the catalog than this failure.
    await tellFailure(run, 'published');
    caller.exit(1);
    await tellFailure(run, 'seen');
  } finally {
    clearInterval(beat);
    host.runs.delete(run);
    host.holds.delete(hold);
    host.wake();
  }
}

/** Serves one call of the program. It never throws: the registrar must outlive it. */
export async function serve(host: Host, socket: Duplex): Promise<void> {
  const caller = new Caller(socket);
  try {
    await redeploy(host, caller, parseRequest(JSON.parse(await caller.next())));
  } catch (error) {
    caller.warn(error instanceof UsageError ? `${error.message} See --help.` : messageOf(error));
    caller.exit(error instanceof UsageError ? 2 : 1);
  }
}
