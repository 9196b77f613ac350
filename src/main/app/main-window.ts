/** The main window: events to its page, the open document, and the work that ends with the page. */
import type { BrowserWindow } from 'electron';
import { type EventName, type Events, type OpenedDocument, PREFIX } from '../../shared/ipc/index.js';
import type { Language } from '../../shared/text/index.js';
import { type Outbox, sanitiseForDisplay } from '../ipc/gateway.js';
import { isTopologyFile } from '../store/topology-file.js';
import type { StartArguments } from './arguments.js';
import { type CloseGuard, guardClosing } from './close-guard.js';
import { write } from './log.js';
import { openWindow } from './window.js';
import type { WindowStateStore } from './window-state.js';

interface MainWindowDeps {
  readonly states: WindowStateStore;
  readonly language: () => Language;
  /** Start arguments, used by the first page. */
  readonly start: StartArguments;
  /** Reads a document opened by the operating system, a second instance or the menu. */
  readonly read: (path: string) => Promise<OpenedDocument>;
}

/** Tasks running for the window's page. */
interface PageWork {
  /** Whether closing would interrupt a task. */
  readonly running: () => boolean;
  readonly end: () => void;
  readonly setHidden: (hidden: boolean) => void;
}

export class MainWindow implements Outbox {
  /** The user has requested to quit. Electron forgets this when a prompt about unsaved changes interrupts it. */
  quitting = false;
  /** Path of the open document; null if there is none, or it was never saved. */
  documentPath: string | null = null;
  readonly #deps: MainWindowDeps;
  #window: BrowserWindow | null = null;
  #work: PageWork | null = null;
  #guard: CloseGuard | null = null;
  #pageReady = false;
  #dirty = false;
  /** Path requested before the page was ready to show it. */
  #waiting: string | null;
  /** The file of `#waiting`, which is read while the page loads. */
  #early: { readonly path: string; readonly document: Promise<OpenedDocument> } | null = null;
  #applyAtOnce: boolean;
  #connect = false;

  constructor(deps: MainWindowDeps) {
    this.#deps = deps;
    this.#waiting = deps.start.file;
    this.#applyAtOnce = deps.start.apply;
  }

  /** Returns the window. @throws Error if it is closed */
  get current(): BrowserWindow {
    if (this.#window === null) throw new Error('there is no window');
    return this.#window;
  }

  get isOpen(): boolean {
    return this.#window !== null;
  }

  /** Whether a file will be opened as soon as the page has loaded. */
  get hasWaitingFile(): boolean {
    return this.#waiting !== null;
  }

  /** Sends an event to the page; does nothing if there is no window. */
  send<E extends EventName>(event: E, payload: Events[E]): void {
    if (this.#window !== null && !this.#window.isDestroyed())
      this.#window.webContents.send(`${PREFIX}${event}`, sanitiseForDisplay(event, payload));
  }

  /** Opens the window, unless it is already open. */
  open(work: PageWork): void {
    if (this.#window !== null) return;
    this.#work = work;
    this.quitting = false;
    this.#dirty = false;
    const opened = openWindow(this.#deps.states);
    this.#window = opened;
    this.#guard = guardClosing(opened, {
      mustAsk: () => this.#pageReady && (this.#dirty || work.running()),
      ask: () => this.send('app:close-requested', { running: work.running() }),
      language: this.#deps.language,
      closing: () => this.#endPage(),
    });
    opened.webContents.on('did-start-loading', () => this.#endPage());
    for (const event of ['hide', 'minimize'] as const) opened.on(event as 'hide', () => work.setHidden(true));
    for (const event of ['show', 'restore'] as const) opened.on(event as 'show', () => work.setHidden(false));
    opened.on('closed', () => {
      this.#window = null;
    });
    const path = this.#waiting;
    this.#early = path === null ? null : { path, document: this.#deps.read(path) };
    // The page reports a failure.
    this.#early?.document.catch(() => undefined);
  }

  focus(): void {
    if (this.#window?.isMinimized() === true) this.#window.restore();
    this.#window?.show();
    this.#window?.focus();
  }

  /** Opens a file in the page, or as soon as the page has loaded. @param connect see {@link OpenedDocument} */
  show(path: string, connect = false): void {
    if (!isTopologyFile(path)) return;
    if (!this.#pageReady) {
      this.#waiting = path;
      this.#connect = connect;
      return;
    }
    this.#deps.read(path).then(
      (document) => this.send('document:open-requested', { ...document, connect }),
      (error: unknown) => write('warn', `cannot open ${path}: ${String(error)}`),
    );
  }

  /** Called when the page listens to events. @returns the document to open, and whether to apply it immediately */
  async pageReady(): Promise<{ readonly open: OpenedDocument | null; readonly applyAtOnce: boolean }> {
    this.#pageReady = true;
    const path = this.#waiting;
    const applyAtOnce = this.#applyAtOnce;
    const early = this.#early?.path === path ? this.#early.document : undefined;
    this.#waiting = null;
    this.#early = null;
    this.#applyAtOnce = false;
    return {
      open: path === null ? null : { ...(await (early ?? this.#deps.read(path))), connect: this.#connect },
      applyAtOnce,
    };
  }

  /** Sets the open document, and whether it has unsaved changes. */
  setDocument({ dirty, path }: { readonly dirty: boolean; readonly path: string | null }): void {
    this.#dirty = dirty;
    this.documentPath = path;
    this.#window?.setDocumentEdited(dirty);
    this.#window?.setRepresentedFilename(path ?? '');
  }

  /** Passes on the user's answer to `app:close-requested`. */
  answerClose(answer: 'close' | 'stay'): void {
    if (answer === 'stay') this.quitting = false;
    this.#guard?.answer(answer);
  }

  /** Ends all work of the current page. */
  #endPage(): void {
    this.#pageReady = false;
    this.#work?.end();
  }
}
