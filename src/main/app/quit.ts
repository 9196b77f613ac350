/** Delays quitting until running tasks on hosts have ended and their locks are released. */
import type { App } from 'electron';

/** Maximum wait in milliseconds, longer than a cancelled step needs to finish. */
const MAX_MS = 120_000;

/**
 * Delays quitting while tasks are running, for two minutes at most. Otherwise the app quits immediately, which an update relies on to start
 * the new version.
 * @param deps.isRunning whether tasks are running on hosts
 * @param deps.end cancels running tasks, and resolves when they have ended
 * @param deps.isOpen whether a window was opened in the meantime, which cancels quitting
 * @param deps.close closes the connections
 * @returns a function that returns whether the app is currently waiting to quit
 */
export function quitGracefully(
  app: Pick<App, 'on' | 'quit'>,
  deps: {
    readonly isRunning: () => boolean;
    readonly end: () => Promise<void>;
    readonly isOpen: () => boolean;
    readonly close: () => Promise<void>;
  },
  maxMs = MAX_MS,
): () => boolean {
  let state: 'open' | 'leaving' | 'left' = 'open';
  const leave = async (): Promise<void> => {
    const late = new Promise<void>((resolve) => void setTimeout(resolve, maxMs).unref());
    await Promise.race([deps.end(), late]);
    if (deps.isOpen()) {
      state = 'open';
      return;
    }
    await Promise.race([deps.close(), late]);
    state = 'left';
    app.quit();
  };
  app.on('will-quit', (event) => {
    if (state === 'left') return;
    if (state === 'open' && !deps.isRunning()) {
      void deps.close();
      return;
    }
    event.preventDefault();
    if (state === 'leaving') return;
    state = 'leaving';
    void leave();
  });
  return () => state === 'leaving';
}
