/** The steps of `--start-first`, with which the command adds containers beside the old ones. The caller's Docker removes either. */
import { containerName } from '../../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer as Container } from '../../shared/capabilities/registrar/labels/types.js';
import { Alarm } from '../alarm.js';
import { messageOf } from '../http.js';
import type { Run } from './host.js';
import { isUndecided } from './instances.js';
import { Failure, type Reading } from './reader.js';
import { retire } from './retire.js';
import { stoppedContainers } from './similar-names.js';
import {
  anonymousVolumeOf,
  areProvenWithout,
  areSiblings,
  containerNames,
  containersOf,
  createdAt,
  dataRiskOf,
  dispensableOf,
  isAmong,
  isOfCompose,
  leftoversIn,
  oldOf,
  replacedBy,
} from './successors.js';
import { SYNC_MS } from './turn.js';

const RETRY_MS = 1000;
/** On a saturated disk, Docker can hold a container for over a minute. A short `--timeout` is meant for the checks, not for that. */
const DOCKER_MS = 180_000;

/** A failure after which the old containers serve as before. */
export class Undone extends Failure {}

const howToMakeRoom = (containers: readonly Container[]): string =>
  `--scale must exceed the number of containers, which are ${containerNames(containers).join(', ')}. Remove a surplus one with "docker stop" and "docker rm".`;

export class Overlap {
  /** The services' containers before the command. */
  old: readonly Container[] = [];
  #beganAt = 0;

  constructor(private readonly run: Run) {}

  /** Clears up after an interrupted run, and returns the reading before the command. @throws Failure */
  async begin(reading: Reading): Promise<Reading> {
    const { host, caller, request, hold } = this.run;
    hold.enter('withdrawal');
    const all = await this.#containers();
    const byService = request.services.map((name) => oldOf(containersOf(name, all, host.settings())));
    const found = [...new Set(byService.flat())];
    const risks = found.flatMap((container) => dataRiskOf(container) ?? []);
    if (risks.length > 0) throw new Failure(...risks, 'Until then, redeploy without --start-first.');
    const leftovers = [...new Set(byService.flatMap((own) => leftoversIn(own, reading.surveys)))];
    if (!areProvenWithout(leftovers, reading.surveys))
      throw new Failure(
        `An unfinished release has left two versions in ${containerNames(found).join(', ')}, and no HTTP check shows which one works.`,
        'Keep one, and remove the other with "docker stop" and "docker rm".',
      );
    for (const name of containerNames(leftovers)) caller.say(`${name} is left from an unfinished release.`);
    await retire(this.run, leftovers, reading);
    this.old = found.filter((container) => !leftovers.includes(container));
    this.#beganAt = Date.now();
    return await this.#read();
  }

  /** @throws Failure if the command has shipped nothing for a service */
  async requireNew(): Promise<void> {
    const { host, request } = this.run;
    const now = await this.#containers();
    for (const name of request.services) {
      const own = containersOf(name, now, host.settings());
      const wasHere = containersOf(name, this.old, host.settings()).length > 0;
      if (!wasHere || own.some(this.#isAdded)) continue;
      const advice = own.some(isOfCompose) ? [howToMakeRoom(own)] : [];
      throw new Failure(`The command has neither added nor replaced a container of ${name}.`, ...advice);
    }
  }

  /** Removes the old containers, and returns the reading after that. @throws Failure */
  async finish(passed: Reading): Promise<Reading> {
    const { caller } = this.run;
    const { added, kept, gone } = await this.#changes();
    if (gone.length > 0)
      caller.warn(
        `The command itself has replaced ${containerNames(gone).join(', ')}, so requests may have failed. With --start-first, it should only add containers.`,
      );
    // A new container that has taken the place of one of those replaces no second one.
    const replaced = replacedBy(added, [...gone, ...kept], passed.surveys).filter((one) =>
      kept.includes(one),
    );
    await retire(this.run, replaced, passed);
    for (const name of containerNames(kept.filter((one) => !replaced.includes(one))))
      caller.warn(`${name} stays: each new container replaces one of its own Compose project and service.`);
    if (this.old.length === 0 && added.filter(isOfCompose).length > 1)
      caller.warn(`This was the first release. For the next one, ${howToMakeRoom(added)}`);
    return await this.#read();
  }

  /** Shows the logs of the new containers, and removes them. Returns false if any stays, as when it has no predecessor to go back to. */
  async undo(): Promise<boolean> {
    const { caller } = this.run;
    const { added, kept, gone } = await this.#changes();
    if (added.length === 0 || kept.length === 0 || gone.length > 0) return false;
    for (const container of added) {
      caller.warn(`The last lines of the log of ${containerName(container)}:`);
      await caller.showLog(container.Id);
    }
    const reading = await this.#read();
    const own = added.filter((one) => kept.some((old) => areSiblings(old, one)));
    const takesVolumeAlong = (one: Container) => one.HostConfig?.AutoRemove && anonymousVolumeOf(one);
    const removable = dispensableOf(own, reading.surveys).filter((one) => !takesVolumeAlong(one));
    await retire(this.run, removable, reading);
    return removable.length === added.length;
  }

  readonly #isAdded = (container: Container): boolean =>
    !isAmong(this.old, container.Id) && createdAt(container) >= this.#beganAt;

  async #changes(): Promise<Record<'added' | 'kept' | 'gone', Container[]>> {
    const now = await this.#containers();
    const stays = ({ Id }: Container): boolean =>
      now.some((one) => one.Id === Id && (one.State?.Running || isOfCompose(one)));
    const gone = this.old.filter((container) => !stays(container));
    return { added: now.filter(this.#isAdded), kept: this.old.filter(stays), gone };
  }

  /** @throws Failure */
  async #containers(): Promise<Container[]> {
    const deadline = performance.now() + DOCKER_MS;
    for (; ; await new Alarm().sleep(RETRY_MS)) {
      this.run.caller.signal.throwIfAborted();
      try {
        return await this.#inspect();
      } catch (error) {
        if (performance.now() > deadline) throw new Failure(`Docker cannot be read: ${messageOf(error)}.`);
      }
    }
  }

  /** Asks Docker itself, because the registrar may not have heard of a container yet, and forgets those that have stopped. */
  async #inspect(): Promise<Container[]> {
    const { host, request } = this.run;
    const running = await Promise.all((await host.engine.list()).map(({ Id }) => host.engine.inspect(Id)));
    const all = [...running.flatMap((found) => found ?? []), ...(await stoppedContainers(this.run))];
    const own = request.services.flatMap((name) => containersOf(name, all, host.settings()));
    return [...new Map(own.map((container) => [container.Id, container])).values()];
  }

  /** An old instance that was put back needs a moment to pass. */
  #read(): Promise<Reading> {
    const deadline = performance.now() + SYNC_MS;
    return this.run.reader.until(this.run.caller.signal, SYNC_MS, (reading) => {
      const isReturning = reading.surveys.some(({ agent, instances }) =>
        instances.some((one) => isAmong(this.old, one.container.id) && isUndecided(agent, one)),
      );
      return isReturning && performance.now() < deadline ? undefined : reading;
    });
  }
}
