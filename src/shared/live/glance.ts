/** A cluster in a few facts, for a list of all clusters. Pure. */
import { type Message, msg, type Text } from '../text/index.js';
import { statusOf } from './status.js';
import type { LiveSnapshot } from './types.js';

export interface Glance {
  readonly healthy: boolean;
  /** Problems, then warnings. */
  readonly findings: readonly Message[];
  readonly leaders: readonly string[];
  /** Nodes that are alive and answer. */
  readonly alive: readonly string[];
  readonly versions: readonly string[];
  /** How many more servers the weakest datacenter can lose; null if that is unknown. */
  readonly tolerates: number | null;
  /** ISO 8601: of the servers' certificate that ends first. */
  readonly certificateEnds: string | undefined;
  /** ISO 8601: of the latest snapshot. */
  readonly savedAt: string | undefined;
}

/** A document that this computer knows. */
export interface KnownCluster {
  readonly path: string;
  /** That of the file if it cannot be read. */
  readonly name: string;
  readonly label: string | undefined;
  readonly datacenters: readonly { readonly servers: readonly string[]; readonly clients: number }[];
  /** `battery`, `asleep`: watched, and paused for that reason. */
  readonly watch: 'off' | 'on' | 'battery' | 'asleep';
  /** null unless it is being watched: nothing old passes for the present. */
  readonly glance: Glance | null;
  /** Why it cannot be watched. */
  readonly error: Text | null;
}

/** Reduces a snapshot to a glance. @param savedAt time of the latest snapshot of Consul's state */
export function glanceOf(snapshot: LiveSnapshot, savedAt: string | undefined): Glance {
  const { healthy, problems, warnings, datacenters } = statusOf(snapshot);
  const alive = snapshot.datacenters
    .flatMap(({ nodes }) => nodes)
    .filter(({ status, reachable }) => status === 'alive' && reachable !== false);
  const spare = snapshot.datacenters.flatMap(({ quorum }) => quorum?.tolerates ?? []);
  return {
    healthy,
    findings: [...problems, ...warnings].map(({ message }) => message),
    leaders: datacenters.flatMap(({ leader }) => leader ?? []),
    alive: alive.map(({ name }) => name),
    versions: [...new Set(alive.flatMap(({ version }) => version || []))].sort(),
    tolerates: spare.length === datacenters.length ? Math.max(0, Math.min(...spare)) : null,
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

/** Returns the state of a cluster in a word or two. */
export function stateOf({ watch, glance, error }: KnownCluster): {
  readonly tone: 'good' | 'warn' | 'bad' | 'muted';
  readonly text: Message;
} {
  if (error !== null) return { tone: watch === 'off' ? 'warn' : 'bad', text: msg`cannot be watched` };
  if (glance === null) return { tone: 'muted', text: UNSEEN[watch] };
  if (!glance.healthy) return { tone: 'bad', text: msg`unhealthy` };
  return glance.findings.length > 0
    ? { tone: 'warn', text: msg`healthy, with warnings` }
    : { tone: 'good', text: msg`healthy` };
}
