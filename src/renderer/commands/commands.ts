/** Command registry shared by the menu, the shortcuts and the buttons. */
import type { MenuCommand, PlanOptionsInput, PlanView } from '../../shared/ipc/index.js';
import { WITHOUT_DOCUMENT } from '../../shared/ipc/menu.js';
import { onLanguageChange, sayNow } from '../i18n/index.js';
import { call, listen } from '../lib/ipc.js';
import { can, offers } from '../stores/connection.js';
import { useDocument } from '../stores/document.js';
import { EXPLANATION } from '../stores/navigation.js';
import { canRunHere, isDestructive, useRun } from '../stores/run.js';
import { useUi, VIEWS } from '../stores/ui.js';
import { writeDraft } from './autosave.js';
import { begin, closeDocument, closeFromStrip, guarded, openFile, saveFile, showRequested } from './files.js';
import { backUp, restoreBackup } from './pages.js';
import { actionLabel, runDisplayedPlan } from './plan-action.js';
import { showAllClusters, startCluster } from './start-cluster.js';
import { canStep, stepDocument } from './undo.js';
import { chooseUpgrade } from './upgrade.js';

type Handler = () => void;
/** Commands of components that are mounted now, e.g. zoom of the canvas. */
const registered = new Map<MenuCommand, Handler>();

/** The command that waits for the canvas to be mounted. */
let waiting: MenuCommand | undefined;

/** Registers a command while a component is mounted; returns the function that unregisters it. */
export function registerCommand(command: MenuCommand, handler: Handler): () => void {
  registered.set(command, handler);
  if (waiting === command) {
    waiting = undefined;
    requestAnimationFrame(() => runCommand(command));
  }
  return () => {
    if (registered.get(command) === handler) registered.delete(command);
  };
}

const hasDocument = (): boolean => useDocument.getState().key !== null;
const ui = () => useUi.getState();

/** Shows the canvas and runs one of its commands, unless the user goes elsewhere before it has loaded. */
export function runOnCanvas(command: MenuCommand): void {
  ui().show('topology');
  if (registered.has(command)) {
    runCommand(command);
    return;
  }
  waiting = command;
  const { selection } = ui();
  const stop = useUi.subscribe((now) => {
    if (now.view === 'topology' && now.selection === selection) return;
    waiting = undefined;
    stop();
  });
}

/** Opens the plan page and plans; without options, an ordinary apply. */
export function showPlan(options?: PlanOptionsInput): void {
  ui().show('plan');
  if (can(options === undefined ? 'plan' : 'adopt')) void useRun.getState().plan(options);
}

/** Plans the return to the agents that an adoption replaced. An unfinished one needs the token that it began with. */
export const planGoingBack = (): void =>
  showPlan({ adoption: { ...useRun.getState().options.adoption, undo: true } });

/** Returns the plan that the menu and its shortcut would run. A destructive plan runs only from its button. */
function planForShortcut(): PlanView | null {
  const { view } = useRun.getState();
  return view !== null && !isDestructive(view) && canRunHere() ? view : null;
}

const builtIn: Partial<Record<MenuCommand, Handler>> = {
  new: () => startCluster('new'),
  open: () => openFile(),
  save: () => void saveFile(),
  'save-as': () => void saveFile(true),
  'close-document': () => closeDocument(),
  'all-clusters': showAllClusters,
  undo: () => stepDocument('undo'),
  redo: () => stepDocument('redo'),
  plan: () => showPlan(),
  apply: () => {
    if (planForShortcut() !== null) void runDisplayedPlan();
  },
  destroy: () => (can('destroy') ? ui().openDialog({ kind: 'destroy' }) : ui().show(EXPLANATION)),
  export: () => ui().show('export'),
  upgrade: () => chooseUpgrade(),
  'back-up': () => backUp(),
  restore: () => restoreBackup(),
  find: () => {
    // The palette must not replace a form or cover a confirmation.
    if (ui().dialog === null && document.querySelector('[aria-modal="true"]') === null)
      ui().openDialog({ kind: 'palette' });
  },
  ...Object.fromEntries(VIEWS.map((view) => [`view-${view}` satisfies MenuCommand, () => ui().show(view)])),
  'view-settings': () => ui().openDialog({ kind: 'settings' }),
  'toggle-yaml': () => ui().toggleDrawer('yaml'),
  'toggle-problems': () => ui().toggleDrawer('problems'),
  shortcuts: () => ui().openDialog({ kind: 'shortcuts' }),
  about: () => ui().openDialog({ kind: 'about' }),
};

/** Runs a command; does nothing if the command is not available now. */
export function runCommand(command: MenuCommand): void {
  if (!WITHOUT_DOCUMENT.has(command) && !hasDocument()) return;
  (registered.get(command) ?? builtIn[command])?.();
}

export function listenToMenu(): void {
  listen('menu:command', ({ command }) => runCommand(command));
  listen('document:open-requested', showRequested);
  listen('document:begin-requested', begin);
  listen('tabs:close-requested', closeFromStrip);
  listen('tabs:start-requested', ({ start }) => startCluster(start));
  listen('app:close-requested', () => {
    const close = async (): Promise<void> => {
      const { key, path } = useDocument.getState();
      // The changes were saved or discarded on purpose, so the next start must not offer them.
      if (key !== null)
        await call('document:draft', { key, path, text: null, layout: {}, dirty: false }).catch(
          () => undefined,
        );
      await call('app:close', 'close');
      // Another tab has kept the window open.
      await writeDraft('text');
    };
    guarded(() => void close(), 'window');
  });
  keepMenuCurrent();
}

/** Keeps the enabled state of the menu items up to date. */
function keepMenuCurrent(): void {
  let sent = '';
  const update = (): void => {
    const { key } = useDocument.getState();
    const view = planForShortcut();
    const state = {
      document: key !== null,
      canUndo: canStep('undo'),
      canRedo: canStep('redo'),
      selection: ui().selection.length > 0 && offers().hosts,
      ...(view === null ? {} : { apply: sayNow(actionLabel(view)) }),
    };
    if (JSON.stringify(state) === sent) return;
    sent = JSON.stringify(state);
    void call('app:set-menu-state', state);
  };
  useDocument.subscribe(update);
  useUi.subscribe(update);
  useRun.subscribe(update);
  onLanguageChange(update);
}
