/** Decides which ports of the host the guard keeps from the internet. Pure. */
import {
  heldPorts,
  hostPortText,
  labeledPorts,
} from '../shared/capabilities/registrar/labels/labeled-ports.js';
import { networkOwner, sharedNetwork } from '../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer, MappingOptions } from '../shared/capabilities/registrar/labels/types.js';

/** A release may remove a container before it creates the next, and has to pull an image in between. */
export const RELEASE_MS = 10 * 60_000;

type Options = Pick<MappingOptions, 'labelsOnly'>;

export class PortClaims {
  /** For each claimed port, since when no labeled container has had it; undefined while one does. */
  readonly #unusedSince: Map<string, number | undefined>;
  /** Each event would otherwise read the labels of all containers. */
  readonly #known = new WeakMap<InspectedContainer, { options: Options; ports: readonly string[] }>();

  /** @param remembered the ports of an earlier run, such as `5432/tcp`. Their ten minutes begin again */
  constructor(remembered: readonly string[]) {
    this.#unusedSince = new Map(remembered.map((port) => [port, undefined]));
  }

  #portsOf(
    container: InspectedContainer,
    all: readonly InspectedContainer[],
    options: Options,
  ): readonly string[] {
    const known = this.#known.get(container);
    if (known?.options === options) return known.ports;
    const ports = labeledPorts(container, all, options).map(hostPortText);
    if (sharedNetwork(container) === undefined) this.#known.set(container, { options, ports });
    return ports;
  }

  /**
   * Returns the ports to close, and those of them that containers hold now. A stopped container keeps its claim, because Docker gives no
   * notice before it starts again.
   * @param all the host's containers, also stopped ones
   * @param now milliseconds of a clock that nobody sets
   */
  update(all: readonly InspectedContainer[], options: Options, now: number) {
    const claims = all.flatMap((container) =>
      this.#portsOf(container, all, options).map((port) => ({ port, owner: networkOwner(container, all) })),
    );
    const labeled = new Set(claims.map(({ port }) => port));
    for (const port of labeled) this.#unusedSince.set(port, undefined);
    for (const [port, since = now] of this.#unusedSince) {
      if (labeled.has(port)) continue;
      if (now - since < RELEASE_MS) this.#unusedSince.set(port, since);
      else this.#unusedSince.delete(port);
    }
    const held = new Set<string>();
    for (const container of all)
      for (const port of heldPorts(container).map(hostPortText)) {
        const isLabeled = claims.some((claim) => claim.port === port && claim.owner === container);
        if (isLabeled) held.add(port);
        else this.#unusedSince.delete(port);
      }
    return { ports: [...this.#unusedSince.keys()].sort(), held: [...held].sort() };
  }
}
