/** Reads from the agents' logs how members have gone from a gossip pool. */
import { visibleIn } from '../../reading.js';
import type { Observation } from '../types.js';
import { type Case, observed } from './case.js';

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
  const isHere = (one: { readonly datacenter: string }): boolean => one.datacenter === datacenter;
  const lines = [
    ...(c.evidence.history?.agents ?? [])
      .filter(isHere)
      .flatMap((log) => log.lines.map(({ first, text }) => ({ host: log.host, at: first, text }))),
    ...c.agents
      .filter(isHere)
      .flatMap(({ host, seen }) => (visibleIn(seen.log) ?? []).map((line) => ({ host, ...line }))),
  ].sort((a, b) => a.at - b.at);
  const gone = new Map<string, Departure>();
  for (const { host, at, text } of lines) {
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
