import type { Locator } from 'playwright';
import { Screen } from './screen.js';

/** What Consul knows: services, health, look-ups. */
export class ServicesPage extends Screen {
  async tab(name: string): Promise<void> {
    const tabs = this.page.getByRole('radiogroup', { name: 'View' });
    await tabs.getByText(name, { exact: true }).click();
  }

  /** The datacenter that is shown, and the agent that is asked for it. */
  async choose(what: 'Datacenter' | 'Agent queried', option: string): Promise<void> {
    await this.page.getByRole('combobox', { name: what }).click();
    await this.page.getByRole('option', { name: option, exact: true }).click();
  }

  /** Chooses a service; gives its instances and checks. */
  async open(name: string): Promise<Locator> {
    await this.page.getByTestId(`service-${name}`).click();
    return this.page.getByRole('region', { name });
  }

  /** Looks up a name, by default the one already entered. */
  async lookUp(name?: string): Promise<void> {
    if (name !== undefined) await this.page.getByTestId('lookup-name').fill(name);
    await this.page.getByTestId('lookup-go').click();
  }
}
