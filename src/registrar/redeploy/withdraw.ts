/** Keeps this host's instances out of DNS, from the start of the turn to the end of the command. */
import { hostNamed, type Run } from './host.js';
import { isSameName, withoutNumber } from './instances.js';
import { Failure, type Reading } from './reader.js';
import { seconds } from './request.js';
import { healthyElsewhere, isListed, isNowhere, namesIn, type Survey, tagsOnlyHere } from './survey.js';
import { SYNC_MS, type Turn } from './turn.js';

export function warnOfGaps({ caller, hold }: Run, { reading, protect, last }: Turn): void {
  if (last.length > 0)
    caller.warn(`No other host has a healthy instance of ${namesIn(last)}, so its requests will fail.`);
  const provided = [...new Set(reading.instances.map(({ service }) => service.Name))].join(', ');
  if (provided !== '')
    for (const { name } of reading.surveys.filter(isNowhere))
      caller.warn(`No host has ${name} yet. If that name is a mistake, nothing protects ${provided}.`);
  for (const survey of protect)
    for (const tag of tagsOnlyHere(survey))
      caller.warn(`${tag}.${survey.name} will not answer meanwhile: no other healthy instance has that tag.`);
  const containers = protect.flatMap(({ instances }) => instances.map(({ container }) => container.id));
  for (const { service, container } of reading.instances) {
    const isMeant = containers.includes(container.id) || hold.covers(withoutNumber(service.Name));
    if (isMeant && !hold.covers(service.Name))
      caller.warn(
        `The container ${container.name} provides ${service.Name}, which is not named and stays in DNS.`,
      );
  }
}

export class Withdrawal {
  /** The protected services that are back in DNS, because their other instances have failed. */
  #returned: readonly Survey[] = [];
  #hasAskedAgain = false;

  constructor(
    private readonly run: Run,
    private readonly turn: Turn,
  ) {}

  /** Takes the instances out of DNS, and waits for their clients. @throws Failure */
  async begin(): Promise<void> {
    const { host, caller, request, hold, reader } = this.run;
    const { reading, protect, last } = this.turn;
    const here = hostNamed(host);
    hold.enter('withdrawal');
    this.#withdraw();
    if (protect.length === 0) {
      if (last.length === 0) caller.say(`${here} has no instance of ${namesIn(reading.surveys)} in DNS.`);
      return;
    }
    const deadline = performance.now() + SYNC_MS;
    let endsAt: number | undefined;
    await reader.until(caller.signal, SYNC_MS, (current) => {
      const now = performance.now();
      const lost = this.#lostIn(current);
      if (lost.length > 0 && !request.last)
        throw new Failure(
          `The other instances of ${namesIn(lost)} have failed, so this host's are put back.`,
        );
      this.#putBack(lost);
      if (endsAt !== undefined) return (now >= endsAt && this.#othersStillAnswer(current)) || undefined;
      if (!isListed(hold.withdrawn, current.surveys)) {
        endsAt = now + request.waitMs;
        caller.say(
          `${namesIn(protect)} on ${here} has left DNS. Waiting ${seconds(request.waitMs)} for its clients.`,
        );
      } else if (now > deadline)
        throw new Failure(
          `The catalog still lists ${namesIn(protect)} on ${here}. "raftyard status FILE" shows what to repair.`,
        );
      return undefined;
    });
  }

  /** Lets this host's instances answer whenever no others do, until the signal says that the command has ended. It never fails. */
  async watchOthers(signal: AbortSignal): Promise<void> {
    if (this.turn.protect.length === 0) return;
    await this.run.reader
      .until(signal, Number.POSITIVE_INFINITY, (current) => this.#putBack(this.#lostIn(current)))
      .catch(() => undefined);
  }

  /** Returns false while an answer may still come. @throws Failure if another instance has hung under this host's requests */
  #othersStillAnswer({ surveys }: Reading): boolean {
    const { peers, protect } = this.turn;
    if (this.run.request.last) return true;
    if (!this.#hasAskedAgain) peers.askAgain();
    this.#hasAskedAgain = true;
    const relying = surveys.filter(({ name }) => protect.some((survey) => survey.name === name));
    const standings = relying.map((survey) => peers.standingOf(survey));
    const silent = relying.filter((_, index) => standings[index] === 'silent');
    if (silent.length > 0)
      throw new Failure(
        `The other instances of ${namesIn(silent)} no longer answer, so this host's are put back.`,
      );
    return !standings.includes('asking');
  }

  #lostIn({ surveys }: Reading): Survey[] {
    const hasNoOther = (name: string): boolean =>
      surveys.some((survey) => isSameName(survey.name, name) && healthyElsewhere(survey).length === 0);
    return this.turn.protect.filter(({ name }) => hasNoOther(name));
  }

  /** Puts back the services that are lost elsewhere, and withdraws those that no longer are. */
  #putBack(lost: readonly Survey[]): undefined {
    const { caller } = this.run;
    const failed = lost.filter((survey) => !this.#returned.includes(survey));
    const recovered = this.#returned.filter((survey) => !lost.includes(survey));
    if (failed.length > 0)
      caller.warn(
        `The other instances of ${namesIn(failed)} have failed, so this host's were put back. Requests fail while the command replaces them.`,
      );
    if (recovered.length > 0)
      caller.say(
        `Another instance of ${namesIn(recovered)} is healthy again, so this host's left DNS again.`,
      );
    this.#returned = lost;
    const hasChanged = failed.length + recovered.length > 0;
    if (hasChanged) this.#withdraw();
  }

  #withdraw(): void {
    const { host, hold } = this.run;
    const staying = [...this.turn.last, ...this.#returned];
    // A failing instance leaves too: it could recover just before it is stopped.
    hold.withdrawn = this.turn.reading.surveys.flatMap((survey) =>
      staying.includes(survey) ? [] : survey.instances,
    );
    host.wake();
  }
}
