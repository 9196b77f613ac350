/** Reads from the agents' logs how members have gone from a gossip pool. */
import type { Observation } from '../types.js';
import { type Case, linesIn, observed } from './case.js';

export interface Departure {
  /**
   * `left`: its agent said so, as a client does whenever it is stopped. `removed`: someone ran `consul force-leave`. `evicted`: it failed, and
   * was then removed by autopilot, or through an agent whose log was not read.
   */
  readonly how: 'failed' | 'evicted' | 'left' | 'removed';
  readonly seen: Observation;
}

const EVENT = /serf\.(lan|wan)\S*: serf: EventMember(Join|Failed|Leave)( \(forced\))?: (\S+)/;
const FORCED = /Force leaving node: node="?([^\s"]+)/;

/** Returns the members that have not joined again, by name. */
export function departuresIn(c: Case, datacenter: string, pool: 'lan' | 'wan'): Map<string, Departure> {
  const gone = new Map<string, Departure>();
  for (const { host, at, text } of linesIn(c, datacenter)) {
    const [, own, event, forced, name = FORCED.exec(text)?.[1]] = EVENT.exec(text) ?? [];
    if (name === undefined || (own ?? pool) !== pool) continue;
    const [before, seen] = [gone.get(name), observed(host, at, text)];
    if (event === 'Join') gone.delete(name);
    else if (event === undefined) gone.set(name, { how: 'removed', seen });
    else if (before?.how === 'removed') continue;
    else if (forced) gone.set(name, { how: 'evicted', seen });
    else if (before === undefined) gone.set(name, { how: event === 'Failed' ? 'failed' : 'left', seen });
  }
  return gone;
}
