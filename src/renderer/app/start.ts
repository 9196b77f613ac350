/** Registers all listeners for the main process before the first screen renders. */

import type { OpenedDocument } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { listenToMenu } from '../commands/commands.js';
import { openFile, reopen, show } from '../commands/files.js';
import { followFile } from '../commands/follow-file.js';
import { notify, notifyError, notifyWarning } from '../commands/notify.js';
import { startDriftPolicy, startLivePolicy } from '../commands/watch.js';
import { call, listen } from '../lib/ipc.js';
import { followAdoption } from '../stores/adoption.js';
import { listenToSettings, useApp } from '../stores/app.js';
import { followApplied } from '../stores/applied.js';
import { isDirty, useDocument } from '../stores/document.js';
import { lastValidOf, savedDigest } from '../stores/file.js';
import { followHostChecks } from '../stores/host-problems.js';
import { hasKeyDrafts, useKeyDrafts } from '../stores/key-drafts.js';
import { listenToLive } from '../stores/live.js';
import { listenToQuestions } from '../stores/questions.js';
import { discardOutOfSight, listenToRuns, unconfirmed, useRun } from '../stores/run.js';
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
  // If the requested file cannot be read, another cluster must not open in its place.
  if (start) await firstScreen(start.open);
  followVisit();
  if (start?.open && start.applyAtOnce) void applyAtOnce();
}

/** Loads the rest of the window. Called once the first screen has rendered. */
export function afterFirstScreen(): void {
  setTimeout(loadAllParts, FIRST_SCREEN_MS);
}

/** Opens the document that the window was started with or else the last one, unless another was requested meanwhile. */
async function firstScreen(requested: OpenedDocument | null): Promise<void> {
  // The page is reloaded after a crash, which the same document could cause again.
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const document =
    requested ?? (navigation?.type === 'reload' ? null : await call('document:reopen').catch(() => null));
  if (document === null || useDocument.getState().key !== null) return;
  // The files arrive while the document is parsed.
  void loadPage(document.lastVisit?.state || document.appliedAt ? 'overview' : 'topology');
  const font = loadFont('JetBrains Mono Latin');
  if (requested === null) reopen(document);
  else show(document);
  await Promise.all([loadPage(useUi.getState().view), font]);
}

async function applyAtOnce(): Promise<void> {
  await loadAllParts();
  useUi.getState().show('plan');
  await useRun.getState().plan();
  // If the plan needs confirmations, it stays on screen until the user gives them.
  const run = useRun.getState();
  if (run.view?.applicable === true && unconfirmed(run).length === 0) await run.apply();
}

const DELAY_MS = 1200;

/** Saves drafts to disk within two seconds of typing, so that a crash loses almost nothing. */
function startAutosave(): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  useDocument.subscribe((state, before) => {
    if (state.key !== before.key && before.key !== null) {
      void call('document:draft', {
        key: before.key,
        path: before.path,
        text: null,
        layout: {},
        dirty: false,
      });
    }
    if (state.key === null) return;
    if (
      (['key', 'text', 'layout', 'savedText', 'disk'] as const).every((part) => state[part] === before[part])
    )
      return;
    // A recovered document has no other copy.
    if (state.key !== before.key && isDirty(state)) void write('text');
    // Reports a change of the unsaved state immediately: the window may be closed within the delay.
    else if (isDirty(state) !== isDirty(before)) void write('state');
    clearTimeout(timer);
    timer = setTimeout(() => void write('text'), DELAY_MS);
  });
  useKeyDrafts.subscribe((state, before) => {
    if (state.drafts.length !== before.drafts.length) void write('state');
  });
}

/** @param what `state` leaves out the text, which takes time to send if it is large */
async function write(what: 'state' | 'text'): Promise<void> {
  const state = useDocument.getState();
  if (state.key === null) return;
  const dirty = isDirty(state);
  await call('document:draft', {
    key: state.key,
    path: state.path,
    ...(dirty && what === 'state' ? {} : { text: dirty ? state.text : null }),
    ...(dirty && what === 'text' ? { digest: savedDigest(state), ...lastValidOf(state) } : {}),
    layout: state.layout,
    dirty: dirty || hasKeyDrafts(),
  });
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
    if (path !== '') void openFile(path);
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
