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
  | 'upkeep';

/** The panel beside the canvas. */
export class InspectorPage extends Screen {
  /** Opens a section of the cluster's settings. */
  async open(section: Section): Promise<void> {
    const group = this.page.getByTestId(`section-${section}`);
    if ((await group.getAttribute('open')) === null) await group.locator('summary').click();
  }
}
