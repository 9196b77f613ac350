import type { Locator } from 'playwright';
import { Screen } from './screen.js';

/** The welcome screen and its dialogs. */
export class WelcomePage extends Screen {
  get open(): Locator {
    return this.page.getByTestId('welcome-open');
  }

  get recovery(): Locator {
    return this.page.getByTestId('recovery');
  }

  /** Makes a document from a template, with addresses as far as they are given. */
  async create(
    name: 'automatic' | 'one',
    cluster: string,
    addresses: readonly string[] = [],
    options: { readonly secure?: boolean } = {},
  ): Promise<void> {
    await this.page.getByTestId('welcome-new').click();
    await this.page.getByTestId(`template-${name}`).click();
    const dialog = this.page.getByRole('dialog');
    await dialog.getByLabel(/Cluster name|集群名称/).fill(cluster);
    await this.page.getByTestId('paste-hosts').fill(addresses.join('\n'));
    if (options.secure === false) await this.page.getByTestId('template-secure').setChecked(false);
    await this.page.getByTestId('create').click();
    await dialog.waitFor({ state: 'hidden' });
  }
}
