/** Asks before closing a window that has unsaved changes or running tasks. */
import { type BrowserWindow, dialog } from 'electron';
import { formatAll, type Language, msg } from '../../shared/text/index.js';

/** A page that does not respond within this time is considered stuck. */
const ANSWER_MS = 5000;

export interface CloseGuard {
  /** The page's response to the last close request. */
  answer(answer: 'close' | 'stay'): void;
}

export function guardClosing(
  window: BrowserWindow,
  deps: {
    readonly mustAsk: () => boolean;
    readonly ask: () => void;
    readonly language: () => Language;
    readonly closing: () => void;
  },
): CloseGuard {
  let agreed = false;
  let timer: NodeJS.Timeout | undefined;
  const close = (): void => {
    agreed = true;
    clearTimeout(timer);
    deps.closing();
    window.close();
  };
  const silent = async (): Promise<void> => {
    const { closeAnyway, stay, message } = formatAll(
      {
        closeAnyway: msg`Close Anyway`,
        stay: msg`Stay`,
        message: msg`The window is not responding. Unsaved changes are kept as a draft.`,
      },
      deps.language(),
    );
    const { response } = await dialog.showMessageBox(window, {
      type: 'warning',
      message,
      buttons: [stay, closeAnyway],
      cancelId: 0,
    });
    if (response === 1) close();
  };
  let asked = false;
  window.on('close', (event) => {
    if (agreed || window.webContents.isCrashed() || !deps.mustAsk()) {
      deps.closing();
      return;
    }
    event.preventDefault();
    asked = false;
    clearTimeout(timer);
    // A working page responds immediately; only a stuck one does not.
    window.webContents.executeJavaScript('0').then(
      () => {
        asked = true;
      },
      () => undefined,
    );
    timer = setTimeout(() => {
      if (!asked) void silent();
    }, ANSWER_MS);
    deps.ask();
  });
  return {
    answer: (answer) => {
      clearTimeout(timer);
      if (answer === 'close') close();
    },
  };
}
