/** The main window: opens and closes it, and sends documents and events to its tabs. */
import type { BrowserWindow } from 'electron';
import type { EventName, Events, OpenedDocument } from '../../shared/ipc/index.js';
import type { Language } from '../../shared/text/index.js';
import type { Outbox } from '../ipc/gateway.js';
import type { DraftStore } from '../store/drafts.js';
import type { RecentStore } from '../store/recent.js';
import { isTopologyFile } from '../store/topology-file.js';
import type { StartArguments } from './arguments.js';
import { type CloseGuard, guardClosing } from './close-guard.js';
import { write } from './log.js';
import type { Tab, TabWork } from './tab.js';
import { Tabs } from './tabs.js';
import { createView, openWindow } from './window.js';
import type { WindowStateStore } from './window-state.js';

interface MainWindowDeps {
  readonly states: WindowStateStore;
  readonly language: () => Language;
  /** Start arguments, used by the first page. */
  readonly start: StartArguments;
  readonly recent: RecentStore;
  readonly drafts: DraftStore;
  /** Reads a document, and adds it to the recent files. */
  readonly read: (path: string) => Promise<OpenedDocument>;
  /** Reads a recent document, and leaves its place in the list. */
  readonly readAgain: (path: string) => Promise<OpenedDocument>;
  readonly createWork: (tab: Tab) => TabWork;
  /** Called when the tabs have changed. */
  readonly onTabs: (shown: Tab) => void;
}

export class MainWindow implements Outbox {
  /** The user has requested to quit. Electron forgets this when a prompt about unsaved changes interrupts it. */
  quitting = false;
  /** Path of the shown document, or else of the one that was shown last. */
  documentPath: string | null = null;
  readonly #deps: MainWindowDeps;
  #open: { readonly window: BrowserWindow; readonly tabs: Tabs; readonly guard: CloseGuard } | null = null;
  #start: StartArguments | null;
  /** Until the window is `open`, the stored tabs are those of the last one. */
  #stage: 'opening' | 'restoring' | 'open' = 'opening';
  /** The input of the last update; most changes of a tab concern only its health. */
  #followed = '';

  constructor(deps: MainWindowDeps) {
    this.#deps = deps;
    this.#start = deps.start;
  }

  /** Returns the window. @throws Error if it is closed */
  get current(): BrowserWindow {
    return this.#opened.window;
  }

  /** @throws Error if the window is closed */
  get tabs(): Tabs {
    return this.#opened.tabs;
  }

  get #opened() {
    if (this.#open === null) throw new Error('there is no window');
    return this.#open;
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** undefined if the window is closed. */
  get shown(): Tab | undefined {
    return this.#open?.tabs.shown;
  }

  /** Paths of the open documents, the shown one first. */
  get openPaths(): readonly string[] {
    return [this.shown, ...(this.#open?.tabs.listed ?? [])].flatMap((tab) => tab?.description.path ?? []);
  }

  /** Whether a page that is loading will show a document. */
  get awaitsDocument(): boolean {
    return (
      (this.#stage === 'opening' && this.#deps.recent.lastOpen !== undefined) ||
      this.#open?.tabs.all.some((tab) => tab.awaitsDocument) === true
    );
  }

  /** Returns the tab of a page; undefined for any other page. */
  tabOf(contents: unknown): Tab | undefined {
    return this.#open?.tabs.all.find((tab) => tab.contents === contents);
  }

  /** Sends an event to every tab; does nothing if there is no window. */
  send<E extends EventName>(event: E, payload: Events[E]): void {
    for (const tab of this.#open?.tabs.all ?? []) tab.send(event, payload);
  }

  /** Opens the window, unless it is already open. */
  open(): void {
    if (this.#open !== null) return;
    this.quitting = false;
    this.#stage = 'opening';
    const window = openWindow(this.#deps.states);
    const { createWork } = this.#deps;
    const tabs = new Tabs({ window, createView, createWork, onChange: () => this.#follow() });
    this.#open = { window, tabs, guard: guardClosing(window, tabs, this.#deps.language) };
    for (const event of ['hide', 'minimize'] as const) window.on(event as 'hide', () => tabs.setHidden(true));
    for (const event of ['show', 'restore'] as const) window.on(event as 'show', () => tabs.setHidden(false));
    window.on('closed', () => {
      this.#open = null;
      // A window that is destroyed has not asked its guard.
      tabs.end();
    });
    if (this.#start?.file != null) this.show(this.#start.file);
  }

  focus(): void {
    const window = this.#open?.window;
    if (window?.isMinimized() === true) window.restore();
    window?.show();
    window?.focus();
  }

  /** Opens the window if necessary, and brings it to the front, with a file if one is given. See {@link show}. */
  present(path?: string, connect = false): void {
    this.open();
    this.focus();
    if (path !== undefined) this.show(path, connect);
  }

  /** Opens a file for the operating system, a second instance or the menu. @param connect also shows the cluster's problems */
  show(path: string, connect = false): void {
    if (!isTopologyFile(path) || this.#open === null || this.tabs.reveal(path, { connect })) return;
    const reading = this.#deps.read(path).then((document) => ({ ...document, connect }));
    if (!this.tabs.shown.isRendered) this.tabs.open(path, reading);
    else
      reading.then(
        (document) => this.place(document),
        (error: unknown) => write('warn', `cannot open ${path}: ${String(error)}`),
      );
  }

  /** Shows a document in a free tab, unless it got one while it was read. */
  place(document: OpenedDocument): void {
    if (this.#open?.tabs.reveal(document.path, document) === false)
      this.tabs.open(document.path, Promise.resolve(document));
  }

  /** Called when a page listens to events. @returns the document to open, and whether to apply it or connect to it immediately */
  async pageReady(tab: Tab): Promise<{
    readonly open: OpenedDocument | null;
    readonly applyAtOnce: boolean;
    readonly connectAtOnce: boolean;
  }> {
    const applyAtOnce = this.#start?.apply === true;
    const connectAtOnce = this.#start?.connect === true;
    this.#start = null;
    if (this.#stage === 'opening') await this.#restore();
    return { open: await this.tabs.ready(tab), applyAtOnce, connectAtOnce };
  }

  /**
   * Opens the clusters that were open when the window closed, and waits only for the one to show. The first screen is shown instead if it
   * has drafts to offer.
   */
  async #restore(): Promise<void> {
    const { recent, drafts, readAgain } = this.#deps;
    const { lastOpen, lastTabs } = recent;
    const { tabs } = this;
    this.#stage = 'restoring';
    const unsaved = lastTabs.length === 0 ? [] : await drafts.list();
    const reopen = async (path: string, mayShow: boolean): Promise<void> => {
      if (unsaved.some((draft) => draft.path === path)) return;
      const document = await readAgain(path).catch(() => null);
      if (document === null || this.#open?.tabs !== tabs || this.openPaths.includes(path)) return;
      const background = !mayShow || tabs.listed.length > 0;
      tabs.open(path, Promise.resolve({ ...document, resume: true }), { background });
    };
    if (lastOpen !== undefined) await reopen(lastOpen, unsaved.length === 0);
    void Promise.all(lastTabs.map((path) => path !== lastOpen && reopen(path, false))).then(() => {
      if (this.#open?.tabs !== tabs) return;
      this.#stage = 'open';
      tabs.arrange(lastTabs);
    });
  }

  /** Passes on the user's answer to `app:close-requested`. Resolves when the window stays open after all. */
  answerClose(tab: Tab, answer: 'close' | 'stay'): Promise<void> {
    if (answer === 'stay') this.quitting = false;
    return this.#opened.guard.answer(tab, answer);
  }

  /** Updates everything that depends on the tabs. */
  #follow(): void {
    if (this.#open === null) return;
    const { window, tabs, guard } = this.#open;
    if (window.isDestroyed()) return;
    guard.follow();
    const { path } = tabs.shown.description;
    const paths = tabs.listed.flatMap(({ description }) => description.path ?? []);
    const isEdited = tabs.all.some(({ description }) => description.unsaved);
    const { recent, onTabs } = this.#deps;
    // A file can have its tab before it is among the recent files, which store the tabs.
    const input = JSON.stringify([tabs.shown.id, path, paths, isEdited, this.#stage, recent.files[0]?.path]);
    if (input === this.#followed) return;
    this.#followed = input;
    this.documentPath = path ?? this.documentPath;
    window.setRepresentedFilename(path ?? '');
    window.setDocumentEdited(isEdited);
    onTabs(tabs.shown);
    if (this.#stage !== 'open' || !tabs.all.includes(tabs.shown)) return;
    // At worst, the next start shows other tabs.
    recent.setTabs(paths, path).catch(() => undefined);
  }
}
