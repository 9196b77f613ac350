/** Entry point of the app: sets up each part in turn. */

import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { app, ipcMain, Menu, nativeTheme, protocol, session, shell } from 'electron';
import { type Language, loadLanguage, resolveLanguage } from '../../shared/text/index.js';
import type { ClusterList } from '../features/watch/cluster-list.js';
import { clusterListHandlers } from '../features/watch/ipc-background.js';
import { documentHandlers, openDocument } from '../ipc/documents.js';
import { openGateway, withRest } from '../ipc/gateway.js';
import { OnDemand } from '../ipc/on-demand.js';
import { Questions, questionHandlers } from '../ipc/questions.js';
import { DraftStore, LayoutStore } from '../store/drafts.js';
import { raftyardHome } from '../store/paths.js';
import { RecentStore } from '../store/recent.js';
import { SettingsStore } from '../store/settings.js';
import { appHandlers, PAGES } from './app-handlers.js';
import { parseArguments } from './arguments.js';
import { setupBackground } from './background.js';
import { systemDialogs } from './dialogs.js';
import { setupLog, write } from './log.js';
import { MainWindow } from './main-window.js';
import { AppMenu } from './menu.js';
import { CONSUL_SCHEME, ORIGIN, SCHEME, servePage } from './page.js';
import { quitGracefully } from './quit.js';
import { Redactor } from './redact.js';
import { KeyringSecrets } from './secrets.js';
import { setupSecurity } from './security.js';
import { Updates, updateMode } from './updates.js';
import { WindowStateStore } from './window-state.js';

const folder = join(raftyardHome(), 'app');
const logs = join(raftyardHome(), 'logs');
const STORED_MS = 3000;
const redactor = new Redactor();
const learn = (secret: string): void => redactor.learn(secret);

/** Must run before the app is ready: Electron accepts folders and schemes only until then. */
function setupProcess(): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (!app.commandLine.hasSwitch('user-data-dir')) app.setPath('userData', join(folder, 'electron'));
  setupLog(logs, redactor);
  setupSecurity();
  // Otherwise Electron builds a default menu first.
  Menu.setApplicationMenu(null);
  const privileges = { standard: true, secure: true, supportFetchAPI: true, stream: true };
  protocol.registerSchemesAsPrivileged([
    { scheme: SCHEME, privileges: { ...privileges, codeCache: true } },
    { scheme: CONSUL_SCHEME, privileges: { ...privileges, corsEnabled: true } },
  ]);
}

function revealLogs(): void {
  mkdirSync(logs, { recursive: true });
  void shell.openPath(logs);
}

function setupSettings() {
  const settings = new SettingsStore(folder);
  const language = () => resolveLanguage(settings.current.language, app.getLocale());
  const applySettings = (): Promise<void> => {
    nativeTheme.themeSource = settings.current.theme;
    return loadLanguage(language());
  };
  return { settings, language, applySettings };
}

/** Creates the window and the menu, and the file stores that both use. */
function setupWindow(language: () => Language) {
  const recent = new RecentStore(folder);
  const layouts = new LayoutStore(folder);
  const window = new MainWindow({
    states: new WindowStateStore(folder),
    language,
    start: parseArguments(process.argv, app.isPackaged, process.cwd()),
    read: (path) => openDocument({ recent, layouts, onRecent: () => menu.renew() }, path),
  });
  const menu = new AppMenu({
    language,
    recent: () => recent.files,
    command: (command) => window.send('menu:command', { command }),
    openRecent: (path) => window.show(path),
    clearRecent: () => void recent.forget().then(() => menu.renew()),
    openGuide: () => void shell.openExternal(PAGES.guide),
    revealLogs,
  });
  return { window, menu, recent, layouts };
}

function setupUpdates(window: MainWindow): Updates {
  return new Updates({
    mode: () =>
      updateMode({
        packaged: app.isPackaged,
        platform: process.platform,
        env: process.env,
        resources: process.resourcesPath,
        executable: process.execPath,
      }),
    // Loaded on demand: most starts do not need it.
    updater: async () => (await import('electron-updater')).default.autoUpdater,
    onState: (state) => window.send('app:update-state', state),
    log: write,
  });
}

/** Handles files opened through the operating system, and further instances of the app. */
function setupSystem(
  window: MainWindow,
  openWindow: () => void,
  isLeaving: () => boolean,
  watches: () => boolean,
): void {
  app.on('before-quit', () => {
    window.quitting = true;
  });
  app.on('window-all-closed', () => {
    if (window.quitting || (process.platform !== 'darwin' && !watches())) app.quit();
  });
  app.on('activate', openWindow);
  app.on('open-file', (event, path) => {
    event.preventDefault();
    window.show(path);
  });
  app.on('second-instance', (_event, argv, cwd) => {
    // If this instance watches, or waits for hosts before it quits, reopen its window. If it quits immediately, the other one takes over.
    if (isLeaving() || watches()) openWindow();
    if (window.isOpen) window.focus();
    const { file } = parseArguments(argv, app.isPackaged, cwd);
    if (file !== null) window.show(file);
  });
}

/** Cleans up after a killed rehearsal, drill or lab, each of which leaves a marker. */
async function tidy(): Promise<void> {
  try {
    if (readdirSync(raftyardHome()).some((name) => name.endsWith('.twin')))
      await (await import('../features/range/ipc.js')).tidy();
  } catch (error) {
    write('error', String(error));
  }
}

function start(): void {
  session.defaultSession.protocol.handle(SCHEME, servePage);
  const { settings, language, applySettings } = setupSettings();
  const applied = applySettings();
  const { window, menu, recent, layouts } = setupWindow(language);
  const secrets = new KeyringSecrets(folder);
  const questions = new Questions(window, secrets, learn);
  const updates = setupUpdates(window);
  const dialogs = systemDialogs(() => window.current, language);
  let hidden = false;
  const operations = new OnDemand(async () => {
    const { setupOperations } = await import('./operations.js');
    const loaded = setupOperations({ folder, window, settings, questions, dialogs, language, learn });
    // An unlocked vault may have the token that a watch lacks.
    loaded.cluster.secrets.onChange(() => clusterList.restart());
    loaded.live.setHidden(hidden);
    return loaded;
  });
  const isRunning = (): boolean => operations.current?.tasks.running === true;
  const clusterList: ClusterList = setupBackground({
    file: join(folder, 'yard.json'),
    watch: (...all) => operations.use(({ watchUnattended }) => watchUnattended(...all)),
    prompts: questions.unattended,
    recent: () => recent.files.map(({ path }) => path),
    outbox: window,
    language,
    open: (path) => {
      openWindow();
      window.focus();
      if (path !== undefined) window.show(path, true);
    },
  });
  // The answer may provide a credential that a watch needs, once it is stored.
  questions.onAnswer = () => setTimeout(() => clusterList.restartPrompted(), STORED_MS);
  openGateway(
    { ipc: ipcMain, origin: ORIGIN, log: write },
    withRest(
      {
        ...appHandlers({
          window,
          settings,
          applySettings,
          menu,
          updates,
          keepsSecrets: secrets.durable,
          revealLogs,
        }),
        ...questionHandlers(questions),
        ...documentHandlers({
          dialogs,
          recent,
          drafts: new DraftStore(folder),
          layouts,
          onState: (state) => window.setDocument(state),
          onRecent: () => menu.renew(),
        }),
        ...clusterListHandlers(clusterList),
      },
      operations,
    ),
  );
  const openWindow = (): void =>
    window.open({
      running: isRunning,
      end: () => operations.ifLoaded(({ endPage }) => endPage()),
      setHidden: (now) => {
        hidden = now;
        operations.current?.live.setHidden(now);
      },
    });
  menu.renew();
  openWindow();
  const isLeaving = quitGracefully(app, {
    isRunning,
    end: async () => await operations.current?.tasks.end(),
    isOpen: () => window.isOpen,
    close: async () => await operations.current?.cluster.connections.close(),
  });
  setupSystem(window, openWindow, isLeaving, () => clusterList.watches);
  // The menu and the tray are first drawn before the catalogue has loaded.
  void applied.then(() => {
    if (language() !== 'en') menu.renew();
    return clusterList.watches ? clusterList.refresh() : undefined;
  });
  void tidy();
  if (settings.current.lookForUpdates) void updates.check();
}

setupProcess();
if (process.argv.includes('--tidy')) void tidy().then(() => app.exit());
// A second instance passes its file to the first one and quits.
else if (app.requestSingleInstanceLock())
  app.whenReady().then(start, (error: unknown) => write('error', String(error)));
else app.quit();
