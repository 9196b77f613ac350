/** The key `publicPorts`: the ports of labeled containers that stay open to the internet. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { list } from './lenient.js';
import { numberOrRange, portProblem, portsSchema, scalar } from './private-ports.js';
import type { Setting } from './setting-kinds.js';
import { refuse } from './text-shape.js';

/** Visitors reach these ports of a host without an entry, unless they are private. */
export const WEB_PORTS = ['80', '443'];

/** Returns the ports and ranges that a label never closes. */
export const openPortsOf = ({ publicPorts = [] }: { readonly publicPorts?: readonly string[] }): string[] => [
  ...WEB_PORTS,
  ...publicPorts,
];

const entry = z
  .unknown()
  .superRefine((written, context) => {
    const problem = portProblem(
      scalar(written),
      msg`must be a port from 1 to 65535, or a range such as 6000-6099`,
    );
    if (problem !== undefined) refuse(context, { ...problem, code: 'bad-public-port' });
  })
  .meta({ anyOf: portsSchema('') });

export const publicPortsSetting: Setting<readonly string[] | undefined> = {
  onChange: 'none',
  section: 'network',
  schema: z.array(entry).max(200),
  description:
    '[Ports](private-ports.md) and ranges of the hosts that labeled containers may offer to the internet, besides 80 and 443. Their other ports accept only the cluster and private addresses.',
  field: {
    control: 'ports',
    onChange: 'none',
    label: msg`Public ports`,
    placeholder: '8080\n6000-6099',
    help: msg`One per line. A labeled container’s port is closed to the internet, unless it is 80, 443 or listed here.`,
  },
  // An empty list is a decision, which lets a plan close ports that are in use. An absent key is none.
  read: (written) => (written === undefined ? undefined : [...new Set(list(written).map(String))]),
  write: (entries) => entries.map(numberOrRange),
};
