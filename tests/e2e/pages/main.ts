import type { Locator } from 'playwright';
import { Screen } from './screen.js';

export const VIEW_NAMES = [
  'Overview',
  'Topology',
  'Plan',
  'Services',
  'Key/value',
  'Access',
  'Backups',
  'Metrics',
  'Logs',
  'History',
  'Consul UI',
  'Export',
] as const;
export type ViewName = (typeof VIEW_NAMES)[number];

/** The frame around every view of a document: navigation rail and top bar. */
export class MainPage extends Screen {
  get health(): Locator {
    return this.page.getByTestId('health');
  }

  /** Waits until the top bar says that the cluster is healthy. */
  async healthy(timeout = 90_000): Promise<void> {
    await this.health.filter({ hasText: 'Healthy', hasNotText: 'over SSH' }).waitFor({ timeout });
  }

  async show(view: ViewName): Promise<void> {
    await this.page.getByRole('navigation', { name: 'Raftyard' }).getByRole('button', { name: view }).click();
    await this.view(view).locator('> *').first().waitFor();
  }

  /** The content area while it shows a view. */
  view(name: ViewName): Locator {
    return this.page.getByRole('main', { name });
  }

  /** Opens the command palette by its shortcut, types a query, and returns the results. */
  async search(query: string): Promise<Locator> {
    const input = this.page.getByTestId('palette-input');
    if (!(await input.isVisible())) await this.page.keyboard.press('Control+k');
    await input.fill(query);
    return this.page.getByTestId('palette').getByRole('option');
  }

  /** Runs the palette's first result. */
  async run(query: string): Promise<void> {
    await (await this.search(query)).first().click();
  }

  /** Chooses an entry of the menu under the cluster's name. */
  async switchTo(name: string): Promise<void> {
    await this.page.getByTestId('switcher').click();
    await this.page.getByRole('menuitem', { name }).click();
  }

  button(name: string | RegExp): Locator {
    return this.page.getByRole('banner').getByRole('button', { name });
  }
}
