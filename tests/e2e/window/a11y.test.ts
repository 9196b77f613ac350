/** Every screen in both themes has no serious axe violation. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunningApp } from '../app.js';
import { findings } from '../axe.js';
import { CanvasPage } from '../pages/canvas.js';
import { MainPage } from '../pages/main.js';
import { SettingsDialog } from '../pages/settings.js';

const example = new URL('../../../assets/examples/three-servers.raftyard', import.meta.url).pathname;

describe.each(['light', 'dark'] as const)('in the %s theme', (theme) => {
  let app: RunningApp;
  let main: MainPage;
  let canvas: CanvasPage;
  let settings: SettingsDialog;

  beforeAll(async () => {
    app = await RunningApp.launch();
    settings = new SettingsDialog(app);
    await settings.open();
    await settings.choose(theme === 'dark' ? 'Dark' : 'Light');
    await app.page.locator(`html[data-mantine-color-scheme="${theme}"]`).waitFor();
    await settings.close();
    main = new MainPage(app);
    canvas = new CanvasPage(app);
  });
  afterAll(() => app.close());

  it('the welcome screen', async () => {
    expect(await findings(app.page)).toEqual([]);
  });

  it('its dialogs', async () => {
    for (const open of ['welcome-new', 'welcome-range', 'welcome-connect', 'welcome-import']) {
      await app.page.getByTestId(open).click();
      await app.page.getByRole('dialog').waitFor();
      // Its button changes color when the check of this computer ends.
      if (open === 'welcome-range') await app.page.locator('[data-testid="range-up"]:enabled').waitFor();
      expect(await findings(app.page)).toEqual([]);
      await app.page.keyboard.press('Escape');
      await app.page.getByRole('dialog').waitFor({ state: 'detached' });
    }
    await settings.open();
    expect(await findings(app.page)).toEqual([]);
    await settings.close();
  });

  it('every view of a cluster', async () => {
    await app.answerOpenDialog(example);
    await app.menu('open');
    await canvas.node('node1').waitFor();
    for (const tab of ['Problems', 'Events', 'YAML']) {
      await app.page.getByRole('tab', { name: tab }).click();
      expect(await findings(app.page)).toEqual([]);
    }
    await canvas.node('node1').click();
    expect(await findings(app.page)).toEqual([]);
    await app.page.getByTestId('host-docker01').click();
    expect(await findings(app.page)).toEqual([]);
    for (const view of [
      'Overview',
      'Plan',
      'Services',
      'Key/value',
      'Access',
      'Snapshots',
      'Metrics',
      'Logs',
      'Export',
    ] as const) {
      await main.show(view);
      expect(await findings(app.page)).toEqual([]);
    }
  });
});
