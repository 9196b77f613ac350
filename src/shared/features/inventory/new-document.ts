/** Writes a new document for a list of hosts. */

import { groupBy } from '../../group-by.js';
import { defaultApi } from '../../topology/api.js';
import { NEW_DEFAULTS } from '../../topology/defaults.js';
import {
  FULLY_SECURED,
  type HostFields,
  NOT_SECURED,
  newTopology,
  type Role,
  serialiseTopology,
} from '../../topology/index.js';
import { NEW_PRIVATE_PORTS } from '../../topology/private-ports.js';
import { compactRanges, isDnsLabel, isIpAddress } from '../../values/index.js';

export const DEFAULT_SERVERS = 3;
export const DEFAULT_DATACENTER = 'dc1';
/** Fewer clients than this get entries of their own, which are easier to edit. */
const SMALLEST_GROUP = 5;
const SSH_KEYS = ['user', 'port', 'identity', 'password', 'sudoPassword'] as const;

type SourceHost = HostFields & {
  readonly role?: Role;
  readonly datacenter?: string;
  readonly isNamed?: boolean;
};
export type Login = Pick<HostFields, (typeof SSH_KEYS)[number]>;

export interface NewDocument {
  readonly name: string;
  readonly hosts: readonly SourceHost[];
  /** Number of servers in each datacenter, unless its hosts have roles. */
  readonly servers?: number;
  /** Default: the recommended version. */
  readonly image?: string;
  /** Default: true. */
  readonly secure?: boolean;
  /** Whether to set up service discovery; default false. */
  readonly discovery?: boolean;
  /** SSH settings of the hosts that have none of their own. */
  readonly ssh?: Login;
}

export const datacenterOf = ({ datacenter }: Pick<SourceHost, 'datacenter'>): string =>
  datacenter ?? DEFAULT_DATACENTER;

/** Returns the role of each host. If the list names no server of a datacenter, its first hosts without a role become servers. */
export function rolesOf(
  hosts: readonly Pick<SourceHost, 'role' | 'datacenter'>[],
  servers = DEFAULT_SERVERS,
): Role[] {
  const missing = new Map(
    hosts.filter(({ role }) => role === 'server').map((host) => [datacenterOf(host), 0]),
  );
  return hosts.map((host) => {
    if (host.role !== undefined) return host.role;
    const left = missing.get(datacenterOf(host)) ?? servers;
    missing.set(datacenterOf(host), left - 1);
    return left > 0 ? 'server' : 'client';
  });
}

/** Returns the SSH settings that a host has. */
export const loginOf = (host: Login, keep: (key: keyof Login) => boolean = () => true): Login =>
  Object.fromEntries(
    SSH_KEYS.flatMap((key) =>
      host[key] !== undefined && host[key] !== '' && keep(key) ? [[key, host[key]]] : [],
    ),
  );

/** Returns the text of a document with a new ID. Settings that all hosts have are written once, and many unnamed clients as groups. */
export function documentFromHosts({
  name,
  servers,
  image,
  secure = true,
  discovery = false,
  ...given
}: NewDocument): string {
  const roles = rolesOf(given.hosts, servers);
  const common = loginOf(given.hosts[0] ?? {}, (key) =>
    given.hosts.every((host) => host[key] === given.hosts[0]?.[key]),
  );
  const ssh = { ...loginOf(given.ssh ?? {}), ...common };
  const hosts = given.hosts.map((host, i) => ({
    ...host,
    role: roles[i],
    ssh: loginOf(host, (key) => host[key] !== ssh[key]),
  }));
  const names = [...new Set(hosts.map(datacenterOf))];
  const alike = hosts.filter(
    (host) =>
      host.role === 'client' &&
      host.isNamed === false &&
      isIpAddress(host.address) &&
      !host.advertise &&
      datacenterOf(host) === names[0],
  );
  const groups = [...groupBy(alike, (host) => JSON.stringify(host.ssh)).values()].filter(
    ({ length }) => length >= SMALLEST_GROUP,
  );
  const grouped = new Set(groups.flat());
  const written = (['server', 'client'] as const).flatMap((role) =>
    hosts.filter((host) => host.role === role && !grouped.has(host)),
  );
  const topology = newTopology({
    name,
    defaults: NEW_DEFAULTS,
    ...(image === undefined ? {} : { image }),
    api: defaultApi({ acl: secure }, 'robust'),
    secure: secure ? FULLY_SECURED : NOT_SECURED,
    discovery,
    servers: roles.filter((role) => role === 'server').length,
    hosts: written,
  });
  // Like Consul, name nodes after their hosts, if the list has names that DNS can resolve.
  const useNames = written.every((host) => host.isNamed === true && isDnsLabel(host.name));
  const nodes = topology.datacenters.flatMap((datacenter) => datacenter.nodes);
  const datacenters = names.map((datacenter) => ({
    name: datacenter,
    nodes: nodes
      .filter((_, i) => datacenterOf(written[i] ?? {}) === datacenter)
      .map((node, i) => ({
        ...node,
        name: useNames ? node.host : node.name,
        bootstrap: i === 0 && node.role === 'server',
      })),
  }));
  const clients = groups.map((members) => ({
    addresses: compactRanges(members.map(({ address }) => address)),
    ...(Object.keys(members[0]?.ssh ?? {}).length === 0 ? {} : { ssh: members[0]?.ssh }),
  }));
  return serialiseTopology({ ...topology, datacenters, privatePorts: NEW_PRIVATE_PORTS }, { ssh, clients });
}
