/** The stages of a redeploy: take the turn, withdraw, let the command run, and verify what it has left. */
import type { Duplex } from 'node:stream';
import { isClaimId } from '../../shared/values/claims.js';
import { messageOf } from '../http.js';
import { Caller } from './caller.js';
import { StartedContainers } from './exits.js';
import { Hold } from './hold.js';
import type { Host } from './host.js';
import { isInstance } from './instances.js';
import { BEAT_MS, claimsIn } from './queue.js';
import { Failure, Reader } from './reader.js';
import { mistakenName, pendingIn } from './release.js';
import { parseRequest, type Request, UsageError } from './request.js';
import { healthyElsewhere, isHidden, tagsOnlyHere } from './survey.js';
import { awaitTurn, namesIn, type Run, SYNC_MS, type Turn } from './turn.js';

/** How long a failed claim stays for the hosts that have not seen it. */
const FAILED_MS = 15_000;
/** How long the end of a run waits for the catalog. */
const PUBLISH_MS = 3000;

const seconds = (ms: number): string => `${ms / 1000} s`;

function warnOfGaps({ caller, hold }: Run, { reading, protect, last }: Turn): void {
  if (last.length > 0)
    caller.warn(`No other host has a healthy instance of ${namesIn(last)}, so its requests will fail.`);
  const provided = [...new Set(reading.instances.map(({ service }) => service.Name))].join(', ');
  for (const { name, instances, visible } of reading.surveys)
    if (provided !== '' && instances.length === 0 && visible.every(({ Service }) => isClaimId(Service.ID)))
      caller.warn(`No host has ${name} yet. If that name is a mistake, nothing protects ${provided}.`);
  for (const survey of protect)
    for (const tag of tagsOnlyHere(survey))
      caller.warn(`${tag}.${survey.name} will not answer meanwhile: no other healthy instance has that tag.`);
  const containers = protect.flatMap(({ instances }) => instances.map(({ container }) => container.id));
  for (const { service, container } of reading.instances) {
    // A container with several ports has the port in the name of each service.
    const isMeant = containers.includes(container.id) || hold.covers(service.Name.replace(/-\d+$/, ''));
    if (isMeant && !hold.covers(service.Name))
      caller.warn(
        `The container ${container.name} provides ${service.Name}, which is not named and stays in DNS.`,
      );
  }
}

/** Takes the instances out of DNS, and waits for their clients. */
async function withdraw({ host, caller, request, hold, reader }: Run, turn: Turn): Promise<void> {
  const { reading, protect, last } = turn;
  const { node } = host.settings();
  hold.claim.phase = 'turn';
  // A failing instance leaves too: it could recover just before it is stopped.
  hold.withdrawn = reading.surveys.flatMap((survey) => (last.includes(survey) ? [] : survey.instances));
  hold.hasServed = protect.length > 0;
  host.wake();
  if (protect.length === 0) {
    if (last.length === 0) caller.say(`${node} has no instance of ${namesIn(reading.surveys)} in DNS.`);
    return;
  }
  const deadline = performance.now() + SYNC_MS;
  let endsAt: number | undefined;
  await reader.until(caller.signal, SYNC_MS, ({ surveys }) => {
    const now = performance.now();
    const lost = surveys.filter(
      (survey) => protect.some(({ name }) => name === survey.name) && healthyElsewhere(survey).length === 0,
    );
    if (lost.length > 0 && !request.last)
      throw new Failure(`The other instances of ${namesIn(lost)} have failed, so this host's are put back.`);
    const isListed = surveys.some(({ here }) =>
      here.some(({ Service }) => hold.withdrawn.some((one) => isInstance(one, Service))),
    );
    if (endsAt === undefined && !isListed) {
      endsAt = now + request.waitMs;
      caller.say(
        `${namesIn(protect)} on ${node} has left DNS. Waiting ${seconds(request.waitMs)} for its clients.`,
      );
    }
    if (endsAt === undefined && now > deadline)
      throw new Failure(
        `The catalog still lists ${namesIn(protect)} on ${node}. "raftyard status FILE" shows what to repair.`,
      );
    return endsAt !== undefined && now >= endsAt ? true : undefined;
  });
}

/** Waits until the instances pass. One without a check must stay up for the time of `--wait`. */
async function verify(run: Run, { reading }: Turn, started: StartedContainers): Promise<void> {
  const { host, caller, request, reader } = run;
  const expected = reading.surveys.flatMap(({ name, instances }) => (instances.length > 0 ? name : []));
  const deadline = performance.now() + request.timeoutMs;
  const upSince = new Map<string, number>();
  caller.say(`Waiting up to ${seconds(request.timeoutMs)} for ${request.services.join(', ')} to pass.`);
  const after = await reader.until(caller.signal, request.timeoutMs, (current) => {
    const { surveys, view } = current;
    const now = performance.now();
    const pending = pendingIn({ surveys, expected, ended: started.ended, view, options: host.settings() });
    const unchecked = surveys.flatMap(({ instances }) =>
      instances.filter(({ service }) => service.Checks.length === 0),
    );
    for (const { key, container, service } of unchecked) {
      if (upSince.has(key)) continue;
      upSince.set(key, now);
      caller.warn(
        `${service.Name} in the container ${container.name} has no health check. Waiting ${seconds(request.waitMs)} to see that it stays up.`,
      );
    }
    const watched = unchecked.filter(({ key }) => now - (upSince.get(key) ?? now) < request.waitMs);
    const isChanging = [...view.unsettled].some(
      (id) =>
        started.has(id) || surveys.some(({ instances }) => instances.some((one) => one.container.id === id)),
    );
    if (pending.length + watched.length === 0 && !isChanging) return current;
    const texts = pending.map(({ text }) => text);
    if (pending.some(({ isFinal }) => isFinal)) throw new Failure(...texts);
    if (now < deadline + (unchecked.length > 0 ? request.waitMs : 0)) return undefined;
    throw new Failure(
      ...texts,
      ...watched.map(({ container }) => `The container ${container.name} does not stay up.`),
      `The timeout of ${seconds(request.timeoutMs)} has ended.`,
    );
  });
  const mistake = mistakenName(reading.instances, after);
  if (mistake !== undefined) throw new Failure(mistake);
  const { surveys } = after;
  const present = surveys.filter(({ instances }) => instances.length > 0);
  for (const survey of surveys)
    if (!present.includes(survey)) caller.warn(`This host has no instance of ${survey.name}.`);
    else if (isHidden(survey)) caller.warn(`ACLs hide ${survey.name} from DNS.`);
  caller.say(`${namesIn(present)} passes on ${host.settings().node}.`);
}

async function replace(run: Run, turn: Turn): Promise<void> {
  const { host, caller, hold } = run;
  const started = new StartedContainers(host.engine);
  host.listeners.add(started.onEvent);
  try {
    hold.isInCommand = true;
    const code = await caller.run();
    hold.isInCommand = false;
    hold.moved();
    hold.withdrawn = [];
    host.wake();
    if (code !== '0') throw new Failure(`The command exited with code ${code}.`);
    await verify(run, turn, started);
  } finally {
    host.listeners.delete(started.onEvent);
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
  const run = { host, caller, request, hold, reader: new Reader(host, request.services) };
  const beat = setInterval(() => {
    hold.beat();
    host.wake();
  }, BEAT_MS);
  let hasRun = false;
  try {
    const { allowedNames } = host.settings();
    const refused = request.services.find((name) => allowedNames?.includes(name) === false);
    if (refused !== undefined)
      throw new Failure(
        `Containers may not register ${refused}. Add it to registerContainers.services, and apply.`,
      );
    const turn = await awaitTurn(run);
    warnOfGaps(run, turn);
    await withdraw(run, turn);
    caller.say('Running the command.');
    await caller.ready();
    hasRun = true;
    await replace(run, turn);
    caller.exit(0);
  } catch (error) {
    if (caller.signal.aborted) return;
    for (const line of error instanceof Failure ? error.lines : [messageOf(error)]) caller.warn(line);
    caller.warn(hasRun ? 'The redeploy has failed. Nothing was rolled back.' : 'The command was not run.');
    if (!hasRun) return caller.exit(1);
    hold.claim.phase = 'failed';
    host.wake();
    // A fix that starts right after the exit must come later in the catalog than this failure.
    await tellFailure(run, 'published');
    caller.exit(1);
    await tellFailure(run, 'seen');
  } finally {
    clearInterval(beat);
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
