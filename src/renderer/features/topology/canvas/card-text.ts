/** Texts on cards and datacenters, and their screen reader labels. Pure. */

import type { TFunction } from 'i18next';
import type { LiveNode, Presence } from '../../../../shared/live/index.js';
import type { StepKind } from '../../../../shared/plan/types.js';
import { quorumOf } from '../../../../shared/values/index.js';
import type { Tone } from '../../../ui/parts.js';
import type { Names } from './flow.js';
import type { AreaData, CardData } from './graph.js';

type T = TFunction<'topology'>;

interface StatusLine {
  readonly tone: Tone;
  readonly key:
    | `doing.${StepKind}`
    | 'doing.pulling'
    | 'stepFailed'
    | 'checkFailed'
    | 'ghost'
    | 'unseen'
    | 'absent'
    | 'silent'
    | 'voter'
    | 'nonVoter'
    | 'alive'
    | 'client'
    | 'critical'
    | 'maintenance'
    | 'maintenanceWhy'
    | 'failed'
    | 'left'
    | 'leaving'
    | 'unreachable'
    | 'stopped'
    | 'missing';
  readonly values: {
    readonly version: string;
    readonly percent: number;
    readonly count: number;
    readonly reason: string;
  };
}

/** Returns the status of a node of which Consul has said nothing; `unseen` only if nobody has asked. */
export function untoldLine(
  presence: Presence,
  live: Pick<LiveNode, 'container'> | null,
): { readonly tone: Tone; readonly key: 'absent' | 'unseen' | 'stopped' | 'silent' } {
  if (presence === 'absent') return { tone: 'muted', key: 'absent' };
  if (live === null) return { tone: 'muted', key: 'unseen' };
  return live.container === 'exited' ? { tone: 'bad', key: 'stopped' } : { tone: 'muted', key: 'silent' };
}

/** Returns the last line of a card, the node's status, as a translation key and its values. */
export function statusLine({ live, doing, role, ghost, presence, checkFailed }: CardData): StatusLine {
  const values = {
    version: live?.version ?? '',
    percent: doing?.percent ?? 0,
    count: live?.critical ?? 0,
    reason: live?.maintenance ?? '',
  };
  const line = (tone: Tone, key: StatusLine['key']): StatusLine => ({ tone, key, values });
  if (doing?.state === 'running')
    return doing.kind === 'image-pull' && doing.percent !== null
      ? line('accent', 'doing.pulling')
      : line('accent', `doing.${doing.kind}`);
  const gone = live === null || live.status !== 'alive';
  if (doing?.state === 'failed' && gone) return line('bad', 'stepFailed');
  if (checkFailed === true && (live === null || live.status === 'none')) return line('bad', 'checkFailed');
  if (presence === 'absent' || live === null || live.status === 'none')
    return { ...untoldLine(presence, live), values };
  switch (live.status) {
    case 'alive':
      if (ghost) return line('warn', 'ghost');
      if (live.maintenance !== undefined)
        return line('warn', live.maintenance === '' ? 'maintenance' : 'maintenanceWhy');
      if (live.critical > 0) return line('warn', 'critical');
      if (role === 'client') return line('good', 'client');
      if (live.voter === null) return line('good', 'alive');
      return live.voter ? line('good', 'voter') : line('warn', 'nonVoter');
    case 'failed':
      return line('bad', live.container === 'exited' ? 'stopped' : 'failed');
    case 'left':
      return line('muted', 'left');
    case 'leaving':
      return line('warn', 'leaving');
    case 'unreachable':
      return line('warn', 'unreachable');
    case 'missing':
      return live.container === 'exited' ? line('bad', 'stopped') : line('muted', 'missing');
  }
}

/** Returns the summary of a datacenter: `3 servers`, `1 client`, `tolerates 1 failure`. */
export function areaSummary(data: AreaData, t: T): string[] {
  const { servers, clients } = data;
  return [
    servers > 0 ? t('servers', { count: servers }) : t('noServers'),
    ...(clients > 0 ? [t('clients', { count: clients })] : []),
    ...(servers > 0 ? [outlook(data, t)] : []),
  ];
}

/** Describes the effect of the next failure, based on the voters that are alive or, if unknown, on the document. */
function outlook({ servers, quorum }: AreaData, t: T): string {
  if (quorum === null || quorum.voters === 0 || quorum.alive === quorum.voters) {
    const spare = quorum === null || quorum.voters === 0 ? quorumOf(servers).tolerates : quorum.tolerates;
    return spare === 0 ? t('noRedundancy') : t('tolerates', { count: spare });
  }
  const { alive, voters, needed, tolerates } = quorum;
  if (alive < needed) return t('quorumLost', { alive, voters });
  return tolerates === 0 ? t('oneMore', { alive, voters }) : t('votersAlive', { alive, voters });
}

/** Returns the screen reader labels of cards and areas. */
export function spokenNames(t: T): Names {
  return {
    card: (data) => cardName(data, t),
    area: (data) => t('datacenterNamed', { name: data.name, summary: areaSummary(data, t).join(', ') }),
  };
}

/** Returns e.g. `3 services, worst check critical`; without the health if there is no live data. */
export function servicesWords({ services, servicesHealth, stale }: CardData, t: T): string {
  const count = t('servicesCount', { count: services });
  return servicesHealth === null || stale
    ? count
    : t('servicesState', { services: count, state: t(`checks.${servicesHealth}`) });
}

function cardName(data: CardData, t: T): string {
  const { live, doing } = data;
  const line = statusLine(data);
  const parts = [
    data.name === '' ? t('noName') : data.name,
    t(data.role === 'client' ? 'client' : 'server'),
    ...(data.flag === 'chosen' ? [t('bootstrapServer')] : []),
    ...(live?.leader === true && !data.stale ? [t('leader')] : []),
    ...(doing !== null ? [t(`status.${line.key}`, line.values)] : []),
    ...(live === null || live.status === 'none' ? [] : [t(`state.${live.status}`)]),
    ...(live?.maintenance === undefined || doing !== null ? [] : [t(`status.${line.key}`, line.values)]),
    ...(data.ghost ? [t('status.ghost')] : []),
    ...(data.services > 0 ? [servicesWords(data, t)] : []),
    ...(data.serviceNames === '' ? [] : [data.serviceNames]),
    ...(data.errors > 0 ? [t('hasProblems')] : []),
    data.address === '' ? t('noAddress') : data.address,
  ];
  return parts.join(', ');
}

/** Maximum number of characters kept at the end. */
const MOST_KEPT = 8;

interface SplitName {
  /** Truncated if there is not enough space. */
  readonly head: string;
  /** Always shown in full. */
  readonly tail: string;
}

/**
 * Splits a name for truncation in the middle, because names of similar nodes differ at their end. The split is before the last parts
 * (`client-worker` and `-01`), or before the last characters.
 */
export function splitName(name: string): SplitName {
  const characters = [...name];
  const least = Math.max(1, characters.length - MOST_KEPT);
  const part = characters.findIndex((character, at) => at >= least && /[-_.]/.test(character));
  // If the name ends with a separator, nothing distinctive follows it.
  const at = part === -1 || part === characters.length - 1 ? least : part;
  return { head: characters.slice(0, at).join(''), tail: characters.slice(at).join('') };
}
