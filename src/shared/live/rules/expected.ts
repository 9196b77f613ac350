/** Reports the expected addresses, and the expected services that cannot be judged. The rule on names reports the others. */
import { visibleIn } from '../../reading.js';
import { firstOf, type Message, msg, type Text, utcText } from '../../text/index.js';
import { portsOfSite } from '../../values/expected.js';
import { matches } from '../../values/mutes.js';
import type { Evidence, PlannedNode } from '../evidence.js';
import type { SiteVisit } from '../expected/evidence.js';
import { fallsShort, type JudgedService } from '../expected/services.js';
import { stateOfSite } from '../expected/states.js';
import { expectedIn } from '../names/index.js';
import { problem } from '../problems.js';
import type { LiveProblem, LiveProblemCode } from '../types.js';
import { rule, wholeCluster } from './rule.js';

/** An address belongs to no datacenter, so no fault of one is taken for its cause. */
const NOWHERE = { datacenter: '' };

/** Returns the nodes that an address names by their own. */
export function nodesAt(address: string, { datacenters }: Evidence): PlannedNode[] {
  const hostname = URL.parse(address)?.hostname.replace(/^\[|\]$/g, '');
  return datacenters.flatMap(({ planned }) => planned ?? []).filter((node) => node.address === hostname);
}

/** Adds the stopped container that would have answered. If the address names no node, that may be on any host. */
function withStoppedContainer(message: Message, address: string, evidence: Evidence): Message {
  const named = nodesAt(address, evidence);
  const [stopped] = evidence.hosts
    .filter(({ name }) => named.length === 0 || named.some(({ host }) => host === name))
    .flatMap(
      ({ name: host, container }) => visibleIn(container)?.stopped?.map((one) => ({ ...one, host })) ?? [],
    )
    .filter(({ port }) => portsOfSite(address).includes(port));
  if (stopped === undefined) return message;
  return msg`${message}; container ${stopped.name} on ${stopped.host}, which has port ${String(stopped.port)}, is not running`;
}

function siteProblems(visit: SiteVisit, evidence: Evidence): (LiveProblem | false | undefined)[] {
  const { url: address, outcome, message: cause = '', expiring } = visit;
  const state = stateOfSite(visit, evidence);
  const found = (code: LiveProblemCode, message: Message, hint?: Message): LiveProblem => ({
    ...problem(code, NOWHERE, message, hint),
    address,
    expected: true,
  });
  const reason = outcome === 'silent' ? msg`${cause}, and this computer reaches no host either` : cause;
  return [
    state === 'down' &&
      found('site-down', withStoppedContainer(msg`${address} is down: ${cause}`, address, evidence)),
    state === 'unknown' &&
      found(
        'expected-unknown',
        msg`${address} cannot be checked: ${reason}`,
        outcome === 'barred' ? msg`Expect a page that this computer may open without a login.` : undefined,
      ),
    expiring &&
      found(
        'site-certificate-ends',
        msg`the certificate of ${expiring.host} expires at ${utcText(expiring.ends)}`,
        msg`Find out why it has not been renewed.`,
      ),
  ];
}

/** The rule on names reports a catalog that cannot be read. */
function unknownService({ entry, state, tallies }: JudgedService, evidence: Evidence): LiveProblem | false {
  const { service, datacenter } = entry;
  const unknown = (reason: Message, hint?: Text): LiveProblem => ({
    ...problem(
      'expected-unknown',
      { ...NOWHERE, service },
      msg`${service} cannot be checked: ${reason}`,
      hint,
    ),
    expected: true,
  });
  if (state !== 'unknown') return false;
  const { datacenters } = evidence;
  if (datacenters.length > 0 && !datacenters.some(({ name }) => matches(datacenter, name)))
    return unknown(msg`the cluster has no datacenter ${datacenter ?? ''}`);
  const unread = tallies.flatMap((tally) => tally.unread);
  const hosts = unread.map(({ host }) => host);
  return (
    hosts.length > 0 && unknown(msg`the containers of ${firstOf(hosts)} cannot be read`, unread[0]?.gap.hint)
  );
}

export const EXPECTED_RULE = rule({
  subject: msg`what the document expects`,
  codes: ['site-down', 'site-certificate-ends', 'expected-unknown'],
  over: wholeCluster,
  needs: () => ({}),
  check: (_readings, _scope, { evidence }) => [
    ...(evidence.sites ?? []).flatMap((visit) => siteProblems(visit, evidence)),
    ...expectedIn(evidence).map((one) => unknownService(one, evidence)),
  ],
});

const entriesOf = (evidence: Evidence, { service = '' }: LiveProblem): JudgedService[] =>
  expectedIn(evidence).filter(({ entry }) => matches(entry.service, service));

/** Returns whether a problem of something expected may still exist, although it does not show now. */
export function mayPersist(evidence: Evidence, found: LiveProblem): boolean {
  if (!found.expected || found.code === 'expected-unknown') return false;
  const visits = (evidence.sites ?? []).filter(({ url }) => url === found.address);
  if (found.code === 'site-certificate-ends') return visits.some(({ outcome }) => outcome !== 'up');
  const states = [
    ...visits.map((visit) => ({ state: stateOfSite(visit, evidence) })),
    ...entriesOf(evidence, found),
  ];
  return states.some((one) => one.state !== 'up' && !fallsShort(one));
}

/** Returns whether a problem is of an expected service that has a healthy instance. An unlabeled container has no name that would show it. */
export function servesAgain(evidence: Evidence, found: LiveProblem): boolean {
  const entries = found.expected && found.tags === undefined ? entriesOf(evidence, found) : [];
  return entries.length > 0 && entries.every(({ healthy }) => healthy > 0);
}
