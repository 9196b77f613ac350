/** The schema of the readings that only `doctor` takes. A field that is added after a release must be optional. */
import { z } from 'zod';
import { flag, line, list, name, names, number, reading, text, time } from '../live/fields.js';
import { instances, MAX_NODES, members } from './report-observations.js';

const runtime = z.object({
  form: z.enum(['systemd', 'container', 'process']),
  unit: name.optional(),
  container: name.optional(),
  managed: flag,
  state: z.enum(['running', 'stopped', 'restarting', 'paused']),
  pid: number.optional(),
  startedAt: time.optional(),
  exit: z.object({ code: number, outOfMemory: flag }).optional(),
  isAwaited: flag.optional(),
  isDisabled: flag.optional(),
  changedAt: time.optional(),
  apiConnections: z.object({ count: number, limit: number }).optional(),
  user: name.optional(),
  openFiles: z.object({ count: number, limit: number }).optional(),
  containerAddress: name.optional(),
  published: names.optional(),
  dataDir: name.optional(),
  files: list(z.object({ name, path: name.optional(), keys: names }), 10_000),
  flags: names,
  configDir: z.object({ name, path: name.optional() }).optional(),
  temporary: flag.optional(),
});

const listeners = z.object({ addresses: names, port: number });

const settings = z.object({
  nodeName: name,
  datacenter: name,
  primaryDatacenter: name,
  server: flag,
  bootstrap: flag,
  expect: number,
  advertise: name,
  advertiseWan: name,
  ports: z.object({ rpc: number, lan: number, wan: number }),
  join: names,
  joinWan: names,
  apiOutward: flag,
  http: listeners.optional(),
  dns: listeners.extend({ onlyPassing: flag, hasRecursors: flag }).optional(),
  encrypted: flag,
  requiresEncryption: flag,
  tls: z.object({
    caFile: name,
    certFile: name,
    verifyIncoming: flag,
    verifyOutgoing: flag,
    verifyServerHostname: flag,
    autoEncrypt: flag,
  }),
  acl: z.object({ enabled: flag, deny: flag }),
  domain: name,
  remoteScriptChecks: flag,
});

const data = z.object({
  nodeId: name.optional(),
  gossipKeys: list(number, 1000),
  configuredKey: number.optional(),
  raftStores: list(z.enum(['boltdb', 'wal']), 2).optional(),
  readOnly: flag,
  free: number.optional(),
  freeInodes: number.optional(),
});

const certificate = z.object({ subject: name, issuer: name, validFrom: time, validTo: time });

const certificates = z.object({
  authorities: list(certificate, 1000),
  own: certificate
    .extend({ names, unusableAs: z.enum(['client', 'server']).optional(), distrustedBy: names })
    .optional(),
});

const agent = z.object({
  node: name,
  datacenter: name,
  host: name,
  runtime: reading(runtime),
  settings: reading(settings),
  leader: reading(name),
  peers: reading(names),
  members: reading(members),
  access: reading(
    z.object({
      token: z.enum(['works', 'rejected', 'denied', 'none', 'unknown']),
      unregistered: names.optional(),
    }),
  ).optional(),
  failing: reading(list(z.object({ id: name, output: text }), 10_000)).optional(),
  moved: reading(list(z.object({ id: name, addresses: names }), 10_000)),
  log: reading(list(z.object({ at: time, text }), 10_000)),
  data: reading(data),
  certificates: reading(certificates),
});

const hostFacts = z.object({
  addresses: names,
  clockOffsetMs: time,
  firewall: z.enum(['firewalld', 'ufw']).optional(),
  denials: list(z.object({ text: line }), 1000).optional(),
  listeners: list(z.object({ port: number, program: name }), 100_000),
  docker: z.enum(['stopped', 'denied']).optional(),
});

const portTest = z.object({
  from: name,
  to: name,
  address: name,
  port: number,
  protocol: z.enum(['tcp', 'udp']),
  purpose: z.enum(['rpc', 'lan', 'wan']),
  result: z.enum(['open', 'blocked', 'agents-only']),
});

const datacenter = z.object({
  name,
  instances: reading(instances),
  endlessLocks: reading(list(z.object({ key: name, session: name, node: name }), 100_000)),
});

export const inspection = z.object({
  /** Seconds in place of milliseconds would be read as a day in 1970. */
  at: time.min(Date.UTC(2000, 0)),
  target: z.enum(['document', 'hosts', 'address']),
  hosts: list(z.object({ name, address: name.optional(), facts: reading(hostFacts) }), MAX_NODES),
  agents: list(agent, MAX_NODES),
  ports: reading(list(portTest, 100_000)),
  datacenters: list(datacenter, 100),
});
