/** Connects to the instances of the expected services from the other hosts. Their checks run on their own hosts, and pass behind any firewall. */
import { digestOf } from '../../../shared/digest.js';
import { groupBy } from '../../../shared/group-by.js';
import type { BlockedInstance } from '../../../shared/live/expected/evidence.js';
import type { Survey } from '../../../shared/live/survey.js';
import { oncePer } from '../../../shared/memo.js';
import { addressesOfHost } from '../../../shared/probes/host-addresses.js';
import { complete, type Gap, gapOf, partial, type Reading, visibleIn } from '../../../shared/reading.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Host } from '../../../shared/topology/types.js';
import type { ExpectedService } from '../../../shared/values/expected.js';
import { isLoopback, LARGE_CLUSTER, sameAddress } from '../../../shared/values/index.js';
import { matches } from '../../../shared/values/mutes.js';
import type { ConsulApi } from '../../consul/client.js';
import type { ServiceInstance } from '../../consul/service-instance.js';
import { LINES_FUNCTION, sections } from '../../host/script-sections.js';
import { pause } from '../../lib/wait.js';
import { ADDRESSES_SCRIPT, LISTENERS_SCRIPT, parseAddresses, parseListeners } from '../../probes/network.js';
import { connectToAll, Passes } from '../../probes/tcp-trials.js';
import { scriptRunner } from '../../probes/unprompted.js';
import { readServices } from '../agents/answers.js';
import { fromLed } from './datacenter.js';
import { aliveIn, type Round } from './round.js';

/** In a large cluster, this many hosts connect. */
const SAMPLE = 4;
/** Within this time, an instance that was being stopped has left DNS, or is back. */
const SECOND_TRY_MS = 3000;

const SOCKETS_SCRIPT = `${SEARCH_PATH}\n${LINES_FUNCTION}${ADDRESSES_SCRIPT}\n(${LISTENERS_SCRIPT})\n`;
const UNTESTED: Gap = { cause: 'no-access', reason: msg`the test needs bash and coreutils` };
const NO_SOCKETS: Gap = { cause: 'failed', reason: msg`the host’s response cannot be read` };

const passes = new Passes();
const documentDigest = oncePer(digestOf);

interface Member {
  readonly node: string;
  readonly host: Host;
}

interface Target extends ServiceInstance {
  readonly home: Host;
}

interface Attempt {
  readonly from: Host;
  readonly target: Target;
  readonly isOpen: boolean;
}

/** One datacenter's trial. Whatever cannot be read or tried adds a gap. */
interface Trial extends Round {
  readonly datacenter: string;
  readonly expected: readonly ExpectedService[];
  readonly gaps: Gap[];
}

function orGap<T>({ gaps }: Trial, reading: Reading<readonly T[]>): readonly T[] {
  const gap = gapOf(reading);
  if (gap !== undefined) gaps.push(gap);
  return visibleIn(reading) ?? [];
}

const keyOf = ({ node, id, address, port }: ServiceInstance): string =>
  JSON.stringify([node, id, address, port]);

/** Returns the expected instances that callers get. */
async function servingInstances(trial: Trial): Promise<ServiceInstance[]> {
  const { observer, signal, datacenter, expected } = trial;
  const names = [...new Set(expected.map(({ service }) => service.toLowerCase()))];
  const inDns = async (api: ConsulApi, name: string) =>
    (await api.serviceHealth(name)).filter(({ checks }) =>
      checks.every(({ status }) => status !== 'critical'),
    );
  const read = await fromLed(observer, datacenter, (source) =>
    observer.read(source, signal, (api) => readServices(names, (name) => inDns(api, name))),
  );
  const isExpected = ({ service, tags }: ServiceInstance): boolean =>
    expected.some(
      (entry) =>
        matches(entry.service, service) &&
        (entry.tag === undefined || tags.some((tag) => matches(entry.tag, tag))),
    );
  return orGap(trial, read).filter(isExpected);
}

/** Returns a host's instances that should accept TCP connections from other hosts. Only that host's own addresses are contacted. */
async function targetsOn(
  trial: Trial,
  home: Host,
  instances: readonly ServiceInstance[],
): Promise<readonly Target[]> {
  const { observer, signal } = trial;
  // The registrar tags the services of UDP ports.
  const candidates = instances.filter(({ port, tags }) => port > 0 && !tags.includes('udp'));
  if (candidates.length === 0) return [];
  const read = await observer.on(home.name, signal, async (connection) => {
    const all = sections(await scriptRunner(connection)(SOCKETS_SCRIPT, []));
    const seen = { addresses: parseAddresses(all), listeners: parseListeners(all) };
    // At least the SSH server listens on every host.
    if (seen.listeners.length === 0) trial.gaps.push(NO_SOCKETS);
    const addresses = [home.advertise, ...addressesOfHost(home, seen, observer.access.topology.hosts)];
    const isOnlyUdpOrLocal = ({ port }: ServiceInstance): boolean => {
      const sockets = seen.listeners.filter((one) => one.port === port);
      return sockets.length > 0 && sockets.every((one) => one.protocol === 'udp' || isLoopback(one.address));
    };
    const isOwn = ({ address }: ServiceInstance): boolean =>
      !isLoopback(address) && addresses.some((one) => sameAddress(one, address));
    return seen.listeners.length === 0
      ? []
      : candidates.filter((one) => isOwn(one) && !isOnlyUdpOrLocal(one));
  });
  return orGap(trial, read).map((instance) => ({ ...instance, home }));
}

/** Connects from one host to the targets on the others. A probe that could not run is no attempt. */
async function attemptsFrom(trial: Trial, from: Host, all: readonly Target[]): Promise<readonly Attempt[]> {
  const { observer, signal } = trial;
  const targets = all.filter(({ home }) => home !== from);
  if (targets.length === 0) return [];
  const trialOf = (target: Target): string => documentDigest(observer.access.topology) + keyOf(target);
  const read = await observer.on(from.name, signal, async (connection) => {
    const due = passes.due(connection, targets.map(trialOf));
    const tried = targets.filter((target) => due.has(trialOf(target)));
    const probes = tried.map(({ address, port }) => ({ host: from.name, address, port }));
    const outcomes = await connectToAll(scriptRunner(connection), probes);
    const results = new Map(tried.map((target, index) => [target, outcomes[index]?.result]));
    return targets.flatMap((target) => {
      const result = results.get(target);
      if (result === 'open') passes.record(connection, trialOf(target));
      if (result === 'untested') trial.gaps.push(UNTESTED);
      return result === 'untested' ? [] : { from, target, isOpen: result === undefined || result === 'open' };
    });
  });
  return orGap(trial, read);
}

/** Returns the instances that some host fails to reach twice, while they are in DNS before and after. */
async function blockedAmong(trial: Trial, members: readonly Member[]): Promise<BlockedInstance[]> {
  const instances = await servingInstances(trial);
  const onHosts = members.map(({ node, host }) =>
    targetsOn(
      trial,
      host,
      instances.filter((one) => matches(node, one.node)),
    ),
  );
  const targets = (await Promise.all(onHosts)).flat();
  const senders = members.length > LARGE_CLUSTER ? members.slice(0, SAMPLE) : members;
  const tryAll = async () =>
    (await Promise.all(senders.map(({ host }) => attemptsFrom(trial, host, targets)))).flat();
  const hasFailed = new Set((await tryAll()).flatMap(({ target, isOpen }) => (isOpen ? [] : target)));
  if (hasFailed.size === 0) return [];
  await pause(SECOND_TRY_MS, { signal: trial.signal });
  const attempts = groupBy(await tryAll(), ({ target }) => target);
  const stillServing = new Set((await servingInstances(trial)).map(keyOf));
  return [...hasFailed].flatMap((target) => {
    const own = attempts.get(target) ?? [];
    const from = own.flatMap((attempt) => (attempt.isOpen ? [] : attempt.from.name));
    if (from.length === 0 || !stillServing.has(keyOf(target))) return [];
    const { service, node, id, port, home } = target;
    return { service, node, id, port, host: home.name, from, isReached: own.some(({ isOpen }) => isOpen) };
  });
}

/** @returns undefined if the document expects no service */
export async function readConnections(round: Round): Promise<Survey['connections']> {
  const { observer, ready } = round;
  const { topology } = observer.access;
  if (observer.options.skipsLabeled || (observer.evidence.expects ?? []).length === 0) return undefined;
  await ready;
  const read = topology.datacenters.map(async ({ name: datacenter }) => {
    const expected = (observer.evidence.expects ?? []).filter((one) => matches(one.datacenter, datacenter));
    const alive = aliveIn(observer.datacenter(datacenter));
    const members = allNodes(topology)
      .filter((one) => one.datacenter.name === datacenter && alive?.has(one.node.name))
      .map(({ node, host }) => ({ node: node.name, host }));
    if (expected.length === 0 || members.length < 2) return [];
    const trial: Trial = { ...round, datacenter, expected, gaps: [] };
    const blocked = await blockedAmong(trial, members);
    const [gap] = trial.gaps;
    return { datacenter, blocked: gap === undefined ? complete(blocked) : partial(blocked, gap) };
  });
  return (await Promise.all(read)).flat();
}
