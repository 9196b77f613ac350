/** Finds the version of a document by which its cluster is judged, so that an edit is no fault before it is applied. */
import { offersOf } from '../../../shared/availability.js';
import { oncePer } from '../../../shared/memo.js';
import { documentChanges } from '../../../shared/plan/lineage/changes.js';
import { latest } from '../../../shared/plan/lineage/find.js';
import type { Revision } from '../../../shared/plan/lineage/types.js';
import { readTopology } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { journalDirectory } from '../../store/paths.js';
import { LocalRecords } from './local-records.js';

/** The newest revision that a cluster's hosts showed at the last reading, by the cluster's ID; null if they showed none. */
export const newestOnHosts = new Map<string, Pick<Revision, 'lineage' | 'number'> | null>();

/** Returns this computer's copy of the cluster's revision, unless another computer may have applied a later one. */
function currentRevision({ id, hosts }: Topology): Revision | undefined {
  const records = new LocalRecords(journalDirectory(), id);
  const lineage = latest(records.lineages().map((one) => one.lineage));
  const seen = lineage && lineage.servers.length > 0 ? records.seen(lineage.id) : undefined;
  const newest = newestOnHosts.get(id);
  if (lineage === undefined || seen === undefined || newest === undefined) return seen;
  if (newest !== null)
    return newest.lineage === seen.lineage && newest.number <= seen.number ? seen : undefined;
  // The servers that this computer knows show nothing, so they may have been replaced.
  const known = lineage.servers.flatMap(({ addresses }) => addresses);
  return hosts.some(({ advertise }) => known.includes(advertise)) ? seen : undefined;
}

/** Returns a host as it was deployed, with the name and the login that the document now has for its machine. */
function withCurrentLogin(old: Host, { hosts }: Topology): Host {
  const { advertise, advertiseWan, runtime } = old;
  const current =
    hosts.find((one) => one.advertise === advertise) ??
    hosts.find((one) => one.name === old.name && one.address === old.address);
  const { advertiseWan: _wan, runtime: _runtime, ...login } = current ?? old;
  return { ...login, advertise, ...defined({ advertiseWan, runtime }) };
}

/** Returns the applied version, with those parts of the document that need no apply. */
function withLocalParts(applied: Topology, document: Topology): Topology {
  const { name, label, mute, expect } = document;
  const { label: _label, mute: _mute, expect: _expect, ...deployed } = applied;
  const byOldName = new Map(applied.hosts.map((host) => [host.name, withCurrentLogin(host, document)]));
  const hosts = [...byOldName.values()];
  const isNewJump = (host: Host): boolean =>
    hosts.some(({ ssh }) => ssh.jump.includes(host.name)) && hosts.every((one) => one.name !== host.name);
  return {
    ...deployed,
    name,
    ...defined({ label, mute, expect }),
    hosts: [...hosts, ...document.hosts.filter(isNewJump)],
    datacenters: applied.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) => ({ ...node, host: byOldName.get(node.host)?.name ?? node.host })),
    })),
  };
}

const versionsOf = oncePer((_document: Topology) => new Map<string, Topology>());

/**
 * Returns a document without the edits that its cluster lacks. That is the document itself if it has none, or if the applied version is
 * unknown here. The result stays the same object until the revision changes.
 */
export function asApplied(document: Topology): Topology {
  const revision = offersOf(document).agents ? currentRevision(document) : undefined;
  if (revision === undefined) return document;
  const known = versionsOf(document).get(revision.id);
  if (known !== undefined) return known;
  const applied = withLocalParts(readTopology(revision.document).topology ?? document, document);
  const version = documentChanges(applied, document).length === 0 ? document : applied;
  versionsOf(document).set(revision.id, version);
  return version;
}

/** Reads a cluster as it was applied; again if the reading has shown a later revision. */
export async function readAsApplied<T>(
  document: Topology,
  read: (applied: Topology) => Promise<T>,
): Promise<T> {
  const applied = asApplied(document);
  const found = await read(applied);
  return asApplied(document) === applied ? found : await read(asApplied(document));
}
