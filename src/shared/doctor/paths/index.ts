/** The findings about the paths from applications to services. */
import { groupBy } from '../../group-by.js';
import { NO_LOGIN } from '../../live/evidence.js';
import { firstBroken, originText, type PathHop } from '../../live/lookup-path.js';
import type { Skipped } from '../../live/rules/rule.js';
import type { LiveProblem, LiveProblemCode } from '../../live/types.js';
import { oncePer } from '../../memo.js';
import { type Gap, gapOf, visibleIn } from '../../reading.js';
import { english, type Message, msg, offering, suggest } from '../../text/index.js';
import { isSparePort } from '../catalog/callers.js';
import { instancesIn, isCritical } from '../catalog/view.js';
import { JOIN_CODES, START_CODES } from '../codes/agents.js';
import { LOAD_FAULTS } from '../codes/load.js';
import type { PathCode } from '../codes/paths.js';
import { isFault } from '../codes.js';
import { type Agent, type Case, type Cause, type CauseRule, hasOutage, observed } from '../rules/case.js';
import { NOT_TRIED, OUTSIDE } from './dns.js';
import type { HostSetup, PathsEvidence, Trip } from './evidence.js';
import { Network } from './network.js';
import { tagIn } from './unanswered-name.js';
import { walk } from './walk.js';

interface Walked {
  readonly trip: Trip;
  readonly service: string | undefined;
  readonly hops: readonly PathHop[];
  readonly isCutOff: boolean;
  readonly hasIgnoredLine: boolean;
}

const walkAll = oncePer((evidence: PathsEvidence): Walked[] => {
  const net = new Network(evidence);
  return evidence.trips.map((trip) => ({
    trip,
    service: net.target(trip.name, trip.datacenter)?.service,
    hops: walk(net, trip),
    isCutOff: net.origin(trip)?.container?.isCutOff === true,
    hasIgnoredLine: Boolean(net.origin(trip)?.resolver?.ignored?.length),
  }));
});

const walked = ({ evidence }: Case): Walked[] => (evidence.paths ? walkAll(evidence.paths) : []);

const AGENT_FAULTS = { ...START_CODES, ...JOIN_CODES, ...LOAD_FAULTS };

const WITHOUT_RESOLVER: readonly LiveProblemCode[] = [
  'resolver-down',
  'resolver-silent',
  'container-dns-broken',
];

/** A document has an entry for each agent of a machine, and the paths name only one of them. */
const agentsOn = (c: Case, host: string | undefined): Agent[] =>
  c.agents.filter(({ node }) =>
    c.evidence.paths?.agents.some((one) => one.node === node && one.host === host),
  );

/** Returns whether the agent or the resolver of a host is down, or has a fault that an earlier rule reports. */
function isExcused(c: Case, host: string | undefined): boolean {
  const agents = agentsOn(c, host);
  const isAt = ({ node, nodes, ...place }: Cause): boolean =>
    place.host === host || agents.some((agent) => agent.node === node || nodes?.includes(agent.node));
  // A fault of one application, such as a refused request, leaves the host's paths as they are.
  const isOfAgent = (cause: Cause): boolean =>
    cause.code in AGENT_FAULTS ||
    (isFault(cause) && cause.service === undefined && c.problems.some((one) => cause.explains?.(one)));
  return (
    agents.some(({ leader }) => !leader) ||
    c.causes.some((cause) => isOfAgent(cause) && isAt(cause)) ||
    c.problems.some(
      (one) =>
        (one.host === host && WITHOUT_RESOLVER.includes(one.code)) ||
        (one.code === 'node-failed' && agents.some(({ node }) => node === one.node)),
    )
  );
}

const isOfService = ({ kind, code }: PathHop): boolean =>
  kind === 'catalog' || kind === 'instance' || code === 'dns-alias-unresolved';

/** Returns the hops of a path that are findings: where its DNS first breaks or else its warnings, and each instance that fails. */
function problemsOf(c: Case, { trip, service, hops }: Walked): PathHop[] {
  if (hasOutage(c, trip.datacenter) || isExcused(c, trip.host)) return [];
  const dns = hops.filter(({ kind }) => kind !== 'instance');
  const broken = firstBroken(dns);
  const hasCause = c.causes.some((one) => service !== undefined && one.service === service && isFault(one));
  return [
    ...(broken ? [broken] : trip.dns === 'nearby' ? [] : dns),
    ...hops.filter(({ kind }) => kind === 'instance'),
  ].filter((hop) => hop.code !== undefined && !isExcused(c, hop.host) && !(hasCause && isOfService(hop)));
}

function messageOf({ trip, service, hops }: Walked, { kind, state, message }: PathHop): Message {
  const from =
    trip.container === undefined ? trip.host : msg`the container ${trip.container} on ${trip.host}`;
  if (state === 'warning')
    return kind === 'instance' ? msg`${message}` : msg`DNS for ${from} is incomplete: ${message}`;
  if (kind === 'instance') return msg`${from} cannot connect to ${service ?? trip.name}: ${message}`;
  if (hops.some(({ hasLastAnswer }) => hasLastAnswer))
    return msg`${from} gets no current answer for ${trip.name}: ${message}`;
  return trip.dns === 'nearby'
    ? msg`${from} cannot resolve Consul’s names, although others can: ${message}`
    : msg`${from} cannot resolve ${trip.name}: ${message}`;
}

/** Unless an application is known to use the name, nothing proves that it should use a forwarder, or get through a firewall. */
const MAY_BE_INTENDED: readonly PathHop['code'][] = ['dns-bypassed', 'instance-blocked'];

/** Returns whether a path may be closed on purpose, because no application is known to need it. */
function mayBeClosed(c: Case, { trip, service, hasIgnoredLine }: Walked, { code, host }: PathHop): boolean {
  if (trip.dns === 'named') return false;
  if (code === 'dns-bypassed') return !hasIgnoredLine;
  // A forwarder may be meant only for the names that have their datacenter.
  if (code === 'dns-not-routed') {
    const { setup } = c.evidence.paths?.hosts.find(({ name }) => name === host) ?? {};
    return ((setup && visibleIn(setup)?.forwarders) ?? []).some(
      ({ isRunning, routes }) =>
        isRunning && routes.some(({ domain }) => domain.startsWith(`${trip.datacenter}.`)),
    );
  }
  if (code === 'dns-alias-unresolved')
    return c.causes.some((one) => one.code === 'recursors-missing' && one.service === service);
  // ACLs that hide only some services were written to do so.
  if (code === 'dns-hidden')
    return walked(c).some(
      (one) =>
        one.trip.dns && one.trip.host === trip.host && one.service !== 'consul' && !firstBroken(one.hops),
    );
  if (code === 'instance-blocked' || code === 'instance-unroutable') return true;
  // Only a sample of the services is tried.
  const failed = new Set(
    walked(c).flatMap((one) =>
      one.hops.some(({ kind, state }) => kind === 'instance' && state === 'broken') ? one.service : [],
    ),
  );
  const all = instancesIn(c, trip.datacenter);
  const own = all.filter((one) => one.service === service);
  const working = all.filter((one) => !isCritical(one) && !failed.has(one.service));
  return own.length > 0 && own.every((one) => isSparePort(one, working));
}

const pathCauses: CauseRule = (c) => {
  const at = c.evidence.paths?.at ?? c.at;
  const all = walked(c).flatMap((path) => problemsOf(c, path).map((hop) => ({ path, hop })));
  const isSure = ({ path }: (typeof all)[number]): boolean => path.trip.dns !== 'nearby';
  // What is broken for those that use DNS is broken for their neighbors too.
  const found = all.filter(
    (one) =>
      isSure(one) ||
      !all.some(
        (other) =>
          isSure(other) &&
          other.hop.state === 'broken' &&
          !isOfService(other.hop) &&
          other.path.trip.host === one.path.trip.host,
      ),
  );
  // An application that is known to use the name speaks for its group.
  found.sort((a, b) => Number(b.path.trip.dns === 'named') - Number(a.path.trip.dns === 'named'));
  // ACLs that hide the catalog from every agent are one cause, however many hosts meet it.
  const denied = c.problems.flatMap(({ code, datacenter }) => (code === 'dns-denied' ? datacenter : []));
  const placeOf = ({ path: { trip }, hop }: (typeof all)[number]) =>
    hop.code === 'dns-hidden' && denied.includes(trip.datacenter) ? [trip.datacenter] : hop.host;
  const groups = groupBy(found, (one) =>
    JSON.stringify([
      isSure(one),
      one.path.isCutOff,
      one.hop.code,
      placeOf(one),
      isOfService(one.hop) && one.path.service,
    ]),
  );
  return [...groups.values()].map((group): Cause => {
    const [first] = group;
    const { path, hop } = first;
    const { trip, service } = path;
    const there = agentsOn(c, hop.host);
    const agent = there.find(({ node }) => node === hop.node) ?? there[0];
    const [sender] = agentsOn(c, trip.host);
    const others = [
      ...new Set(
        group.map(
          (one) =>
            `${originText(one.path.trip)} → ${one.hop.kind === 'instance' ? one.hop.subject : one.path.trip.name}`,
        ),
      ),
    ];
    // Status has this problem only for a service that the document expects.
    const isOfInstance = (one: LiveProblem): boolean =>
      one.code === 'instance-blocked' &&
      hop.kind === 'instance' &&
      one.service === service &&
      one.host === hop.host;
    const shown = hop.kind === 'instance' ? [] : path.hops.filter(({ kind }) => kind !== 'instance');
    return {
      code: isSure(first) ? (hop.code as PathCode) : 'dns-not-set-up',
      datacenter: agent?.datacenter ?? trip.datacenter,
      host: hop.host ?? trip.host,
      ...(agent && { node: agent.node }),
      ...(agent &&
        sender &&
        trip.host !== hop.host &&
        hop.code?.endsWith('-blocked') && { links: [{ from: sender.node, to: agent.node }] }),
      ...(isOfService(hop) && service !== undefined && { service }),
      ...((hop.likely || (MAY_BE_INTENDED.includes(hop.code) && trip.dns !== 'named')) && { likely: true }),
      subjects: group.flatMap(({ hop: { node, instance: id } }) => (node && id ? { node, id } : [])),
      tag: tagIn(trip.name, service),
      mayBeIntended: !c.problems.some(isOfInstance) && mayBeClosed(c, path, hop),
      message: messageOf(path, hop),
      evidence: [
        ...shown
          .filter((one) => one !== hop)
          .map(({ subject, message }) => observed(trip.host, at, msg`${subject}: ${message}`)),
        observed(trip.host, at, msg`affected paths: ${others.slice(0, 8)}`),
      ],
      next:
        c.evidence.lacksResolver && trip.container !== undefined && hop.code === 'nameservers-mixed'
          ? offering(
              msg`To fix this, set dns.resolver: true in the document, and apply it${suggest('apply')}.`,
              'dns-resolver-on',
            )
          : hop.next,
      explains: (one) =>
        isOfInstance(one) ||
        (hop.code === 'dns-hidden' && one.code === 'dns-denied' && one.datacenter === trip.datacenter) ||
        (path.isCutOff &&
          hop.code === 'dns-blocked' &&
          one.code === 'resolver-unreachable' &&
          one.host === trip.host),
    };
  });
};

/** Returns the instances that accepted a connection. */
export const reachedInstances = (c: Case) =>
  walked(c).flatMap(({ trip: { datacenter }, service = '', hops }) =>
    hops.flatMap(({ state, node, instance: id }) =>
      state === 'ok' && node && id ? { datacenter, service, node, id } : [],
    ),
  );

export const PATH_RULES: readonly CauseRule[] = [pathCauses];

const SUBJECT = msg`paths from applications to services`;

const NEEDS_ROOT = msg`Log in as root, or as a user who may use sudo.`;

const hasUnreadContainers = (setup: HostSetup | undefined): boolean =>
  setup?.containers.some(({ resolver, isInfrastructure }) => !isInfrastructure && !resolver) === true;

/** Returns what could not be checked. */
export function pathsGaps(c: Case): Skipped[] {
  const { paths, inspection } = c.evidence;
  const skipped = (gap: Gap | undefined, host?: string, subject = SUBJECT): Skipped[] =>
    gap === undefined ? [] : [{ subject, codes: [], place: { datacenter: '', ...(host && { host }) }, gap }];
  if (paths === undefined) return inspection.target === 'address' ? skipped(gapOf(NO_LOGIN)) : [];
  const untried = walked(c).flatMap(({ trip, hops }) =>
    hops.flatMap((hop) => (hop.state === 'unknown' && trip.dns !== 'nearby' ? { trip, hop } : [])),
  );
  return [
    ...paths.catalogs.flatMap(({ datacenter, services }) =>
      hasOutage(c, datacenter) ? [] : skipped(gapOf(services)),
    ),
    ...paths.hosts.flatMap(({ name, setup }) => [
      ...skipped(gapOf(setup), name),
      ...(hasUnreadContainers(visibleIn(setup))
        ? skipped({ cause: 'no-access', reason: NOT_TRIED, hint: NEEDS_ROOT }, name, msg`DNS in containers`)
        : []),
    ]),
    ...[...groupBy(untried, ({ hop }) => english(hop.message)).values()].flatMap((group) => {
      const subjects = [...new Set(group.map(({ hop }) => hop.subject))];
      const { message } = group[0].hop;
      const shown =
        subjects.length > 4
          ? msg`${subjects.slice(0, 3).join(', ')} and ${subjects.length - 3} more`
          : msg`${subjects}`;
      // The other hops are left alone on purpose, or belong to a host that has a gap of its own.
      const showsFaults = message === NOT_TRIED || group[0].hop.kind === 'catalog';
      const hint = message === OUTSIDE && {
        hint: msg`To try another address, use raftyard lookup NAME --from HOST.`,
      };
      return skipped({ cause: 'no-access', reason: message, ...hint }, undefined, shown).map((one) => ({
        ...one,
        showsFaults,
      }));
    }),
  ];
}

export interface PathsSummary {
  /** The number of registered services, without Consul's own. */
  readonly services: number;
  /** The number of those that were resolved or connected to. */
  readonly servicesTried: number;
  /** The number of instances to which a connection was attempted. */
  readonly instancesTried: number;
  /** The hosts and containers from which DNS was followed; empty if nothing shows that DNS is used. */
  readonly dnsFrom: readonly string[];
  /** Present if a host or a container could not be read, which may use DNS too. */
  readonly isPartlyRead?: true;
}

export function pathsSummary(c: Case): PathsSummary | undefined {
  const { paths } = c.evidence;
  if (paths === undefined || paths.catalogs.every(({ services }) => services.state === 'unavailable'))
    return undefined;
  const connections = ({ hops }: Walked): PathHop[] =>
    hops.filter(({ kind, state }) => kind === 'instance' && (state === 'ok' || state === 'broken'));
  const all = walked(c);
  const tried = all.filter(
    (one) => one.service !== 'consul' && (one.trip.dns !== undefined || connections(one).length > 0),
  );
  const services = paths.catalogs.reduce((sum, one) => sum + (visibleIn(one.services) ?? 0), 0);
  return {
    services,
    servicesTried: Math.min(
      services,
      new Set(tried.map(({ trip, service }) => `${trip.datacenter} ${service}`)).size,
    ),
    instancesTried: new Set(all.flatMap(connections).map(({ subject }) => subject)).size,
    dnsFrom: [...new Set(all.flatMap(({ trip }) => (trip.dns ? originText(trip) : [])))],
    ...(paths.hosts.some(({ setup }) => gapOf(setup) || hasUnreadContainers(visibleIn(setup))) && {
      isPartlyRead: true,
    }),
  };
}
