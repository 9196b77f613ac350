/** Restores a snapshot into a cluster without ACLs whose agents are all new. */
import { expect, it } from 'vitest';
import { askDns } from '../../../src/main/consul/dns.js';
import { applyTo, bareHosts, changesLeft, rangeDocument, rootScript, statusOf } from '../support/range.js';
import { asking } from '../support/secured.js';
import { restore, save } from './own-store.js';

it('a cluster is restored onto all-new machines, and returns once DNS has the running services', async () => {
  const topology = await rangeDocument({ dailySnapshots: 2 });
  const onFirst = (text: string): Promise<string> => rootScript(topology, 'docker01', text);
  await bareHosts(topology);
  expect((await applyTo(topology)).summary.result).toBe('done');
  await onFirst('docker exec consul01 consul kv put app/color blue');
  const saved = await save(topology);

  await bareHosts(topology);
  expect((await applyTo(topology)).summary.result).toBe('done');
  // The snapshot lacks this service. It has no check, so `status` cannot see that the catalog has lost it.
  await onFirst('docker exec consul01 consul services register -name fresh -address 192.0.2.7 -port 80');
  const { before, found, pending } = await restore(topology, saved);
  expect({ ...found, pending }).toEqual({ keys: 1, services: ['consul', 'fresh'], pending: undefined });
  await asking(topology, 'docker01', null, async (api, connection) => {
    const { dns } = await api.self();
    const resolve = async (service: string) =>
      (await askDns(connection, dns, `${service}.service.consul`, 'A')).answers.map(({ data }) => data);
    expect(await resolve('fresh')).toEqual(['192.0.2.7']);
    expect(await resolve('consul')).toHaveLength(3);
    const ids = (nodes: readonly { readonly id: string }[]) => nodes.map(({ id }) => id).sort();
    expect(ids(await api.catalogNodes())).toEqual(ids(before.nodes));
  });
  expect((await statusOf(topology)).problems).toEqual([]);
  expect(await changesLeft(topology)).toBe(0);
}, 600_000);
