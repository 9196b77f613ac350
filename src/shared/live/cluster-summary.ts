/** Summary of a cluster for the cluster list. Pure. */

import { type Message, msg, type Text } from '../text/index.js';
import {
  type ApplicationHealth,
  afterExpected,
  applicationHealthOf,
  failureParts,
  healthyTitle,
  qualifiedHealth,
} from './application-health.js';
import { isUnmet } from './expected/text.js';
import { foldedByCause } from './names/fold.js';
import { sparesConsul } from './problems.js';
import { isHealthUnknown, statusOf } from './status.js';
import type { LiveState } from './types.js';

export interface ClusterSummary {
  /** Unlike in `status`, the health checks and crashes of applications, and outdated mutes, do not count. */
  readonly healthy: boolean;
  /** Set if it is not healthy only because a part of it cannot be seen. */
  readonly unknown?: true;
  readonly applications: ApplicationHealth;
  /** Problems, then warnings. */
  readonly findings: readonly Message[];
  readonly leaders: readonly string[];
  /** Nodes that are alive and reachable. */
  readonly alive: readonly string[];
  readonly versions: readonly string[];
  /** Lowest failure tolerance of any datacenter, in servers; null if unknown. */
  readonly tolerates: number | null;
  /** ISO 8601: earliest expiry among the server certificates. */
  readonly certificateEnds: string | undefined;
  /** ISO 8601: time of the latest snapshot. */
  readonly savedAt: string | undefined;
}

/** A document that is known on this computer. */
export interface KnownCluster {
  readonly path: string;
  /** Cluster name, or the file name if the document cannot be read. */
  readonly name: string;
  readonly label: string | undefined;
  /** Set for a cluster that is connected by address; `datacenters` is then empty. */
  readonly address?: string;
  readonly datacenters: readonly { readonly servers: readonly string[]; readonly clients: number }[];
  /** `battery`, `asleep`: watched, and paused for that reason. */
  readonly watch: 'off' | 'on' | 'battery' | 'asleep';
  /** null unless the cluster is being watched, so that stale data is never shown as current. */
  readonly summary: ClusterSummary | null;
  /** Outcome and ISO 8601 time of the last deployment or destroy from this computer; absent if there was none, and while it is watched. */
  readonly lastRun?:
    | { readonly outcome: 'applied' | 'destroyed' | 'incomplete'; readonly at: string }
    | undefined;
  /** Why it cannot be watched. */
  readonly error: Text | null;
}

/** Summarizes a live state. @param savedAt time of the latest Consul snapshot */
export function summariseCluster(liveState: LiveState, savedAt: string | undefined): ClusterSummary {
  const { problems, warnings, datacenters } = statusOf(liveState);
  const alive = liveState.datacenters
    .flatMap(({ nodes }) => nodes)
    .filter(({ status, reachable }) => status === 'alive' && reachable !== false);
  const tolerated = liveState.datacenters.flatMap(({ quorum }) => quorum?.tolerates ?? []);
  return {
    healthy: problems.every(sparesConsul),
    ...(isHealthUnknown(liveState) ? { unknown: true } : {}),
    applications: applicationHealthOf(liveState),
    findings: foldedByCause([...problems, ...warnings]).map(({ message }) => message),
    leaders: datacenters.flatMap(({ leader }) => leader ?? []),
    alive: alive.map(({ name }) => name),
    versions: [...new Set(alive.flatMap(({ version }) => version || []))].sort(),
    tolerates:
      tolerated.length > 0 && tolerated.length === datacenters.length
        ? Math.max(0, Math.min(...tolerated))
        : null,
    certificateEnds: alive.flatMap(({ security }) => security?.certificateEnds ?? []).sort()[0],
    savedAt,
  };
}

const UNSEEN = {
  off: msg`not watched`,
  on: msg`connecting…`,
  battery: msg`paused on battery`,
  asleep: msg`paused`,
};

/** Returns a short label for the state of a cluster. */
export function stateOf({ watch, summary, error }: KnownCluster): {
  readonly tone: 'good' | 'warn' | 'bad' | 'muted';
  readonly text: Message;
} {
  if (error !== null) return { tone: watch === 'off' ? 'warn' : 'bad', text: msg`cannot be watched` };
  if (summary === null) return { tone: 'muted', text: UNSEEN[watch] };
  const { expected } = summary.applications;
  if (summary.unknown === true) return { tone: 'warn', text: afterExpected(expected, msg`health unknown`) };
  if (!summary.healthy) return { tone: 'bad', text: afterExpected(expected, msg`unhealthy`) };
  const qualified = qualifiedHealth(summary.applications);
  const hasFailure = expected?.some(isUnmet) || failureParts(summary.applications).length > 0;
  if (qualified !== undefined) return { tone: hasFailure ? 'bad' : 'warn', text: qualified };
  return summary.findings.length > 0
    ? { tone: 'warn', text: msg`${healthyTitle(expected)}, with warnings` }
    : { tone: 'good', text: healthyTitle(expected) };
}
