/** Where practice hosts cannot work, the app says why and does not offer to start them. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { RunningApp } from '../app.js';

it('explains that Docker is on another computer, in the dialog and in the lab', async () => {
  const remote = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(remote, 'listening');
  onTestFinished(() => void remote.close());
  const address = `tcp://127.0.0.1:${(remote.address() as AddressInfo).port}`;
  const app = await RunningApp.launch({ env: { DOCKER_HOST: address } });
  onTestFinished(() => app.close());
  const { page } = app;
  for (const [entry, start] of [
    ['welcome-range', 'range-up'],
    ['welcome-lab', 'lab-start'],
  ] as const) {
    await page.getByTestId(entry).click();
    await page.getByTestId('practice-unavailable').getByText(address).waitFor();
    expect(await page.getByTestId(start).isDisabled()).toBe(true);
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  }
});
