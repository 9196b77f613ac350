import { expect, it } from 'vitest';
import { imageFamily } from '../../src/shared/consul/index.js';
import { imageAt } from '../../src/shared/plan/upgrade.js';
import { statusOf } from '../integration/support.js';
import { lostOf, writingWhile } from '../integration/writing.js';
import { run } from '../story/cluster-life.js';
import { cluster, STOPS } from './support.js';

const on = cluster();

it('upgrades through every intermediate version with one command and loses no concurrent write', async () => {
  let [version, wanted] = ['', ''];
  for (const stop of STOPS) {
    version = imageFamily(stop).version ?? '';
    // Builds of forks have suffixes of their own, and an upgrade keeps that of the document's tag.
    wanted = imageAt(on.life.plain.image, version);
    if (wanted !== stop) await on.life.everywhere(`docker tag ${stop} ${wanted}`);
  }
  await on.life.putValue();
  const written = await writingWhile(on.life.plain, async () => {
    await run(0, 'upgrade', on.life.file, '--to', version, '--yes', ...on.life.unlock);
  });
  const { datacenters } = await statusOf({ ...on.life.plain, image: wanted });
  for (const node of datacenters.flatMap(({ nodes }) => nodes))
    expect(node.version.startsWith(version), `${node.version} is not ${version}`).toBe(true);
  await on.life.valueKept();
  expect(written.acknowledged.length).toBeGreaterThan(20);
  expect(await lostOf(on.life.plain, written)).toEqual([]);
  await on.life.nothingLeft();
}, 600_000);
