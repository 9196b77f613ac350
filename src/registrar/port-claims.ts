/** Decides which ports and addresses the guard keeps from the internet. Pure. */

import {
  addressIn,
  addressWords,
  closedBy,
  portWords,
  ROUTES_WORD,
} from '../shared/capabilities/registrar/labels/guard-list.js';
import {
  type Binding,
  bindingsOf,
  type HostPort,
  heldPorts,
  hostPortsOf,
  hostPortText,
  isUp,
  labeledBindings,
  publicAddressesOf,
} from '../shared/capabilities/registrar/labels/labeled-ports.js';
import { networkOwner, sharedNetwork } from '../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer, MappingOptions } from '../shared/capabilities/registrar/labels/types.js';
import { coversPort, overlapsPorts } from '../shared/values/ports.js';

/** A release may remove a container before it creates the next, and has to pull an image in between. */
export const RELEASE_MS = 10 * 60_000;

/** The range from which Linux, and so Docker, chooses by default. */
const DEFAULT_LOCAL_RANGE = '32768-60999';

const SHORT_ID = 12;

type Options = Pick<MappingOptions, 'labelsOnly'>;

interface Publisher {
  readonly container: InspectedContainer;
  readonly bindings: readonly Binding[];
  /** The ports that it holds now, such as `5432/tcp`. */
  readonly held: readonly string[];
  /** Absent without labels. In a shared network, these are bindings of the owner. */
  readonly labeled: readonly Binding[] | undefined;
  /** The container whose network it uses; absent if that is gone. */
  readonly owner: InspectedContainer | undefined;
}

const fixedOf = (bindings: readonly Binding[]): HostPort[] => hostPortsOf(bindings, ({ fixed }) => fixed);

const addressWordsOf = ({ container, owner, labeled }: Publisher): string[] =>
  owner === undefined || labeled === undefined ? [] : addressWords(container, owner, labeled);

const rangesOf = ({ choices }: Binding, localRange: string): string[] =>
  choices.map((range) => range || localRange);

/** Returns the words that outlast a labeled container by {@link RELEASE_MS}. Each fixed port has one of its own. */
function lastingWords(publisher: Publisher, localRange: string): string[] {
  const { labeled } = publisher;
  if (labeled === undefined) return [];
  return [
    ROUTES_WORD,
    ...fixedOf(labeled).map(hostPortText),
    ...labeled.flatMap((one) => rangesOf(one, localRange).map((range) => `any:${range}/${one.protocol}`)),
    ...addressWordsOf(publisher),
  ];
}

/** Returns the words that spare the unlabeled containers' ports in the closed ranges. */
function sparingWords(
  unlabeled: readonly Publisher[],
  words: readonly string[],
  localRange: string,
  mayAsk: (container: InspectedContainer) => boolean,
): string[] {
  const ranges = words.flatMap((word) => /^any:([\d-]+)/.exec(word)?.[1] ?? []);
  if (ranges.length === 0) return [];
  const choosesThere = (one: Binding): boolean =>
    rangesOf(one, localRange).some((range) => overlapsPorts(range, ranges));
  const fixed = fixedOf(unlabeled.flatMap(({ bindings }) => bindings));
  const choosing = unlabeled.filter(({ bindings }) => bindings.some(choosesThere));
  // The guard would spare all ports of a container that it asks Docker about. Among the others, `now:` wins over `new:`.
  const asked = choosing.filter(({ container }) => mayAsk(container));
  return [
    ...portWords(
      fixed.filter(({ port }) => coversPort(ranges, port)),
      'open:',
    ),
    ...asked.map(({ container }) => `ask:${container.Id.slice(0, SHORT_ID)}`),
    ...choosing.flatMap(({ bindings }) =>
      portWords(
        hostPortsOf(bindings, ({ chosen }) => chosen),
        'new:',
      ),
    ),
  ];
}

/** Joins long runs of fixed ports, so that a range of thousands fits into the pipe. */
function shortened(words: readonly string[]): string[] {
  const fixed = words.flatMap((word) => closedBy(word) ?? []);
  return [
    ...portWords(fixed.map(({ entry, protocol }) => ({ port: Number(entry), protocol }))),
    ...words.filter((word) => word !== ROUTES_WORD && closedBy(word) === undefined),
  ];
}

const isRangeWord = (word: string): boolean => word.startsWith('any:');

export interface Claims {
  /** The guard's list. It is built on demand, because a new port must not wait for it. */
  readonly ports: readonly string[];
  /** The words to remember. */
  readonly lasting: readonly string[];
  /** The list's other words, which follow the running containers. */
  readonly passing: readonly string[];
  /** The ports that matter to the guard, and that containers hold now. */
  readonly held: readonly string[];
}

/**
 * Compares two lists.
 * @returns `first`: the words that close what is new. A range or an address comes with the words that spare some of its ports.
 * `onlyGains`: whether the earlier list and these words close the same as the new list. Only a list makes the guard look for programs in a new range
 */
export function changeOf(before: Claims, now: Claims): { first: string[]; onlyGains: boolean } {
  const known = new Set(before.lasting);
  const gained = now.lasting.filter((word) => !known.has(word));
  const keepsAll = now.lasting.length - gained.length === known.size;
  const addresses = new Set(gained.flatMap((word) => addressIn(word) ?? []));
  const hasNewRoutes = addresses.size > 0 || gained.includes(ROUTES_WORD);
  const hasNewRange = gained.some(isRangeWord);
  const passed = new Set(before.passing);
  const isNewChoice = (word: string): boolean => !passed.has(word) && closedBy(word) !== undefined;
  const otherPassing = now.passing.filter((word) => !isNewChoice(word));
  return {
    first: [
      ...shortened(gained.filter((word) => addressIn(word) === undefined)),
      ...(hasNewRange ? now.passing : now.passing.filter(isNewChoice)),
      ...(hasNewRoutes
        ? [ROUTES_WORD, ...now.lasting.filter((word) => addresses.has(addressIn(word) ?? ''))]
        : []),
    ],
    onlyGains: keepsAll && !hasNewRange && otherPassing.join() === before.passing.join(),
  };
}

export class PortClaims {
  /** For each lasting word, since when no labeled container has had it; undefined while one does. */
  readonly #unusedSince: Map<string, number | undefined>;
  /** Each event would otherwise read the labels of all containers. */
  readonly #known = new WeakMap<InspectedContainer, { options: Options; publisher: Publisher }>();

  /** @param remembered the lasting words of an earlier run. Their ten minutes begin again */
  constructor(remembered: readonly string[]) {
    this.#unusedSince = new Map(remembered.map((word) => [word, undefined]));
  }

  #read(container: InspectedContainer, all: readonly InspectedContainer[], options: Options): Publisher {
    const known = this.#known.get(container);
    if (known?.options === options) return known.publisher;
    const publisher = {
      container,
      bindings: bindingsOf(container),
      held: heldPorts(container).map(hostPortText),
      labeled: labeledBindings(container, all, options),
      owner: networkOwner(container, all),
    };
    if (sharedNetwork(container) === undefined) this.#known.set(container, { options, publisher });
    return publisher;
  }

  #age(claimed: ReadonlySet<string>, now: number): void {
    for (const word of claimed) this.#unusedSince.set(word, undefined);
    for (const [word, since = now] of this.#unusedSince) {
      if (claimed.has(word)) continue;
      if (now - since < RELEASE_MS) this.#unusedSince.set(word, since);
      else this.#unusedSince.delete(word);
    }
  }

  /** An address is decided by the container that has it now, whatever an earlier or a stopped one claims. */
  #releaseAddresses(publishers: readonly Publisher[]): void {
    const running = publishers.filter(({ owner }) => owner !== undefined && isUp(owner));
    const held = new Set(running.flatMap(({ container }) => publicAddressesOf(container)));
    if (held.size === 0) return;
    const current = new Set(running.flatMap(addressWordsOf));
    for (const word of this.#unusedSince.keys())
      if (held.has(addressIn(word) ?? '') && !current.has(word)) this.#unusedSince.delete(word);
  }

  /**
   * A stopped container keeps its claim, because Docker gives no notice before it starts again.
   * @param all the host's containers, also stopped ones
   * @param now milliseconds of a clock that nobody sets
   */
  update(
    all: readonly InspectedContainer[],
    options: Options,
    now: number,
    localRange = DEFAULT_LOCAL_RANGE,
  ): Claims {
    const publishers = all.map((container) => this.#read(container, all, options));
    const claims = publishers.flatMap(({ owner, labeled }) =>
      labeled === undefined ? [] : { labeled, owner },
    );
    this.#age(new Set(publishers.flatMap((one) => lastingWords(one, localRange))), now);
    const holding = claims.flatMap(({ labeled, owner }) =>
      owner !== undefined && isUp(owner) ? labeled : [],
    );
    const held = new Set(hostPortsOf(holding).map(hostPortText));
    // Two containers can hold one port at different addresses of the host.
    for (const port of publishers.flatMap((one) => one.held))
      if (!held.has(port)) this.#unusedSince.delete(port);
    this.#releaseAddresses(publishers);

    const lasting = [...this.#unusedSince.keys()].sort();
    const unlabeled = publishers.filter(({ labeled }) => labeled === undefined);
    const hasNoLabeledChoice = (container: InspectedContainer): boolean =>
      !claims.some(
        ({ owner, labeled }) => owner === container && labeled.some(({ choices }) => choices.length > 0),
      );
    const chosen = hostPortsOf(holding, (one) => one.chosen);
    const passing = [
      ...portWords(chosen, 'now:'),
      ...sparingWords(unlabeled, lasting, localRange, hasNoLabeledChoice),
    ].sort();
    const hasRanges = lasting.some(isRangeWord);
    return {
      get ports() {
        const words = [...shortened(lasting), ...passing];
        return words.length === 0 ? lasting : words.sort();
      },
      lasting,
      passing,
      held: [...held, ...(hasRanges ? unlabeled.flatMap((one) => one.held) : [])].sort(),
    };
  }
}
