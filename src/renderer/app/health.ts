/** The cluster's health in a few words, for the top bar. Pure. */
import type { TFunction } from 'i18next';
import { clusterPresence, hasMembers, type Look } from '../../shared/live/index.js';
import type { Tone } from '../ui/parts.js';

export interface Health {
  readonly tone: Tone;
  readonly text: string;
  /** When it was read; absent if that is not known, or part of the text. */
  readonly asOf?: string;
}

/** Returns what is worst about a cluster; it is healthy only if *Problems* has no error. @param time formats a time */
export function healthOf(
  live: Look & { readonly watching: boolean },
  t: TFunction,
  time: (at: string) => string,
): Health {
  const { snapshot, watching } = live;
  // That nothing is there is a current result, not outdated data.
  if (clusterPresence(live) === 'absent') return { tone: 'muted', text: t('health.absent') };
  if (snapshot === null) {
    const unwatched = live.looked === 'present' ? 'health.unwatched' : 'health.unseen';
    return { tone: 'muted', text: t(watching ? 'health.connecting' : unwatched) };
  }
  const nodes = snapshot.datacenters.flatMap((dc) => dc.nodes.filter((node) => node.inTopology));
  if (nodes.every(({ status }) => status === 'none')) return { tone: 'muted', text: t('health.connecting') };
  if (snapshot.staleSince !== null)
    return hasMembers(snapshot)
      ? { tone: 'warn', text: t('health.stale', { time: time(snapshot.staleSince) }) }
      : { tone: 'bad', text: t('health.silent') };
  const asOf = t('health.asOf', { time: time(snapshot.asOf) });
  const alive = nodes.filter((node) => node.status === 'alive').length;
  const leaders = snapshot.datacenters.map((dc) => dc.leader);
  if (leaders.some((leader) => leader === null)) return { tone: 'bad', text: t('health.noLeader'), asOf };
  if (alive < nodes.length)
    return { tone: 'warn', text: t('health.degraded', { alive, all: nodes.length }), asOf };
  const old = snapshot.datacenters.find((dc) => dc.staleSince !== null);
  if (old !== undefined)
    return { tone: 'warn', text: t('health.partlyStale', { datacenter: old.name }), asOf };
  const cut = snapshot.wan.find(({ state }) => state === 'cut');
  if (cut !== undefined) return { tone: 'warn', text: t('health.cut', { a: cut.a, b: cut.b }), asOf };
  const critical = snapshot.problems.filter(({ code }) => code === 'check-critical').length;
  if (critical > 0) return { tone: 'warn', text: t('health.critical', { count: critical }), asOf };
  const errors = snapshot.problems.filter(({ severity }) => severity === 'error').length;
  if (errors > 0) return { tone: 'warn', text: t('health.problems', { count: errors }), asOf };
  const only = leaders.length === 1 ? leaders[0] : undefined;
  const text = only == null ? t('health.healthy') : t('health.healthyLeader', { leader: only });
  return { tone: 'good', text, asOf };
}
