/** The schema of what `status` reads on each host and agent. */
import { z } from 'zod';
import { date, flag, gap, line, list, name, names, number, reading, sentence, time } from '../live/fields.js';
import { REMEDIES } from '../live/remedies.js';
import type { LiveProblemCode } from '../live/types.js';
import { msg } from '../text/index.js';
import { checkStatus, MAX_NODES, MAX_SERVERS } from './report-observations.js';

export const cause = z.object({ message: sentence });

const serverSets = list(
  z.object({
    servers: list(z.object({ node: name, host: name }), MAX_SERVERS),
    inDocument: flag,
    since: date.nullable(),
    keys: number.nullable(),
    keysUnknown: line.exactOptional(),
  }),
  MAX_SERVERS,
);

const problem = z.object({
  code: z.enum(Object.keys(REMEDIES) as LiveProblemCode[]),
  severity: z.enum(['error', 'warning', 'note']),
  datacenter: name,
  node: name.exactOptional(),
  host: name.exactOptional(),
  service: name.exactOptional(),
  message: sentence,
  sets: serverSets.exactOptional(),
});

const unsynced = z.object({
  id: name,
  name,
  atAgent: checkStatus.optional(),
  inCatalog: checkStatus.optional(),
});

const agent = z.object({
  datacenter: name,
  node: name,
  silent: flag,
  failure: reading(gap.nullable()).exactOptional(),
  unsynced: reading(list(unsynced, 10_000)),
  dnsDenied: reading(flag),
});

const disk = z.object({
  mount: name,
  holds: z.enum(['agent', 'data', 'workdir']),
  unit: z.enum(['k', 'i']),
  free: number,
});

const health = z.object({
  vitals: z.object({ clockOffsetMs: time, latencyMs: time, diskFreeBytes: number }),
  disks: reading(list(disk, 100)),
  gone: list(z.object({ node: name, id: name, since: date }), 1000),
  snapshot: z.object({ at: date, failed: flag }).exactOptional(),
  timerSince: date.exactOptional(),
  open: list(number, 1000),
  adopted: z.literal(true).exactOptional(),
  adopting: z.literal(true).exactOptional(),
});

const renewed = z.object({
  path: name,
  unreadable: names,
  inUse: z.object({ ends: date, due: flag }).optional(),
  outdated: flag,
  caEnds: date.optional(),
});

const oldFile = cause.transform(({ message }) => ({ message, hint: msg`Change the document instead.` }));

const host = z.object({
  host: name,
  savesDaily: flag,
  health: reading(health),
  certificates: reading(
    z.object({ ca: date.optional(), stored: date.optional(), served: date.optional() }),
  ).optional(),
  renewed: reading(renewed).optional(),
  oldFiles: reading(list(oldFile, 1000)).optional(),
  keyring: reading(z.object({ configured: name, installed: names, primary: names })).optional(),
  formerServers: reading(
    list(z.object({ node: name, id: name.optional(), member: flag }), MAX_SERVERS),
  ).optional(),
  cause: cause.optional(),
  capabilities: list(reading(list(problem, 10_000)), 100),
  standalone: list(reading(list(problem, 10_000)), 100).exactOptional(),
});

export const survey = z.object({
  agents: list(agent, MAX_NODES),
  hosts: list(host, MAX_NODES),
  nodeIds: list(
    z.object({
      datacenter: name,
      differing: reading(list(z.object({ node: name, id: name, registered: name }), MAX_NODES)),
    }),
    100,
  ),
  /** `token` is what Raftyard calls it. */
  rejectedTokens: reading(
    list(z.object({ token: name, datacenter: name, node: name.exactOptional() }), MAX_NODES),
  ),
  revivedTokens: reading(list(z.object({ accessor: name, datacenter: name }), 100_000)).optional(),
  serverSets: reading(list(z.object({ datacenter: name, sets: serverSets }), 100)),
  snapshots: reading(list(z.object({ datacenter: name, takenAt: date, backup: flag }), 100_000)),
});
