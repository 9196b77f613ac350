/** Tells from Docker's events whether each container crashed or was stopped. */
import {
  type ContainerExit,
  type ContainerExits,
  crashIn,
} from '../shared/capabilities/registrar/labels/exits.js';
import type { ContainerEvent } from './engine.js';
import { mayStop } from './stop-signal.js';

/** Docker waits up to a minute between the runs of a restart loop. */
const STREAK_GAP_MS = 5 * 60_000;
/** Docker too counts a run of this length as successful. */
const SUCCESSFUL_RUN_MS = 10_000;
/** A container that runs this long after a signal has ignored it. */
const SIGNAL_MS = 5 * 60_000;
/** A container that is removed while the registrar is down keeps its entry. */
const MAX_ENTRIES = 500;
/** Ctrl-C in a container's terminal causes no event. */
const INTERRUPTED = 130;
/** The code that a starting engine gives to the containers that it lost, as in a power cut. */
const LOST = 255;

const mayBeFailure = (exit: ContainerExit): boolean => exit.shutdown === true || crashIn(exit) !== undefined;

export class Exits {
  readonly #startedAt = Date.now();
  /** When Docker last sent each running container a signal that may stop it. */
  readonly #signaledAt = new Map<string, number>();

  /** When each running container started, if the registrar saw that. */
  readonly #runningSince = new Map<string, number>();

  /** It is replaced by each change. */
  all: ContainerExits;

  /** @param stored what earlier runs saw. The first registrar that starts after a shutdown shows that Docker is back. */
  constructor(stored: ContainerExits) {
    const awaited = Object.entries(stored).filter(([, exit]) => exit.shutdown && exit.backAt === undefined);
    const marked = awaited.map(([id, exit]) => [id, { ...exit, backAt: this.#startedAt }]);
    this.all = awaited.length === 0 ? stored : { ...stored, ...Object.fromEntries(marked) };
  }

  /** @param isShutdown whether the host or Docker is stopping */
  onEvent({ Action, Actor: { ID, Attributes }, time, timeNano }: ContainerEvent, isShutdown: boolean): void {
    const at = timeNano === undefined ? time * 1000 : timeNano / 1e6;
    const last = this.all[ID];
    const isSignaled = at - (this.#signaledAt.get(ID) ?? 0) < SIGNAL_MS;
    const runMs = at - (this.#runningSince.get(ID) ?? this.#startedAt);
    if (Action === 'start') this.#runningSince.set(ID, at);
    if (Action === 'die' || Action === 'destroy') this.#runningSince.delete(ID);
    if (Action === 'kill' && mayStop(Number(Attributes?.signal))) this.#signaledAt.set(ID, at);
    if (['start', 'die', 'destroy'].includes(Action)) this.#signaledAt.delete(ID);
    if (Action === 'destroy') this.#forget(ID);
    // The engine repeats recent events on each connection. An entry from the future means that the clock was set back.
    if (last !== undefined && at <= last.at && Math.floor(last.at) <= Date.now()) return;
    // Docker stops its containers for a shutdown with the same events as for a user.
    const ofShutdown =
      isShutdown && last?.shutdown && last.backAt === undefined ? { shutdown: last.shutdown } : {};
    // This follows every `docker stop`, whatever its signal and timeout, and also between two runs of a restart loop.
    if (Action === 'stop') this.#set(ID, { at, requested: true, streak: 0, ...ofShutdown });
    const code = Number(Attributes?.exitCode);
    if (Action !== 'die' || Number.isNaN(code) || (code === LOST && at < this.#startedAt)) return;
    const requested = isShutdown || isSignaled || code === INTERRUPTED;
    const before = last !== undefined && at - last.at < STREAK_GAP_MS ? last.streak : 0;
    // A queue worker may end after each batch, and rely on its restart policy.
    const isByDesign = code === 0 && runMs >= SUCCESSFUL_RUN_MS;
    const lastCrash = !requested && code === 0 ? crashIn(last) : undefined;
    const streak = requested || isByDesign ? 0 : before + 1;
    this.#set(ID, { at, requested, code, streak, ...ofShutdown, ...(lastCrash && { lastCrash }) });
  }

  /**
   * Records that the host or Docker is stopping, whether or not the registrar sees the exits.
   * @param stopping the containers that somebody has asked to stop already
   */
  onShutdown(running: readonly string[], stopping: readonly string[], at: number): void {
    for (const id of running) this.#set(id, { at, requested: true, streak: 0, shutdown: true });
    for (const id of stopping) this.#set(id, { at, requested: true, streak: 0 });
  }

  #forget(id: string): void {
    const { [id]: found, ...others } = this.all;
    if (found !== undefined) this.all = others;
  }

  #set(id: string, exit: ContainerExit): void {
    const others = Object.entries(this.all)
      .filter(([other]) => other !== id)
      .sort(([, a], [, b]) => Number(mayBeFailure(b)) - Number(mayBeFailure(a)) || b.at - a.at);
    this.all = Object.fromEntries([[id, exit], ...others.slice(0, MAX_ENTRIES - 1)]);
  }
}
