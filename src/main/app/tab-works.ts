/** Creates the work of each tab, and keeps it until its last task has ended. */
import type { Visibility } from '../../shared/ipc/index.js';
import { type Handlers, withRest } from '../ipc/gateway.js';
import { OnDemand } from '../ipc/on-demand.js';
import type { Questions } from '../ipc/questions.js';
import type { AppOperations, TabOperations } from './operations.js';
import type { Tab, TabWork } from './tab.js';

type FirstHandlers = Omit<Handlers, keyof TabOperations['handlers']>;

export class TabWorks {
  readonly #loaded = new Set<TabOperations>();

  /** @param firstHandlers returns the handlers that the first screen needs; the others are loaded by their first request */
  constructor(
    private readonly app: OnDemand<AppOperations>,
    private readonly questions: Questions,
    private readonly firstHandlers: (tab: Tab, questions: Questions) => FirstHandlers,
  ) {}

  get running(): boolean {
    return [...this.#loaded].some(({ tasks }) => tasks.running);
  }

  /** Cancels all tasks, and resolves when they have ended. */
  async endTasks(): Promise<void> {
    await Promise.all([...this.#loaded].map(({ tasks }) => tasks.end()));
  }

  /** Closes every connection to a host. */
  readonly disconnect = async (): Promise<void> => {
    await Promise.all([...this.#loaded].map(({ connections }) => connections.close()));
  };

  create(tab: Tab): TabWork {
    const questions = this.questions.in(tab);
    let visibility: Visibility = 'shown';
    const operations = new OnDemand(() =>
      this.app.use((app) => {
        const loaded = app.forTab(tab, questions, this.disconnect);
        loaded.live.setVisibility(visibility);
        this.#loaded.add(loaded);
        return loaded;
      }),
    );
    return {
      handlers: withRest(this.firstHandlers(tab, questions), operations),
      questions,
      running: () => operations.current?.tasks.running === true,
      setVisibility: (now) => {
        visibility = now;
        operations.current?.live.setVisibility(now);
      },
      interrupt: () => operations.ifLoaded(({ interrupt }) => interrupt()),
      close: () => {
        questions.withdrawAll();
        operations.ifLoaded((loaded) => void loaded.close().finally(() => this.#loaded.delete(loaded)));
      },
    };
  }
}
