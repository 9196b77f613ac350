/** Entry point of the app: sets up each part in turn. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { app, ipcMain, nativeTheme, protocol, safeStorage, session, shell } from 'electron';
import { ClusterOperations } from '../cluster/index.js';
import { clusterHandlers } from '../ipc/cluster.js';
import { documentHandlers, openDocument } from '../ipc/documents.js';
import { exportHandlers } from '../ipc/exports.js';
import { openGateway } from '../ipc/gateway.js';
import { hostHandlers } from '../ipc/hosts.js';
import { keyHandlers } from '../ipc/keys.js';
import { LiveSession } from '../ipc/live.js';
import { Questions, questionHandlers } from '../ipc/questions.js';
import { rangeHandlers } from '../ipc/range.js';
import { secretHandlers } from '../ipc/secrets.js';
import { snapshotHandlers } from '../ipc/snapshots.js';
import { Tasks, taskHandlers } from '../ipc/tasks.js';
import { DraftStore, LayoutStore } from '../store/drafts.js';
import { raftyardHome } from '../store/paths.js';
import { RecentStore } from '../store/recent.js';
import { KeyringStore } from '../store/secrets/keyring.js';
import { SettingsStore } from '../store/settings.js';
import { appHandlers, PAGES } from './app-handlers.js';
import { parseArguments } from './arguments.js';
import { setupBackground } from './background.js';
import { CONSUL_SCHEME, ConsulUi, consulUiHandlers } from './consul-ui/index.js';
import { systemDialogs } from './dialogs.js';
import { leaveInOrder } from './leaving.js';
import { setupLog, write } from './log.js';
import { MainWindow } from './main-window.js';
import { AppMenu } from './menu.js';
import { ORIGIN, SCHEME, servePage } from './page.js';
import { Redactor } from './redact.js';
import { hasKeyring, KeyringSecrets } from './secrets.js';
import { setupSecurity } from './security.js';
import { textsFor } from './texts.js';
import { Updates, updateWay } from './updates.js';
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
  const privileges = { standard: true, secure: true, supportFetchAPI: true, stream: true };
  protocol.registerSchemesAsPrivileged([
    { scheme: SCHEME, privileges },
    { scheme: CONSUL_SCHEME, privileges: { ...privileges, corsEnabled: true } },
  ]);
}

function revealLogs(): void {
  mkdirSync(logs, { recursive: true });
  void shell.openPath(logs);
}

function setupSettings() {
  const settings = new SettingsStore(folder);
  nativeTheme.themeSource = settings.current.theme;
  return { settings, texts: () => textsFor(settings.current.language, app.getLocale()) };
}

type Texts = ReturnType<typeof setupSettings>['texts'];

/** Creates the window and the menu, and the file stores that both use. */
function setupWindow(texts: Texts) {
  const recent = new RecentStore(folder);
  const layouts = new LayoutStore(folder);
  const window = new MainWindow({
    states: new WindowStateStore(folder),
    texts,
    start: parseArguments(process.argv, app.isPackaged, process.cwd()),
    read: (path) => openDocument({ recent, layouts, onRecent: () => menu.renew() }, path),
  });
  const menu = new AppMenu({
    texts,
    recent: () => recent.files,
    command: (command) => window.send('menu:command', { command }),
    openRecent: (path) => window.show(path),
    clearRecent: () => void recent.forget().then(() => menu.renew()),
    openGuide: () => void shell.openExternal(PAGES.guide),
    revealLogs,
  });
  return { window, menu, recent, layouts };
}

/** Creates the cluster operations, whose questions are shown in the window. */
function setupCluster(window: MainWindow, settings: SettingsStore) {
  const secrets = new KeyringSecrets(folder);
  const questions = new Questions(window, secrets, learn);
  const cluster = new ClusterOperations({
    prompts: questions,
    confirmName: questions.confirmName,
    sshClient: () => settings.current.sshClient,
    secrets: {
      keyring: hasKeyring() ? new KeyringStore(join(folder, 'cluster-secrets.json'), safeStorage) : null,
      vault: join(raftyardHome(), 'vault.json'),
      passphrase: questions.passphrase,
      learn,
    },
  });
  return { cluster, questions, keepsSecrets: secrets.durable };
}

function setupUpdates(window: MainWindow): Updates {
  return new Updates({
    way: () =>
      updateWay({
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

function start(): void {
  session.defaultSession.protocol.handle(SCHEME, servePage);
  const { settings, texts } = setupSettings();
  const { window, menu, recent, layouts } = setupWindow(texts);
  const { cluster, questions, keepsSecrets } = setupCluster(window, settings);
  const tasks = new Tasks(window);
  const live = new LiveSession(cluster, tasks, window);
  const consulUi = new ConsulUi({ window: () => window.current, cluster, outbox: window, texts });
  const updates = setupUpdates(window);
  const dialogs = systemDialogs(() => window.current, texts);
  const yard = setupBackground({
    file: join(folder, 'yard.json'),
    cluster,
    prompts: questions.unattended,
    recent: () => recent.files.map(({ path }) => path),
    outbox: window,
    texts,
    open: (path) => {
      openWindow();
      window.focus();
      if (path !== undefined) window.show(path, true);
    },
  });
  // An unlocked vault may have the token that a watch lacks.
  cluster.secrets.onNews(() => yard.restart());
  // So may an answer, once it is stored.
  questions.onAnswer = () => setTimeout(() => yard.restart(), STORED_MS);
  openGateway(
    { ipc: ipcMain, origin: ORIGIN, log: write },
    {
      ...appHandlers({ window, settings, menu, updates, keepsSecrets, revealLogs }),
      ...taskHandlers(tasks),
      ...questionHandlers(questions),
      ...documentHandlers({
        dialogs,
        recent,
        drafts: new DraftStore(folder),
        layouts,
        onState: (state) => window.setDocument(state),
        onRecent: () => menu.renew(),
      }),
      ...hostHandlers(cluster, tasks, questions, dialogs),
      ...clusterHandlers(cluster, tasks, dialogs),
      ...secretHandlers(cluster, dialogs),
      ...snapshotHandlers(cluster, tasks),
      ...rangeHandlers(tasks, dialogs),
      ...live.handlers(),
      ...keyHandlers(cluster, live.watched, dialogs, window),
      ...yard.handlers(),
      ...consulUiHandlers(consulUi),
      ...exportHandlers(dialogs),
    },
  );
  const openWindow = (): void =>
    window.open({
      running: () => tasks.running,
      end: () => {
        tasks.cancelAll();
        questions.withdrawAll();
        consulUi.dispose();
        void live.end();
      },
      setHidden: (hidden) => live.setHidden(hidden),
    });
  menu.renew();
  openWindow();
  const isLeaving = leaveInOrder(app, {
    isRunning: () => tasks.running,
    end: () => tasks.end(),
    isOpen: () => window.isOpen,
    close: () => cluster.connections.close(),
  });
  setupSystem(window, openWindow, isLeaving, () => yard.watches);
  if (settings.current.lookForUpdates) void updates.check();
}

setupProcess();
// A second instance passes its file to the first one and quits.
if (app.requestSingleInstanceLock())
  app.whenReady().then(start, (error: unknown) => write('error', String(error)));
else app.quit();
