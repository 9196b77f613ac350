import type { Locator } from 'playwright';
import { expect } from 'vitest';
import { MainPage, PAGE_OF, type ViewName } from './main.js';
import { Screen } from './screen.js';

const MAX_STOPS = 200;

/** Runs in the page. Returns a description of the focused element if the user cannot see that it has the focus. */
function unseenFocus(): string | null {
  const element = document.activeElement;
  // Tab passes through the body between the last control and the first.
  if (element === null || element === document.body) return null;
  // The outline of a hidden input is drawn on its label.
  const outlined = [element, element.nextElementSibling, element.closest('label'), element.firstElementChild]
    .filter((one) => one !== null)
    .filter((one) => {
      const { outlineStyle, opacity } = getComputedStyle(one);
      return outlineStyle !== 'none' && opacity !== '0' && one.getBoundingClientRect().width > 1;
    });
  const hasCaret = element.matches(
    'textarea, [contenteditable="true"], input:not([type="checkbox"], [type="radio"])',
  );
  const inWindow = (hasCaret ? [element] : outlined).some((one) => {
    const { top, bottom, left, right } = one.getBoundingClientRect();
    return bottom > 0 && right > 0 && top < window.innerHeight && left < window.innerWidth;
  });
  return inWindow ? null : element.outerHTML.slice(0, 300);
}

/** Operates the window with key presses only. Every control that Tab passes must show the focus. */
export class Keyboard extends Screen {
  /** Presses Tab until a control has the focus. */
  async tabTo(control: Locator, key: 'Tab' | 'Shift+Tab' = 'Tab'): Promise<void> {
    await control.and(this.page.locator(':not(:disabled)')).waitFor({ state: 'attached', timeout: 90_000 });
    for (let stop = 0; stop < MAX_STOPS; stop++) {
      if (await control.evaluate((element) => element === document.activeElement)) return;
      await this.page.keyboard.press(key);
      await expect.poll(() => this.page.evaluate(unseenFocus)).toBeNull();
    }
    throw new Error(`${key} does not reach ${control}`);
  }

  /** Reaches a button and presses Enter. */
  async activate(control: Locator, key?: 'Shift+Tab'): Promise<void> {
    await this.tabTo(control, key);
    await this.page.keyboard.press('Enter');
  }

  /** Reaches a field and types into it. */
  async type(field: Locator, text: string): Promise<void> {
    await this.tabTo(field);
    await this.page.keyboard.type(text);
  }

  /** Opens a page from the navigation, which gives it the focus. */
  async show(view: ViewName): Promise<void> {
    const main = new MainPage(this);
    await this.activate(main.entry(view), 'Shift+Tab');
    if (view in PAGE_OF) {
      await this.tabTo(this.page.getByTestId('page-tabs').getByRole('radio', { checked: true }));
      await this.page.keyboard.press('ArrowRight');
    }
    await this.isIn(main.view(view));
  }

  /** Waits until a dialog has taken the focus, and closes it with Escape. */
  async closeDialog(): Promise<void> {
    const dialog = this.page.getByRole('dialog');
    await this.isIn(dialog);
    await this.page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  }

  /** Waits until a control has the focus, and shows it. */
  async isOn(control: Locator): Promise<void> {
    await control.and(this.page.locator(':focus')).waitFor({ state: 'attached' });
    expect(await this.page.evaluate(unseenFocus)).toBeNull();
  }

  /** Waits until a part of the window, or anything in it, has the focus. */
  async isIn(part: Locator): Promise<void> {
    await part.and(this.page.locator(':focus-within')).waitFor({ state: 'attached' });
  }
}
