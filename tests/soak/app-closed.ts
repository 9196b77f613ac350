/** An apply in the app, which is closed in the middle. */
import { rmSync } from 'node:fs';
import { RunningApp } from '../e2e/app.js';
import { PlanPage } from '../e2e/pages/plan.js';
import type { Scene } from './moments.js';

/** Applies the document in the app and closes the window, as a user does, after the nth change of a step's state. */
export async function closedApp(nth: number, { documents }: Scene): Promise<null> {
  const app = await RunningApp.launch({ args: [documents.same] });
  const plan = new PlanPage(app);
  await plan.make();
  await plan.confirmAll();
  await plan.applyButton.click();
  // Each step begins and ends: two changes.
  await app.page.waitForFunction(
    (steps) =>
      document.querySelector('[data-testid="summary"], [data-testid="run-error"]') !== null ||
      document.querySelectorAll('[data-testid^="step-"]:is([data-state="running"], [data-state="done"])')
        .length >= steps,
    Math.ceil(nth / 2),
    { timeout: 120_000 },
  );
  const close = () => app.electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close());
  await close();
  // The app may end without a question, and before the click returns. If the run ends first, the question goes and the window stays.
  const leave = app.page.getByTestId('leave').click({ timeout: 5000 }).catch(close);
  await Promise.race([app.ended(), leave.catch(() => undefined)]);
  await app.ended();
  rmSync(app.home, { recursive: true, force: true });
  return null;
}
