/** Restores a snapshot into a twin cluster on practice hosts, and compares the restored data with the archive. */

import { join } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import type {
  DrillReport,
  Returned,
  SnapshotContent,
  SnapshotRecord,
  StoredSnapshot,
} from '../../../shared/snapshots/index.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { NOT_SECURED, newTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { upgradeProblem } from '../../../shared/versions/index.js';
import { datacenterOf } from '../../engine/index.js';
import * as snapshots from '../../operations/snapshot/operations.js';
import { amendRecord, readSnapshot, recordOf } from '../../store/snapshots/index.js';
import { TWINS } from '../../twin/leftovers.js';
import { type Twin, type TwinRequest, type TwinServices, withTwin } from '../../twin/twin.js';

export interface DrillRequest extends Pick<TwinRequest, 'consul' | 'consulImages' | 'signal' | 'onProgress'> {
  readonly cluster: Topology;
  readonly archive: string;
  /** The snapshot that `archive` is a copy of, if it is one: the result is recorded there. */
  readonly original?: string;
}

/** Kinds of records by Consul's names. Those that servers write for themselves, such as autopilot's, are not compared. */
const KINDS: readonly (readonly [what: Message, ...types: string[]])[] = [
  [msg`keys`, 'KVS'],
  [msg`sessions`, 'Session'],
  [msg`ACL policies and roles`, 'ACLPolicy', 'ACLRole'],
  [msg`auth methods and binding rules`, 'ACLAuthMethod', 'ACLBindingRule'],
  // Upgrades turn intentions into configuration entries.
  [msg`configuration entries and intentions`, 'ConfigEntry', 'Intention'],
  [msg`prepared queries`, 'PreparedQuery'],
];
/** Consul removes those that have expired since. */
const TOKENS = ['ACLToken', 'ACL'];

const MAX_TWIN_SERVERS = 3;

/** Returns the cluster that a drill copies: the document has no servers, version or security settings, but the snapshot does. */
function clusterInSnapshot(
  name: string,
  { servers, records }: SnapshotContent,
  record: SnapshotRecord | null,
): Topology {
  const count = Math.min(MAX_TWIN_SERVERS, Math.max(1, servers.length));
  const release = /^\d+\.\d+\.\d+/.exec(record?.consul ?? '')?.[0];
  return newTopology({
    name,
    hosts: Array.from({ length: count }, (_, index) => ({ name: `server${index + 1}`, address: '' })),
    secure: { ...NOT_SECURED, acl: (records?.['ACLToken'] ?? 0) > 0 },
    ...(record === null ? {} : { datacenter: record.datacenter }),
    ...(release === undefined ? {} : { image: `hashicorp/consul:${release}` }),
  });
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

/** Compares the archive with a snapshot taken after the restore; null if either cannot be read completely. */
export function compare(archived: SnapshotContent, restored: SnapshotContent): readonly Returned[] | null {
  const [before, after] = [archived.records, restored.records];
  if (before === null || after === null) return null;
  const count = (records: Readonly<Record<string, number>>, types: readonly string[]): number =>
    sum(types.map((type) => records[type] ?? 0));
  const tokens = count(after, TOKENS);
  const services = Object.entries(archived.services);
  const instances = {
    what: msg`service instances`,
    archived: sum(services.map(([, number]) => number)),
    // The twin's own servers are instances of consul, too.
    restored: sum(services.map(([name, number]) => Math.min(number, restored.services[name] ?? 0))),
  };
  const rows = KINDS.map(([what, ...types]) => ({
    what,
    archived: count(before, types),
    restored: count(after, types),
  }));
  return [
    ...[instances, ...rows].map((row) => ({ ...row, good: row.restored >= row.archived })),
    { what: msg`ACL tokens`, archived: count(before, TOKENS), restored: tokens, good: tokens > 0 },
  ].filter((row) => row.archived > 0);
}

/** Returns the parts of the archive that cannot be tested with servers alone. */
export function leftOut({ services, records, caProvider = 'consul' }: SnapshotContent): readonly Message[] {
  return [
    ...(Object.keys(services).some((name) => name !== 'consul')
      ? [msg`health checks: agents run them next to the services, so in a drill they keep their saved state`]
      : []),
    ...((records?.['Peering'] ?? 0) > 0
      ? [msg`peerings: the other clusters are not reachable in a drill`]
      : []),
    ...(caProvider === 'consul' ? [] : [msg`the service mesh CA: ${caProvider} is not reachable in a drill`]),
  ];
}

/** Restores the archive into the twin cluster, and returns Consul's data right afterwards. */
async function restoreInto(
  { topology, operations, folder }: Twin,
  { archive, signal, onProgress }: DrillRequest,
  attempt: number,
): Promise<SnapshotContent & Pick<StoredSnapshot, 'consul'>> {
  const planned = await snapshots.planRestore(operations, topology, archive, undefined, signal);
  await operations.run(
    'snapshot-restore',
    topology,
    {
      agreed: planned,
      onPart: (title) => onProgress({ title }),
      before: join(folder, `before-${attempt}.snap`),
      // The twin has none of the archive's agents, and removing their nodes would remove the services to compare.
      keepCatalog: true,
    },
    { signal },
  );
  return await snapshots.save(operations, topology, { out: join(folder, `after-${attempt}.snap`) }, signal);
}

/**
 * Restores a snapshot on practice hosts, which are removed afterwards with all their data, and records the result next to the archive. Does
 * not need the real cluster: as in any restore onto new machines, the twin cluster keeps its own tokens.
 * @throws RaftyardError io for a damaged archive; secrets-needed; blocked if no available Consul can read it; lock-held, cancelled, and
 * errors of the practice range
 */
export async function drill(request: DrillRequest, services: TwinServices): Promise<DrillReport> {
  const { cluster: document, archive, original = archive, signal, onProgress } = request;
  const content = await readSnapshot(archive, signal);
  const record = recordOf(archive);
  const cluster =
    document.datacenters.length > 0 ? document : clusterInSnapshot(document.name, content, record);
  const datacenter = datacenterOf(cluster, record?.datacenter);
  const report = await withTwin(
    { ...request, ...TWINS.drill, cluster, datacenter },
    services,
    async (twin) => {
      const { version = '' } = twin;
      const problem = record === null || record.consul === '' ? null : upgradeProblem(record.consul, version);
      if (problem !== null)
        throw new RaftyardError('blocked', problem, {
          hint: msg`Select the cluster’s version of Consul for the drill${suggest('drill-consul')}.`,
        });
      onProgress({ title: msg`Creating the cluster` });
      await twin.apply();
      const attempt = async (number: number) => {
        const back = await restoreInto(twin, request, number);
        return { back, returned: compare(content, back) };
      };
      let { back, returned } = await attempt(1);
      // Once a minute, the leader removes non-member nodes with their services and sessions. If that hit the first attempt, a second one has
      // a full minute.
      if (returned?.every(({ good }) => good) === false) ({ back, returned } = await attempt(2));
      return {
        archive: original,
        datacenter,
        consul: back.consul,
        servers: twin.topology.hosts.length,
        returned: returned ?? [],
        services: Object.keys(back.services).sort(),
        notDrilled: leftOut(content),
        good: returned?.every(({ good }) => good) === true,
      };
    },
  );
  await amendRecord(original, {
    drill: { at: new Date().toISOString(), consul: report.consul, good: report.good },
  });
  return report;
}
