/** A cluster without security whose nodes change while an application writes. */

import { afterAll, beforeAll, expect } from 'vitest';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { applyTo, bareHosts, changesLeft, rangeDocument, SHORT_TIMERS, statusOf } from '../support/range.js';
import { lostOf, writingWhile } from '../support/writing.js';

export let base: Topology;

export const node = (name: string, host: number, role: Node['role'] = 'server'): Node => ({
  name,
  host: `docker0${host}`,
  role,
  bootstrap: false,
  container: 'consul',
  agentOptions: [],
});
export const cluster = (...nodes: Node[]): Topology => ({ ...base, datacenters: [{ name: 'dc1', nodes }] });

/** Applies a document while values are written through the agent on one host. */
export async function applyWithoutLoss(topology: Topology, through: number): Promise<void> {
  const writer = { ...topology, hosts: topology.hosts.slice(through - 1, through) };
  const written = await writingWhile(writer, async () => {
    expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
  });
  expect(written.acknowledged.length).toBeGreaterThan(5);
  expect(await lostOf(writer, written)).toEqual([]);
  expect(await changesLeft(topology)).toBe(0);
  expect((await statusOf(topology)).problems).toEqual([]);
}

/** Deploys these nodes before the tests, and wipes the hosts after them. */
export function startWith(...nodes: Node[]): void {
  beforeAll(async () => {
    base = await rangeDocument(SHORT_TIMERS);
    await bareHosts(base);
    expect((await applyTo(cluster(...nodes))).summary.result).toBe('done');
  });
  afterAll(async () => {
    await bareHosts(base);
  });
}
