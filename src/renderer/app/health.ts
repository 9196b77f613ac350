/** The cluster's health in a few words, for the top bar. Pure. */
import { clusterPresence, hasMembers, type LastObservation } from '../../shared/live/index.js';
import { msg, plural } from '../../shared/text/index.js';
import type { Say } from '../i18n/index.js';
import type { Tone } from '../ui/parts.js';

export interface Health {
  readonly tone: Tone;
  readonly text: string;
  /** When it was read; absent if that is not known, or part of the text. */
  readonly asOf?: string;
}

/** Returns the cluster's most severe state; it is healthy only if *Problems* has no error. @param time formats a time */
export function healthOf(
  live: LastObservation & { readonly watching: boolean },
  say: Say,
  time: (at: string) => string,
): Health {
  const { liveState, watching } = live;
  // An absent cluster is a current result, not stale data.
  if (clusterPresence(live) === 'absent') return { tone: 'muted', text: say(msg`not running`) };
  if (liveState === null) {
    const unwatched = live.hostPresence === 'present' ? msg`not connected` : msg`not connected yet`;
    return { tone: 'muted', text: say(watching ? msg`connecting…` : unwatched) };
  }
  const nodes = liveState.datacenters.flatMap((dc) => dc.nodes.filter((node) => node.inTopology));
  if (nodes.every(({ status }) => status === 'none')) return { tone: 'muted', text: say(msg`connecting…`) };
  if (liveState.staleSince !== null)
    return hasMembers(liveState)
      ? { tone: 'warn', text: say(msg`stale since ${time(liveState.staleSince)}`) }
      : { tone: 'bad', text: say(msg`no server responds`) };
  const asOf = say(msg`as of ${time(liveState.asOf)}`);
  const alive = nodes.filter((node) => node.status === 'alive').length;
  const leaders = liveState.datacenters.map((dc) => dc.leader);
  if (leaders.some((leader) => leader === null))
    return { tone: 'bad', text: say(msg`No leader · writes have stopped`), asOf };
  if (alive < nodes.length)
    return { tone: 'warn', text: say(msg`Degraded · ${alive} of ${nodes.length} alive`), asOf };
  const old = liveState.datacenters.find((dc) => dc.staleSince !== null);
  if (old !== undefined) return { tone: 'warn', text: say(msg`${old.name} does not respond`), asOf };
  const cut = liveState.wan.find(({ state }) => state === 'cut');
  if (cut !== undefined) return { tone: 'warn', text: say(msg`Disconnected · ${cut.a} and ${cut.b}`), asOf };
  const critical = liveState.problems.filter(({ code }) => code === 'check-critical').length;
  if (critical > 0)
    return {
      tone: 'warn',
      text: say(
        plural(critical, msg`Degraded · 1 check critical`, msg`Degraded · ${critical} checks critical`),
      ),
      asOf,
    };
  const errors = liveState.problems.filter(({ severity }) => severity === 'error').length;
  if (errors > 0)
    return { tone: 'warn', text: say(plural(errors, msg`1 problem`, msg`${errors} problems`)), asOf };
  const only = leaders.length === 1 ? leaders[0] : undefined;
  const text = only == null ? say(msg`Healthy`) : say(msg`Healthy · leader ${only}`);
  return { tone: 'good', text, asOf };
}
