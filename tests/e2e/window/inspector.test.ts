/** The inspector beside the canvas: logins, shared SSH settings, keyboard, a narrow window. No host is reached. */
import { expect } from 'vitest';
import { readModel } from '../../../src/shared/topology/index.js';
import { documentOf } from '../../bench/lib/documents.mjs';
import { appOn } from '../fixture.js';

const text = documentOf(3)
  .replaceAll('      user: root\n', '')
  .replace('    nodes:', "    clients:\n      - addresses: ['198.18.1.[1:2]']\n    nodes:");
const it = appOn(() => ({ text }));

it('edits the shared SSH settings, which a host shows and overrides', async ({ app, file, page }) => {
  const user = page.getByLabel('User', { exact: true });
  await page.getByRole('button', { name: 'host-1', exact: true }).click();
  await page.getByTestId('edit-shared-ssh').click();
  await user.fill('deploy');
  await page.getByTestId('host-host-1').click();
  await page.getByTestId('inherited').waitFor();
  expect(await user.getAttribute('placeholder')).toBe('deploy');
  await user.fill('op');
  const users = async () => readModel(await app.saved(file.path)).topology?.hosts.map(({ ssh }) => ssh.user);
  expect(await users()).toEqual(['op', 'deploy', 'deploy', 'deploy', 'deploy']);
  await page.getByRole('button', { name: 'Use shared value' }).click();
  expect((await users())?.[0]).toBe('deploy');
});

it('splits a typed login into address, user and port', async ({ app, file, page, canvas }) => {
  await canvas.node('server-2').click();
  const address = page.getByLabel('Address', { exact: true });
  await address.clear();
  await address.pressSequentially('op@198.18.7.7:2222');
  await address.blur();
  expect(await address.inputValue()).toBe('198.18.7.7');
  expect(readModel(await app.saved(file.path)).topology?.hosts[1]).toMatchObject({
    address: '198.18.7.7',
    ssh: { user: 'op', port: 2222 },
  });
});

it('explains a member of a client group', async ({ page, canvas }) => {
  await canvas.node('client-198-18-1-1').click();
  await expect.poll(() => page.getByTestId('group-note').textContent()).toContain('client group');
});

it('returns the focus to the canvas after Escape and Delete, and leaves no empty host', async ({
  app,
  file,
  page,
  canvas,
}) => {
  const focused = () => page.evaluate(() => document.activeElement?.getAttribute('data-id'));
  const before = await app.saved(file.path);
  await page.getByTestId('palette-server').click();
  await canvas.node('docker01').waitFor();
  await page.keyboard.press('F2');
  await page.keyboard.press('Escape');
  await expect.poll(focused).toBe('node:dc1/docker01');
  await page.keyboard.press('Delete');
  await expect.poll(focused).toBe('node:dc1/client-198-18-1-1');
  expect(readModel(await app.saved(file.path)).value).toEqual(readModel(before).value);
});

it('opens on a click in a narrow window, and leaves the card in view', async ({ app, page, canvas }) => {
  await app.resize(1024, 700);
  await page.getByTestId('inspector').waitFor({ state: 'detached' });
  await canvas.stands(canvas.node('server-3'));
  const { width = 0, height = 0 } = (await page.getByTestId('canvas').boundingBox()) ?? {};
  expect((width * height) / (1024 * 700)).toBeGreaterThan(0.6);
  await canvas.node('server-3').click();
  const left = (await page.getByTestId('inspector').boundingBox())?.x ?? 0;
  await expect.poll(async () => (await canvas.centreOf(canvas.node('server-3'))).x).toBeLessThan(left - 40);
});

it('remembers moved cards and the automatic layout without saving', async ({ app, file, page, canvas }) => {
  const place = () => page.locator('[data-id="node:dc1/server-1"]').evaluate((card) => card.style.transform);
  await app.answerOpenDialog(file.path);
  const reopen = async (): Promise<void> => {
    await app.menu('close-document');
    await canvas.node('server-1').waitFor({ state: 'detached' });
    await app.menu('open');
    await canvas.node('server-1').waitFor();
  };
  const automatic = await place();
  await canvas.node('server-1').click();
  await page.keyboard.press('ArrowRight');
  await expect.poll(place).not.toBe(automatic);
  const moved = await place();
  await reopen();
  expect(await place()).toBe(moved);
  await page.getByTestId('tool-auto-layout').click();
  await reopen();
  expect(await place()).toBe(automatic);
});
