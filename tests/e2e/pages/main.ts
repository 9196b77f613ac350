import type { Locator } from 'playwright';
import { Screen } from './screen.js';

export type ViewName = 'Topology' | 'Plan' | 'Services' | 'Access' | 'Consul UI' | 'Logs' | 'Export';

/** The frame around every view of a document: navigation rail and top bar. */
export class MainPage extends Screen {
  get health(): Locator {
    return this.page.getByTestId('health');
  }

  /** Waits until the top bar says that the cluster is healthy. */
  async healthy(timeout = 90_000): Promise<void> {
    await this.health.filter({ hasText: 'Healthy' }).waitFor({ timeout });
  }

  async show(view: ViewName): Promise<void> {
    await this.page.getByRole('navigation', { name: 'Raftyard' }).getByRole('button', { name: view }).click();
  }

  button(name: string | RegExp): Locator {
    return this.page.getByRole('banner').getByRole('button', { name });
  }
}
