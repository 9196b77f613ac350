/** Expects what runs now, and then loses it. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { plainConsul } from '../../support/plain-consul.js';
import { RunningApp } from '../app.js';

it('writes expect from the Overview, and leads the headline with it', async () => {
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

  await part('expect-running').click();
  await part('expect-address').fill(`http://ann:secret@${site}`);
  expect(await part('expect-write').isDisabled()).toBe(true);
  await part('expect-address').fill(`http://${site}`);
  await app.page.getByRole('checkbox', { name: 'job' }).uncheck();
  await part('expect-write').click();
  await expect.poll(headline, SOON).toBe(`${site} is up · 2 of 2 services`);
  expect(await part('expect-offer').count()).toBe(0);

  await consul.http('PUT', 'agent/service/deregister/db');
  await expect.poll(headline, SOON).toBe(`${site} is up · 1 of 2 services · Consul is healthy`);
  expect(await part('problem-name-down').textContent()).toContain('it is expected, but has no instance');
});
