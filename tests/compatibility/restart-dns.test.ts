/** With DNS on port 53, the entrypoint of HashiCorp's images changes the Consul program inside the container. */
import { expect, it } from 'vitest';
import { FULLY_SECURED } from '../../src/shared/topology/index.js';
import { namesFound } from '../integration/support/names.js';
import { run } from '../story/cluster-life.js';
import { cluster } from './support.js';

const on = cluster({
  secure: FULLY_SECURED,
  dns: { containers: true, hosts: false, upstream: [], search: [] },
});

const startTimes = (): Promise<string[]> =>
  on.life.everywhere(`docker inspect -f '{{.State.StartedAt}}' $(docker ps -q)`);

it('restarts every agent of a cluster that serves DNS, and resolves names afterwards', async () => {
  const { life } = on;
  await life.putValue();
  const before = await startTimes();
  await run(0, 'restart', life.file, '--all', '--yes', ...life.unlock);
  expect((await startTimes()).filter((time) => before.includes(time))).toEqual([]);
  await life.valueKept();
  for (const { name } of life.plain.hosts)
    await expect
      .poll(() => namesFound(life.plain, name, 'consul.service.consul'), { timeout: 60_000, interval: 2000 })
      .toHaveLength(3);
  await life.nothingLeft();
}, 600_000);
