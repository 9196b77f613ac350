/** Registers all listeners for the main process before the first screen renders. */

import type { OpenedDocument } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { startAutosave } from '../commands/autosave.js';
import { listenToMenu } from '../commands/commands.js';
import { openFile, show } from '../commands/files.js';
import { followFile } from '../commands/follow-file.js';
import { notify, notifyError, notifyWarning } from '../commands/notify.js';
import { startDriftPolicy, startLivePolicy, watch } from '../commands/watch.js';
import { call, listen } from '../lib/ipc.js';
import { followAdoption } from '../stores/adoption.js';
import { listenToSettings, useApp } from '../stores/app.js';
import { followApplied } from '../stores/applied.js';
import { useDocument } from '../stores/document.js';
import { followHostChecks } from '../stores/host-problems.js';
import { listenToLive, useLive } from '../stores/live.js';
import { listenToQuestions } from '../stores/questions.js';
import { discardOutOfSight, listenToRuns, unconfirmed, useRun } from '../stores/run.js';
import { listenToTabs } from '../stores/tabs.js';
import { useUi } from '../stores/ui.js';
import { followVisit } from '../stores/visit.js';
import { loadAllParts, loadPage, loadPart } from './parts.js';
import { listenToKeys } from './shortcuts.js';

/** Long enough to paint the first screen, short enough to finish before the user interacts. */
const FIRST_SCREEN_MS = 250;

/** A font that arrives after the first render makes the page lay out twice. If it fails, the system's font is used. */
const loadFont = (family: string): Promise<unknown> =>
  document.fonts.load(`1em "${family}"`).catch(() => undefined);

/** Subscribes to all events of the main process, and loads the settings and what the first screen shows. */
export async function startApp(): Promise<void> {
  listenToUpdates();
  listenToSettings();
  listenToTabs();
  listenToQuestions();
  listenToRuns();
  discardOutOfSight();
  followHostChecks();
  followAdoption();
  listenToLive();
  listenToMenu();
  listenToKeys();
  listenToDrops();
  startAutosave();
  followFile();
  startLivePolicy();
  startDriftPolicy();
  followApplied();
  useUi.subscribe(({ view, dialog }) => {
    if (useDocument.getState().key !== null) void loadPage(view);
    if (dialog !== null) void loadPart('dialogs');
  });
  const [start] = await Promise.all([
    call('app:ready').catch(notifyError),
    useApp.getState().load(),
    loadFont('Inter Latin'),
  ]);
  if (start?.open) await firstScreen(start.open);
  followVisit();
  if (start?.open && start.connectAtOnce) connectAtOnce();
  if (start?.open && start.applyAtOnce) void applyAtOnce();
}

/** Loads the rest of the window. Called once the first screen has rendered. */
export function afterFirstScreen(): void {
  setTimeout(loadAllParts, FIRST_SCREEN_MS);
}

/** Shows the document that the page was loaded for, unless another was requested meanwhile. */
async function firstScreen(document: OpenedDocument): Promise<void> {
  if (useDocument.getState().key !== null) return;
  // The files arrive while the document is parsed.
  void loadPage(document.lastVisit?.state || document.appliedAt ? 'overview' : 'topology');
  const font = loadFont('JetBrains Mono Latin');
  show(document);
  await Promise.all([loadPage(useUi.getState().view), font]);
}

function connectAtOnce(): void {
  useUi.getState().show('topology');
  if (!useLive.getState().watching) void watch();
}

async function applyAtOnce(): Promise<void> {
  await loadAllParts();
  useUi.getState().show('plan');
  await useRun.getState().plan();
  // If the plan needs confirmations, it stays on screen until the user gives them.
  const run = useRun.getState();
  if (run.view?.applicable === true && unconfirmed(run).length === 0) await run.apply();
}

const carriesFiles = (event: DragEvent): boolean => event.dataTransfer?.types.includes('Files') === true;

/** Opens a topology file that is dropped anywhere on the window. */
function listenToDrops(): void {
  window.addEventListener('dragover', (event) => {
    if (!carriesFiles(event) || event.dataTransfer === null) return;
    event.preventDefault();
    event.dataTransfer.dropEffect = 'copy';
  });
  window.addEventListener('drop', (event) => {
    if (!carriesFiles(event)) return;
    event.preventDefault();
    const [file] = event.dataTransfer?.files ?? [];
    const path = file === undefined ? '' : window.raftyard.pathOf(file);
    if (path !== '') openFile({ path });
  });
}

/** Listens to app updates: the settings show their state, and a new version is announced once. */
function listenToUpdates(): void {
  let notifiedVersion = '';
  listen('connection:warning', ({ text }) => notifyWarning(text));
  listen('app:update-state', (update) => {
    useApp.getState().setUpdate(update);
    if (update.kind !== 'available' || update.version === notifiedVersion) return;
    notifiedVersion = update.version;
    notify(msg`Raftyard ${update.version} is available. See Settings.`);
  });
}
