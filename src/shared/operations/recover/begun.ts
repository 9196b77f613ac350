/** Recoveries that have begun, and how far they got. */
import { z } from 'zod';
import { excludedServers } from '../../plan/cluster/gone.js';
import { type Outage, type Survivor, survivorOf } from '../../plan/cluster/outage.js';
import { pendingGone, tracesIn } from '../../plan/cluster/peer-lists.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts } from '../../plan/facts.js';
import { isInspected } from '../../plan/host/containers.js';
import { openIn } from '../../plan/open-work/facts.js';
import type { Topology } from '../../topology/types.js';
import { defined } from '../../values/defined.js';
import { addressOf, quorumOf, sameAddress } from '../../values/index.js';

const recovery = z.object({
  datacenter: z.string(),
  since: z.string(),
  /** The servers in the new list, with their restart policies from before the recovery. */
  survivors: z.array(z.object({ node: z.string(), policy: z.string() })),
  missing: z.array(
    z.object({ name: z.string(), id: z.string().exactOptional(), off: z.literal(true).exactOptional() }),
  ),
  /** IDs of the missing servers that no earlier recovery has excluded. */
  excludes: z.array(z.string()),
  voters: z.number().exactOptional(),
  /** The highest Raft index that a survivor reported. */
  index: z.number().exactOptional(),
});

/** The values of the open record: what stopped servers and removed containers no longer show. */
const recoveryValues = z.object({
  recoveries: z.array(recovery),
  /** The data volumes of returned servers that are being wiped. */
  volumes: z.array(z.object({ host: z.string(), name: z.string() })),
});

export type Recovery = z.infer<typeof recovery>;
export type RecoveryValues = z.infer<typeof recoveryValues>;

/** Returns the values of the newest open recovery; undefined if there is none. If they are damaged, the hosts' files alone decide. */
export function openValues(topology: Topology, facts: Facts): RecoveryValues | undefined {
  const record = openIn(topology, facts).find(({ operation }) => operation === 'recovery');
  return record && (recoveryValues.safeParse(record.values).data ?? { recoveries: [], volumes: [] });
}

export interface Begun {
  readonly recovery: Recovery;
  /** Its survivors that can be reached, and still have their data. */
  readonly present: readonly Survivor[];
  /** A server has started with the new list. */
  readonly tookEffect: boolean;
  /** It took effect, and starting the others completes it. */
  readonly canFinish: boolean;
}

export const hasList = ({ container }: Survivor): boolean => container.hasPeerList === true;

/** Returns the restart policy that a server gets back. */
export const policyOf = (one: Survivor, earlier?: Recovery): string =>
  earlier?.survivors.find(({ node }) => node === one.node.node)?.policy ??
  (hasList(one) && one.container.restart === 'no'
    ? one.node.container.restart
    : one.container.restart || 'no');

const marksOn = ({ found }: Survivor) => found.workdir.state?.gone ?? [];

/** Returns the recovery that unread lists show without a record, as older releases leave them. */
function unrecorded(
  topology: Topology,
  servers: readonly Survivor[],
  facts: Facts,
  since: string,
): Recovery | undefined {
  const first = servers.find(hasList);
  if (first === undefined) return undefined;
  const pending = pendingGone(tracesIn(topology, facts)).map(({ id }) => id);
  const marks = marksOn(first).filter(({ id }) => pending.includes(id));
  const excludes = marks.map(({ id }) => id);
  return {
    datacenter: first.node.datacenter,
    since,
    survivors: servers
      .filter((one) => hasList(one) || marksOn(one).some(({ id }) => excludes.includes(id)))
      .map((one) => ({ node: one.node.node, policy: policyOf(one) })),
    missing: marks.map(({ node, id }) => ({ name: node, id })),
    excludes,
  };
}

/**
 * Returns the unfinished recovery of each datacenter that has one.
 * @param gone names of servers that the user declared permanently lost
 */
export function begunRecoveries(
  topology: Topology,
  facts: Facts,
  { gone, at }: { gone: readonly string[]; at: string },
): readonly Begun[] {
  const open = openValues(topology, facts);
  const nodes = desiredOn(topology, facts).filter(({ role }) => role === 'server');
  return topology.datacenters.flatMap(({ name }) => {
    const own = nodes.filter(({ datacenter }) => datacenter === name);
    const servers = own.flatMap((node) => {
      const found = facts[node.host];
      const isOurs = isInspected(found) && found.workdir.state?.clusterId === topology.id;
      return (isOurs && survivorOf(node, found)) || [];
    });
    const recovery =
      open?.recoveries.find(({ datacenter }) => datacenter === name) ??
      unrecorded(topology, servers, facts, at);
    if (recovery === undefined) return [];
    const listed = own.filter(({ node }) => recovery.survivors.some((one) => one.node === node));
    const present = servers.filter(({ node }) => listed.includes(node) && !gone.includes(node.node));
    const isListed = (peer: string): boolean =>
      listed.some(({ advertise }) => sameAddress(advertise, addressOf(peer)));
    // A host gets its marks after its list, and loses them before it. Marks without a list therefore prove that Consul has read it.
    const tookEffect = present.some((one) => {
      const { peers = [], leader } = one.found.agent ?? {};
      if (peers.length > 0 && peers.every(isListed)) return true;
      // Someone has deleted its list.
      if (leader === '' && peers.length === recovery.voters) return false;
      const isWithoutList = one.found.agent !== undefined || one.container.hasPeerList === false;
      return isWithoutList && marksOn(one).some(({ since }) => since === recovery.since);
    });
    // A list is outdated once the cluster has servers that the recovery did not know.
    const hasGrown = servers.some(
      (one) =>
        one.found.agent?.leader &&
        !listed.includes(one.node) &&
        !recovery.missing.some(({ id = one.id }) => id === one.id),
    );
    const canFinish =
      tookEffect &&
      present.length >= quorumOf(recovery.survivors.length).needed &&
      !(hasGrown && present.some(hasList));
    return { recovery, present, tookEffect, canFinish };
  });
}

/** Completes an outage with what its servers reported before a recovery stopped them. */
export function withRecorded(outage: Outage, { missing, voters }: Recovery): Outage {
  const names = new Set([...outage.missing, ...missing].map(({ name }) => name));
  return {
    ...outage,
    missing: [...names].map((name) => {
      const [now, then] = [outage.missing, missing].map((all) => all.find((one) => one.name === name));
      // While no server answers, the outage has only the ID that a server of this name had in an earlier recovery.
      return { ...(now ?? then), ...defined({ id: then?.id }), name, datacenter: outage.datacenter };
    }),
    ...(voters !== undefined && { voters, needed: quorumOf(voters).needed, known: true }),
  };
}

/** Returns the recovery of an outage. It continues one that has begun, unless that took effect. */
export function recoveryOf(
  { datacenter, survivors, missing, voters }: Outage,
  { topology, facts, at }: { topology: Topology; facts: Facts; at: string },
  begun: Begun | undefined,
): Recovery {
  const continued = begun?.tookEffect === false ? begun.recovery : undefined;
  const excluded = excludedServers(topology, facts);
  const isNew = (id: string): boolean =>
    continued?.missing.some((one) => one.id === id)
      ? continued.excludes.includes(id)
      : !excluded.some((one) => one.id === id);
  // The recorded index may be that of a server which has been lost since.
  const isComplete = continued?.survivors.every(({ node }) =>
    survivors.some((one) => one.node.node === node),
  );
  const indexes = [
    ...survivors.map(({ lastIndex }) => lastIndex),
    isComplete ? continued?.index : undefined,
  ].flatMap((index) => index ?? []);
  return {
    datacenter,
    since: continued?.since ?? at,
    survivors: survivors.map((one) => ({ node: one.node.node, policy: policyOf(one, begun?.recovery) })),
    missing: missing.map(({ datacenter: _, ...one }) => one),
    excludes: missing.flatMap(({ id }) => id ?? []).filter(isNew),
    voters,
    ...(indexes.length > 0 && { index: Math.max(...indexes) }),
  };
}
