/** The version of a document by which `status`, `doctor` and `watch` judge its cluster. */
import { randomUUID } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import { asApplied, readAsApplied } from '../../../../src/main/engine/lineage/applied.js';
import { LocalRecords } from '../../../../src/main/engine/lineage/local-records.js';
import { recordIfMatching } from '../../../../src/main/engine/lineage/matching.js';
import * as background from '../../../../src/main/features/watch/background.js';
import { watchProblems } from '../../../../src/main/features/watch/operations.js';
import type { ClusterOperations } from '../../../../src/main/operations/cluster.js';
import { journalDirectory } from '../../../../src/main/store/paths.js';
import { readTopology, serialiseTopology } from '../../../../src/shared/topology/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { threeServers } from '../../plan/fixture.js';

const home = temporaryFolder('raftyard-applied-');

/** Records an apply of three servers. */
async function deployed(servers = [{ datacenter: 'dc1', addresses: ['192.0.2.1'] }]) {
  vi.stubEnv('RAFTYARD_HOME', home);
  const text = serialiseTopology({ ...threeServers(), id: randomUUID() });
  const topology = readTopology(text).topology as Topology;
  const at = new Date().toISOString();
  const lineage = { id: randomUUID(), follows: [], name: topology.name, updated: at, servers };
  const records = new LocalRecords(journalDirectory(), topology.id);
  const apply = (number: number, document: string) =>
    records.markSeen({
      ...{ number, id: randomUUID(), who: 'ann', at, changed: [], earlier: [] },
      ...{ clusterId: topology.id, lineage: lineage.id, document },
    });
  await records.keep({ lineage, unfinished: false });
  await apply(1, text);
  return { topology, lineage, records, apply };
}

const withoutThird = (topology: Topology): Topology => ({
  ...topology,
  hosts: topology.hosts.slice(0, 2),
  datacenters: topology.datacenters.map((one) => ({ ...one, nodes: one.nodes.slice(0, 2) })),
});

it('is the applied one until an edit is applied', async () => {
  const { topology, apply } = await deployed();
  const edited = withoutThird(topology);
  expect(asApplied(topology)).toBe(topology);
  expect(asApplied(edited)).toEqual(topology);
  await apply(2, serialiseTopology(edited));
  expect(asApplied(edited)).toBe(edited);
});

it('has the current expectations and logins, which need no apply', async () => {
  const { topology } = await deployed();
  const hosts = topology.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, port: 2222 } }));
  const local = { hosts, expect: [{ service: 'web' }] };
  expect(asApplied({ ...topology, ...local, workdir: '/srv/consul' })).toEqual({ ...topology, ...local });
});

it('is the document itself after a destroy', async () => {
  const edited = withoutThird((await deployed([])).topology);
  expect(asApplied(edited)).toBe(edited);
});

it('is the document itself once the hosts show that another computer has applied', async () => {
  const { topology, lineage, records } = await deployed();
  const marked = [{ host: 'docker01', lineage, revision: { number: 2, id: randomUUID() } }];
  const edited = withoutThird(topology);
  const judged = await readAsApplied(edited, async (applied) => {
    await recordIfMatching(applied, records, marked, async () => undefined);
    return applied;
  });
  expect(judged).toBe(edited);
});

it('is the document itself if another computer has deployed the cluster anew', async () => {
  const { topology, lineage, records } = await deployed();
  const anew = { ...lineage, id: randomUUID() };
  const marked = [{ host: 'docker01', lineage: anew, revision: { number: 1, id: randomUUID() } }];
  await recordIfMatching(topology, records, marked, async () => undefined);
  const edited = withoutThird(topology);
  expect(asApplied(edited)).toBe(edited);
});

it('is the document itself if the known servers show nothing, and it has none of them', async () => {
  const addresses = threeServers().hosts.map(({ advertise }) => advertise);
  const { topology, records } = await deployed([{ datacenter: 'dc1', addresses }]);
  await recordIfMatching(topology, records, [], async () => undefined);
  const hosts = topology.hosts.map((host, index) => ({ ...host, advertise: `198.51.100.${index + 1}` }));
  const moved = { ...topology, hosts };
  expect(asApplied(moved)).toBe(moved);
  expect(asApplied(withoutThird(topology))).toEqual(topology);
});

it('is followed by a running watch, which keeps what it has told', async () => {
  const { topology, apply } = await deployed();
  const edited = withoutThird(topology);
  const watched: { hosts: number; alerts: unknown }[] = [];
  const spy = vi
    .spyOn(background, 'watchAlerts')
    .mockImplementation(async ({ hosts }, { signal }, _, options) => {
      watched.push({ hosts: hosts.length, alerts: options?.alerts });
      await options?.readDocument?.();
      expect(signal?.aborted).toBe(false);
      await apply(2, serialiseTopology(edited));
      await options?.readDocument?.();
      throw new Error('ended');
    });
  onTestFinished(() => spy.mockRestore());
  const ask = (_: Topology, work: (context: object) => unknown, context: object) => work(context);
  const cluster = { ask } as unknown as ClusterOperations;
  const readDocument = async () => edited;
  const watch = watchProblems(cluster, topology, () => undefined, new AbortController().signal, {
    readDocument,
  });
  await expect(watch).rejects.toThrow('ended');
  expect(watched.map(({ hosts }) => hosts)).toEqual([3, 2]);
  expect(watched[1]?.alerts).toBe(watched[0]?.alerts);
});
