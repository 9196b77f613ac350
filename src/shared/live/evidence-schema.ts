/** The schema and the types of the evidence. Doctor's reports store it, so a field that is added after a release must be optional. */
import { z } from 'zod';
import type { Offers } from '../availability.js';
import { ANSWER_SOURCES } from '../probes/last-answer.js';
import type { Mute } from '../values/mutes.js';
import { ALL_PERMISSIONS } from './access.js';
import { expectedContainer, expectedService, siteVisit } from './expected/evidence.js';
import { flag, list, name, names, number, reading, schemaOf, time } from './fields.js';
import type { AbsentInstance } from './names/types.js';
import {
  checks,
  coordinates,
  instances,
  MAX_NODES,
  MAX_SERVERS,
  member,
  raft,
  self,
  wan,
} from './observations.js';
import { cause, survey } from './survey.js';
import type { ClusterIdentity } from './types.js';

/** A node as defined in the document. */
const planned = z.object({
  name,
  role: z.enum(['server', 'client']),
  address: name,
  host: name,
  /** The IDs of the node's services. */
  services: names.exactOptional(),
});

/** One server's own view. */
const server = z.object({
  /** Empty for whichever server answers through a document's address. */
  node: name,
  /** `address:port`; empty if the server knows no leader. Unavailable if it does not respond. */
  leader: reading(name),
  answeredAt: time.nullable(),
  /** When the server first reported this leader. */
  leaderSince: time,
  members: reading(list(member.extend({ since: time }), MAX_NODES)),
  raft: reading(raft),
  self: reading(self),
});

const unhealthy = z.object({
  name,
  address: name,
  /** Autopilot has reported it as unhealthy for two minutes. */
  lasts: z.literal(true).exactOptional(),
  /** It has had no contact with the leader for two minutes. Without `lasts`, autopilot has not noticed. */
  cutOff: z.literal(true).exactOptional(),
});

const datacenter = z.object({
  name,
  /** null: the document does not say which nodes should exist. */
  planned: list(planned, MAX_NODES).nullable(),
  /** The datacenter is read through an agent of another one. */
  forwarded: flag,
  servers: list(server, MAX_SERVERS),
  readingFrom: name.nullable(),
  /** All permissions if the agent has no ACLs. */
  permissions: reading(list(z.enum(ALL_PERMISSIONS), 100)),
  /** Rules take the lists from sight.ts, which allows for the permissions. */
  checks: reading(checks),
  /** A single status reads only the instances on nodes for which the document has services. */
  instances: reading(instances),
  /** A single status adds all instances of the services that may not be up. */
  troubled: reading(instances).exactOptional(),
  /** A background watch adds the catalog's services. */
  listed: reading(list(z.object({ service: name, tags: names }), 200_000)).exactOptional(),
  /** What the hosts' resolvers give for the services that are down, or that run without a leader. */
  resolved: list(z.object({ service: name, source: z.enum(ANSWER_SOURCES) }), 1000).exactOptional(),
  coordinates: reading(coordinates),
  /** The servers that autopilot reports as unhealthy, or that are cut off from the leader. */
  autopilot: reading(list(unhealthy, MAX_SERVERS)),
  /** The datacenters that have a living server in WAN gossip. */
  wanAlive: reading(names),
  /** The outcome of one request to each of the other datacenters. */
  reaches: reading(list(z.object({ datacenter: name, leader: reading(name) }), 100)),
});

const address = z.object({
  url: name,
  /** `name` is null if the token may not read it. `balanced`: consecutive requests reach different agents. */
  agent: reading(z.object({ name: name.nullable(), server: flag, balanced: flag })),
  datacenters: reading(names),
  identity: schemaOf<ClusterIdentity>()(
    z.object({ match: z.enum(['same', 'other', 'unknown']), accepted: z.number() }),
  ).exactOptional(),
});

const container = z.object({
  /** Absent if an unmanaged agent's container was not found. */
  state: z.enum(['running', 'exited', 'missing', 'restarting', 'paused']).exactOptional(),
  cause: cause.optional(),
  /** A server without a container also lacks its data volume. */
  noVolume: flag.exactOptional(),
  /** A stopped server would read a `raft/peers.json` at its next start. */
  hasPeerList: flag.exactOptional(),
  /** The host's other containers that have an expected name. */
  expected: list(expectedContainer, 100_000).exactOptional(),
  /** The stopped containers with a port of an expected address, which no other container has taken over. */
  stopped: list(z.object({ name, port: number }), 10_000).exactOptional(),
});

const host = z.object({
  name,
  login: reading(z.literal(true)),
  container: reading(container),
  /** Its agent runs outside Docker, so `container` is never read. */
  isOutsideDocker: flag.exactOptional(),
});

export const evidence = z.object({
  name,
  image: name,
  offers: schemaOf<Offers>()(z.object({ hosts: flag, agent: flag, agents: flag, secrets: flag })),
  startedAt: time,
  /** The token of the requests: Raftyard's own, the document's, or none. `missing`: this computer lacks Raftyard's. */
  token: z.enum(['own', 'missing', 'given', 'none']),
  /** The planned nodes are only those of some hosts, so other members are expected. */
  hasMoreNodes: flag.exactOptional(),
  /** The cluster was named by its hosts or its address. Backups belong to a document, so they are not judged. */
  hasNoDocument: flag.exactOptional(),
  /** A diagnosis must name an agent that is away, also during a change. */
  showsRestarts: flag.exactOptional(),
  /** The servers' certificates may end with the CA, so its expiry is announced early. */
  longCertificates: flag.exactOptional(),
  /** An apply gives the anonymous token the policy that DNS needs. */
  managesDns: flag.exactOptional(),
  /** The document asks for DNS, for containers or for hosts. */
  needsDns: flag.exactOptional(),
  /** The document lets containers query the agents and the upstream servers directly, without a resolver. */
  lacksResolver: flag.exactOptional(),
  /** The document registers containers, so the survey reads those of each node. */
  hasRegistrars: flag.exactOptional(),
  /** The services of the document's `expect`. */
  expects: list(expectedService, 1000).exactOptional(),
  /** Its addresses, if the command requests them. */
  sites: list(siteVisit, 100).exactOptional(),
  /** Only for a cluster that is connected by address. */
  address: address.exactOptional(),
  datacenters: list(datacenter, 100),
  wanCoordinates: reading(list(wan, 100)),
  hosts: list(host, MAX_NODES),
  survey,
});

export type PlannedNode = z.output<typeof planned>;
export type UnhealthyServer = z.output<typeof unhealthy>;
export type ServerView = z.output<typeof server>;
export type DatacenterEvidence = z.output<typeof datacenter>;
export type ObservedContainer = z.output<typeof container>;
export type HostEvidence = z.output<typeof host>;

/** The further fields are not read from the cluster, and a report does not store them here. */
export interface Evidence extends z.output<typeof evidence> {
  readonly mutes?: readonly Mute[] | undefined;
  /** The entries whose subjects a watcher has seen recover. `mutes` then lacks them. */
  readonly lapsed?: readonly Mute[];
  readonly reaped?: readonly AbsentInstance[];
}
