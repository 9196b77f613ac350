/** Finds the tab that the app's window shows. Each tab is a page of its own. */
import { setTimeout as sleep } from 'node:timers/promises';

const WAIT_MS = 60_000;

/**
 * @param {import('playwright').ElectronApplication} app
 * @param {import('playwright').Page} [other] waits until another page than this one is shown
 * @returns {Promise<import('playwright').Page>}
 */
export async function shownPage(app, other) {
  for (const end = Date.now() + WAIT_MS; Date.now() < end; await sleep(50))
    for (const page of app.windows()) {
      if (page === other || !page.url().startsWith('raftyard-app:')) continue;
      // The page of a closed tab may end at any time.
      const count = await page
        .locator('[data-shown="true"] main')
        .count()
        .catch(() => 0);
      if (count === 0) continue;
      return page;
    }
  throw new Error('the window did not show another tab');
}
