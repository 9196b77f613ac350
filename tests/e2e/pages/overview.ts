import type { Locator } from 'playwright';
import type { WorkloadState } from '../../../src/shared/capabilities/registrar/live/workloads.js';
import { MainPage } from './main.js';
import { PlanPage } from './plan.js';
import { Screen } from './screen.js';

/** The Overview of a running cluster. */
export class OverviewPage extends Screen {
  get health(): Locator {
    return this.page.getByTestId('overview-health');
  }

  tile(name: 'tolerance' | 'version' | 'snapshot' | 'access' | 'certificates' | 'kit'): Locator {
    return this.page.getByTestId(`tile-${name}`);
  }

  /** Unfolds Consul's tile, which then also shows the topics that need no attention. */
  async expandConsul(): Promise<void> {
    const toggle = this.page.getByTestId('expand-consul');
    if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
  }

  node(name: string): Locator {
    return this.page.getByTestId(`overview-${name}`);
  }

  /** Opens the menu of the agent on a node's host, and returns one of its items. */
  async agentAction(action: 'start' | 'restart' | 'stop' | 'logs', node: string): Promise<Locator> {
    await this.page.getByTestId(`agent-menu-${node}`).click();
    return this.page.getByRole('menu').getByTestId(`${action}-${node}`);
  }

  /** A row of the table of services. */
  row(name: string): Locator {
    return this.page.getByTestId(`service-row-${name}`);
  }

  cell(row: string, host = 'docker01'): Locator {
    return this.row(row).getByTestId(`cell-${host}`);
  }

  /** The cell, once its worst replica is in that state. */
  cellIn(state: WorkloadState, row: string, host?: string): Locator {
    return this.cell(row, host).and(this.page.locator(`[data-state="${state}"]`));
  }

  get panel(): Locator {
    return this.page.getByTestId('table-panel');
  }

  /** Opens the Overview with the panel of a row, and returns the panel. */
  async open(row: string): Promise<Locator> {
    await new MainPage(this).show('Overview');
    await this.row(row).getByRole('rowheader').click({ timeout: 60_000 });
    return this.panel;
  }

  /** Opens the Overview with all its problems, which the table folds. */
  async showProblems(): Promise<void> {
    await new MainPage(this).show('Overview');
    const toggle = this.page.getByTestId('expand-problems');
    if ((await toggle.getAttribute('aria-expanded')) === 'false') await toggle.click();
  }

  button(name: string | RegExp): Locator {
    return new MainPage(this).view('Overview').getByRole('button', { name });
  }

  /** Returns the clicks until the plan that gives a new application its env file on a host can be applied. */
  clicksToConnect(application: string): Promise<number> {
    return this.clicksToApply('Connect an application…', application, async (dialog) => {
      await dialog.getByTestId('application-hosts').getByRole('checkbox').last().click();
    });
  }

  /** Returns the clicks until the plan that adds a service can be applied. */
  clicksToAddService(service: string, port: number): Promise<number> {
    return this.clicksToApply('Add service…', service, async (dialog) => {
      const field = dialog.getByRole('textbox', { name: 'Port', exact: true });
      // Where containers register themselves, the dialog begins with their labels.
      await dialog.getByTestId('without-labels').or(field).click();
      await field.and(this.page.locator(':focus')).waitFor();
      await this.page.keyboard.type(String(port));
    });
  }

  private clicksToApply(button: string, name: string, fill: (dialog: Locator) => Promise<void>) {
    const plan = new PlanPage(this);
    const dialog = this.page.getByRole('dialog');
    return this.clicksUntil(plan.applyButton.and(this.page.locator(':enabled')), async () => {
      await this.button(button).click();
      await dialog.locator('[data-autofocus]:focus').waitFor();
      await this.page.keyboard.type(name);
      await fill(dialog);
      await dialog.getByRole('button', { name: 'Add and plan' }).click();
      await plan.applyButton.waitFor({ timeout: 60_000 });
      await plan.confirmAll();
    });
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
