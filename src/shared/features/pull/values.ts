/** Plain values of a document, in a form that does not depend on how it is written. */

import { own } from '../../topology/compare.js';
import { asWritten, meaningOf } from '../../topology/defaults.js';
import { type Fields, fields, list } from '../../topology/lenient.js';
import { writeHost } from '../../topology/serialise.js';
import { omitsBodies, writeServices } from '../../topology/services-shape.js';
import { writeSettings } from '../../topology/setting-kinds.js';
import { SETTINGS } from '../../topology/settings.js';
import { outsideAddress } from '../../topology/tunnel.js';
import type { Node, Topology } from '../../topology/types.js';
import { defined } from '../../values/defined.js';

/** Returns the keys of all mappings, each once. */
export const keysOf = (...mappings: readonly unknown[]): string[] => [
  ...new Set(mappings.flatMap((mapping) => Object.keys(fields(mapping)))),
];

/** Returns the name of a list entry. A service is identified by its ID, which defaults to its name. */
export const nameOf = (entry: unknown): string => String(own(entry, 'id') ?? own(entry, 'name'));

/** Returns the entries of a list by {@link nameOf}. */
export const byName = (entries: unknown): Map<string, Fields> =>
  new Map(list(entries).map((entry) => [nameOf(entry), fields(entry)]));

/** Where a value is. Entries of lists are named, not numbered: `datacenters[dc1].nodes[n1].role`. */
export interface Place {
  readonly key: string;
  /** The key without the names of entries. */
  readonly pattern: string;
}

export const TOP: Place = { key: '', pattern: '' };

/** Returns the place of a key in a mapping. */
export const below = ({ key, pattern }: Place, name: string): Place =>
  key === '' ? { key: name, pattern: name } : { key: `${key}.${name}`, pattern: `${pattern}.${name}` };

/** Returns the place of an entry in a list. */
export const entryOf = ({ key, pattern }: Place, name: string): Place => ({
  key: `${key}[${name}]`,
  pattern: `${pattern}[]`,
});

/** Returns whether the entries of a list are matched by name. */
export const isNamedList = ({ pattern }: Place): boolean =>
  /^(hosts|applications|datacenters(\[\]\.nodes(\[\]\.services)?)?)$/.test(pattern);

/** Stands for the order of the datacenters, of which only the first matters. */
export const PRIMARY = 'primaryDatacenter';

const nodeValues = ({ services, agentOptions, bootstrap, ...node }: Node, withoutBodies: boolean): Fields =>
  defined({
    ...node,
    bootstrap: bootstrap || undefined,
    agentOptions: agentOptions.length > 0 ? agentOptions : undefined,
    ...writeServices(services, withoutBodies),
  });

/** How the documents of one merge are turned into values. */
export interface Spelling {
  /** Every default is spelled out, so that the values mean the same in each format. Otherwise all documents have format 1. */
  readonly byMeaning: boolean;
  /** Checks are written as in our document: see {@link omitsBodies}. */
  readonly withoutBodies: boolean;
  /** One of the documents has applications: see {@link meaningOf}. */
  readonly hasApplications: boolean;
}

export const spellingFor = (ours: Topology, ...others: readonly (Topology | undefined)[]): Spelling => ({
  byMeaning: [ours, ...others].some((one) => one?.version === 2),
  withoutBodies: omitsBodies(ours),
  hasApplications: [ours, ...others].some((one) => one?.applications?.length),
});

/** Returns what a topology says about the cluster: with client groups expanded and defaults filled in, and without SSH settings and `expect`. */
export function clusterValues(
  topology: Topology,
  { byMeaning, withoutBodies, hasApplications }: Spelling,
): Fields {
  // A host must not choose the addresses that this computer requests.
  const { expect: _expect, ...settings } = writeSettings(SETTINGS, topology);
  return {
    ...(byMeaning
      ? { ...meaningOf(settings, hasApplications), secure: topology.secure }
      : asWritten({ ...settings, raftyard: 1 })),
    [PRIMARY]: topology.datacenters[0]?.name,
    datacenters: topology.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes.map((node) => nodeValues(node, withoutBodies)),
    })),
    // With an address for Consul, the one for SSH is personal: it can be an alias or a tunnel.
    hosts: topology.hosts.map((host) =>
      defined({
        ...writeHost(host),
        address: outsideAddress(host) || host.address,
        advertise: undefined,
        ssh: undefined,
      }),
    ),
  };
}

/** Returns a value on one line, for a message. */
export const valueText = (value: unknown): string =>
  typeof value === 'string' && /^[\w./:@~=+-]+$/.test(value) ? value : JSON.stringify(value);
