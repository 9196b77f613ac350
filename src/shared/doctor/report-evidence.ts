/** The schema of a report's evidence. The compiler checks it against the types. */
import { z } from 'zod';
import { ALL_PERMISSIONS } from '../live/access.js';
import { type Differences, flag, list, name, names, number, reading, time } from '../live/fields.js';
import { catalogEvidence } from './catalog/evidence.js';
import { historyEvidence } from './history/evidence.js';
import { loadEvidence } from './load/evidence.js';
import { pathsEvidence } from './paths/evidence.js';
import { inspection } from './report-inspection.js';
import {
  checks,
  coordinates,
  instances,
  MAX_NODES,
  MAX_SERVERS,
  member,
  raft,
  self,
} from './report-observations.js';
import { cause, survey } from './report-survey.js';
import type { InspectedEvidence } from './types.js';

const planned = z.object({
  name,
  role: z.enum(['server', 'client']),
  address: name,
  host: name,
  services: names.exactOptional(),
});

const server = z.object({
  node: name,
  leader: reading(name),
  answeredAt: time.nullable(),
  leaderSince: time,
  members: reading(list(member.extend({ since: time }), MAX_NODES)),
  raft: reading(raft),
  self: reading(self),
});

const datacenter = z.object({
  name,
  planned: list(planned, MAX_NODES).nullable(),
  forwarded: flag,
  servers: list(server, MAX_SERVERS),
  readingFrom: name.nullable(),
  permissions: reading(list(z.enum(ALL_PERMISSIONS), 100)),
  checks: reading(checks),
  instances: reading(instances),
  coordinates: reading(coordinates),
  autopilot: reading(list(z.object({ name, address: name }), MAX_SERVERS)),
  wanAlive: reading(names),
  reaches: reading(list(z.object({ datacenter: name, leader: reading(name) }), 100)),
});

const address = z.object({
  url: name,
  agent: reading(z.object({ name: name.nullable(), server: flag, balanced: flag })),
  datacenters: reading(names),
  identity: z.object({ match: z.enum(['same', 'other', 'unknown']), accepted: number }).exactOptional(),
});

const container = z.object({
  state: z.enum(['running', 'exited', 'missing', 'restarting', 'paused']).exactOptional(),
  cause: cause.optional(),
  noVolume: flag.exactOptional(),
});

const evidence = z.object({
  name,
  image: name,
  offers: z.object({ hosts: flag, agent: flag, agents: flag, secrets: flag }),
  startedAt: time,
  token: z.enum(['own', 'missing', 'given', 'none']),
  hasMoreNodes: flag.exactOptional(),
  hasNoDocument: flag.exactOptional(),
  managesDns: flag.exactOptional(),
  lacksResolver: flag.exactOptional(),
  address: address.exactOptional(),
  datacenters: list(datacenter, 100),
  wanCoordinates: reading(list(z.object({ datacenter: name, coordinates }), 100)),
  hosts: list(z.object({ name, login: reading(z.literal(true)), container: reading(container) }), MAX_NODES),
  survey,
  inspection,
  paths: pathsEvidence.exactOptional(),
  catalog: catalogEvidence.exactOptional(),
  load: loadEvidence.exactOptional(),
  history: historyEvidence.exactOptional(),
});

// An error here names a field or value in which the schema and the types differ, and that a report would lose.
(path: Differences<typeof evidence, InspectedEvidence>): never => path;

export const evidenceSchema: z.ZodType<InspectedEvidence> = evidence;
