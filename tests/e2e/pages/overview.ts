import type { Locator } from 'playwright';
import { MainPage } from './main.js';
import { Screen } from './screen.js';

/** The Overview of a running cluster. */
export class OverviewPage extends Screen {
  get health(): Locator {
    return this.page.getByTestId('overview-health');
  }

  tile(name: 'tolerance' | 'version' | 'snapshot' | 'access' | 'certificates' | 'kit'): Locator {
    return this.page.getByTestId(`tile-${name}`);
  }

  node(name: string): Locator {
    return this.page.getByTestId(`overview-${name}`);
  }

  button(name: string | RegExp): Locator {
    return new MainPage(this).view('Overview').getByRole('button', { name });
  }

  /** Opens the Overview, and returns how many clicks the page receives during `task` until `goal` is visible. */
  async clicksUntil(goal: Locator, task: () => Promise<void>): Promise<number> {
    await new MainPage(this).show('Overview');
    if (await goal.isVisible()) throw new Error(`${goal} is visible before the first click`);
    const counter = await this.page.evaluateHandle(() => {
      const seen = { clicks: 0 };
      window.addEventListener('pointerdown', () => seen.clicks++, { capture: true });
      return seen;
    });
    await task();
    await goal.waitFor({ timeout: 60_000 });
    return await counter.evaluate(({ clicks }) => clicks);
  }
}
