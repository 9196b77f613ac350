import type { Locator } from 'playwright';
import { Screen } from './screen.js';

/** The settings of the app. */
export class SettingsDialog extends Screen {
  get dialog(): Locator {
    return this.page.getByRole('dialog');
  }

  /** The version of the app, and whether there is a newer one. */
  get updates(): Locator {
    return this.page.getByTestId('updates');
  }

  /** Opens them from the welcome screen. */
  async open(): Promise<void> {
    await this.page.getByTestId('open-settings').click();
    await this.dialog.waitFor();
  }

  /** Selects a theme or a language by its label. */
  async choose(words: string): Promise<void> {
    await this.dialog.getByText(words, { exact: true }).click();
  }

  async close(): Promise<void> {
    await this.page.keyboard.press('Escape');
    await this.dialog.waitFor({ state: 'detached' });
  }
}
