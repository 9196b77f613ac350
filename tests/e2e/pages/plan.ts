import type { Locator } from 'playwright';
import { InspectorPage } from './inspector.js';
import { MainPage } from './main.js';
import { Screen } from './screen.js';

/** Planning and applying. */
export class PlanPage extends Screen {
  get applyButton(): Locator {
    return this.page.getByTestId('apply-button');
  }

  get heading(): Locator {
    return this.page.getByTestId('plan-headline');
  }

  /** `1 change · restarts nothing` */
  get counts(): Locator {
    return this.page.getByTestId('plan-counts');
  }

  /** The line that says what happens to a host. */
  line(host: string): Locator {
    return this.page.getByTestId('host-lines').getByRole('listitem').filter({ hasText: host });
  }

  /** The steps: those of all hosts, or of the chosen one. */
  get steps(): Locator {
    return this.page.getByTestId('steps');
  }

  /** A host of the plan: shows its status, and filters the steps. */
  lane(host: string): Locator {
    return this.page.getByTestId(`lane-${host}`);
  }

  /** Opens the steps of the plan. @throws with the displayed page if the plan has none */
  async unfold(): Promise<void> {
    const details = this.page.getByTestId('plan-details');
    if ((await details.count()) === 0)
      throw new Error(`no steps: ${await this.page.locator('main').first().textContent()}`);
    await details.getByText('Steps and details').click();
  }

  issue(code: string): Locator {
    return this.page.getByTestId(`issue-${code}`);
  }

  /** Begins to plan, which checks the hosts first. */
  async begin(): Promise<void> {
    await new MainPage(this).button(/^Plan/).click();
  }

  /** Repeats the host checks of the last plan, with new logins. */
  async checkAgain(): Promise<void> {
    await new MainPage(this).show('Plan');
    await this.page.getByTestId('check-again').click();
  }

  /** Plans, and waits for the new plan to replace the previous one on the screen. */
  async make(withinMs = 60_000): Promise<void> {
    await this.begin();
    await this.page.getByTestId('looking').waitFor({ state: 'detached', timeout: withinMs });
    await this.counts.waitFor({ timeout: 60_000 });
  }

  /** Plans again with the consent to undo a newer revision. */
  async overwrite(): Promise<void> {
    await this.page.getByTestId('hint-overwrite').click({ timeout: 120_000 });
    await this.page.getByTestId('confirm-override').click();
    await this.issue('revision-unseen')
      .and(this.page.locator('[data-severity="confirm"]'))
      .waitFor({ timeout: 120_000 });
  }

  /** The upgrade path, with the state of each part. */
  get upgrade(): Locator {
    return this.page.getByTestId('upgrade-way');
  }

  /** Begins an upgrade, or continues it. */
  get upgradeButton(): Locator {
    return this.page.getByTestId('upgrade-start');
  }

  /** Selects another Consul version, and waits for the upgrade path. */
  async showUpgrade(version: string): Promise<void> {
    await new MainPage(this).show('Topology');
    await this.page.locator('.react-flow__pane').click({ position: { x: 8, y: 8 } });
    await new InspectorPage(this).open('upkeep');
    await this.page.getByTestId('choose-upgrade').click();
    await this.page.getByTestId('upgrade-to').click();
    await this.page.getByRole('option', { name: version }).click();
    await this.page.getByTestId('upgrade-show').click();
    await this.upgrade.waitFor({ timeout: 60_000 });
  }

  /** Ticks all confirmations. */
  async confirmAll(): Promise<void> {
    for (const box of await this.page.getByRole('checkbox', { name: /I have read this|I accept/ }).all())
      await box.check();
  }

  /** Confirms everything, applies, and waits for the end. @throws with the displayed error if the run does not start */
  async apply(): Promise<string> {
    await this.confirmAll();
    await this.applyButton.click();
    return await this.ended();
  }

  /** Waits for the end of a run, and returns its result. @throws with the displayed error if there is no result */
  async ended(): Promise<string> {
    const summary = this.page.getByTestId('summary');
    const refused = this.page.getByTestId('run-error');
    const cancelled = this.page.getByText('Cancelled. Completed steps are kept');
    try {
      await summary.or(refused).or(cancelled).first().waitFor({ timeout: 180_000 });
    } catch (error) {
      throw new Error(`the run does not end: ${await this.page.locator('main').first().textContent()}`, {
        cause: error,
      });
    }
    if ((await refused.count()) > 0) throw new Error(`not applied: ${await refused.textContent()}`);
    if ((await summary.count()) === 0) return 'cancelled';
    return (await summary.getAttribute('data-result')) ?? '';
  }
}
