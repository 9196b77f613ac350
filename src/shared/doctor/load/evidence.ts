/** The evidence about the load on the agents. */
import { z } from 'zod';
import { flag, line, list, name, number, reading, time } from '../../live/fields.js';

/** The most entries that are kept of each list of an agent. */
export const MAX_ENTRIES = 30;

const timer = z.object({ count: number, meanMs: number, minMs: number });

/** What an agent's metrics report for one finished interval of ten seconds. */
const interval = z.object({
  /** Its start, in Consul's own format. */
  began: name,
  /** The HTTP requests by endpoint, such as `/v1/kv/*`. */
  routes: list(z.object({ method: name, text: line, count: number }), MAX_ENTRIES),
  dns: timer.optional(),
  /** The RPCs that the agent sent, those that it received as a server, and those that each rate limit rejected. */
  sent: number,
  received: number,
  overOwnLimit: number,
  overServerLimit: number,
  /** Only the leader commits. */
  commit: timer.optional(),
  /** The time that a server takes to write entries to its disk. */
  store: timer.optional(),
  /** The size of the new entries; Consul reports it since 1.11. */
  logBytes: number.optional(),
});

/** What an agent's process used between two readings on its host. */
const usage = z.object({
  ms: number,
  cpuMs: number,
  /** The CPU limit of its cgroup, and the share of the time in which it had used that up. */
  quota: z.object({ cores: number, throttled: number }).optional(),
  /** `own` cannot be reclaimed; `used` includes the page cache. */
  memory: z.object({ own: number, used: number, limit: number, majorFaults: number }).optional(),
  /** The share of the time in which a process on its host waited for a CPU. */
  cpuPressure: number.optional(),
  /** The queries that the kernel dropped because the agent did not read them in time. */
  droppedQueries: number,
  raftLog: z.object({ bytes: number, grown: number }).optional(),
});

/** Where requests or connections come from, as far as that is known. */
const caller = z.object({
  address: name,
  host: name.optional(),
  container: name.optional(),
  unit: name.optional(),
  program: name.optional(),
  pid: number.optional(),
});

/** Requests of one caller that differ only in a key, a name or an ID. */
const requests = z.object({
  caller,
  /** An HTTP method, or `DNS`. */
  method: name,
  /** The path without its query, or the DNS name. A `*` replaces what varies or may be secret. */
  text: line,
  count: number,
  meanMs: number,
  /** `stuck`: a blocking query whose index does not advance. `forwarded`: a DNS query for a recursor. */
  traits: list(z.enum(['blocking', 'stuck', 'consistent', 'recursive', 'forwarded']), 5),
});

/** What an agent's debug log contained. */
const heard = z.object({
  /** The time that the counts cover. */
  ms: number,
  /** Listening ended early, at the limit of lines. */
  capped: flag,
  requests: list(requests, MAX_ENTRIES),
  /** Including those that the list omits. */
  total: number,
  /** How often the agent wrote each of its checks and services to the catalog. */
  synced: list(z.object({ kind: z.enum(['check', 'service']), id: name, count: number }), MAX_ENTRIES),
  checkRuns: number,
  rateLimited: number,
  /** The forwarded DNS queries that failed, by `address:port` of the recursor. */
  unanswered: list(z.object({ recursor: name, count: number }), MAX_ENTRIES),
});

const sockets = z.object({
  /** The open connections to its API, the most first. */
  held: list(z.object({ caller, count: number }), MAX_ENTRIES),
  /** The connections that their clients have closed, while the agent still waits to answer a blocking query. */
  abandoned: number,
  /** The program on its host that was seen with the most connections that did not last. */
  reconnecting: caller.optional(),
  /** Its forwarded DNS queries that wait for an answer. */
  waiting: list(z.object({ recursor: name, count: number }), MAX_ENTRIES),
});

const agentLoad = z.object({
  node: name,
  /** One, or two different ones with the older first. */
  intervals: reading(list(interval, 2)),
  /** The index that a server had applied at the first and the second reading. */
  applied: z.object({ ms: number, from: number, to: number }).optional(),
  usage: reading(usage),
  /** Read only if it has many, and with `--load`. */
  sockets: sockets.optional(),
  heard: reading(heard).optional(),
});

export const loadEvidence = z.object({ at: time, agents: list(agentLoad, 10_000) });

export type LoadEvidence = z.output<typeof loadEvidence>;
export type AgentLoad = z.output<typeof agentLoad>;
export type Interval = z.output<typeof interval>;
export type Timer = z.output<typeof timer>;
export type Usage = z.output<typeof usage>;
export type Caller = z.output<typeof caller>;
export type Requests = z.output<typeof requests>;
export type Heard = z.output<typeof heard>;
export type Sockets = z.output<typeof sockets>;
