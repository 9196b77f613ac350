/** Asks before closing a window whose tabs have unsaved changes or running tasks, one tab after the other. */
import { type BrowserWindow, dialog } from 'electron';
import { formatAll, type Language, msg } from '../../shared/text/index.js';
import type { Tab } from './tab.js';
import type { Tabs } from './tabs.js';

/** A page that does not respond within this time is considered stuck. */
const ANSWER_MS = 5000;

export interface CloseGuard {
  /** A page's response to the last close request. Resolves when the window stays open after all. */
  answer(tab: Tab, answer: 'close' | 'stay'): Promise<void>;
  /** Called when the tabs have changed. A user who returns to a tab that has agreed may edit it again. */
  follow(): void;
}

async function confirmStuck(window: BrowserWindow, language: Language): Promise<boolean> {
  const { closeAnyway, stay, message } = formatAll(
    {
      closeAnyway: msg`Close Anyway`,
      stay: msg`Stay`,
      message: msg`The window is not responding. Unsaved changes are kept as a draft.`,
    },
    language,
  );
  const { response } = await dialog.showMessageBox(window, {
    type: 'warning',
    message,
    buttons: [stay, closeAnyway],
    cancelId: 0,
  });
  return response === 1;
}

export function guardClosing(window: BrowserWindow, tabs: Tabs, language: () => Language): CloseGuard {
  /** The tabs that have agreed, each with the function that tells it that the window stays. */
  const agreed = new Map<Tab, () => void>();
  let asked: Tab | undefined;
  let timer: NodeJS.Timeout | undefined;
  const stay = (): void => {
    for (const tell of agreed.values()) tell();
    agreed.clear();
  };
  const answer: CloseGuard['answer'] = (tab, given) =>
    new Promise((stays) => {
      clearTimeout(timer);
      agreed.set(tab, stays);
      if (given === 'close') window.close();
      else stay();
    });
  window.on('close', (event) => {
    const tab = [tabs.shown, ...tabs.all].find((one) => !agreed.has(one) && one.mustAskBeforeClosing);
    if (tab === undefined) return tabs.end();
    event.preventDefault();
    clearTimeout(timer);
    const waiting = setTimeout(async () => {
      void answer(tab, (await confirmStuck(window, language())) ? 'close' : 'stay');
    }, ANSWER_MS);
    timer = waiting;
    // A working page responds immediately; only a stuck one does not.
    tab.contents.executeJavaScript('0').then(
      () => clearTimeout(waiting),
      () => undefined,
    );
    tabs.show(tab);
    asked = tab;
    tab.send('app:close-requested', undefined);
  });
  return {
    answer,
    follow: () => {
      if (tabs.shown !== asked && agreed.has(tabs.shown)) stay();
    },
  };
}
