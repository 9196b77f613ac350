/** What the app remembers of a document between two starts. Contains no secrets. */
import { z } from 'zod';
import { NODE_STATES, type Outline } from '../live/outline.js';

const name = z.string().max(1024);
const count = z.int().min(0);
const list = <T extends z.ZodType>(item: T) => z.array(item).max(100).readonly();

const STATES = ['up', 'down', 'unknown', 'pending'] as const;
const expectedState = z.union([
  z.object({ address: z.string().max(8192), state: z.enum(STATES) }),
  z.object({ service: name, state: z.enum([...STATES, 'degraded', 'excused']), healthy: count }),
]);

const outlineSchema: z.ZodType<Outline> = z.object({
  at: z.iso.datetime(),
  health: z.enum(['healthy', 'degraded', 'no-leader', 'no-response', 'unknown']),
  applications: z
    .object({
      servicesDown: count,
      failedContainers: count,
      failingInstances: count,
      isPartlyUnread: z.boolean(),
      expected: z.array(expectedState).max(1000).readonly().exactOptional(),
    })
    .exactOptional(),
  datacenters: count,
  servers: count,
  clients: count,
  weakest: z.object({ name, voters: count, alive: count, needed: count, tolerates: count }).nullable(),
  versions: list(name),
  certificate: z.object({ ends: name, state: z.enum(['valid', 'ends-soon', 'expired']) }).nullable(),
  nodes: list(
    z.object({
      name,
      datacenter: name,
      role: z.enum(['server', 'client']),
      address: name,
      version: name,
      state: z.enum(NODE_STATES),
    }),
  ),
  serviceCount: count.nullable(),
  services: list(
    z.object({
      name,
      datacenter: name,
      instances: count,
      failing: count,
      maintenance: count.default(0),
      warning: count.default(0),
      unchecked: count.default(0),
      verdict: z.enum(['down', 'degraded', 'excused', 'muted']).exactOptional(),
      checksUnread: z.literal(true).exactOptional(),
      address: z
        .object({
          text: name.nullable(),
          ports: list(z.number()).exactOptional(),
          assumed: z.literal(true).exactOptional(),
        })
        .exactOptional(),
    }),
  ),
});

export const MAX_DECLINED = 1000;

export const lastVisitSchema = z.object({
  /** The cluster's ID: the file may describe another cluster by now. */
  cluster: z.string().max(64),
  view: z.string().max(32),
  /** Digest of the document's text if the app was connected to its hosts; otherwise null. */
  connected: z.string().max(64).nullable(),
  /** null if the cluster has not been seen running. */
  state: outlineSchema.nullable(),
  nextStepsHidden: z.boolean(),
  /** What ran when the user chose not to expect it. */
  declined: z
    .array(z.object({ service: name, instances: count.exactOptional() }))
    .max(MAX_DECLINED)
    .readonly()
    .optional(),
  /** Digest of the settings that the running cluster has, and since when that is known. */
  applied: z.object({ digest: z.string().max(64), at: z.iso.datetime() }).optional(),
});

export type LastVisit = z.infer<typeof lastVisitSchema>;
