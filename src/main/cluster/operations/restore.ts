/** Restores a snapshot into a running cluster. */
import { createReadStream } from 'node:fs';
import { READ_TOKEN, WRITE_TOKEN } from '../../../shared/desired/index.js';
import { type ErrorCode, RaftyardError } from '../../../shared/errors.js';
import type { PlannedRestore, Receiver, Restored, SavedSnapshot } from '../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { upgradeProblem } from '../../../shared/versions/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import type { HostContext } from '../../host/with-host.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';
import { readSnapshot, recordOf, type SnapshotKeys } from '../../store/snapshots/index.js';
import { HostLocks } from '../apply/locks.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { reading } from '../secrets/tokens.js';
import { askAgent, datacenterOf } from '../sessions/chosen-agent.js';
import { askManager, type Manager, needManagement } from '../sessions/manager.js';
import { provenAgent } from '../sessions/proven-agent.js';
import type { UseCaseContext } from '../types.js';
import { saveSnapshot } from './snapshot.js';

const EVERY_MS = 500;
/** After a restore, the leader needs up to a minute. */
const LEADER_WITHIN_MS = 120_000;
/** Followers receive the restored tokens within a moment. */
const TOKEN_WITHIN_MS = 15_000;

/** Errors of hosts that are down: no other run changes those either. */
const DOWN: ReadonlySet<ErrorCode> = new Set(['host-unreachable', 'timeout', 'connection-lost']);

export interface RestoreOptions {
  /** Called when a part of the restore begins. */
  readonly onPart: (what: Message) => void;
  /** Called when Consul is about to receive the archive: from then on, the restore is not cancelled. */
  readonly onSend?: (before: SavedSnapshot) => void;
  /** Break a lock left by another holder. */
  readonly breakLock?: boolean;
  /** File for the snapshot of the present state; absent: a new one in the store. */
  readonly before?: string;
  /** Management token that is valid in the archive, if it is another than the cluster's. */
  readonly archiveToken?: string | undefined;
  /** Kept beside the snapshot of the present state. */
  readonly keys?: SnapshotKeys | undefined;
}

/**
 * Verifies an archive, and whether it can be restored into the cluster. Changes nothing.
 * @param wanted datacenter; default: that of the archive
 * @throws RaftyardError io for a damaged archive, usage for another datacenter, blocked for another version or without a leader
 */
export async function planRestore(
  topology: Topology,
  archive: string,
  wanted: string | undefined,
  context: UseCaseContext,
  secrets: ClusterSecrets | undefined | null,
): Promise<PlannedRestore> {
  if (topology.secure.acl) needManagement(topology, secrets);
  const content = await readSnapshot(archive, context.signal);
  const record = recordOf(archive);
  const datacenter = datacenterOf(topology, wanted ?? record?.datacenter);
  if (record !== null && record.datacenter !== datacenter)
    throw new RaftyardError('usage', msg`this is a snapshot of ${record.datacenter}, not of ${datacenter}`);
  const { consul, leader, to } = await askAgent(
    topology,
    { datacenter },
    reading(context, secrets),
    async ({ api, name: node, host, connection }) => ({
      consul: (await api.self()).version,
      leader: await api.leader(),
      to: { node, host, address: connection.host.address, hostKey: connection.hostKey },
    }),
  );
  if (leader === '')
    throw new RaftyardError('blocked', msg`the servers of ${datacenter} have no leader`, {
      hint: msg`A restore needs one: apply the document first, which starts the servers.`,
    });
  // A server of a later version reads the state as it does after an upgrade.
  const problem = record === null || record.consul === '' ? null : upgradeProblem(record.consul, consul);
  if (record !== null && problem !== null)
    throw new RaftyardError('blocked', problem, {
      hint: msg`Restore the snapshot into a cluster that runs Consul ${record.consul}.`,
    });
  return { archive, datacenter, consul, content, record, to: topology.secure.acl ? null : to };
}

/**
 * Refuses to send the archive, which has all keys and tokens, to a host that only the document names.
 * @throws RaftyardError blocked, host-key-changed
 */
async function refuseStranger(
  connection: HostConnection,
  to: Receiver | null,
  secrets: ClusterSecrets | undefined | null,
): Promise<void> {
  const host = connection.host.name;
  if (to === null) {
    if ((await secrets?.heldBy(connection)) === true) return;
    throw new RaftyardError('blocked', msg`this host never had the keys of this cluster`, {
      host,
      hint: msg`A snapshot contains all of them. If the host is yours, apply the document first, and confirm it.`,
    });
  }
  if (connection.hostKey !== to.hostKey)
    throw new RaftyardError('host-key-changed', msg`its host key is not the one that was confirmed`, {
      host,
    });
}

/**
 * Removes catalog entries of agents that now have another id, as on new machines: their names would stay reserved, and the agents could not
 * register. Source: https://developer.hashicorp.com/consul/docs/manage/disaster-recovery/federation
 */
async function freeNames(
  api: ConsulApi,
  place: Parameters<ConsulApi['catalogNodes']>[0],
  ids: ReadonlyMap<string, string>,
): Promise<void> {
  for (const { name, id } of await api.catalogNodes(place)) {
    const now = ids.get(name);
    if (now !== undefined && now !== '' && id !== '' && now !== id) await api.deregisterNode(name, place);
  }
}

/** Returns the API with a token that can do less than the management token, if this computer has one that the restored state knows. */
async function lesser(
  { api, asked }: Manager,
  token: string,
  secrets: ClusterSecrets | undefined | null,
): Promise<ConsulApi> {
  if (secrets == null || secrets.token(token) === null) return api;
  const narrow = provenAgent(asked.connection, asked, secrets, token);
  return (await narrow.aclSelf().catch(() => null)) === null ? api : narrow;
}

/** Waits until Consul answers again with the restored tokens, and returns what it has. */
async function whatCameBack(
  topology: Topology,
  datacenter: string,
  ids: ReadonlyMap<string, string>,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
): Promise<Pick<Restored, 'tokens' | 'found'>> {
  const led = await pollUntil(
    { everyMs: EVERY_MS, withinMs: LEADER_WITHIN_MS },
    () => askAgent(topology, { datacenter }, context, ({ api }) => api.leader()).catch(() => ''),
    (leader) => leader !== '',
  );
  if (led === '')
    throw new RaftyardError('quorum-not-reached', msg`the snapshot is restored, but there is no leader yet`, {
      hint: msg`Check with: raftyard status.`,
    });
  return await askManager(topology, { datacenter }, context, secrets, async (manager) => {
    const { api, place } = manager;
    const { acl } = topology.secure;
    const good =
      !acl ||
      (await pollUntil(
        { everyMs: EVERY_MS, withinMs: TOKEN_WITHIN_MS },
        async () => (await api.aclSelf().catch(() => null)) !== null,
        (known) => known,
      ));
    if (!good) return { tokens: false, found: null };
    const reader = await lesser(manager, READ_TOKEN, secrets);
    const services = Object.keys((await reader.catalogServices(undefined, place)).value).sort();
    const found = { services, keys: await reader.countKeys(place) };
    await freeNames(await lesser(manager, WRITE_TOKEN, secrets), place, ids);
    return { tokens: acl ? true : null, found };
  });
}

/**
 * Replaces the state of a datacenter with that of an archive, after a snapshot of the present one. Locks all hosts that are up, so that no
 * apply runs meanwhile. Once the archive is being sent, the restore is not cancelled any more.
 * @throws RaftyardError lock-held, sudo-denied, secrets-needed, consul-api, cancelled …; quorum-not-reached if no leader follows
 */
export async function restoreSnapshot(
  topology: Topology,
  { archive, datacenter, to }: PlannedRestore,
  context: UseCaseContext,
  secrets: ClusterSecrets | undefined | null,
  { onPart, onSend, keys, breakLock = false, before: out, archiveToken }: RestoreOptions,
): Promise<Restored> {
  const locks = new HostLocks(topology, context, { breakLock, why: 'snapshot restore' });
  try {
    const hosts = allNodes(topology).map(({ host }) => host.name);
    await locks.take(hosts);
    // Without its lock, as for a user who cannot become root, another run could be changing the host.
    for (const error of locks.refusedOn(hosts).values()) if (!DOWN.has(error.code)) throw error;
    onPart(msg`Saving the present state`);
    const before = await saveSnapshot(topology, { datacenter, out, keys }, context, secrets);
    const ids = new Map(before.nodes.map(({ name, id }) => [name, id]));
    onPart(msg`Restoring`);
    const whole = { connector: context.connector };
    const failure = await askManager(
      topology,
      { datacenter, node: to?.node },
      whole,
      secrets,
      async ({ api, place, asked }) => {
        // Without ACLs, too, the archive is only for Consul: it has all keys.
        const { connection, container } = asked;
        await refuseStranger(connection, to, secrets);
        stopIfAborted(context);
        onSend?.(before);
        const proven = topology.secure.acl
          ? api
          : consulApi(connection, { container, listener: { container } });
        // As a value: a failed restore must not be repeated at another server.
        return await proven.restoreSnapshot(createReadStream(archive), place).then(
          () => null,
          (error: unknown) => ({ error }),
        );
      },
    );
    if (failure !== null) throw failure.error;
    if (archiveToken !== undefined) await secrets?.keepManagementToken(archiveToken);
    onPart(msg`Asking Consul what came back`);
    return { before, ...(await whatCameBack(topology, datacenter, ids, whole, secrets)) };
  } finally {
    await locks.release();
  }
}
