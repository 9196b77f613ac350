/** The only server of a secured cluster, whose data must survive each change. */

import { afterAll, beforeAll, expect } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { putKey, readKey } from '../support/keys.js';
import {
  type Applied,
  applyTo,
  bareHosts,
  destroyAll,
  rangeDocument,
  rootScript,
  traces,
} from '../support/range.js';
import { ALL, asking, changesLeft, secretsFor } from '../support/secured.js';

export const MOVED = '/opt/moved';

export let store: ReturnType<typeof memoryStore>;
export let topology: Topology;
export let secrets: ClusterSecrets;
export let host: string;
export let container: string;
let untouched: string;
export let written = 0;

export const onServer = (script: string): Promise<string> => rootScript(topology, host, script);
export const withToken = <T>(use: (connection: HostConnection) => Promise<T>): Promise<T> =>
  asking(topology, host, secrets.token(WRITE_TOKEN), (_, connection) => use(connection));

/** Returns the script that prints the data's directory on the host. */
export const dataDirectory = (): string =>
  `$(docker inspect -f '{{range .Mounts}}{{if eq .Destination "/consul/data"}}{{.Source}}{{end}}{{end}}' ${container})`;
const identity = (): Promise<string> =>
  onServer(`cd "${dataDirectory()}"; cat node-id; stat -c ' %n %u:%g %a' . node-id raft`);

/** Writes a key, applies a change, and checks that the same server has the key afterwards. */
export async function change(settings: Partial<Topology>, meanwhile = ''): Promise<Applied> {
  const value = `value ${++written}`;
  await withToken((connection) => putKey(connection, 'kept', value));
  const before = await identity();
  if (meanwhile !== '') await onServer(meanwhile);
  topology = { ...topology, ...settings };
  secrets = await secretsFor(topology, store);
  const applied = await applyTo(topology, { secrets });
  expect(applied.summary.result, JSON.stringify(applied.summary)).toBe('done');
  expect(await withToken((connection) => readKey(connection, 'kept'))).toBe(value);
  expect(await identity()).toBe(before);
  expect(await changesLeft(topology, secrets)).toBe(0);
  return applied;
}

export async function expectCleanDestroy(): Promise<void> {
  expect((await destroyAll(topology)).result).toBe('done');
  expect(await traces(topology, host)).toBe(untouched);
}

/** Deploys the server before the tests, and wipes its host after them. */
export function withServer(): void {
  beforeAll(async () => {
    const all = await rangeDocument({ ...ALL, data: 'anonymous', dailySnapshots: 3, snapshotToken: true });
    const [node] = all.datacenters[0]?.nodes ?? [];
    if (node === undefined) throw new Error('the range has no node');
    ({ host, container } = node);
    const keys = { read: [], write: ['shop/'] };
    topology = {
      ...all,
      hosts: all.hosts.filter(({ name }) => name === host),
      datacenters: [{ name: 'dc1', nodes: [node] }],
      applications: [{ name: 'shop', hosts: [host], services: [], keys, locks: false, readAgent: false }],
      api: 'exposed',
    };
    await bareHosts(topology);
    untouched = await traces(topology, host);
    store = memoryStore();
    secrets = await secretsFor(topology, store);
    expect((await applyTo(topology, { secrets })).summary.result).toBe('done');
  });

  afterAll(async () => {
    await onServer(`rm -rf ${MOVED}`);
    await bareHosts(topology);
  });
}
