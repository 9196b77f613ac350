/** The evidence of a host whose containers cannot use its resolver. */
import { z } from 'zod';
import type { DnsOutage } from '../probes/dns-outage.js';
import { flag, name, names, schemaOf } from './fields.js';

export const dnsOutage = schemaOf<DnsOutage>()(
  z.discriminatedUnion('cause', [
    z.object({
      cause: z.literal('address-lost'),
      bridge: z.object({ interface: name, address: name, subnet: name }),
    }),
    z.object({ cause: z.literal('bridge-moved'), from: name, to: name, isDefault: flag }),
    z.object({ cause: z.literal('file-replaced'), path: name, address: name }),
    z.object({ cause: z.literal('restart-due'), path: name, from: name.exactOptional() }),
    z.object({ cause: z.literal('former-address'), from: name, to: name, containers: names }),
    z.object({
      cause: z.literal('firewall'),
      address: name,
      networks: names,
      managed: name.exactOptional(),
    }),
  ]),
);
