/** Follows the containers that a redeploy's command creates or starts, to describe one that Docker has already removed too. */
import type { ContainerExit } from '../../shared/capabilities/registrar/labels/exits.js';
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import { type ContainerEvent, type Engine, timeOf } from '../engine.js';
import type { Ended } from './release.js';

export interface Started {
  container: InspectedContainer;
  exit?: ContainerExit | undefined;
  isRemoved?: boolean;
}

export class StartedContainers {
  readonly #started = new Map<string, Started>();
  readonly #exitedByItself = new Set<string>();
  /** The engine repeats earlier events when the registrar connects again. */
  readonly #since = Date.now();

  constructor(private readonly engine: Pick<Engine, 'inspect'>) {}

  has(id: string): boolean {
    return this.#started.has(id);
  }

  /** Returns whether any container, also an older one, has exited although nobody stopped it. */
  hasExitedByItself(id: string): boolean {
    return this.#exitedByItself.has(id);
  }

  get all(): Readonly<Started>[] {
    return [...this.#started.values()];
  }

  get ended(): Ended[] {
    return this.all.flatMap(({ container, exit }) => (exit === undefined ? [] : { container, exit }));
  }

  readonly onEvent = (event: ContainerEvent, exit: ContainerExit | undefined): void => {
    const { ID, Attributes = {} } = event.Actor;
    if (timeOf(event) < this.#since) return;
    const known = this.#started.get(ID);
    const isOwnExit = event.Action === 'die' && exit?.requested === false;
    if (isOwnExit) this.#exitedByItself.add(ID);
    if (event.Action === 'die' && known !== undefined) known.exit = exit;
    if (event.Action === 'destroy' && known !== undefined) known.isRemoved = true;
    // Compose creates a container under a temporary name.
    const isRenamed = event.Action === 'rename' && known !== undefined;
    if (!isRenamed && !['create', 'start'].includes(event.Action)) return;
    // An event has the container's labels, but neither its variables nor its ports.
    const entry = known ?? {
      container: {
        Id: ID,
        Name: `/${Attributes.name ?? ID}`,
        Config: { Image: Attributes.image ?? '', Labels: Attributes },
      },
    };
    this.#started.set(ID, entry);
    this.engine.inspect(ID).then(
      (inspected) => {
        entry.container = inspected ?? entry.container;
      },
      () => undefined,
    );
  };
}
