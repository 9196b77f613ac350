import type { Locator } from 'playwright';
import type { InstanceAction } from '../../../src/shared/live/instance-changes.js';
import { Screen } from './screen.js';

/** What Consul knows: services, health, look-ups. */
export class ServicesPage extends Screen {
  async tab(name: string): Promise<void> {
    const tabs = this.page.getByRole('radiogroup', { name: 'View' });
    await tabs.getByText(name, { exact: true }).click();
  }

  /** The datacenter that is shown, the agent that is asked for it, and where a lookup begins. */
  async choose(
    what: 'Datacenter' | 'Agent queried' | 'From host' | 'From container',
    option: string,
  ): Promise<void> {
    await this.page.getByRole('combobox', { name: what }).click();
    await this.page.getByRole('option', { name: option, exact: true }).click();
  }

  /** Opens a service; gives the details of its worst instance. */
  async open(name: string): Promise<Locator> {
    await this.page.getByTestId(`service-${name}`).locator('[data-column="name"]').click();
    return this.page.getByRole('region', { name });
  }

  /** Selects the instances of a service and starts an action; gives the text of its review. */
  async review(name: string, action: InstanceAction): Promise<string> {
    await this.page.getByTestId(`service-${name}`).getByRole('checkbox').check();
    await this.page.getByTestId(action).click();
    const review = this.page.getByTestId('instances-review').filter({ hasText: /To change|Skipped/ });
    return (await review.textContent()) ?? '';
  }

  /** Confirms a review, and waits until the change is done. */
  async confirm(): Promise<void> {
    await this.page.getByTestId('confirm-instances').click();
    await this.page.getByRole('dialog').waitFor({ state: 'detached', timeout: 60_000 });
  }

  /** Looks up a name, by default the one already entered. */
  async lookUp(name?: string): Promise<void> {
    if (name !== undefined) await this.page.getByTestId('lookup-name').fill(name);
    await this.page.getByTestId('lookup-go').click();
  }
}
