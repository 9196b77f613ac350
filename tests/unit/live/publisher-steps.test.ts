/** The live view of a cluster whose state takes longer to build than the window may wait. */
import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, it, vi } from 'vitest';
import { StatePublisher } from '../../../src/main/features/watch/publisher.js';
import { complete } from '../../../src/shared/reading.js';
import { healthy, withReadings } from './fixture.js';

afterEach(() => void vi.restoreAllMocks());

const withService = (service: string) =>
  withReadings(healthy(), {
    checks: complete([]),
    instances: complete([{ node: 'node2', service, id: service, address: '', port: 80, tags: [] }]),
  });

/** Starts a publisher for which every step is slow, and resolves while it builds its first state. */
async function building() {
  let clock = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (clock += 100));
  const began = new EventEmitter();
  const cluster = { seen: withService('old'), reported: [] as string[] };
  const publisher = new StatePublisher(
    () => {
      began.emit('read');
      return cluster.seen;
    },
    {
      onState: ({ services }) => cluster.reported.push(...services.map(({ name }) => name)),
      onEvents: () => undefined,
    },
  );
  publisher.start();
  await once(began, 'read');
  expect(cluster.reported).toEqual([]);
  return { cluster, publisher };
}

it('reports a change that arrives between two steps', async () => {
  const { cluster, publisher } = await building();
  cluster.seen = withService('new');
  publisher.schedule();
  await expect.poll(() => cluster.reported).toEqual(['old', 'new']);
  publisher.stop();
});

it('drops the state that it was building when it is stopped', async () => {
  const { cluster, publisher } = await building();
  publisher.stop();
  await nextTurn();
  cluster.seen = withService('new');
  publisher.start();
  await expect.poll(() => cluster.reported).toEqual(['new']);
  publisher.stop();
});
