/** The key `privatePorts`: the ports that only the cluster's hosts and their containers reach. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { portRange } from '../values/index.js';
import { list as listOf } from './lenient.js';
import type { Setting } from './setting-kinds.js';
import { refuse } from './text-shape.js';

/** The entry that stands for the agents' RPC, gossip and DNS ports. */
export const CONSUL_ENTRY = 'consul';

/** What `init` and the window write. */
export const NEW_PRIVATE_PORTS = [CONSUL_ENTRY];

/** Returns an entry as a document has it: a single port is a number. */
export const writtenEntry = (entry: string): string | number => (/^\d+$/.test(entry) ? Number(entry) : entry);

const entry = z
  .unknown()
  .superRefine((written, context) => {
    const text = typeof written === 'string' || typeof written === 'number' ? String(written) : undefined;
    if (text === CONSUL_ENTRY || portRange(text ?? '') !== undefined) return;
    refuse(context, {
      code: 'bad-private-port',
      message: /^[\d-]+\/(tcp|udp)$/i.test(text ?? '')
        ? msg`a private port covers TCP and UDP: leave out the protocol`
        : /^\d+:\d+$/.test(text ?? '')
          ? msg`give only the host’s port, or a range with a dash such as 6000-6099`
          : msg`must be consul, a port from 1 to 65535, or a range such as 6000-6099`,
    });
  })
  .meta({
    anyOf: [
      { type: 'integer', minimum: 1, maximum: 65_535 },
      { type: 'string', pattern: '^(consul|[1-9][0-9]{0,4}(-[1-9][0-9]{0,4})?)$' },
    ],
  });

export const privatePortsSetting: Setting<readonly string[] | undefined> = {
  onChange: 'none',
  section: 'network',
  schema: z.array(entry).max(200),
  description:
    "[Ports](private-ports.md) that only the cluster's hosts and their containers can reach: a port of the hosts, a range such as `6000-6099`, or `consul` for the agents' RPC, gossip and DNS ports.",
  field: {
    control: 'lines',
    numeric: true,
    onChange: 'none',
    label: msg`Private ports`,
    placeholder: 'consul\n5432\n6000-6099',
    help: msg`One per line. Only the cluster’s hosts and their containers can reach these ports. The word consul stands for the agents’ own.`,
  },
  read(written) {
    const entries = [...new Set(listOf(written).map(String))];
    return entries.length === 0 ? undefined : entries;
  },
  write: (entries) => entries.map(writtenEntry),
};
