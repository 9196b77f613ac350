/** Request handlers for the app itself: settings, menu, updates, external pages. */
import { app, clipboard, shell } from 'electron';
import type { SomeHandlers } from '../ipc/gateway.js';
import type { SettingsStore } from '../store/settings.js';
import type { MainWindow } from './main-window.js';
import type { AppMenu } from './menu.js';
import type { Updates } from './updates.js';

/** The external pages that the app can open, by name: the renderer cannot pass a URL. */
export const PAGES = {
  guide: 'https://raftyard.example/guide',
  issues: 'https://raftyard.example/issues',
  releases: 'https://raftyard.example/releases',
  'consul-docs': 'https://developer.hashicorp.com/consul/docs',
} as const;

interface AppHandlerDeps {
  readonly window: MainWindow;
  readonly settings: SettingsStore;
  readonly applySettings: () => Promise<void>;
  readonly menu: AppMenu;
  readonly updates: Updates;
  /** Whether passwords can be stored for later runs. */
  readonly keepsSecrets: boolean;
  readonly revealLogs: () => void;
}

const { platform } = process;

export function appHandlers({
  window,
  settings,
  applySettings,
  menu,
  updates,
  keepsSecrets,
  revealLogs,
}: AppHandlerDeps) {
  return {
    'app:info': () => ({
      version: app.getVersion(),
      electron: process.versions.electron,
      fallbackRuntime: process.env['RAFTYARD_FALLBACK_RUNTIME'] === '1',
      platform: platform === 'darwin' || platform === 'win32' ? platform : 'linux',
      locale: app.getLocale(),
      settings: settings.current,
      secrets: keepsSecrets ? 'keyring' : 'session',
      update: updates.state,
    }),
    'app:set-settings': async (change) => {
      const now = await settings.change(change);
      await applySettings();
      menu.renew();
      window.send('app:settings', now);
      return now;
    },
    'app:reveal-logs': () => {
      revealLogs();
    },
    'app:open-page': async (page) => {
      await shell.openExternal(PAGES[page]);
    },
    'app:update': async (step) => {
      if (step === 'check') return await updates.check();
      if (step === 'download') return await updates.download();
      await updates.install();
      return updates.state;
    },
    'app:write-clipboard': async (text) => {
      await clipboard.writeText(text);
    },
  } satisfies SomeHandlers;
}
