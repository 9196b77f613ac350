/** The words with which a title leads if the document has `expect`. Pure. */
import { type Message, msg, namesOr, plural } from '../../text/index.js';
import { siteName } from '../../values/expected.js';
import type { ExpectedState, ServiceState, SiteState } from './types.js';

const isSite = (one: ExpectedState): one is SiteState => 'address' in one;
const isService = (one: ExpectedState): one is ServiceState => 'service' in one;

const isServing = (one: ExpectedState): boolean =>
  one.state === 'up' || (one.state === 'excused' && one.healthy > 0);

export const isUnmet = ({ state }: ExpectedState): boolean => state === 'down' || state === 'degraded';

export const isSiteDown = (one: ExpectedState): boolean => isSite(one) && one.state === 'down';

/** Returns whether nothing that is expected fails, is unknown, or waits for a change. */
export const areAllServing = (expected: readonly ExpectedState[] = []): boolean => expected.every(isServing);

/** Names only the sites in the worst state. */
function sitesPart(sites: readonly SiteState[]): Message[] {
  const worst = (['down', 'unknown', 'pending', 'up'] as const).find((state) =>
    sites.some((site) => site.state === state),
  );
  if (worst === undefined) return [];
  const hosts = [
    ...new Set(sites.filter(({ state }) => state === worst).map(({ address }) => siteName(address))),
  ];
  const names = namesOr(hosts, msg`${hosts.length} sites`);
  return [
    {
      down: plural(hosts.length, msg`${names} is down{#site}`, msg`${names} are down{#site}`),
      unknown: msg`${names} cannot be checked`,
      pending: msg`checking ${names}…`,
      up: plural(hosts.length, msg`${names} is up{#site}`, msg`${names} are up{#site}`),
    }[worst],
  ];
}

function servicesPart(services: readonly ServiceState[], saysUp: boolean): Message[] {
  const [all, up] = [services.length, services.filter(isServing).length];
  if (all === 0) return [];
  if (services.some(({ state }) => state === 'pending')) return [msg`checking services…`];
  const unknown = services.filter(({ state }) => state === 'unknown').length;
  if (unknown === all) return [msg`services cannot be checked`];
  const count = saysUp
    ? plural(all, msg`${up} of 1 service up`, msg`${up} of ${all} services up`)
    : plural(all, msg`${up} of 1 service`, msg`${up} of ${all} services`);
  return [unknown === 0 ? count : msg`${count} (${unknown} unknown)`];
}

/** Returns the parts of "shop.example is up · 2 of 2 services". */
export function expectedParts(expected: readonly ExpectedState[] = []): Message[] {
  const sites = sitesPart(expected.filter(isSite));
  // After "is down", a bare count would read as the services that are down.
  const saysUp = sites.length === 0 || expected.some(isSiteDown);
  return [...sites, ...servicesPart(expected.filter(isService), saysUp)];
}

/** Returns a verdict on the sites and one on the services, the worse first. Each can stand alone. */
export function expectedVerdicts(expected: readonly ExpectedState[] = []): Message[] {
  const [sites, services] = [expected.filter(isSite), expected.filter(isService)];
  const rank = (states: readonly ExpectedState[]): number =>
    states.some(isUnmet) ? 0 : areAllServing(states) ? 2 : 1;
  const verdicts = [...sitesPart(sites), ...servicesPart(services, true)];
  return rank(services) < rank(sites) ? verdicts.toReversed() : verdicts;
}

/** Returns the expected services that are down, in lower case. */
export const expectedNamesDown = (expected: readonly ExpectedState[] = []): ReadonlySet<string> =>
  new Set(
    expected.filter(isService).flatMap((one) => (one.state === 'down' ? one.service.toLowerCase() : [])),
  );

export const expectedDownIn = (expected?: readonly ExpectedState[]): number =>
  expectedNamesDown(expected).size;
