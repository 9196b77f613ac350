import { expect, it } from 'vitest';
import { imageFamily } from '../../src/shared/consul/index.js';
import { has } from '../../src/shared/versions/index.js';
import { run } from '../story/cluster-life.js';
import { cluster, IMAGE } from './support.js';

const on = cluster();

it('starts after eight days without power, with a confirmed step where Consul refuses to', async () => {
  await on.life.putValue();
  await on.life.everywhere('docker kill $(docker ps -q)');
  // The hosts come back, and Docker starts the containers.
  await on.life.everywhere(`cd "$(docker volume inspect -f '{{.Mountpoint}}' $(docker volume ls -qf name=raftyard))"
    [ ! -f server_metadata.json ] || echo "{\\"last_seen_unix\\":$(date -d '-8 days' +%s)}" > server_metadata.json
    docker start $(docker ps -aq)`);
  const plan = await run(0, 'plan', on.life.file);
  expect(plan.includes('stopped for 8 days'), plan).toBe(
    has(imageFamily(IMAGE).version, 'key', 'server_rejoin_age_max'),
  );
  await on.life.apply();
  await on.life.valueKept();
  await on.life.nothingLeft();
});
