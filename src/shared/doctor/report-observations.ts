/** The schema of what Consul's API reports. */
import { z } from 'zod';
import { date, flag, list, name, names, number, text } from '../live/fields.js';

export const MAX_NODES = 10_000;
export const MAX_SERVERS = 100;
const MAX_ENTRIES = 200_000;

export const member = z.object({
  name,
  address: name,
  rpcPort: number.exactOptional(),
  status: z.enum(['alive', 'failed', 'left', 'leaving', 'unreachable', 'missing', 'none']),
  server: flag,
  version: name,
  id: name.optional(),
  bootstrap: z.literal(true).exactOptional(),
  expect: number.exactOptional(),
});

export const members = list(member, MAX_NODES);

export const raft = z.object({
  index: number,
  servers: list(
    z.object({ node: name, id: name, address: name, voter: flag, leader: flag, protocol: name }),
    MAX_SERVERS,
  ),
});

export const self = z.object({
  id: name.optional(),
  datacenter: name.exactOptional(),
  stats: z
    .object({
      lastContactMs: number.exactOptional(),
      lastIndex: number.exactOptional(),
      appliedIndex: number.exactOptional(),
    })
    .exactOptional(),
  security: z
    .object({
      gossip: flag,
      tls: flag,
      certificateEnds: date.exactOptional(),
      endsSoon: flag.exactOptional(),
      expired: z.literal(true).exactOptional(),
    })
    .nullable()
    .exactOptional(),
});

export const checkStatus = z.enum(['passing', 'warning', 'critical']);

export const checks = list(
  z.object({ node: name, id: name, name, status: checkStatus, output: text, serviceId: name, service: name }),
  MAX_ENTRIES,
);

export const instances = list(
  z.object({
    service: name,
    node: name,
    id: name,
    tags: names,
    address: name,
    port: number,
    ports: list(z.object({ name, port: number }), 1000).exactOptional(),
  }),
  MAX_ENTRIES,
);

export const coordinates = list(
  z.object({
    node: name,
    segment: name,
    coordinate: z.object({ vec: list(number, 32), height: number, adjustment: number }),
  }),
  MAX_NODES,
);
