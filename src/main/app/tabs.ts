/** The tabs of one window: which exist, which is shown, and where a document opens. */
import type { BrowserWindow, WebContents, WebContentsView } from 'electron';
import type { OpenedDocument, Opening, Start, TabDescription } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { Tab, type TabWork } from './tab.js';
import type { createView } from './window.js';

export interface TabsDeps {
  readonly window: BrowserWindow;
  readonly createView: typeof createView;
  readonly createWork: (tab: Tab) => TabWork;
  /** Called when a tab was added, removed, shown or described. */
  readonly onChange: () => void;
}

const isListed = ({ description }: Tab): boolean => description.kind !== 'start';

export class Tabs {
  readonly #deps: TabsDeps;
  #all: Tab[] = [];
  #shown: Tab;
  /** The tab to show once its page has rendered. Until then, the window stays usable. */
  #next: Tab | undefined;
  #hidden = false;
  /** Loads the pages of new tabs. They wait for the first screen, which they would slow down. */
  readonly #loads: (() => void)[] = [];

  constructor(deps: TabsDeps) {
    this.#deps = deps;
    this.#shown = this.#add(deps.window.webContents, undefined);
    deps.window.contentView.on('bounds-changed', () => this.#fit());
    // The system gives the keyboard to the window's own page, which may be covered.
    deps.window.on('focus', () => {
      if (deps.window.webContents.isFocused()) this.#shown.contents.focus();
    });
  }

  get all(): readonly Tab[] {
    return this.#all;
  }

  /** The tabs of the strip. */
  get listed(): readonly Tab[] {
    return this.#all.filter(isListed);
  }

  get shown(): Tab {
    return this.#shown;
  }

  /** Sets whether the whole window is hidden. */
  setHidden(hidden: boolean): void {
    this.#hidden = hidden;
    this.#announce();
  }

  show(tab: Tab): void {
    this.#next = tab === this.#shown || tab.isRendered ? undefined : tab;
    if (this.#next === undefined && tab !== this.#shown) {
      const before = this.#shown;
      this.#shown = tab;
      if (tab.view !== undefined) {
        // Adding it again puts it above the others.
        this.#deps.window.contentView.addChildView(tab.view);
        tab.view.setVisible(true);
      }
      before.view?.setVisible(false);
      tab.contents.focus();
    }
    this.#announce();
  }

  /** Shows the next or previous tab of the strip. */
  step(by: 1 | -1): void {
    const { listed } = this;
    const at = listed.indexOf(this.#shown);
    const tab = listed.at(at < 0 ? Math.min(by, 0) : (at + by) % listed.length);
    if (tab !== undefined) this.show(tab);
  }

  /** Shows the first screen, with a dialog if one is given. */
  start(start?: Start): void {
    const tab = this.#all.find((one) => !isListed(one)) ?? this.#create();
    this.show(tab);
    if (start !== undefined) tab.start(start);
  }

  /** Shows the tab that has a file, which stays usable even if the file is gone. @returns false if there is none */
  reveal(path: string | null, opening: Opening): boolean {
    const tab = this.#all.find(({ description }) => description.path === path);
    if (tab === undefined) return false;
    tab.begin(opening);
    this.show(tab);
    return true;
  }

  /**
   * Opens a document that has no tab yet in a free one.
   * @param options.background the shown tab stays
   */
  open(path: string | null, document: Promise<OpenedDocument>, { background = false } = {}): void {
    const tab = this.#free(background) ?? this.#create();
    this.#moveToEnd(tab);
    tab.open(path, document);
    if (background) this.#announce();
    else this.show(tab);
  }

  /** Puts the tabs in the order of these paths, after any others. */
  arrange(paths: readonly string[]): void {
    const place = ({ description }: Tab): number => paths.indexOf(description.path ?? '');
    this.#all = this.#all.toSorted((a, b) => place(a) - place(b));
    this.#announce();
  }

  /** Called when a page listens to events. @returns its document */
  ready(tab: Tab): Promise<OpenedDocument | null> {
    this.#announce();
    return tab.ready();
  }

  describe(tab: Tab, description: TabDescription): void {
    if (!isListed(tab) && description.kind !== 'start') this.#moveToEnd(tab);
    tab.describe(description);
    if (tab === this.#next) this.show(tab);
    else this.#announce();
  }

  setUnsaved(tab: Tab, unsaved: boolean): void {
    if (unsaved === (tab.description.unsaved === true)) return;
    tab.description = { ...tab.description, unsaved };
    this.#announce();
  }

  /** Removes a tab whose page has closed its cluster. The last one stays, and shows the first screen. */
  closed(tab: Tab): void {
    const at = this.#all.indexOf(tab);
    const neighbor = [...this.#all.slice(at + 1), ...this.#all.slice(0, at).reverse()].find(isListed);
    if (tab === this.#shown && neighbor !== undefined) this.show(neighbor);
    if (tab === this.#shown || tab.view === undefined) tab.vacate();
    else {
      this.#all = this.#all.filter((other) => other !== tab);
      this.#deps.window.contentView.removeChildView(tab.view);
      this.#end(tab);
    }
    this.#announce();
  }

  /** Ends every tab, because the window has closed. */
  end(): void {
    for (const tab of this.#all.splice(0)) this.#end(tab);
  }

  #end(tab: Tab): void {
    tab.work.close();
    // A view's page outlives its window.
    if (tab.view !== undefined && !tab.contents.isDestroyed()) tab.contents.close();
  }

  /** Returns a tab with the first screen. One that is not shown keeps a form that the user has begun. */
  #free(background: boolean): Tab | undefined {
    if (!isListed(this.#shown) && !background) return this.#shown;
    return this.#all.find((tab) => tab !== this.#shown && !isListed(tab) && tab.description.waiting !== true);
  }

  #moveToEnd(tab: Tab): void {
    this.#all = [...this.#all.filter((other) => other !== tab), tab];
  }

  #create(): Tab {
    const { view, load } = this.#deps.createView();
    this.#loads.push(load);
    this.#deps.window.contentView.addChildView(view);
    const tab = this.#add(view.webContents, view);
    // A hidden view does not pass its size on, and its page would be laid out only when it is first shown.
    this.#fit();
    view.setVisible(false);
    return tab;
  }

  #add(contents: WebContents, view: WebContentsView | undefined): Tab {
    const tab = new Tab(contents, view, this.#deps.createWork);
    this.#all.push(tab);
    contents.on('did-start-loading', () => tab.reset());
    // The menu gets only the keys that the page leaves alone, and dialogs and terminals take every Tab.
    contents.on('before-input-event', (event, { type, key, control, shift, alt, meta }) => {
      if (type !== 'keyDown' || key !== 'Tab' || !control || alt || meta) return;
      event.preventDefault();
      this.step(shift ? -1 : 1);
    });
    // Otherwise the cluster would leave the strip unnoticed. It must precede the reload, which forgets the name.
    contents.prependListener('render-process-gone', () => {
      const { name } = tab.description;
      if (name !== undefined && tab !== this.#shown && this.#all.includes(tab))
        this.#shown.send('connection:warning', {
          text: msg`${name} was closed after an error. Open it again from All clusters.`,
        });
    });
    return tab;
  }

  #fit(): void {
    const { width, height } = this.#deps.window.contentView.getBounds();
    for (const { view } of this.#all) view?.setBounds({ x: 0, y: 0, width, height });
  }

  #announce(): void {
    if (this.#shown.isRendered) for (const load of this.#loads.splice(0)) load();
    const listed = this.listed.map(({ id, description }) => ({ id, ...description }));
    for (const tab of this.#all) {
      const covered = tab.view === undefined && tab !== this.#shown;
      tab.send('tabs:changed', { listed, own: tab.id, shown: this.#shown.id, covered });
      tab.work.setVisibility(this.#hidden ? 'hidden' : tab === this.#shown ? 'shown' : 'background');
    }
    this.#deps.onChange();
  }
}
