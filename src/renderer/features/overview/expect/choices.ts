/** The rows of the dialog: what the document expects, and what runs beyond that. Pure. */
import {
  beyond,
  countOf,
  countsAll,
  type Proposal,
} from '../../../../shared/capabilities/registrar/live/running-now.js';
import type { ExpectChange } from '../../../../shared/topology/expect-edits.js';
import {
  type Expectation,
  type ExpectedService,
  expectedServices,
  shownAddress,
} from '../../../../shared/values/expected.js';
import { matches } from '../../../../shared/values/mutes.js';

export interface Choice {
  /** Stays the same while hosts are being read. */
  readonly key: string;
  readonly entry: Expectation;
  /** Its position in the document's list; absent if it is new. */
  readonly index?: number;
  /** What runs of the service; absent for an address, or an entry that counts only some instances. */
  readonly running?: Proposal | undefined;
  readonly isChosen: boolean;
  readonly instances: number;
}

const serviceLabel = ({ service, tag, datacenter }: ExpectedService): string =>
  [tag === undefined ? service : `${tag}.${service}`, datacenter].filter(Boolean).join(' · ');

export const labelOf = (entry: Expectation): string =>
  typeof entry === 'string' ? shownAddress(entry) : serviceLabel(entry);

/**
 * Proposes more where more runs, but never less: an outage must not become what is expected.
 * @param declined what the user has left out before
 */
export function choicesOf(
  expect: readonly Expectation[],
  running: readonly Proposal[],
  declined: readonly ExpectedService[],
): Choice[] {
  const surplus = beyond(expectedServices(expect), running);
  const proposed = new Set(beyond(declined, surplus));
  const listed = expect.map((entry, index): Choice => {
    const row = { key: `${index} ${labelOf(entry)}`, entry, index, isChosen: true };
    if (typeof entry === 'string') return { ...row, instances: 1 };
    const own = running.find((one) => countsAll(entry) && matches(entry.service, one.entry.service));
    return { ...row, running: own, instances: countOf(own && proposed.has(own) ? own.entry : entry) };
  });
  const unlisted = surplus
    .filter((proposal) => !listed.some((choice) => choice.running === proposal))
    .map((proposal) => ({
      key: proposal.entry.service,
      entry: proposal.entry,
      running: proposal,
      isChosen: proposed.has(proposal),
      instances: countOf(proposal.entry),
    }));
  return [...listed, ...unlisted];
}

function chosenEntry({ entry, instances }: Choice): Expectation {
  if (typeof entry === 'string') return entry;
  const { instances: _proposed, ...named } = entry;
  return instances === 1 ? named : { ...named, instances };
}

export const chosenEntries = (choices: readonly Choice[]): Expectation[] =>
  choices.filter(({ isChosen }) => isChosen).map(chosenEntry);

export function changeOf(choices: readonly Choice[]): ExpectChange {
  const listed = choices.flatMap(({ index, ...choice }) => (index === undefined ? [] : { ...choice, index }));
  return {
    add: chosenEntries(choices.filter(({ index }) => index === undefined)),
    remove: listed.filter(({ isChosen }) => !isChosen).map(({ index }) => index),
    recount: listed.filter(
      ({ entry, instances }) => typeof entry !== 'string' && instances !== countOf(entry),
    ),
  };
}
