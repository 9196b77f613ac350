/** The part of the evidence that takes a visit to every host and agent, and that watches therefore renew less often. */

import { z } from 'zod';
import type { IgnoredChange } from '../plan/adopted/old-files.js';
import type { GoneServer } from '../plan/facts.js';
import { WORK_KINDS, WORK_STATES } from '../plan/open-work/record.js';
import type { KeyringFacts } from '../plan/security/keyring-types.js';
import { FORWARD_FILTERS } from '../probes/forwarding.js';
import { type FolderFacts, isArchiveName } from '../probes/snapshot-folder.js';
import type { SnapshotSummary } from '../probes/snapshot-summary.js';
import { msg } from '../text/index.js';
import { dnsOutage } from './dns-outage.js';
import { blockedInstance } from './expected/evidence.js';
import { FAILURE_STATES, withState } from './failure.js';
import {
  date,
  flag,
  gap,
  line,
  list,
  name,
  names,
  number,
  reading,
  schemaOf,
  sentence,
  time,
} from './fields.js';
import { checkStatus, MAX_NODES, MAX_SERVERS } from './observations.js';
import { REMEDIES } from './remedies.js';
import type { CrashedContainer, CrashedWorker, LiveProblem, LiveProblemCode, ServerSet } from './types.js';

/** Why an agent fails to start or join, as diagnosed from its log. */
export type Cause = Pick<LiveProblem, 'message' | 'hint'>;

export const cause = schemaOf<Cause>()(z.object({ message: sentence }));

const serverSet = schemaOf<ServerSet>()(
  z.object({
    servers: list(z.object({ node: name, host: name }), MAX_SERVERS),
    inDocument: flag,
    since: date.nullable(),
    keys: number.nullable(),
    keysUnknown: line.exactOptional(),
  }),
);

/** Earlier releases stored only the flags. */
const storedState = {
  state: z.enum(FAILURE_STATES).exactOptional(),
  restarting: z.literal(true).exactOptional(),
  running: z.enum(['unhealthy', 'restarted']).exactOptional(),
  notStarted: z.literal(true).exactOptional(),
};

const problem = schemaOf<LiveProblem>()(
  z.object({
    code: z.enum(Object.keys(REMEDIES) as LiveProblemCode[]),
    severity: z.enum(['error', 'warning', 'note']),
    datacenter: name,
    node: name.exactOptional(),
    host: name.exactOptional(),
    service: name.exactOptional(),
    message: sentence,
    diagnosed: z.literal(true).exactOptional(),
    dockerStopped: z.literal(true).exactOptional(),
    cause: z
      .enum(['address-lost', 'bridge-moved', 'file-replaced', 'restart-due', 'former-address', 'firewall'])
      .exactOptional(),
    sets: list(serverSet, MAX_SERVERS).exactOptional(),
    privatePorts: names.exactOptional(),
    tags: names.exactOptional(),
    nodes: names.exactOptional(),
    lostHosts: names.exactOptional(),
    expected: z.literal(true).exactOptional(),
    address: name.exactOptional(),
    reaped: z.literal(true).exactOptional(),
    maintenance: list(z.object({ node: name, id: name.exactOptional() }), 10_000).exactOptional(),
    container: z
      .object({
        id: name,
        name,
        exitCode: number.exactOptional(),
        endedAt: time.exactOptional(),
        ...storedState,
        group: name.exactOptional(),
        muted: z.literal(true).exactOptional(),
        services: names,
      })
      .transform((stored): CrashedContainer => withState(stored))
      .exactOptional(),
  }),
);

/** A check that differs between its agent and the catalog. A status is absent where the check is. */
const unsynced = z.object({
  id: name,
  name,
  atAgent: checkStatus.optional(),
  inCatalog: checkStatus.optional(),
});

/** An agent that the document names or connects to. */
const agent = z.object({
  datacenter: name,
  node: name,
  /** The agent's API gave no usable answer. */
  silent: flag,
  /** Clients only: why the agent failed a request that needs the servers; null if it served the request. */
  failure: reading(gap.nullable()).exactOptional(),
  unsynced: reading(list(unsynced, 10_000)),
  /** Whether ACLs leave the agent's DNS answers empty. */
  dnsDenied: reading(flag),
  /** The agent's token for requests without one, or for DNS, if Consul rejects it. */
  rejectedToken: reading(z.enum(['default', 'dns']).nullable()).exactOptional(),
  /** The agent streams, although a check of the document or of a registrar may store one byte. */
  streamsCutOutputs: z.literal(true).exactOptional(),
});

/** A server's copy of the catalog, compared with the leader's. */
const comparison = z.object({
  datacenter: name,
  /** Empty if the server is whichever one answers through a client or a load balancer. */
  node: name,
  /** The services, or nodes with checks, that keep differing. `behind`: the server has yet to apply a part of the leader's log. */
  differing: reading(z.object({ names, behind: z.literal(true).exactOptional() })),
});

const disk = z.object({
  mount: name,
  /** `agent`: the data directory of an agent that Raftyard does not manage. */
  holds: z.enum(['agent', 'data', 'workdir']),
  /** KiB, or inodes. */
  unit: z.enum(['k', 'i']),
  free: number,
});

/** A host's record of an unfinished change, without the values that only its operation reads. */
export const workSummary = z.object({
  run: name,
  operation: z.enum([...WORK_KINDS, 'unknown']),
  who: name,
  at: date,
  state: z.enum(WORK_STATES),
  scope: name.optional(),
  arguments: names.optional(),
  onlyApplyLeft: flag.optional(),
});

const snapshotFolder = schemaOf<FolderFacts>()(
  z.object({
    owner: name.exactOptional(),
    left: z.literal(true).exactOptional(),
    unread: z.literal(true).exactOptional(),
    archives: list(
      z.object({
        file: name.refine(isArchiveName),
        index: number,
        servers: names,
        beforeLoss: flag,
        future: z.literal(true).exactOptional(),
      }),
      100,
    ),
  }),
);

const snapshotSummary = schemaOf<SnapshotSummary>()(
  z.object({
    datacenter: name,
    name,
    takenAt: date,
    index: number.exactOptional(),
    servers: names.exactOptional(),
    stale: flag.exactOptional(),
    lineage: name.exactOptional(),
    reason: name.exactOptional(),
    beforeLoss: z.literal(true).exactOptional(),
    keyCount: number.exactOptional(),
  }),
);

/** What a host reports about itself. */
const health = z.object({
  vitals: z.object({ clockOffsetMs: time, latencyMs: time, diskFreeBytes: number }),
  disks: reading(list(disk, 100)),
  /** A value is absent if it is unknown. */
  usage: z
    .object({
      freeMemoryKib: number.exactOptional(),
      /** The average of the last minute. */
      load: number.exactOptional(),
      processors: number.exactOptional(),
      uptimeS: number.exactOptional(),
      needsReboot: flag.exactOptional(),
    })
    .exactOptional(),
  /** Servers declared lost in a recovery, as recorded on this host. */
  gone: list(schemaOf<GoneServer>()(z.object({ node: name, id: name, since: date })), 1000),
  /** The last run of the timer that saves daily snapshots; absent if there was none. */
  snapshot: z.object({ at: date, failed: flag }).exactOptional(),
  /** When the last daily snapshot was saved, if the run after it has failed. */
  lastSaved: date.exactOptional(),
  /** The folder of the cluster's daily snapshots. */
  folder: snapshotFolder.exactOptional(),
  /** The datacenter that this host records as deployed. */
  datacenter: name.exactOptional(),
  /** The ID of the deployment that this host records. */
  lineage: name.exactOptional(),
  /** When the last restore that this host records ended. */
  restoredAt: date.exactOptional(),
  /** The same for the last change of any kind, by the clock of the computer that ran it. */
  changedAt: date.exactOptional(),
  /** The host records a server at an address where the document has none. */
  serversMoved: z.literal(true).exactOptional(),
  /** When this host's state file was last changed, if it records the timer. */
  timerSince: date.exactOptional(),
  /** The document asks for a timer, but the host's state records none. */
  lacksTimer: flag.exactOptional(),
  /** TCP ports that should listen only on loopback but do not. */
  open: list(number, 1000),
  /** The host has a public address, on an interface or behind NAT. */
  isPublic: z.literal(true).exactOptional(),
  /** The host has the record of an adoption. */
  adopted: z.literal(true).exactOptional(),
  /** An adoption, or the return from one, has begun and not ended. */
  adopting: z.literal(true).exactOptional(),
  work: list(workSummary, 1000).exactOptional(),
});

/** A certificate that an agent reads from its host. */
const renewed = z.object({
  path: name,
  /** Files that the agent could not read at its next reload or start. */
  unreadable: names,
  /** The certificate on the agent's HTTPS port; without such a port, the one in the file. */
  inUse: z.object({ ends: date, due: flag }).optional(),
  /** The file has another certificate than the one in use. */
  outdated: flag,
  caEnds: date.optional(),
});

const oldFile = schemaOf<IgnoredChange>()(
  z
    .object({ message: sentence })
    .transform(({ message }) => ({ message, hint: msg`Change the document instead.` })),
);

const keyring = schemaOf<KeyringFacts>()(z.object({ configured: name, installed: names, primary: names }));

/** A reading is absent if the host has nothing of its kind. */
const containerDns = z.object({
  /** The resolver's address, if containers have to name it. */
  optIn: name.optional(),
  /** The resolver or Docker's files complete short names to those of services. */
  shortNames: flag,
  /** Although those files no longer do, the running Docker gives containers a search domain of Consul. */
  engineSearches: flag,
  /** The applications' containers that still have such a domain. */
  searching: list(name, 10_000),
  /** The containers that ask only the resolver, and cannot reach it. */
  cutOff: list(name, 10_000),
  /** The name servers that they can use instead. */
  upstream: list(name, 100),
  /** The resolver's upstream servers, if it gets no answer from them although the host gets one from its own. */
  failingUpstream: list(name, 100).exactOptional(),
  outage: dnsOutage.exactOptional(),
});
export type ContainerDns = z.output<typeof containerDns>;

/** A labeled container that does not provide its services, or has crashed lately. */
const failedContainer = z.object({
  name,
  /** Docker's full ID of a container that has crashed or exited. */
  id: name.exactOptional(),
  exitCode: number.exactOptional(),
  image: name.exactOptional(),
  /** Absent if it only cannot be registered. */
  state: storedState.state,
  /** `exit`: it ended with an error, but nothing proves that it crashed. `restarted`: it runs again after a crash. */
  kind: z.enum(['crash', 'exit', 'unregistered', 'restarted']),
  message: sentence,
  services: names,
  /** The IDs of its own instances, which the catalog may have between two crashes. */
  instances: names,
  /** The same instances, with the tags that are names. */
  provides: list(z.object({ id: name, service: name, tags: names }), 10_000).exactOptional(),
  /** When it crashed, by its host's clock; absent if that is unknown. */
  endedAt: time.exactOptional(),
});
export type FailedContainer = z.output<typeof failedContainer>;

const storedContainer = failedContainer
  .extend(storedState)
  .transform((stored): FailedContainer => (stored.kind === 'unregistered' ? stored : withState(stored)));

const crashedWorker = z
  .object({
    datacenter: name,
    node: name,
    id: name,
    name,
    group: name,
    ...storedState,
    publishes: z.literal(true).exactOptional(),
    exitCode: number.exactOptional(),
    endedAt: time.exactOptional(),
    message: sentence.exactOptional(),
  })
  .transform((stored): CrashedWorker => withState(stored));

/** A service, or a container with ports that belong to no service. */
const publicService = z.object({
  service: name,
  /** The entries of `privatePorts` that would close its fixed ports. */
  ports: names,
  /** The ports that Docker has chosen. */
  chosen: names.exactOptional(),
  /** The macvlan and ipvlan networks of its container. */
  networks: names.exactOptional(),
  /** The ports that its labels should have closed. They are in none of the other lists. */
  unclosed: names.exactOptional(),
  /** The ports that its labels close although they have no service. They are in none of the other lists. */
  closed: names.exactOptional(),
  muted: flag,
});
export type PublicService = z.output<typeof publicService>;

const tunnelState = z.object({
  state: z.enum(['running', 'stopped', 'absent']),
  /** The hosts from which nothing arrives. */
  silent: list(name, 1000),
  port: number,
});

export type TunnelState = z.infer<typeof tunnelState>;

const host = z.object({
  host: name,
  /** The document gives the host a timer that saves daily snapshots. */
  savesDaily: flag,
  health: reading(health),
  /** A server's records of unfinished changes, if its health could not be read. */
  work: reading(list(workSummary, 1000)).exactOptional(),
  /** When the CA, the certificate file and the certificate on the HTTPS port expire. */
  certificates: reading(
    z.object({ ca: date.optional(), stored: date.optional(), served: date.optional() }),
  ).optional(),
  /** Present in place of `certificates` if another program renews them. */
  renewed: reading(renewed).optional(),
  oldFiles: reading(list(oldFile, 1000)).optional(),
  keyring: reading(keyring).optional(),
  /** The host's path of a server's empty server_metadata.json; absent if the server has no such file. */
  emptyMetadata: reading(z.object({ path: name })).exactOptional(),
  /** What the firewall keeps from the host's containers. The service without a name is the resolver. */
  blocked: reading(
    list(z.object({ service: name, address: name, port: number, firewall: name, command: line }), 10_000),
  ).exactOptional(),
  /** Only for a node's host, if the document has a tunnel. */
  tunnel: reading(tunnelState).exactOptional(),
  /** What drops the traffic of the host's containers; absent if nothing does. */
  forwardFilter: reading(z.enum(FORWARD_FILTERS)).exactOptional(),
  /** The Docker networks that cover other members; absent if none does. */
  covering: reading(
    list(z.object({ network: name, subnet: name, hosts: list(name, MAX_NODES) }), 1000),
  ).exactOptional(),
  /** The node's instances that are open on a public address; only for a managed host that has one. */
  publicServices: reading(list(publicService, 10_000)).exactOptional(),
  /** Only for an unsecured agent on a host with a public address, unless the document asks for open ports. */
  isAgentOpen: reading(flag).exactOptional(),
  containerDns: reading(containerDns).exactOptional(),
  /** Running servers of this cluster that the document does not have here. `member`: the server is in the gossip pool, as during a migration. */
  formerServers: reading(
    list(z.object({ node: name, id: name.optional(), member: flag }), MAX_SERVERS),
  ).optional(),
  /** Only for a server that has no leader. */
  cause: cause.optional(),
  /** Only for a server that Raftyard manages, if it does not report a leader and its own state, or if only root can read its snapshots. */
  data: reading(
    z.object({ isEmpty: flag, nodeId: name.optional(), folder: snapshotFolder.optional() }),
  ).exactOptional(),
  failedContainers: reading(list(storedContainer, 1000)).optional(),
  /** The instances of the containers that run, when those started, and their Compose projects. */
  startedInstances: list(
    z.object({
      id: name,
      service: name,
      at: time,
      image: name.exactOptional(),
      project: name.exactOptional(),
    }),
    100_000,
  ).optional(),
  /** The IDs of the containers that may be failed workers, but were too many to inspect. */
  uninspected: list(name, 100_000).optional(),
  /** Read with `failedContainers`, and absent if that read has failed. */
  crashedWorkers: list(crashedWorker, 1000).optional(),
  /** Only in the reports of release 652b9840. */
  lostServices: reading(names).optional(),
  /** What the health check of each capability found. */
  capabilities: list(reading(list(problem, 10_000)), 100),
  /** The same for the checks that also run while the agent is down. */
  standalone: list(reading(list(problem, 10_000)), 100).exactOptional(),
});

export const survey = z.object({
  agents: list(agent, MAX_NODES),
  hosts: list(host, MAX_NODES),
  /** Running agents whose names the catalog has under another node ID. */
  nodeIds: list(
    z.object({
      datacenter: name,
      differing: reading(list(z.object({ node: name, id: name, registered: name }), MAX_NODES)),
    }),
    100,
  ),
  comparisons: list(comparison, MAX_NODES).exactOptional(),
  /** For each datacenter that has several living hosts, and an expected service. */
  connections: list(
    z.object({ datacenter: name, blocked: reading(list(blockedInstance, 100_000)) }),
    100,
  ).exactOptional(),
  /** Raftyard's own tokens that Consul rejects, by Raftyard's names for them; those of agents with their nodes. */
  rejectedTokens: reading(
    list(
      z.object({
        token: name,
        datacenter: name,
        node: name.exactOptional(),
        /** Only for the management token: the datacenter's ACLs are as Consul creates them. */
        tokenless: z.literal(true).exactOptional(),
      }),
      MAX_NODES,
    ),
  ),
  /** Revoked tokens that Consul has again; absent if the hosts know of no revocation. */
  revivedTokens: reading(list(z.object({ accessor: name, datacenter: name }), 100_000)).optional(),
  /** The Raft clusters of datacenters that may have several. */
  serverSets: reading(list(z.object({ datacenter: name, sets: list(serverSet, MAX_SERVERS) }), 100)),
  /** The snapshots on this computer. `backup`: not a safety snapshot. */
  snapshots: reading(list(z.object({ datacenter: name, takenAt: date, backup: flag }), 100_000)),
  /** The snapshots on this computer that may be the last ones of lost data. */
  toRestore: list(snapshotSummary, 100).exactOptional(),
});

export type UnsyncedCheck = z.output<typeof unsynced>;
export type AgentSurvey = z.output<typeof agent>;
export type CatalogComparison = z.output<typeof comparison>;
export type Disk = z.output<typeof disk>;
export type HostHealth = z.output<typeof health>;
export type RenewedCertificate = z.output<typeof renewed>;
export type HostSurvey = z.output<typeof host>;
export type Survey = z.output<typeof survey>;
