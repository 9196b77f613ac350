/** Templates for new documents. */

import { defaultApi } from '../features/container-api/document.js';
import { DEFAULT_IMAGE } from '../versions/index.js';
import { newTopology } from './create.js';
import { FULLY_SECURED, NOT_SECURED } from './secure-parts.js';
import { serialiseTopology } from './serialise.js';
import { DEFAULT_SEARCH } from './settings-groups.js';
import type { DnsOptions, Service, Topology } from './types.js';

export const TEMPLATES = [
  'one',
  'three',
  'tutorial',
  'five',
  'clients',
  'services',
  'two-datacenters',
  'three-datacenters',
] as const;
export type TemplateName = (typeof TEMPLATES)[number];

export interface TemplateShape {
  /** Number of servers in each datacenter. */
  readonly datacenters: readonly number[];
  /** Number of clients in the first datacenter. */
  readonly clients?: number;
  /** Each client registers a service, which containers on all hosts can resolve by name. */
  readonly services?: boolean;
  readonly style: 'robust' | 'classic';
}

/**
 * `tutorial`: names and classic style of the tutorial, with an image that can still be pulled. A template does not expose the API to the network or
 * disable the firewall: these must be deliberate choices.
 */
export const TEMPLATE_SHAPES: Readonly<Record<TemplateName, TemplateShape>> = {
  one: { datacenters: [1], style: 'robust' },
  three: { datacenters: [3], style: 'robust' },
  tutorial: { datacenters: [3], style: 'classic' },
  five: { datacenters: [5], style: 'robust' },
  clients: { datacenters: [3], clients: 2, style: 'robust' },
  services: { datacenters: [3], clients: 2, services: true, style: 'robust' },
  'two-datacenters': { datacenters: [3, 3], style: 'robust' },
  'three-datacenters': { datacenters: [3, 3, 3], style: 'robust' },
};

/** The service on each client of `services`: a web server on the host, or a container that publishes this port. */
const WEB: Service = {
  name: 'web',
  id: 'web',
  port: 80,
  tags: [],
  meta: {},
  checks: [{ http: 'http://127.0.0.1:80/', interval: '10s', timeout: '2s' }],
};

/** Other names are resolved by each host's current DNS servers. */
const DNS: DnsOptions = { containers: true, hosts: false, upstream: [], search: DEFAULT_SEARCH };

export interface TemplateChoice {
  readonly name: string;
  /** One for each host, in order, clients last; an empty one is reported as a problem until it is filled in. */
  readonly addresses: readonly string[];
  /** SSH user; default: root. */
  readonly user?: string;
  readonly image?: string;
  /** Whether to enable encryption, certificates and tokens from the first start; default true if the style supports it. */
  readonly secure?: boolean;
}

/** Returns whether a template supports `secure`: the classic style has no configuration file for keys. */
export const canBeSecure = (template: TemplateName): boolean => TEMPLATE_SHAPES[template].style === 'robust';

/** Returns the number of hosts of a template: one for each server and client. */
export function hostsOf(template: TemplateName): number {
  const { datacenters, clients = 0 } = TEMPLATE_SHAPES[template];
  return datacenters.reduce((sum, servers) => sum + servers, clients);
}

/** A week of daily snapshots on each server's host. */
const DAILY_SNAPSHOTS = 7;

/** Returns the text of a new document. */
export function fromTemplate(template: TemplateName, choice: TemplateChoice): string {
  const shape = TEMPLATE_SHAPES[template];
  const { user } = choice;
  const secure = choice.secure !== false && canBeSecure(template);
  const made = newTopology({
    name: choice.name,
    image: choice.image ?? DEFAULT_IMAGE,
    bootstrap: shape.style,
    api: defaultApi({ acl: secure }, shape.style),
    secure: secure ? FULLY_SECURED : NOT_SECURED,
    servers: hostsOf(template) - (shape.clients ?? 0),
    hosts: Array.from({ length: hostsOf(template) }, (_, i) => ({
      name: `docker${String(i + 1).padStart(2, '0')}`,
      address: choice.addresses[i]?.trim() ?? '',
      ...(user === undefined || user === '' ? {} : { ssh: { user } }),
    })),
  });
  // With ACLs, the hosts have no token for snapshots. The classic style adds nothing to the tutorial's setup.
  const whole = secure || shape.style === 'classic' ? made : { ...made, dailySnapshots: DAILY_SNAPSHOTS };
  const [first = 0, ...rest] = shape.datacenters;
  const dealt = split(whole, [first + (shape.clients ?? 0), ...rest]);
  return serialiseTopology(shape.services === true ? withServices(dealt) : dealt);
}

/** Distributes the nodes to datacenters; the first server of each gets the bootstrap flag. */
function split(topology: Topology, sizes: readonly number[]): Topology {
  const nodes = topology.datacenters.flatMap((datacenter) => datacenter.nodes);
  let next = 0;
  const datacenters = sizes.map((size, index) => {
    const mine = nodes.slice(next, next + size);
    next += size;
    return { name: `dc${index + 1}`, nodes: mine.map((node, i) => ({ ...node, bootstrap: i === 0 })) };
  });
  return { ...topology, datacenters };
}

/** Adds {@link WEB} to every client, and enables DNS for containers. */
function withServices(topology: Topology): Topology {
  return {
    ...topology,
    dns: DNS,
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) => (node.role === 'client' ? { ...node, services: [WEB] } : node)),
    })),
  };
}
