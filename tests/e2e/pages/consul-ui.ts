import type { Page } from 'playwright';
import { expect } from 'vitest';
import type { RunningApp } from '../app.js';

/** Consul's own UI: a native view over the page, with a page of its own. */
export class ConsulUiPage {
  constructor(private readonly app: RunningApp) {}

  private find(): Page | undefined {
    return this.app.electron.windows().find((one) => one.url().startsWith('raftyard-consul:'));
  }

  /** Consul's page, once it is there. */
  async view(): Promise<Page> {
    await expect.poll(() => this.find() !== undefined, { timeout: 30_000 }).toBe(true);
    const view = this.find();
    if (view === undefined) throw new Error('the Consul UI is not there');
    return view;
  }

  /** Where the view lies in the window; null while it is not shown. */
  async bounds(): Promise<{ width: number; height: number } | null> {
    return await this.app.electron.evaluate(({ BrowserWindow }) => {
      const [window] = BrowserWindow.getAllWindows();
      const view = window?.contentView.children.find((child) => 'webContents' in child);
      if (view === undefined) return null;
      const { width, height } = view.getBounds();
      return width > 0 && height > 0 ? { width, height } : null;
    });
  }

  /** A request of Consul's page to its own agent. @param token as after a login */
  async ask(
    method: 'GET' | 'PUT' | 'DELETE',
    path: string,
    token = '',
  ): Promise<{ status: number; text: string }> {
    const view = await this.view();
    return await view.evaluate(
      async ({ how, where, secret }) => {
        const answer = await fetch(where, {
          method: how,
          headers: { 'X-Consul-Token': secret },
          body: how === 'PUT' ? 'x' : null,
        });
        return { status: answer.status, text: await answer.text() };
      },
      { how: method, where: path, secret: token },
    );
  }
}
