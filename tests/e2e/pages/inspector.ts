import { Screen } from './screen.js';

export type Section =
  | 'image'
  | 'start'
  | 'network'
  | 'security'
  | 'dns'
  | 'containers'
  | 'config'
  | 'data'
  | 'autopilot'
  | 'upkeep'
  | 'agent'
  | 'host'
  | 'services';

/** The panel beside the canvas. */
export class InspectorPage extends Screen {
  /** Shows the panel, which the graph of a deployed cluster opens without. */
  async unfold(): Promise<void> {
    const toggle = this.page.getByTestId('toggle-inspector');
    if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
  }

  /** Opens a section of the cluster's settings, or of a deployed machine's. */
  async open(section: Section): Promise<void> {
    await this.unfold();
    const group = this.page.getByTestId(`section-${section}`);
    await group.waitFor({ state: 'attached' });
    if (!(await group.isVisible()))
      await this.page.getByTestId('advanced-settings').locator('summary').first().click();
    if ((await group.getAttribute('open')) === null) await group.locator('summary').first().click();
  }
}
