/** Opens many TCP connections from a host or its containers, and remembers the trials that have passed. */
import type { Outcome, Probe } from '../../shared/doctor/paths/evidence.js';
import type { HostConnection } from '../host/types.js';
import { sendInNamespaces } from './from-namespace.js';
import type { RunScript } from './unprompted.js';

/** Long enough for a lost first packet to be sent again. */
const SECONDS = 2;
/** Each probe is a process on the host. */
const AT_ONCE = 200;
const PASSED_MS = 3_600_000;

/** Returns the outcomes in the order of the probes. @throws errors of the connection */
export async function connectToAll(
  run: RunScript,
  probes: readonly Probe[],
  pids: ReadonlyMap<string, number> = new Map(),
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (let first = 0; first < probes.length; first += AT_ONCE)
    outcomes.push(...(await sendInNamespaces(run, pids, probes.slice(first, first + AT_ONCE), SECONDS)));
  return outcomes;
}

/**
 * The trials that have passed on each connection. A watch repeats one only after a change, or after an hour, because services such as MySQL
 * ban a client that keeps connecting without a login. A trial is a text with all that its result depends on.
 */
export class Passes {
  readonly #times = new WeakMap<HostConnection, Map<string, number>>();

  /** Returns those of the present trials that have to run, and forgets all other passes. */
  due(connection: HostConnection, trials: readonly string[]): Set<string> {
    const present = new Set(trials);
    const valid = new Map(
      [...(this.#times.get(connection) ?? [])].filter(
        ([trial, at]) => present.has(trial) && Date.now() - at < PASSED_MS,
      ),
    );
    this.#times.set(connection, valid);
    return new Set(trials.filter((trial) => !valid.has(trial)));
  }

  record(connection: HostConnection, trial: string): void {
    this.#times.get(connection)?.set(trial, Date.now());
  }
}
