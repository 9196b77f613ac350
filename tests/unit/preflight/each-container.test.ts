import type Docker from 'dockerode';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/main/engine/preflight/docker.js';
import { agentContainers } from '../../../src/main/probes/agent/containers.js';
import { eachContainer } from '../../../src/main/probes/container/each-container.js';

/** An engine that lists any number of containers, and counts concurrent inspections. */
function engine(count: number) {
  const seen = { open: 0, most: 0, all: 0 };
  const docker = {
    listContainers: async () => Array.from({ length: count }, (_, index) => ({ Id: `${index}` })),
    getContainer: (id: string) => ({
      inspect: async () => {
        seen.all += 1;
        seen.open += 1;
        seen.most = Math.max(seen.most, seen.open);
        await new Promise((resolve) => setImmediate(resolve));
        seen.open -= 1;
        return { Id: id, Path: 'sleep', Args: [], Config: { Image: 'busybox' }, State: { Running: true } };
      },
    }),
  } as unknown as Docker;
  return { docker, seen };
}

describe('the containers of a host', () => {
  it('are inspected a few at a time, in their order', async () => {
    const { docker, seen } = engine(100);
    expect(await agentContainers(docker)).toEqual([]);
    const known = new Engine(docker);
    const found = await eachContainer(await known.containers(), ({ Id }) => known.container(Id));
    expect(found.map((info) => info?.Id)).toEqual(Array.from({ length: 100 }, (_, index) => `${index}`));
    expect(seen).toEqual({ open: 0, most: 8, all: 200 });
  });

  it('are not inspected if there are too many', async () => {
    const { docker, seen } = engine(1001);
    await expect(agentContainers(docker)).rejects.toMatchObject({ code: 'docker-failed' });
    expect(seen.all).toBe(0);
  });
});
