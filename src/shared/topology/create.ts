/** Creates topologies and looks up their hosts and nodes. */

import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import { defined } from '../values/defined.js';
import { DEFAULT_IMAGE } from '../versions/index.js';
import { withDefaults } from './defaults.js';
import { DISCOVERY } from './discovery.js';
import { DOCUMENT_VERSION } from './format.js';
import { defaultAdvertise, sshSettings } from './read.js';
import { NOT_SECURED, omittedParts } from './secure-parts.js';
import { readSettings } from './setting-kinds.js';
import { SETTINGS } from './settings.js';
import { show } from './text.js';
import type {
  ApiExposure,
  BootstrapStyle,
  Datacenter,
  DataMode,
  FirewallMode,
  Host,
  Node,
  Secure,
  SshSettings,
  Topology,
} from './types.js';

/** A new host; only name and address are required. */
export interface NewHost {
  readonly name: string;
  readonly address: string;
  readonly advertise?: string;
  readonly advertiseWan?: string;
  readonly httpApi?: string;
  readonly token?: string;
  readonly unmanaged?: Host['unmanaged'];
  readonly ssh?: Partial<SshSettings>;
}

export interface NewTopology {
  readonly name: string;
  /** In order; each gets a node, the first one is the bootstrap server. */
  readonly hosts: readonly NewHost[];
  /** Number of servers, by default all hosts; the remaining hosts are clients. */
  readonly servers?: number;
  readonly image?: string;
  readonly bootstrap?: BootstrapStyle;
  readonly api?: ApiExposure;
  readonly firewall?: FirewallMode;
  readonly data?: DataMode;
  /** Default: all parts, except in the classic style. */
  readonly secure?: Secure;
  /** Whether containers register themselves and find each other by name; default false. */
  readonly discovery?: boolean;
  /** Whether to disable Consul's update check; default true unless the style is classic, where it needs an extra agent flag. */
  readonly disableUpdateCheck?: boolean;
  /** Name of the only datacenter; default `dc1`, as in Consul. */
  readonly datacenter?: string;
}

/** Returns a topology with a new ID, the defaults of a new document, and the tutorial's names: node1, node2, … in containers consul01, consul02, … */
export function newTopology(options: NewTopology): Topology {
  const { name, image = DEFAULT_IMAGE, bootstrap, api, firewall, data, secure } = options;
  const servers = options.servers ?? options.hosts.length;
  const written = {
    raftyard: DOCUMENT_VERSION,
    name,
    image,
    bootstrap,
    api,
    firewall,
    data,
    secure,
    ...(options.discovery === true ? DISCOVERY : {}),
    disableUpdateCheck: options.disableUpdateCheck ?? bootstrap !== 'classic',
  };
  return {
    version: DOCUMENT_VERSION,
    id: globalThis.crypto.randomUUID(),
    ...readSettings(SETTINGS, withDefaults(written)),
    ...omittedParts(written),
    datacenters: [
      {
        name: options.datacenter ?? 'dc1',
        nodes: options.hosts.map((host, i) => ({
          name: `node${i + 1}`,
          host: host.name,
          role: i < servers ? 'server' : 'client',
          bootstrap: i === 0 && servers > 0,
          container: `consul${String(i + 1).padStart(2, '0')}`,
          agentOptions: [],
        })),
      },
    ],
    hosts: options.hosts.map(
      ({ name, address, advertise, advertiseWan, httpApi, token, unmanaged, ssh }) => ({
        name,
        address,
        advertise: advertise ?? defaultAdvertise(address),
        ...defined({ advertiseWan, httpApi, token, unmanaged }),
        ssh: sshSettings(ssh),
      }),
    ),
  };
}

/** Returns the topology of a running cluster that Raftyard did not create. It has none of the defaults that an apply would have to add. */
export function foundTopology(options: Omit<NewTopology, 'secure' | 'discovery'>): Topology {
  const {
    privatePorts: _ports,
    dailySnapshots: _snapshots,
    ...topology
  } = newTopology({ ...options, secure: NOT_SECURED });
  return { ...topology, longCertificates: false };
}

/**
 * Returns the host with that name.
 *
 * @throws RaftyardError `invalid-topology` if there is none (cannot happen for a topology that was read from a document)
 */
export function hostOf(topology: Topology, name: string): Host {
  const host = topology.hosts.find((h) => h.name === name);
  if (host === undefined) {
    throw new RaftyardError('invalid-topology', msg`the document has no host "${show(name)}"`);
  }
  return host;
}

/** Returns the address at which servers of other datacenters reach a host. */
export const wanAddress = ({ advertise, advertiseWan }: Pick<Host, 'advertise' | 'advertiseWan'>): string =>
  advertiseWan ?? advertise;

/** Returns the names of the hosts that have a node. */
export const placedHosts = ({ datacenters }: Pick<Topology, 'datacenters'>): ReadonlySet<string> =>
  new Set(datacenters.flatMap(({ nodes }) => nodes.map(({ host }) => host)));

/** Returns every node with its datacenter and host, in document order. */
export function allNodes(
  topology: Topology,
): { readonly datacenter: Datacenter; readonly node: Node; readonly host: Host }[] {
  const hosts = new Map(topology.hosts.map((host) => [host.name, host]));
  return topology.datacenters.flatMap((datacenter) =>
    datacenter.nodes.map((node) => ({
      datacenter,
      node,
      host: hosts.get(node.host) ?? hostOf(topology, node.host),
    })),
  );
}

/** Returns a node of the document and its host. @throws RaftyardError usage if there is no such node */
export function locateNode(topology: Topology, name: string): { readonly node: Node; readonly host: Host } {
  const found = allNodes(topology).find((entry) => entry.node.name === name);
  if (found === undefined) throw new RaftyardError('usage', msg`no node ${name} in the document`);
  return found;
}
