/** One tab of the window: a page with its own document, undo history and dialogs, and the work that runs for it. */
import { basename } from 'node:path';
import type { WebContents, WebContentsView } from 'electron';
import { cleanedJson } from '../../shared/clean.js';
import {
  type EventName,
  type Events,
  type OpenedDocument,
  type Opening,
  PREFIX,
  type Request,
  type Start,
  type TabDescription,
  type TabState,
  type Visibility,
} from '../../shared/ipc/index.js';
import { LARGE_EVENTS } from '../../shared/ipc/large-events.js';
import { type Handlers, type Outbox, sanitiseForDisplay } from '../ipc/gateway.js';
import type { Questions } from '../ipc/questions.js';

/** The connections, tasks and permissions of one tab. */
export interface TabWork {
  readonly handlers: Handlers;
  readonly questions: Questions;
  /** Whether closing would interrupt a task. */
  readonly running: () => boolean;
  readonly setVisibility: (visibility: Visibility) => void;
  /** Ends what the page has started, because it is loaded again. */
  readonly interrupt: () => void;
  /** Ends everything; the object is not used again. */
  readonly close: () => void;
}

export const NO_DOCUMENT: Request<'app:set-menu-state'> = {
  document: false,
  canUndo: false,
  canRedo: false,
  selection: false,
};

let nextId = 0;

export class Tab implements Outbox {
  readonly id = nextId++;
  description: TabState = { kind: 'start' };
  menuState = NO_DOCUMENT;
  work: TabWork;
  #ready = false;
  #rendered = false;
  /** The document that was requested before the page could show it. It is read while the page loads. */
  #document: Promise<OpenedDocument> | undefined;
  #start: Start | undefined;
  #opening: Opening | undefined;

  /** @param view absent for the window's own page, which can only be covered */
  constructor(
    readonly contents: WebContents,
    readonly view: WebContentsView | undefined,
    private readonly createWork: (tab: Tab) => TabWork,
  ) {
    this.work = createWork(this);
  }

  /** Whether the page has rendered a screen since it was loaded. */
  get isRendered(): boolean {
    return this.#rendered;
  }

  get awaitsDocument(): boolean {
    return this.#document !== undefined;
  }

  get mustAskBeforeClosing(): boolean {
    const { unsaved = false } = this.description;
    return this.#ready && !this.contents.isCrashed() && (unsaved || this.work.running());
  }

  send<E extends EventName>(event: E, payload: Events[E]): void {
    if (this.contents.isDestroyed()) return;
    const sent = LARGE_EVENTS.has(event) ? cleanedJson(payload) : sanitiseForDisplay(event, payload);
    this.contents.send(`${PREFIX}${event}`, sent);
  }

  /** Gives the tab a document. It counts as open from now on, so that no second tab gets the same file. */
  open(path: string | null, document: Promise<OpenedDocument>): void {
    this.description = { kind: 'cluster', ...(path !== null && { path, name: basename(path) }) };
    this.#opening = undefined;
    const isReady = this.#ready;
    if (!isReady) this.#document = document;
    // A page that is still loading gets the document, or the failure, when it is ready.
    document.then(
      (opened) => isReady && this.send('document:open-requested', opened),
      () => undefined,
    );
  }

  /** Does what the tab's document was opened again for, as soon as the page shows it. */
  begin({ connect, resume, plan }: Opening): void {
    const opening = { connect, resume, plan };
    const isShown = this.description.key !== undefined;
    this.#opening = isShown ? undefined : opening;
    if (isShown) this.send('document:begin-requested', opening);
  }

  /** Opens a dialog of the first screen, as soon as the page listens. */
  start(start: Start): void {
    if (this.#ready) this.send('tabs:start-requested', { start });
    else this.#start = start;
  }

  /** Called when the page listens to events. @returns the document to open */
  async ready(): Promise<OpenedDocument | null> {
    const [document, start] = [this.#document, this.#start];
    this.#ready = true;
    this.#document = undefined;
    this.#start = undefined;
    if (start !== undefined) this.start(start);
    return (await document) ?? null;
  }

  describe(description: TabDescription): void {
    this.#rendered = true;
    this.description = { ...description, unsaved: this.description.unsaved === true };
    if (this.#opening !== undefined) this.begin(this.#opening);
  }

  /** Forgets the page, which is being loaded again. Its unsaved document stays as a draft. */
  reset(): void {
    if (!this.#ready) return;
    this.#ready = false;
    this.#rendered = false;
    this.#opening = undefined;
    this.description = { kind: 'start' };
    this.work.interrupt();
  }

  /** Replaces the work, so that the next cluster in this tab inherits no login, plan or permission. */
  vacate(): void {
    this.work.close();
    this.work = this.createWork(this);
    this.description = { kind: 'start' };
  }
}
