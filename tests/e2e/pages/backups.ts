import type { Locator } from 'playwright';
import { Screen } from './screen.js';

/** The cluster's snapshots. */
export class BackupsPage extends Screen {
  /** One row for each snapshot, newest first. */
  get rows(): Locator {
    return this.page.getByTestId('snapshot');
  }

  /** Saves a snapshot. @param choose sets options in the dialog */
  async backUp(choose?: (dialog: Locator) => Promise<void>): Promise<void> {
    const dialog = this.page.getByRole('dialog');
    await this.page.getByTestId('open-back-up').click();
    await choose?.(dialog);
    await dialog.getByTestId('save-snapshot').click();
    await dialog.waitFor({ state: 'detached', timeout: 60_000 });
  }
}
