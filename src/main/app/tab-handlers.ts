/** Request handlers for a tab and its place in the window. */
import type { OpenedDocument } from '../../shared/ipc/index.js';
import type { Dialogs } from '../ipc/dialogs.js';
import type { SomeHandlers } from '../ipc/gateway.js';
import type { MainWindow } from './main-window.js';
import type { AppMenu } from './menu.js';
import type { Tab } from './tab.js';

interface TabHandlerDeps {
  readonly window: MainWindow;
  readonly menu: AppMenu;
  readonly dialogs: Pick<Dialogs, 'openTopology'>;
  readonly read: (path: string) => Promise<OpenedDocument>;
}

export function tabHandlers(tab: Tab, { window, menu, dialogs, read }: TabHandlerDeps) {
  const withId = (wanted: number): Tab | undefined => window.tabs.all.find(({ id }) => id === wanted);
  return {
    'app:ready': () => window.pageReady(tab),
    'app:set-menu-state': (state) => {
      tab.menuState = state;
      menu.setState(window.tabs.shown.menuState);
    },
    'app:close': async (answer) => {
      await window.answerClose(tab, answer);
    },
    'document:open': async ({ path, orText, ...opening }) => {
      const chosen = path ?? (await dialogs.openTopology());
      if (chosen === null || window.tabs.reveal(chosen, opening)) return;
      const document = await read(chosen).catch((error: unknown) => {
        if (orText === undefined) throw error;
        return { path: null, text: orText, layout: {} };
      });
      window.place({ ...document, ...opening });
    },
    'tabs:describe': (description) => {
      window.tabs.describe(tab, description);
    },
    'tabs:show': ({ id }) => {
      window.tabs.show(withId(id) ?? window.tabs.shown);
    },
    'tabs:start': ({ start }) => {
      window.tabs.start(start);
    },
    'tabs:request-close': ({ id }) => {
      withId(id)?.send('tabs:close-requested', undefined);
    },
    'tabs:closed': () => {
      window.tabs.closed(tab);
    },
  } satisfies SomeHandlers;
}
