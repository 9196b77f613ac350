/** State of the app: settings and system information. */
import { create } from 'zustand';
import type { AppInfo, UpdateState } from '../../shared/ipc/index.js';
import { resolveLanguage } from '../../shared/text/index.js';
import { changeLanguage } from '../i18n/index.js';
import { call, listen } from '../lib/ipc.js';

interface AppStore {
  readonly info: AppInfo | null;
  load(): Promise<void>;
  setUpdate(update: UpdateState): void;
}

export const useApp = create<AppStore>((set, get) => ({
  info: null,
  load: async () => {
    const info = await call('app:info');
    // Set first, so that events received while the language loads can update it.
    set({ info });
    await changeLanguage(resolveLanguage(info.settings.language, info.locale));
  },
  setUpdate: (update) => {
    const { info } = get();
    if (info !== null) set({ info: { ...info, update } });
  },
}));

/** Follows the settings, which the main process owns. */
export function listenToSettings(): void {
  listen('app:settings', (settings) => {
    const { info } = useApp.getState();
    if (info === null) return;
    useApp.setState({ info: { ...info, settings } });
    if (settings.language !== info.settings.language)
      void changeLanguage(resolveLanguage(settings.language, info.locale));
  });
}
