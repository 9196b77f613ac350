/** Servers, clients and datacenters that existed according to the members, the settings or the logs, and that are gone. */
import { mergedMembers } from '../../live/merge.js';
import { membersOf } from '../../live/sight.js';
import { firstOf, msg } from '../../text/index.js';
import { addressOf, isIpAddress, sameAddress } from '../../values/index.js';
import {
  type Case,
  type Cause,
  type CauseRule,
  hasOutage,
  isBlamed,
  isOnHost,
  quoted,
  running,
  saw,
} from './case.js';
import { departuresIn } from './departures.js';
import { placeOfNodes } from './live.js';

/** Returns the working datacenters whose members are all known. A document that lists the nodes is compared with them instead. */
function poolsOf(c: Case) {
  if (c.evidence.inspection.target === 'document' && c.evidence.address === undefined) return [];
  return c.evidence.datacenters.flatMap((seen) => {
    const datacenter = seen.name;
    const witness = c.agents.find((one) => one.datacenter === datacenter && one.leader);
    if (!witness || hasOutage(c, datacenter) || membersOf(seen).state !== 'complete') return [];
    const members = mergedMembers(seen) ?? [];
    const departures = departuresIn(c, datacenter, 'lan');
    const left = members.filter(
      ({ name, status }) =>
        status === 'left' && departures.get(name)?.how !== 'removed' && !isBlamed(c, name),
    );
    return { seen, datacenter, witness, members, departures, left };
  });
}

type Pool = ReturnType<typeof poolsOf>[number];

/** Autopilot gives a dead server the status `left`, so only a log tells it from one that was retired. */
function missingServers(
  c: Case,
  { datacenter, witness, members, departures, left }: Pool,
): Cause | undefined {
  const servers = members.filter(({ server, status }) => server && status !== 'left');
  const expected = Math.max(0, ...servers.map(({ expect = 0 }) => expect));
  const count = servers.length;
  const hasDied = (name: string): boolean => ['failed', 'evicted'].includes(departures.get(name)?.how ?? '');
  // An even number of servers is seldom anyone's aim.
  const isEven = count % 2 === 0;
  const gone = left.flatMap(({ name, server }) =>
    server && (count < expected || (isEven && hasDied(name))) ? name : [],
  );
  const explained = c.agents.filter(
    ({ isServer, node, ...agent }) =>
      isServer &&
      agent.datacenter === datacenter &&
      isBlamed(c, node) &&
      !servers.some(({ name }) => name === node),
  );
  if (explained.length > 0 && count + explained.length >= expected) return undefined;
  const setting = count < expected ? [saw(witness, `bootstrap_expect = ${expected}`)] : [];
  if (gone.length === 0) {
    const isRemoved =
      members.some(({ server, status }) => server && status === 'left') ||
      [...departures.values()].some(({ how }) => how === 'removed');
    if (count >= expected || !isEven || isRemoved) return undefined;
    return {
      code: 'server-missing',
      datacenter,
      mayBeIntended: true,
      message: msg`${datacenter} has ${count} servers, but bootstrap_expect says that it had ${expected}`,
      evidence: setting,
      next: msg`Start the missing server, or add another one.`,
    };
  }
  const isHarmed = gone.some(hasDied);
  if (!isHarmed && !isEven) return undefined;
  return {
    code: 'server-missing',
    datacenter,
    ...placeOfNodes(gone),
    mayBeIntended: !isHarmed,
    message: msg`${datacenter} has lost the server ${firstOf(gone)}, which leaves ${count} of ${Math.max(expected, count + 1)}`,
    evidence: [
      ...gone.map((name) => departures.get(name)?.seen ?? saw(witness, msg`${name} has the status left`)),
      ...setting,
    ],
  };
}

/** Consul drops a failed member, with its services and checks, after `reconnect_timeout`. */
function forgottenMembers(c: Case, { datacenter, witness, members, departures }: Pool): Cause | undefined {
  // A restart, as in a recovery, also drops the failed members.
  const since = witness.runtime?.startedAt ?? 0;
  const gone = [...departures].filter(
    ([name, { how, seen }]) =>
      how === 'failed' &&
      Date.parse(seen.at) > since &&
      !members.some((one) => one.name === name) &&
      !isBlamed(c, name),
  );
  const names = gone.map(([name]) => name);
  if (names.length === 0) return undefined;
  return {
    code: 'member-missing',
    datacenter,
    ...placeOfNodes(names),
    message: msg`${firstOf(names)} failed and did not return, so Consul has removed it with its services`,
    evidence: gone.slice(0, 3).map(([, { seen }]) => seen),
  };
}

function leftClients(_: Case, { datacenter, witness, members, departures, left }: Pool): Cause | undefined {
  const inUse = new Set(members.flatMap(({ status, address }) => (status === 'alive' ? address : [])));
  const names = left.flatMap(({ name, server, address }) =>
    server || inUse.has(address) || departures.get(name)?.how === 'evicted' ? [] : name,
  );
  if (names.length === 0) return undefined;
  return {
    code: 'member-left',
    datacenter,
    ...placeOfNodes(names),
    message: msg`${firstOf(names)} has left the cluster, so its services are no longer listed`,
    evidence: names.slice(0, 3).map((name) => saw(witness, msg`${name} has the status left`)),
    next: msg`If it should be a member, diagnose its host.`,
  };
}

function missingDatacenters(c: Case, { seen, datacenter, members }: Pool): Cause | undefined {
  if (seen.reaches.state !== 'complete' || c.problems.some(({ code }) => code === 'wan-cut'))
    return undefined;
  const known = new Set([
    ...c.datacenters.map(({ name }) => name),
    ...seen.reaches.value.map((one) => one.datacenter),
  ]);
  const gone = [...departuresIn(c, datacenter, 'wan')].flatMap(([member, departure]) => {
    const name = /\.([^.]+)$/.exec(member)?.[1];
    return name === undefined || known.has(name) ? [] : { name, ...departure };
  });
  const lost = gone.find(({ name }) => gone.every((one) => one.name !== name || one.how === 'failed'));
  const place = { code: 'datacenter-missing', datacenter } as const;
  if (lost !== undefined)
    return {
      ...place,
      message: msg`the servers of ${lost.name} failed, and ${datacenter} no longer knows that datacenter`,
      evidence: [lost.seen],
    };
  if (known.size > 1 || gone.length > 0) return undefined;
  // Servers often list their own datacenter too, and a host name does not tell whose it is.
  const isForeign = (address: string): boolean =>
    isIpAddress(address) &&
    !members.some((one) => sameAddress(one.address, address)) &&
    !c.agents.some((one) => isOnHost(one, address));
  const failures = (agent: Pool['witness']) => quoted(agent, /\(WAN\) couldn't join/);
  const server = running(c).find(
    (one) =>
      one.isServer &&
      one.settings.joinWan.some((entry) => isForeign(addressOf(entry)) || failures(one).length > 0),
  );
  return (
    server && {
      ...place,
      message: msg`${datacenter} knows no other datacenter, although ${server.node} is set to join ${firstOf(server.settings.joinWan)} over the WAN`,
      evidence: [saw(server, `retry_join_wan = ${server.settings.joinWan.join(', ')}`), ...failures(server)],
    }
  );
}

export const MISSING_RULES: readonly CauseRule[] = [
  (c) =>
    poolsOf(c).flatMap((pool) =>
      [missingServers, forgottenMembers, leftClients, missingDatacenters].map((rule) => rule(c, pool)),
    ),
];
