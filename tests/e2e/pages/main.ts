import type { Locator } from 'playwright';
import { Screen } from './screen.js';

/** The pages in the navigation of a managed cluster. */
export const PAGE_NAMES = [
  'Overview',
  'Topology',
  'Plan',
  'Services',
  'Key/value',
  'Access',
  'Snapshots',
  'Metrics',
  'Consul UI',
  'Export',
] as const;
export type ViewName = (typeof PAGE_NAMES)[number] | 'History' | 'Logs' | 'Manage';

/** The page of each view that is a tab. Without a plan, History is a page of its own. */
export const PAGE_OF: Partial<Record<ViewName, RegExp>> = { History: /^(Plan|History)$/, Logs: /^Metrics$/ };

/** The frame around every view of a document: navigation rail and top bar. */
export class MainPage extends Screen {
  get health(): Locator {
    return this.page.getByTestId('health');
  }

  /** Waits until the top bar says that the cluster is healthy. */
  async healthy(timeout = 90_000): Promise<void> {
    await this.health.filter({ hasText: 'Healthy', hasNotText: 'over SSH' }).waitFor({ timeout });
  }

  /** The entries of the navigation. */
  get pages(): Locator {
    return this.page.getByRole('navigation', { name: 'Raftyard' }).getByRole('button');
  }

  /** The entry of the navigation that leads to a view. */
  entry(view: ViewName): Locator {
    return this.pages.filter({ hasText: PAGE_OF[view] ?? view });
  }

  async show(view: ViewName): Promise<void> {
    await this.entry(view).click();
    if (view in PAGE_OF && (await this.entry(view).textContent()) !== view)
      await this.page.getByTestId('page-tabs').getByText(view).click();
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
