/** The states of all entries of `expect`. Pure. */
import { oncePer } from '../../memo.js';
import { type Evidence, isPending } from '../evidence.js';
import { expectedIn } from '../names/index.js';
import type { SiteVisit } from './evidence.js';
import type { ExpectedState, SiteState } from './types.js';

/** Silence says nothing about a site while this computer may be offline. */
function stateOfSilence({ hosts, address }: Evidence): SiteState['state'] {
  const contacts = address === undefined ? hosts.map(({ login }) => login) : [address.agent];
  const isReached = (contact: (typeof contacts)[number]): boolean =>
    contact.state !== 'unavailable' || contact.gap.cause === 'denied' || contact.gap.answer !== undefined;
  if (contacts.some(isReached)) return 'down';
  return contacts.some(isPending) ? 'pending' : 'unknown';
}

export const reachesNoHost = (evidence: Evidence): boolean => stateOfSilence(evidence) === 'unknown';

/** A stranger's document must not make this computer request its own networks. One by address has its own consent. */
export const isTrusted = ({ hosts, address }: Evidence): boolean =>
  address !== undefined || hosts.some(({ login }) => login.state === 'complete');

export function stateOfSite({ outcome }: SiteVisit, evidence: Evidence): SiteState['state'] {
  if (outcome === 'silent') return stateOfSilence(evidence);
  if (outcome === 'withheld')
    return evidence.hosts.some(({ login }) => isPending(login)) ? 'pending' : 'unknown';
  return ({ pending: 'pending', up: 'up', failed: 'down', barred: 'unknown' } as const)[outcome];
}

/** Returns the addresses, and then the services. */
export const expectedStates = oncePer((evidence: Evidence): ExpectedState[] => [
  ...(evidence.sites ?? []).map((visit) => ({ address: visit.url, state: stateOfSite(visit, evidence) })),
  ...expectedIn(evidence).map(({ entry, state, healthy }) => ({ ...entry, state, healthy })),
]);
