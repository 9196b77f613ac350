/** Entry point of the app: sets up each part in turn. */

import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { app, ipcMain, Menu, nativeTheme, protocol, session, shell } from 'electron';
import { type Language, loadLanguage, resolveLanguage } from '../../shared/text/index.js';
import type { ClusterList } from '../features/watch/cluster-list.js';
import { clusterListHandlers } from '../features/watch/ipc/background.js';
import { documentHandlers, openDocument, readDocument } from '../ipc/documents.js';
import { openGateway } from '../ipc/gateway.js';
import { OnDemand } from '../ipc/on-demand.js';
import { Questions, questionHandlers } from '../ipc/questions.js';
import { waitForDistantPeers } from '../lib/distant-peers.js';
import { DraftStore, LayoutStore } from '../store/drafts.js';
import { raftyardHome } from '../store/paths.js';
import { RecentStore } from '../store/recent.js';
import type { Encryption } from '../store/secrets/keyring.js';
import { SettingsStore } from '../store/settings.js';
import { appHandlers, PAGES } from './app-handlers.js';
import { commandOf, parseArguments } from './arguments.js';
import { setupBackground } from './background.js';
import { systemDialogs } from './dialogs.js';
import { documentLocator } from './document-locator.js';
import { openKeyring } from './keyring.js';
import { setupLog, write } from './log.js';
import { loginPath } from './login-path.js';
import { MainWindow } from './main-window.js';
import { AppMenu } from './menu.js';
import { CONSUL_SCHEME, ORIGIN, SCHEME, servePage } from './page.js';
import { quitGracefully } from './quit.js';
import { Redactor } from './redact.js';
import { lacksSandbox, refuseWithoutSandbox } from './sandbox.js';
import { KeyringSecrets } from './secrets.js';
import { setupSecurity, withholdClientCertificates } from './security.js';
import type { Tab, TabWork } from './tab.js';
import { tabHandlers } from './tab-handlers.js';
import { TabWorks } from './tab-works.js';
import { Updates, updateMode } from './updates.js';
import { WindowStateStore } from './window-state.js';

const folder = join(raftyardHome(), 'app');
const logs = join(raftyardHome(), 'logs');
const startArguments = parseArguments(process.argv, app.isPackaged, process.cwd());
const STORED_MS = 3000;
const redactor = new Redactor();
const learn = (secret: string): void => redactor.learn(secret);

/** Must run before the app is ready: Electron accepts folders only until then. */
function setupProcess(): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (!app.commandLine.hasSwitch('user-data-dir')) app.setPath('userData', join(folder, 'electron'));
  // Otherwise Electron builds a default menu first.
  Menu.setApplicationMenu(null);
  withholdClientCertificates();
}

/** Must run before the app is ready: Electron accepts schemes only until then. */
function setupPages(): void {
  setupSecurity();
  const privileges = { standard: true, secure: true, supportFetchAPI: true, stream: true };
  protocol.registerSchemesAsPrivileged([
    { scheme: SCHEME, privileges: { ...privileges, codeCache: true } },
    { scheme: CONSUL_SCHEME, privileges: { ...privileges, corsEnabled: true } },
  ]);
}

/**
 * Handles documents opened in the Finder. macOS reports the one that starts the app before the app is ready.
 * @returns the function that sets the handler, and passes it that document
 */
function listenToFinder(): (open: (path: string) => void) => void {
  const early: string[] = [];
  let handle = (path: string): void => void early.push(path);
  app.on('open-file', (event, path) => {
    event.preventDefault();
    handle(path);
  });
  return (open) => {
    handle = open;
    for (const path of early) open(path);
  };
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
function setupWindow(language: () => Language, createWork: (tab: Tab) => TabWork) {
  const recent = new RecentStore(folder);
  const layouts = new LayoutStore(folder);
  const drafts = new DraftStore(folder);
  const stores = { recent, layouts, onRecent: () => menu.renew() };
  const read = (path: string) => openDocument(stores, path);
  const window: MainWindow = new MainWindow({
    states: new WindowStateStore(folder),
    language,
    start: startArguments,
    recent,
    drafts,
    read,
    readAgain: (path) => readDocument(stores, path),
    createWork,
    onTabs: (shown) => menu.setState(shown.menuState),
  });
  const menu: AppMenu = new AppMenu({
    language,
    recent: () => recent.files,
    command: (command) => window.shown?.send('menu:command', { command }),
    step: (by) => window.isOpen && window.tabs.step(by),
    openRecent: (path) => window.present(path),
    clearRecent: () => void recent.forget().then(() => menu.renew()),
    openGuide: () => void shell.openExternal(PAGES.guide),
    revealLogs,
  });
  return { window, menu, recent, layouts, drafts, read };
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

/** Handles quitting, the Dock, and further instances of the app. */
function setupSystem(window: MainWindow, isLeaving: () => boolean, watches: () => boolean): void {
  app.on('before-quit', () => {
    window.quitting = true;
  });
  app.on('window-all-closed', () => {
    if (window.quitting || (process.platform !== 'darwin' && !watches())) app.quit();
  });
  app.on('activate', () => window.open());
  app.on('second-instance', (_event, argv, cwd) => {
    // If this instance watches, or waits for hosts before it quits, reopen its window. If it quits immediately, the other one takes over.
    if (isLeaving() || watches()) window.open();
    if (window.isOpen) window.focus();
    const { file } = parseArguments(argv, app.isPackaged, cwd);
    if (file !== null) window.show(file);
  });
}

/** Cleans up after a killed rehearsal, drill or lab, each of which leaves a marker. */
async function tidy(): Promise<void> {
  try {
    if (readdirSync(raftyardHome()).some((name) => name.endsWith('.twin')))
      await (await import('../features/range/ipc/index.js')).tidy();
  } catch (error) {
    write('error', String(error));
  }
}

function start(keyring: Encryption | null, onFinder: ReturnType<typeof listenToFinder>): void {
  const { settings, language, applySettings } = setupSettings();
  const applied = applySettings();
  const { window, menu, recent, layouts, drafts, read } = setupWindow(language, (tab) => works.create(tab));
  session.defaultSession.protocol.handle(SCHEME, (request) => servePage(request, window.awaitsDocument));
  const secrets = new KeyringSecrets(folder, keyring);
  const questions = new Questions(window, secrets, learn, startArguments.passphraseFile);
  const updates = setupUpdates(window);
  const dialogs = systemDialogs(window, language);
  const operations = new OnDemand(async () => {
    if (process.platform === 'darwin') process.env['PATH'] = await loginPath(process.env);
    const { setupOperations } = await import('./operations.js');
    const loaded = setupOperations({ folder, window, settings, questions, dialogs, language, learn });
    loaded.secrets.locateDocuments(
      // Of two open documents with one cluster ID, the shown one counts.
      documentLocator(() => [
        ...window.openPaths,
        ...recent.files.map(({ path }) => path),
        ...loaded.comparedDocuments,
      ]),
    );
    // An unlocked vault may have the token that a watch lacks.
    loaded.secrets.onChange(() => clusterList.restart());
    return loaded;
  });
  const clusterList: ClusterList = setupBackground({
    file: join(folder, 'yard.json'),
    watch: (...all) => operations.use(({ watchUnattended }) => watchUnattended(...all)),
    prompts: questions.unattended,
    recent: () => recent.files.map(({ path }) => path),
    outbox: window,
    language,
    open: (path) => window.present(path, true),
  });
  // The answer may provide a credential that a watch needs, once it is stored.
  questions.onAnswer = () => setTimeout(() => clusterList.restartPrompted(), STORED_MS);
  const forApp = {
    ...appHandlers({
      window,
      settings,
      applySettings,
      menu,
      updates,
      keepsSecrets: secrets.durable,
      revealLogs,
    }),
    ...clusterListHandlers(clusterList),
  };
  const works: TabWorks = new TabWorks(operations, questions, (tab, own) => ({
    ...forApp,
    ...tabHandlers(tab, { window, menu, dialogs, read }),
    ...questionHandlers(own),
    ...documentHandlers({
      dialogs,
      recent,
      drafts,
      layouts,
      isOpen: (key) => window.tabs.all.some(({ description }) => description.key === key),
      onDirty: (dirty) => window.tabs.setUnsaved(tab, dirty),
      onRecent: () => menu.renew(),
    }),
  }));
  openGateway({ ipc: ipcMain, origin: ORIGIN, log: write }, (page) => window.tabOf(page)?.work.handlers);
  menu.renew();
  window.open();
  const isLeaving = quitGracefully(app, {
    isRunning: () => works.running,
    end: () => works.endTasks(),
    isOpen: () => window.isOpen,
    close: works.disconnect,
  });
  setupSystem(window, isLeaving, () => clusterList.watches);
  onFinder((path) => window.present(path));
  // The menu and the tray are first drawn before the catalogue has loaded.
  void applied.then(() => {
    if (language() !== 'en') menu.renew();
    return clusterList.watches ? clusterList.refresh() : undefined;
  });
  void tidy();
  if (settings.current.lookForUpdates) void updates.check();
}

async function runApp(): Promise<void> {
  setupLog(logs, redactor);
  if (process.argv.includes('--tidy')) return await tidy().then(() => app.exit());
  if (lacksSandbox()) return await refuseWithoutSandbox();
  // A second instance passes its file to the first one and quits.
  if (!app.requestSingleInstanceLock()) return app.quit();
  setupPages();
  waitForDistantPeers();
  const onFinder = listenToFinder();
  await app.whenReady();
  start(startArguments.passphraseFile === null ? await openKeyring() : null, onFinder);
}

setupProcess();
const command = commandOf(process.argv);
if (command === null) void runApp();
else void import('./command-line.js').then(({ runCommandLine }) => runCommandLine(command, folder));
