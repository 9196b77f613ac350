/** Reads a server's own view: its leader, its settings, the members and the Raft configuration. All throw only when canceled. */
import { DENIED } from '../../../shared/live/access.js';
import { datedMembers, failureOf, updateServer, withLeader } from '../../../shared/live/evidence.js';
import { type ObservedMember, type ObservedRaft, SERF } from '../../../shared/live/index.js';
import { lacks } from '../../../shared/live/sight.js';
import {
  complete,
  type Gap,
  gapOf,
  mapReading,
  partial,
  type Reading,
  unavailable,
  visibleIn,
} from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { has } from '../../../shared/versions/index.js';
import type { Self } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { securityOf } from '../../consul/security.js';
import { isNameServer } from '../../consul/self.js';
import { readConfiguration, readLeader, readPeersAsVoters } from '../../probes/raft.js';
import { toMember } from '../agents/answers.js';
import type { Observer, ReadOptions, Source } from './observer.js';

export const RAFT_DENIED: Gap = { cause: 'denied', reason: DENIED.raft.message, hint: DENIED.raft.hint };
const RAFT_NOT_FOUND: Gap = {
  cause: 'failed',
  reason: msg`Consul or a proxy returned 404 for the Raft configuration`,
};
export const UNSUPPORTED: Gap = { cause: 'unsupported', reason: msg`not reported by this Consul` };

export const askLeader = (
  observer: Observer,
  source: Source,
  signal: AbortSignal,
  options?: ReadOptions,
): Promise<Reading<string>> => observer.read(source, signal, (api) => readLeader(api), options);

/** Records a server's leader. Returns whether it has started or stopped answering, or reports another one. */
export function noteLeader(observer: Observer, source: Source, leader: Reading<string>): boolean {
  const summary = (reading: Reading<string>) => visibleIn(reading) ?? failureOf(reading) === undefined;
  const isNew = summary(observer.view(source).leader) !== summary(leader);
  observer.evidence = updateServer(observer.evidence, source.datacenter, source.node, (view) =>
    withLeader(view, leader),
  );
  if (isNew) observer.options.onChange?.();
  return isNew;
}

/** Records an agent's report on itself, and then the certificate that it serves. */
export async function noteSelf(
  observer: Observer,
  source: Source,
  self: Reading<Self>,
  signal: AbortSignal,
): Promise<void> {
  const hasPort = visibleIn(self)?.tls?.configured === true && observer.access.hosts !== null;
  const certificate = hasPort
    ? await observer.on(source.link.host.name, signal, source.link.certificate)
    : complete(null);
  observer.setView(source, {
    self: mapReading(self, (own) => ({
      id: own.tags['id'],
      datacenter: own.datacenter,
      domain: own.dns.domain,
      ...(own.dns.onlyPassing && { onlyPassing: true as const }),
      ...(isNameServer(own) && { isNameServer: true as const }),
      ...(own.raft && {
        stats: Object.fromEntries(Object.entries(own.raft).filter(([, value]) => value !== null)),
      }),
      security: securityOf(own, visibleIn(certificate) ?? null, Date.now()),
    })),
  });
}

/** Gossip does not cross datacenters, but each leader records its members in the catalog. A node without that check has no agent. */
async function catalogMembers(
  observer: Observer,
  source: Source,
  signal: AbortSignal,
): Promise<Reading<ObservedMember[]>> {
  const { checks } = observer.datacenter(source.datacenter);
  if (checks.state === 'unavailable') return unavailable(checks.gap);
  const gossip = new Map(
    visibleIn(checks)?.flatMap(({ id, node, status }) => (id === SERF ? [[node, status]] : [])),
  );
  const listed = await observer.read(
    source,
    signal,
    (api) => Promise.all([api.nodeAddresses(), api.serviceInstances('consul')]),
    { of: 'nodes' },
  );
  return mapReading(listed, ([nodes, servers]) =>
    nodes
      .filter(({ name }) => gossip.has(name))
      .map((node) => {
        const server = servers.find((one) => one.node === node.name);
        const status = gossip.get(node.name) === 'passing' ? 'alive' : 'failed';
        return { ...node, status, server: server !== undefined, ...(server && { rpcPort: server.port }) };
      }),
  );
}

async function readMembers(
  observer: Observer,
  source: Source,
  signal: AbortSignal,
): Promise<Reading<ObservedMember[]>> {
  const members = observer.datacenter(source.datacenter).forwarded
    ? await catalogMembers(observer, source, signal)
    : await observer.read(source, signal, async (api) => (await api.members()).map(toMember), {
        of: 'nodes',
      });
  // An agent is always a member itself.
  if (visibleIn(members)?.length === 0)
    return unavailable({ cause: 'filtered', reason: DENIED.nodes.message, hint: DENIED.nodes.hint });
  return mapReading(members, (all) => all.sort((a, b) => (a.name < b.name ? -1 : 1)));
}

async function readRaft(
  observer: Observer,
  source: Source,
  members: Promise<Reading<ObservedMember[]>>,
  signal: AbortSignal,
): Promise<Reading<ObservedRaft>> {
  // An agent logs an error for each request that it denies.
  const read = lacks(observer.datacenter(source.datacenter), 'operator:read')
    ? unavailable(RAFT_DENIED)
    : await observer.read(source, signal, (api) => readConfiguration(api, { throwIfDenied: true }));
  const raft = visibleIn(read);
  if (raft) return complete(raft);
  const isOld = visibleIn(await members)?.some(
    ({ server, version }) => server && !has(version, 'endpoint', 'GET /v1/operator/raft/configuration'),
  );
  // At an address, the 404 may be a proxy's, so the version must confirm it.
  if (raft === null && (isOld || observer.access.address === undefined)) return unavailable(UNSUPPORTED);
  const failure = gapOf(read) ?? RAFT_NOT_FOUND;
  const gap = failure.cause === 'denied' ? RAFT_DENIED : failure;
  if (visibleIn(observer.view(source).leader) !== '') return unavailable(gap);
  // A server without a leader may refuse the configuration, but names its peers to anyone.
  const servers = visibleIn(await observer.read(source, signal, readPeersAsVoters));
  return servers === undefined ? unavailable(gap) : partial({ index: 0, servers }, gap);
}

/** Reads the members and the Raft configuration, and returns the less complete reading. */
export async function readMembership(
  observer: Observer,
  source: Source,
  signal: AbortSignal,
): Promise<Reading<unknown>> {
  const listing = readMembers(observer, source, signal);
  const [members, raft] = await Promise.all([listing, readRaft(observer, source, listing, signal)]);
  const { address } = observer.access;
  let shown = members;
  if (address !== undefined && !observer.datacenter(source.datacenter).forwarded) {
    const inGossip = (visibleIn(members) ?? []).flatMap(({ id = '', server, status }) =>
      server && status !== 'left' ? { id } : [],
    );
    const identity = await attempt(
      address.identify(raft.state === 'complete' ? raft.value.servers : [], inGossip),
    );
    const known = observer.evidence.address;
    // They may be another cluster's.
    if (identity.state !== 'complete') shown = unavailable(identity.gap);
    else if (known) observer.update({ address: { ...known, identity: identity.value } });
  }
  observer.setView(source, { members: datedMembers(observer.view(source), shown), raft });
  return members.state === 'complete' ? raft : members;
}
