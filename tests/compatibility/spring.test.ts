import { expect, it } from 'vitest';
import { shell, story } from './applications/reader.js';

const reader = story({ docker02: ['example/shop'] });
const STARTED = { timeout: 240_000, interval: 2000 };

const get = (path: string): Promise<string> =>
  shell('docker01', `curl -s -m 10 http://${reader().addressOf('docker02')}:8080/${path}`);

it('reads its configuration at the start', async () => {
  await reader().apply('shop.raftyard', 'shop.raftyard, for Spring');
  await reader().raftyard('consul shop.raftyard --write -- kv put config/shop/greeting hello');
  await reader().up('docker02', 'shop');
  await expect.poll(() => get('greeting'), STARTED).toBe('hello');
}, 600_000);

it('registers itself with a passing check, and discovers itself', async () => {
  await expect.poll(() => reader().resolve('shop'), STARTED).toEqual([reader().addressOf('docker02')]);
  expect(await get('instances')).toBe('1');
});

it('picks up a changed key', async () => {
  await reader().raftyard('consul shop.raftyard --write -- kv put config/shop/greeting changed');
  await expect.poll(() => get('greeting'), STARTED).toBe('changed');
  await reader().life.nothingLeft();
});

it('deregisters itself when it stops', async () => {
  await reader().compose('docker02', 'shop', 'stop');
  await expect
    .poll(() => reader().raftyard('consul shop.raftyard -- catalog services'), STARTED)
    .toBe('consul');
});
