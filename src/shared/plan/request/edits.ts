/** Sentences for edits of settings and services. */
import { groupBy } from '../../group-by.js';
import { asName, firstOf, type Message, msg, type Text } from '../../text/index.js';
import type { PendingChange } from '../../topology/pending-changes.js';
import { entryText, type PrivateEntry, portOfEntry } from '../../topology/private-ports.js';
import { openPortsOf } from '../../topology/public-ports.js';
import type { Topology } from '../../topology/types.js';
import { CONSUL_ENTRY, subtractPorts } from '../../values/index.js';
import type { Plan } from '../types.js';
import { aboutAgents } from './steps.js';
import type { Purpose } from './types.js';

/** Settings that turn a feature on and off. */
const SWITCHES: Partial<Record<keyof Topology, readonly [on: Message, off: Message]>> = {
  dns: [msg`Turn on DNS`, msg`Turn off DNS`],
  registerContainers: [msg`Register containers as services`, msg`Stop registering containers`],
  dailySnapshots: [msg`Turn on daily snapshots`, msg`Turn off daily snapshots`],
  prometheus: [msg`Turn on metrics for Prometheus`, msg`Turn off metrics for Prometheus`],
};

/** Describes an edit of `publicPorts`. Its first entries may be open already, on hosts that have closed no labeled port yet. */
export function publicPortsText(
  before: Topology,
  after: Topology,
  { issues }: Pick<Plan, 'issues'>,
): Message {
  const [had, has] = [openPortsOf(before), openPortsOf(after)];
  const [opened, closed] = [subtractPorts(has, had), subtractPorts(had, has)];
  const opensUsedPort = issues.some(({ code }) => code === 'labeled-ports-open');
  if (opened.length > 0 && before.publicPorts === undefined && !opensUsedPort)
    return msg`Close labeled ports to the internet, except ${firstOf(opened)}`;
  if (opened.length > 0 && closed.length > 0)
    return msg`Open port ${firstOf(opened)} to the internet, and close ${firstOf(closed)}`;
  if (opened.length > 0) return msg`Open port ${firstOf(opened)} to the internet`;
  return closed.length > 0
    ? msg`Close port ${firstOf(closed)} to the internet`
    : msg`Keep labeled ports closed to the internet`;
}

/** Returns the ports of some entries that the others lack. The word for Consul's own ports stands for itself. */
function portsBeyond(entries: readonly PrivateEntry[], others: readonly PrivateEntry[]): string[] {
  const numbered = (some: readonly PrivateEntry[]): string[] =>
    some.map(portOfEntry).filter((port) => port !== CONSUL_ENTRY);
  const addsConsul = entries.includes(CONSUL_ENTRY) && !others.includes(CONSUL_ENTRY);
  return [...subtractPorts(numbered(entries), numbered(others)), ...(addsConsul ? [CONSUL_ENTRY] : [])];
}

function privatePortsText(
  had: readonly PrivateEntry[] = [],
  has: readonly PrivateEntry[] = [],
): Message | undefined {
  const [added, removed] = [portsBeyond(has, had), portsBeyond(had, has)];
  if (added.length > 0 && removed.length > 0)
    return msg`Add ${firstOf(added)} to the private ports, and remove ${firstOf(removed)}`;
  if (added.length > 0) return msg`Add ${firstOf(added)} to the private ports`;
  if (removed.length > 0) return msg`Remove ${firstOf(removed)} from the private ports`;
  const isInBoth = (entry: PrivateEntry): boolean =>
    [had, has].every((entries) => entries.map(entryText).includes(entryText(entry)));
  const edited = [...had, ...has].filter((entry) => typeof entry !== 'string' && !isInBoth(entry));
  const ports = [...new Set(edited.map(portOfEntry))];
  return ports.length > 0 ? msg`Change who may reach the private port ${firstOf(ports)}` : undefined;
}

export function settingText(key: keyof Topology, label: Message, before: Topology, after: Topology): Message {
  const ofPorts =
    key === 'privatePorts' ? privatePortsText(before.privatePorts, after.privatePorts) : undefined;
  if (ofPorts !== undefined) return ofPorts;
  if (key === 'workdir') return msg`Move the working directory to ${after.workdir}`;
  const switched = Boolean(before[key]) === Boolean(after[key]) ? undefined : SWITCHES[key];
  return switched?.[after[key] ? 0 : 1] ?? msg`Change the setting “${label}”`;
}

const SERVICE_EDITS: Readonly<Record<PendingChange['kind'], (service: Text, nodes: Text) => Message>> = {
  added: (service, nodes) => msg`Add ${service} on ${nodes}`,
  changed: (service, nodes) => msg`Update ${service} on ${nodes}`,
  removed: (service, nodes) => msg`Remove ${service} from ${nodes}`,
};

/** Returns one purpose for the same edit of a service on all nodes. */
export function servicePurposes(edits: readonly PendingChange[]): Purpose[] {
  const services = edits.flatMap(({ kind, target }) =>
    target.type === 'service' ? { ...target, kind } : [],
  );
  return [...groupBy(services, ({ kind, id }) => `${kind} ${id}`).values()].flatMap((same) =>
    aboutAgents(
      same.map(({ node }) => node),
      (nodes) => SERVICE_EDITS[same[0].kind](msg`service ${asName(same[0].id)}`, nodes),
    ),
  );
}
