import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import { story } from './applications/reader.js';

const reader = story({ docker02: ['example/patroni'], docker03: ['example/patroni'] });
const ELECTED = { timeout: 180_000, interval: 2000 };
const passwords = { DB_PASSWORD: randomUUID(), DB_REPLICATION_PASSWORD: randomUUID() };

const sql = (host: string, statement: string): Promise<string> =>
  reader().compose(
    host,
    'db',
    `exec -T -e PGPASSWORD=${passwords.DB_PASSWORD} db psql -h 127.0.0.1 -Atc '${statement}'`,
  );

async function ledBy(host: string): Promise<void> {
  await expect
    .poll(() => reader().raftyard('consul shop.raftyard -- kv get service/db/leader'), ELECTED)
    .toBe(host);
  await expect
    .poll(() => reader().resolve('primary.db.service.consul'), ELECTED)
    .toEqual([reader().addressOf(host)]);
}

it('elects a leader, which the second member follows', async () => {
  await reader().apply('shop.raftyard', 'shop.raftyard, for Patroni');
  await reader().up('docker02', 'db', '', passwords);
  await ledBy('docker02');
  await sql('docker02', 'create table orders as select 42 as id');
  await reader().up('docker03', 'db', '', passwords);
  await expect.poll(() => sql('docker03', 'select id from orders'), ELECTED).toBe('42');
  await expect
    .poll(() => reader().resolve('replica.db.service.consul'), ELECTED)
    .toEqual([reader().addressOf('docker03')]);
}, 900_000);

it('elects the other member when the leader stops', async () => {
  await reader().compose('docker02', 'db', 'stop');
  await ledBy('docker03');
  expect(await sql('docker03', 'insert into orders values (43)')).toBe('INSERT 0 1');
  await reader().life.nothingLeft();
}, 600_000);
