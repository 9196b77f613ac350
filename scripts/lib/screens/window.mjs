/** The real app in one window, whose theme, language and size change while it shows a scene. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { _electron } from 'playwright';
import { stringify } from 'yaml';
import { pictureOfWindow } from '../pictures.mjs';
import { root } from '../run.mjs';
import { shownPage } from '../tabs.mjs';

/** @typedef {{ name?: string, theme: string, language: string, width: number, height: number }} Look */

const WAIT_MS = 120_000;
/** The canvas glides to its place by a script, which `getAnimations` does not list. */
const GLIDE_MS = 400;

export class AppWindow {
  home = '';
  app;

  /** Starts the app with an empty home folder. */
  static async launch(executable, env) {
    const own = new AppWindow();
    own.home = mkdtempSync(join(tmpdir(), 'raftyard-'));
    const flags = process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : [];
    own.app = await _electron.launch({
      executablePath: executable,
      args: [...flags, root],
      env: { ...process.env, ...env, RAFTYARD_HOME: own.home },
    });
    own.page = await own.app.firstWindow({ timeout: WAIT_MS });
    own.page.setDefaultTimeout(WAIT_MS);
    await own.page.locator('main').first().waitFor();
    return own;
  }

  async close() {
    const closed = this.app.waitForEvent('close').catch(() => undefined);
    // The app is gone before it can answer.
    await this.app.evaluate(({ app }) => app.exit(0)).catch(() => undefined);
    // Until then it writes to its folder.
    await closed;
    rmSync(this.home, { recursive: true, force: true, maxRetries: 5 });
  }

  /** The first element with a test id: names change with the language. */
  part(id) {
    return this.page.getByTestId(id).first();
  }

  /** Chooses an entry of the menu. */
  async menu(command) {
    await this.app.evaluate(({ Menu }, id) => Menu.getApplicationMenu().getMenuItemById(id).click(), command);
  }

  /** Runs an action that shows another tab, and goes on in its page. */
  async toTab(action) {
    await action();
    this.page = await shownPage(this.app, this.page);
    this.page.setDefaultTimeout(WAIT_MS);
  }

  /** Saves a topology under its name, and opens it on the canvas. */
  async open(topology, text = stringify(topology, { aliasDuplicateObjects: false })) {
    const path = join(this.home, `${topology.name}.raftyard`);
    // The open document can have the same file.
    await this.menu('close-document');
    await this.part('welcome-open').waitFor();
    writeFileSync(path, text);
    await this.app.evaluate(({ dialog }, file) => {
      dialog.showOpenDialog = async () => ({ canceled: false, filePaths: [file] });
    }, path);
    await this.part('welcome-open').click();
    await this.part('health').waitFor();
    await this.menu('view-topology');
  }

  async closeDialog() {
    await this.page.keyboard.press('Escape');
    await this.page.getByRole('dialog').waitFor({ state: 'detached' });
  }

  /** Opens the inspector, which a small window closes. */
  async showInspector() {
    const toggle = this.part('toggle-inspector');
    if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
  }

  /** Waits until the Overview shows a load below 3 for a node's host. Practice hosts report this computer's, which a deployment raises. */
  async untilCalm(node) {
    await this.part(`overview-${node}`)
      .getByText(/^[0-2](\.\d+)?( on|（)/)
      .waitFor({ timeout: 300_000 })
      .catch(() => console.log('The load stays high, and the picture shows it.'));
  }

  /** Opens or closes a section of the cluster's settings. */
  async toggleSection(name) {
    await this.showInspector();
    const section = this.part(`section-${name}`);
    await section.waitFor({ state: 'attached' });
    if (!(await section.isVisible())) await this.part('advanced-settings').locator('summary').first().click();
    await section.locator('summary').click();
  }

  /** Chooses a tab of the services. */
  async tab(name) {
    await this.page.locator(`input[value="${name}"] + label`).click();
  }

  async plan() {
    await this.part('make-plan').click();
    await this.part('looking').waitFor({ state: 'detached' });
    await this.part('plan-counts').waitFor();
  }

  /** Confirms every point of the plan, and begins to apply it. */
  async apply() {
    for (const box of await this.page.getByRole('checkbox').all()) await box.check();
    await this.part('apply-button').click();
  }

  /** @param {Look} look */
  async wear({ theme, language, width, height }) {
    const resize = () =>
      this.app.evaluate(
        ({ BrowserWindow }, size) => BrowserWindow.getAllWindows()[0].setContentSize(...size),
        [width, height],
      );
    // Playwright occasionally loses the main process's response to garbage collection.
    await resize().catch(resize);
    await this.page.evaluate((wanted) => globalThis.raftyard.invoke('app:set-settings', wanted), {
      theme,
      language,
    });
    await this.page.locator(`html[lang^="${language}"][data-mantine-color-scheme="${theme}"]`).waitFor();
    await this.page.waitForFunction((wanted) => window.innerWidth === wanted, width);
    await this.#painted();
  }

  /** Saves a screenshot once all finite animations have finished. */
  async picture(path) {
    await this.page.mouse.move(0, 0);
    if (await this.part('canvas').isVisible()) await this.page.waitForTimeout(GLIDE_MS);
    await this.#painted();
    await pictureOfWindow(this.app, path);
  }

  async #painted() {
    await this.page.evaluate(async () => {
      for (let frame = 0; frame < 3; frame++) {
        for (const animation of document.getAnimations())
          if (Number.isFinite(animation.effect?.getComputedTiming().endTime)) animation.finish();
        await new Promise(requestAnimationFrame);
      }
    });
  }
}
