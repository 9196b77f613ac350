/** The mutes of names, instances and nodes. Pure. */

export const MUTED_STATES = ['down', 'degraded'] as const;

/** The findings of `doctor` about an instance that Consul takes for healthy. With an instance, their codes can be muted even as faults. */
export const INSTANCE_CODES: readonly string[] = [
  'instance-name-unresolved',
  'instance-not-listening',
  'instance-not-published',
  'instance-bound-elsewhere',
];

/** An entry of the document's `mute`. It has the code of a risk, or the state of a name or a node. */
export interface Mute {
  readonly code?: string;
  readonly state?: (typeof MUTED_STATES)[number];
  readonly datacenter?: string;
  readonly node?: string;
  readonly host?: string;
  readonly service?: string;
  readonly tag?: string;
  /** The ID of the one instance on `node` that it accepts. */
  readonly instance?: string;
  /** It accepts the instance only while none of its checks is critical. */
  readonly check?: 'warning';
}

interface Service {
  readonly datacenter: string;
  readonly service: string;
}

interface Name extends Service {
  readonly tag?: string | undefined;
  readonly state: string;
}

interface Instance {
  readonly node: string;
  readonly id: string;
}

/** Consul ignores the case of datacenters, nodes and services. */
export const matches = (wanted: string | undefined, found: string): boolean =>
  wanted === undefined || wanted.toLowerCase() === found.toLowerCase();

export const isOfNode = ({ state, node, service, tag }: Mute): boolean =>
  state !== undefined && node !== undefined && (service ?? tag) === undefined;

/** An exact entry names one instance or one node, and is outdated once that has recovered. */
export const isExact = (mute: Mute): boolean => mute.instance !== undefined || isOfNode(mute);

/** Returns the entry that accepts every failure of the workers with this name. */
export const workerMute = (group: string): Mute => ({ code: 'worker-failed', service: group });

export const namesNode = (mute: Mute, datacenter: string, node: string): boolean =>
  isOfNode(mute) && matches(mute.datacenter, datacenter) && matches(mute.node, node);

export const namesInstance = (
  mute: Mute,
  { datacenter, service }: Service,
  { node, id }: Instance,
): boolean =>
  mute.instance === id &&
  matches(mute.node, node) &&
  matches(mute.service, service) &&
  matches(mute.datacenter, datacenter);

/** Returns the services of a datacenter that have an exact entry with a state, in lower case. */
export const mutedServices = (mutes: readonly Mute[] | undefined, datacenter: string): string[] =>
  (mutes ?? []).flatMap((mute) =>
    mute.instance && mute.state && matches(mute.datacenter, datacenter)
      ? (mute.service?.toLowerCase() ?? [])
      : [],
  );

/** A mute without a tag names only the service itself, so that it cannot hide the outage of a tag. */
const namesState = ({ state, datacenter, service, tag }: Mute, name: Name): boolean =>
  state === name.state &&
  matches(datacenter, name.datacenter) &&
  matches(service, name.service) &&
  tag?.toLowerCase() === name.tag;

/** Returns whether an entry accepts the state of a name, whichever instances cause it. */
export const isNameMuted = (mutes: readonly Mute[], name: Name): boolean =>
  mutes.some((mute) => !isExact(mute) && namesState(mute, name));

/** Returns whether an exact entry accepts that an instance causes the state of a name. */
export const isInstanceMuted = (
  mutes: readonly Mute[],
  name: Name,
  instance: Instance & { readonly standing: string },
): boolean =>
  mutes.some(
    (mute) =>
      namesInstance(mute, name, instance) &&
      namesState(mute, name) &&
      (mute.check === undefined || instance.standing === 'warning'),
  );

/** YAML would take any other text for a number, a Boolean or syntax. */
const PLAIN = /^(?!(true|false|null)$)[a-z][\w.-]*$/i;

const KEYS = ['code', 'datacenter', 'service', 'tag', 'state', 'node', 'host', 'instance', 'check'] as const;
const NODE_KEYS = ['datacenter', 'node', 'state'] as const;

/** Returns a mute as a document has it. Equal entries have the same text. */
export function muteText(mute: Mute): string {
  const pairs = (isOfNode(mute) ? NODE_KEYS : KEYS).flatMap((key) => {
    const value = mute[key];
    return value === undefined ? [] : `${key}: ${PLAIN.test(value) ? value : JSON.stringify(value)}`;
  });
  return `{ ${pairs.join(', ')} }`;
}

/** Returns each of these entries once, except those that are among `others`. */
export function mutesExcept(mutes: readonly Mute[], others: readonly Mute[] = []): Mute[] {
  const distinct = new Map(mutes.map((mute) => [muteText(mute), mute]));
  for (const mute of others) distinct.delete(muteText(mute));
  return [...distinct.values()];
}
