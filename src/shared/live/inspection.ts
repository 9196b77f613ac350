/**
 * The readings that only `doctor` takes. They contain no secret and no KV value. Times are milliseconds since the epoch, on this computer's
 * clock. A field that is added after a release must be optional.
 */
import { z } from 'zod';
import { flag, line, list, name, names, number, reading, text, time } from './fields.js';
import { instances, MAX_NODES, member } from './observations.js';

const logEntry = z.object({ at: time, text });

/** How an agent runs on its host. Paths are the host's. */
const runtime = z.object({
  form: z.enum(['systemd', 'container', 'process']),
  unit: name.optional(),
  container: name.optional(),
  /** Raftyard created the agent's container. */
  managed: flag,
  state: z.enum(['running', 'stopped', 'restarting', 'paused']),
  pid: number.optional(),
  startedAt: time.optional(),
  /** How the agent last ended. A signal counts as 128 plus its number. */
  exit: z.object({ code: number, outOfMemory: flag, at: time.optional() }).optional(),
  /** systemd waits, with a time limit, for the agent to report its start (`Type=notify`), or has given up. */
  isAwaited: flag.optional(),
  /** The agent's unit is disabled or masked, so it does not start at boot. */
  isDisabled: flag.optional(),
  /** When one of the agent's configuration files or directories last changed. */
  changedAt: time.optional(),
  /** The most connections that one address has to the HTTP port, and how many it may have. */
  apiConnections: z.object({ count: number, limit: number }).optional(),
  /** The name or ID of the agent's user. */
  user: name.optional(),
  openFiles: z.object({ count: number, limit: number }).optional(),
  /** The address of a container that has a network of its own. */
  containerAddress: name.optional(),
  /** The ports that such a container publishes, as `8301/udp`. Present also while it is stopped. */
  published: names.optional(),
  /** Absent with `-dev`, and for data in a container's own layer. */
  dataDir: name.optional(),
  /** The configuration files in Consul's order, with their top-level keys. `path` is absent for a file that only the container has. */
  files: list(z.object({ name, path: name.optional(), keys: names }), 10_000),
  /** The names of the agent's flags. */
  flags: names,
  /** The directory from which the agent reads its last configuration files. `path` is absent if only the container has it. */
  configDir: z.object({ name, path: name.optional() }).optional(),
  /** Stopping the container removes it (`--rm`). */
  temporary: flag.optional(),
  /** The names of the variables that give the agent a proxy, and its `NO_PROXY`. A proxy's URL is left out, because it can have a password. */
  proxy: z.object({ variables: names, exempt: names }).optional(),
});

/** Where one of an agent's interfaces listens. An interface that is turned off has no address. */
const listeners = z.object({ addresses: names, port: number });

/** What an agent reports if it may be asked; otherwise what its files and flags say. Paths are as the agent sees them. */
const settings = z.object({
  nodeName: name,
  datacenter: name,
  /** Empty if it is not set. */
  primaryDatacenter: name,
  server: flag,
  bootstrap: flag,
  expect: number,
  /** Empty if it is unknown. */
  advertise: name,
  advertiseWan: name,
  ports: z.object({ rpc: number, lan: number, wan: number }),
  /** Of a cloud provider's entry, only `provider=NAME`. */
  join: names,
  joinWan: names,
  /** The plain HTTP API listens beyond loopback. */
  apiOutward: flag,
  /** The reports of earlier releases lack this and `dns`. */
  http: listeners.optional(),
  dns: listeners.extend({ onlyPassing: flag, hasRecursors: flag, recursors: names.optional() }).optional(),
  encrypted: flag,
  /** The agent rejects gossip that is not encrypted. */
  requiresEncryption: flag,
  tls: z.object({
    caFile: name,
    certFile: name,
    verifyIncoming: flag,
    verifyOutgoing: flag,
    verifyServerHostname: flag,
    /** A client asks for its certificate; a server issues them. */
    autoEncrypt: flag,
  }),
  acl: z.object({ enabled: flag, deny: flag }),
  domain: name,
  remoteScriptChecks: flag,
});

/** An agent's data directory. */
const data = z.object({
  nodeId: name.optional(),
  /** The keys of the LAN keyring, the primary first, as numbers that stand for the same key throughout the inspection. */
  gossipKeys: list(number, 1000),
  /** The number of the key in `encrypt`, which an agent ignores once it has a keyring. */
  configuredKey: number.optional(),
  /** The Raft log stores in the directory: `raft/raft.db` and `raft/wal`. Absent if they could not be listed. */
  raftStores: list(z.enum(['boltdb', 'wal']), 2).optional(),
  readOnly: flag,
  /** KiB */
  free: number.optional(),
  freeInodes: number.optional(),
});

const certificate = z.object({ subject: name, issuer: name, validFrom: time, validTo: time });

/** The files for an agent's RPC connections. */
const certificates = z.object({
  authorities: list(certificate, 1000),
  own: certificate
    .extend({
      names,
      /** The certificate's extended key usage excludes this role. */
      unusableAs: z.enum(['client', 'server']).optional(),
      /** The nodes whose CA file does not verify the certificate. */
      distrustedBy: names,
    })
    .optional(),
});

const access = z.object({
  /** Whether the token in the agent's files may update its node. `rejected`: Consul does not know the token. */
  token: z.enum(['works', 'rejected', 'denied', 'none', 'unknown']),
  /** Only in reports without a reading of the catalog: the IDs of the agent's services that the catalog lacks. */
  unregistered: names.optional(),
});

const agent = z.object({
  /** The agent's name in the rest of the evidence. It differs from `settings.nodeName` if two agents have that name. */
  node: name,
  datacenter: name,
  /** The machine's name, or the address of a cluster without hosts. */
  host: name,
  runtime: reading(runtime),
  settings: reading(settings),
  /** `address:port`; empty if the agent knows no leader. */
  leader: reading(name),
  peers: reading(names),
  members: reading(list(member, MAX_NODES)),
  /** Read only if the agent's log reports denials. */
  access: reading(access).optional(),
  /** The agent's own critical checks. The catalog gets a new output up to five minutes late, unless the status changes too. */
  failing: reading(list(z.object({ id: name, output: text }), 10_000)).optional(),
  /** The service IDs whose address changed during the inspection. */
  moved: reading(list(z.object({ id: name, addresses: names }), 10_000)),
  /** The end of the agent's log, oldest first. */
  log: reading(list(logEntry, 10_000)),
  data: reading(data),
  certificates: reading(certificates),
});

/** The rules of private ports, for each cluster that has some on a host. */
export const privatePorts = list(
  z.object({
    ports: names,
    admitted: names,
    bridges: names,
    closesRoutes: flag,
    openings: list(z.object({ port: name, from: names }), 10_000).exactOptional(),
    guardedTargets: names.exactOptional(),
  }),
  100,
);

const hostFacts = z.object({
  /** The IP addresses of the host's interfaces, and the one by which it was named. */
  addresses: names,
  /** Positive if the host's clock is ahead of this computer's. */
  clockOffsetMs: time,
  firewall: z.enum(['firewalld', 'ufw']).optional(),
  /** The rules of the iptables chains INPUT and OUTPUT that drop or reject, as `iptables -S` prints them. */
  denials: list(z.object({ text: line }), 1000).optional(),
  privatePorts: privatePorts.exactOptional(),
  /** `program` is empty if the login user may not see it. */
  listeners: list(z.object({ port: number, program: name }), 100_000),
  /** Why the host's containers cannot be listed, if Docker is installed. `slow`: a request reached its time limit. */
  docker: z.enum(['stopped', 'denied', 'slow']).optional(),
  dockerDiskFull: z.literal(true).exactOptional(),
});

/** `address` is the one by which the host was named. */
const host = z.object({ name, address: name.optional(), facts: reading(hostFacts) });

/** The test of one port of an agent, from the host of another. */
const portTest = z.object({
  from: name,
  to: name,
  address: name,
  port: number,
  protocol: z.enum(['tcp', 'udp']),
  purpose: z.enum(['rpc', 'lan', 'wan']),
  /** `agents-only`: the agents reach each other, but a new flow gets no answer. */
  result: z.enum(['open', 'blocked', 'agents-only']),
});

const datacenter = z.object({
  name,
  /** Only in reports without `troubled`: the instances of the services that have a critical check. */
  instances: reading(instances).exactOptional(),
  /** Locks whose session has no TTL, and no check but the node's own. */
  endlessLocks: reading(list(z.object({ key: name, session: name, node: name }), 100_000)),
});

export const inspection = z.object({
  /** The minimum rejects seconds in place of milliseconds, which would be read as a day in 1970. */
  at: time.min(Date.UTC(2000, 0)),
  /** What the user named. With `hosts`, the evidence's nodes are those found there, and the cluster may have more. */
  target: z.enum(['document', 'hosts', 'address']),
  hosts: list(host, MAX_NODES),
  agents: list(agent, MAX_NODES),
  ports: reading(list(portTest, 100_000)),
  datacenters: list(datacenter, 100),
});

export type LogEntry = z.output<typeof logEntry>;
export type AgentRuntime = z.output<typeof runtime>;
export type AgentSettings = z.output<typeof settings>;
export type AgentData = z.output<typeof data>;
export type InspectedCertificate = z.output<typeof certificate>;
export type AgentCertificates = z.output<typeof certificates>;
export type InspectedAgent = z.output<typeof agent>;
export type HostFacts = z.output<typeof hostFacts>;
export type InspectedHost = z.output<typeof host>;
export type PortTest = z.output<typeof portTest>;
export type InspectedDatacenter = z.output<typeof datacenter>;
export type Inspection = z.output<typeof inspection>;

/** The code of the gap in the port tests if an agent stopped during them. The other readings of that agent are then out of date. */
export const AGENT_STOPPED = 'agent-stopped';
