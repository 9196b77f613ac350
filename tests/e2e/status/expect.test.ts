/** Expects what runs now, then more, and then loses some of it. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { plainConsul } from '../../support/plain-consul.js';
import { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { MainPage } from '../pages/main.js';

it('saves expect from the Overview, proposes more when more runs, and leads the headline with it', async () => {
  const consul = await plainConsul();
  for (const [ID, Name] of [
    ['web-1', 'web'],
    ['web-2', 'web'],
    ['db', 'db'],
    ['job', 'job'],
  ])
    await consul.http('PUT', 'agent/service/register', JSON.stringify({ ID, Name, Port: 80 }));
  const server = createServer((_, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const site = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const app = await RunningApp.launch({ stranger: true });
  onTestFinished(() => app.close());
  const part = (id: string) => app.page.getByTestId(id);
  const headline = () => part('overview-health').textContent();
  const SOON = { timeout: 60_000 };
  await part('welcome-connect').click();
  await expect.poll(() => part('connect-address').inputValue()).not.toBe('');
  await part('connect-address').fill(consul.address);
  await part('connect-go').click();
  await expect.poll(headline, SOON).toBe('Consul is healthy');

  const path = join(app.home, 'shop.raftyard');
  await app.answerSaveDialog(path);
  await part('expect-running').click();
  await part('expect-address').fill(`http://ann:secret@${site}`);
  expect(await part('expect-write').isDisabled()).toBe(true);
  await part('expect-address').fill(`http://${site}`);
  await app.page.getByRole('checkbox', { name: 'job' }).uncheck();
  await part('expect-write').click();
  await expect.poll(headline, SOON).toBe(`${site} is up`);
  await part('overview-details').getByText('2 of 2 services up').waitFor(SOON);
  await app.page.getByText('Saved what is expected').waitFor();
  expect(readFileSync(path, 'utf8')).toContain(`http://${site}`);
  expect(await part('expect-offer').count()).toBe(0);

  await consul.http('PUT', 'agent/service/register', JSON.stringify({ ID: 'web-3', Name: 'web', Port: 80 }));
  await part('expect-offer').getByText('More runs than is expected: web ×3.').waitFor(SOON);
  const found = await new MainPage(app).search('expect');
  await expect.poll(() => found.first().textContent()).toContain('Expect…');
  await app.page.keyboard.press('Enter');
  expect(await app.page.getByRole('checkbox', { name: 'job' }).isChecked()).toBe(false);
  expect(await findings(app.page)).toEqual([]);
  await part('expect-write').click();
  await expect.poll(() => readFileSync(path, 'utf8')).toContain('instances: 3');
  await part('overview-expected').getByText('3 of 3').waitFor(SOON);

  await consul.http('PUT', 'agent/service/deregister/db');
  await expect.poll(headline, SOON).toBe('1 of 2 services up');
  expect(await part('overview-details').textContent()).toContain(`${site} is up · Consul is healthy`);
  expect(await part('problem-name-down').textContent()).toContain('it is expected, but has no instance');
  expect(await part('overview-expected').getByRole('listitem').first().textContent()).toBe('db0 of 1');

  await part('expect').click();
  await app.page.getByRole('checkbox', { name: 'db' }).uncheck();
  await part('expect-write').click();
  await expect.poll(headline, SOON).toBe(`${site} is up`);
});
