/** Runs the command of the production checklist that mails what is down. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { cli, started } from '../../support/by-address.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { temporaryFolder } from '../../support/temporary.js';

const SOON = { timeout: 90_000 };

const file = join(temporaryFolder('raftyard-alert-'), 'shop.raftyard');
let consul: PlainConsul;
let document: string;

/** Returns the value of `--on-change` in the checklist. */
function commandOf(language: 'en' | 'zh'): string {
  const page = readFileSync(`docs/guide/${language}/production.md`, 'utf8');
  const [, command] = /^raftyard watch shop\.raftyard --on-change '(.+)'$/m.exec(page) ?? [];
  if (command === undefined) throw new Error('the production checklist has no watch command');
  return command;
}

/** Watches a document that expects these services until the test ends, and returns a reader of the mails so far. */
function mailsAbout(...services: string[]): () => string {
  writeFileSync(file, `${document}expect: ${JSON.stringify(services.map((service) => ({ service })))}\n`);
  const inbox = join(temporaryFolder('raftyard-inbox-'), 'mails');
  writeFileSync(inbox, '');
  const mail = `mail() { { echo "Subject: $2"; cat; } >>'${inbox}'; }`;
  onTestFinished(started('watch', file, '--on-change', `${mail}\n${commandOf('en')}`).stop);
  return () => readFileSync(inbox, 'utf8');
}

function register(service: string, id: string, status: string): Promise<string> {
  const Check = { Name: 'answers', TTL: '1h', Status: status };
  return consul.http('PUT', 'agent/service/register', JSON.stringify({ ID: id, Name: service, Check }));
}

beforeAll(async () => {
  consul = await plainConsul();
  await register('web', 'web-1', 'passing');
  await register('web', 'web-2', 'critical');
  await register('db', 'db-1', 'critical');
  const imported = await cli(['import', '--address', consul.address, '--out', file]);
  expect(imported.code, imported.stderr).toBe(0);
  document = readFileSync(file, 'utf8');
});

it('is the same in both languages', () => {
  expect(commandOf('zh')).toBe(commandOf('en'));
});

it('reports a failing and a missing service as down, but not one that still has a healthy instance', async () => {
  const mails = mailsAbout('web', 'db', 'cart');
  await expect.poll(mails, SOON).toContain('problem: service db is down');
  await expect.poll(mails, SOON).toContain('service cart is down: it is expected, but has no instance');
  expect(mails()).toMatch(/^Subject: dc1@127\.0\.0\.1:\d+$/m);
  expect(mails()).not.toContain('service web is down');
});

it('reports a problem if Consul does not answer', async () => {
  for (const id of ['web-2', 'db-1']) await consul.http('PUT', `agent/service/deregister/${id}`);
  await expect.poll(() => consul.http('GET', 'health/state/critical'), SOON).not.toMatch(/web-2|db-1/);
  const mails = mailsAbout('web');
  await expect.poll(mails, SOON).toContain(': 1 of 1 service up');
  expect(mails()).not.toContain('problem:');
  await consul.stop();
  await expect.poll(mails, SOON).toContain('problem:');
});
