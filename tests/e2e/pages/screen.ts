import type { Page } from 'playwright';

/** A part of the window. The page is looked up on each use, because a restarted app has a new one. */
export abstract class Screen {
  constructor(private readonly window: { readonly page: Page }) {}

  get page(): Page {
    return this.window.page;
  }
}
