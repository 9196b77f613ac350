/** Restores a snapshot into a running cluster. */

import { createReadStream } from 'node:fs';
import { canRun, offersOf } from '../../../shared/availability.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { visibleIn } from '../../../shared/reading.js';
import { ArchivedCredentials } from '../../../shared/snapshots/archived-credentials.js';
import type { PlannedRestore, Restored, SavedSnapshot } from '../../../shared/snapshots/index.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { upgradeProblem } from '../../../shared/versions/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { NotSent, UnknownToken } from '../../consul/refusals.js';
import { readListed } from '../../engine/access/filtering.js';
import { type ManagementAccess, type Manager, openManagement } from '../../engine/access/management.js';
import { compareOrigin } from '../../engine/access/snapshot-origin.js';
import { errorText } from '../../engine/agents/servers.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { describeDatacenter } from '../../engine/snapshots/describe.js';
import { saveSnapshot } from '../../engine/snapshots/save.js';
import type { UseCaseContext } from '../../engine/types.js';
import { withHosts } from '../../host/with-host.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';
import { readLeader } from '../../probes/raft.js';
import { readSnapshot, recordOf, type SnapshotKeys } from '../../store/snapshots/index.js';
import { readOldCredentials } from './restore-credentials.js';
import { type RepairOptions, readPresent, refuseUnknownHost, repair } from './restore-repair.js';

/** After a restore, the leader needs up to a minute. */
const FOR_LEADER = { everyMs: 500, withinMs: 120_000 };

const TOKEN_LOST = msg`Your token is not in the snapshot, and is no longer valid. Connect with a token from the time of the snapshot.`;

export interface RestoreOptions extends RepairOptions {
  /** Called when Consul is about to receive the archive: from then on, the restore is not cancelled. */
  readonly onSend?: (before: SavedSnapshot) => void;
  /** File for the snapshot of the present state; absent: a new one in the store. */
  readonly before?: string;
  /** Kept beside the snapshot of the present state. */
  readonly keys?: SnapshotKeys | undefined;
}

const canApply = ({ topology }: ManagementAccess): boolean => canRun('apply', offersOf(topology));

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
  const cluster = openManagement(topology, context, secrets);
  const { tokens } = cluster;
  const credentials = new ArchivedCredentials();
  const content = await readSnapshot(archive, context.signal, { credentials });
  const record = recordOf(archive);
  const datacenter = await cluster.datacenter(wanted ?? record?.datacenter);
  if (record !== null && record.datacenter !== datacenter)
    throw new RaftyardError('usage', msg`this is a snapshot of ${record.datacenter}, not of ${datacenter}`);
  if (tokens !== undefined)
    await cluster.manage({ datacenter }, ({ asked }) => refuseUnknownHost(asked.login, null, tokens));
  const { consul, isLocal, hasLeader, server, accessor } = await describeDatacenter(cluster, datacenter);
  if (!hasLeader)
    throw new RaftyardError('blocked', msg`the servers of ${datacenter} have no leader`, {
      hint: canApply(cluster)
        ? msg`A restore requires a leader. Apply the document first to start the servers.`
        : undefined,
    });
  // A server of a later version reads the state as it does after an upgrade.
  const problem =
    record === null || record.consul === '' || consul === '' ? null : upgradeProblem(record.consul, consul);
  if (record !== null && problem !== null)
    throw new RaftyardError('blocked', problem, {
      hint: msg`Restore the snapshot into a cluster that runs Consul ${record.consul}.`,
    });
  const token = tokens === undefined ? visibleIn(accessor) : null;
  const planned = {
    archive,
    datacenter,
    consul,
    content,
    record,
    to: tokens === undefined ? server : null,
    ...(token !== null && { mayLoseToken: token === undefined || token !== record?.managementToken }),
    ...(await compareOrigin(cluster, content, isLocal)),
  };
  return { ...planned, oldCredentials: await readOldCredentials(cluster, planned, credentials) };
}

/** Sends the archive. @throws RaftyardError that says whether Consul may have restored it */
async function send(
  cluster: ManagementAccess,
  { api, place, asked: { login, container } }: Manager,
  archive: string,
): Promise<void> {
  // Verify the listener even without ACLs: the archive contains all keys.
  const proven =
    login === null || cluster.tokens !== undefined
      ? api
      : consulApi(login, { container, listener: { container } });
  await proven.restoreSnapshot(createReadStream(archive), place).catch((cause: unknown) => {
    if (cause instanceof NotSent) throw cause;
    const { code, message, ...details } = toEnvelope(cause);
    throw new RaftyardError(code, message, {
      ...details,
      cause,
      hint: msg`Consul did not confirm the restore, but may have completed it. Check the data before you try again.`,
    });
  });
}

/** Waits for a leader. It first asks the agent that received the archive, because finding another can take a token that is gone. */
async function awaitLeader(cluster: ManagementAccess, receiver: Manager, datacenter: string): Promise<void> {
  const ask = ({ asked, place }: Manager): Promise<string> => readLeader(asked.api, place);
  const read = async (): Promise<string> =>
    visibleIn(await attempt(ask(receiver))) ||
    (visibleIn(await attempt(cluster.manage({ datacenter }, ask))) ?? '');
  if ((await pollUntil(FOR_LEADER, read, Boolean)) === '')
    throw new RaftyardError('quorum-not-reached', msg`the servers have no leader`);
}

/** Returns whether Consul no longer knows the token. @throws RaftyardError if that cannot be read */
const isTokenLost = (api: ConsulApi): Promise<boolean> =>
  // Unlike a token lookup, this tells an unknown token from a denied request.
  api.members().then(
    () => false,
    (error: unknown) => {
      if (error instanceof UnknownToken) return true;
      throw error;
    },
  );

/** Reads Consul's data for the report. @throws RaftyardError, also if the token may not read all of it */
const readData = (cluster: ManagementAccess, datacenter: string): Promise<Restored['found']> =>
  cluster.query({ datacenter }, async (agent) => {
    const whole = async <T>(of: 'keys' | 'services', read: (api: ConsulApi) => Promise<T>): Promise<T> => {
      const list = await readListed(cluster, agent, { of, datacenter }, read);
      if (list.state === 'complete') return list.value;
      const { cause, reason, hint = reason } = list.gap;
      // The report sets the number beside the snapshot's, which reveals a deny rule that Consul does not.
      if (cause === 'unsupported') return list.visible;
      throw new RaftyardError('blocked', cause === 'failed' ? hint : reason);
    };
    const keys = await whole('keys', (api) => api.countKeys());
    return {
      services: Object.keys((await whole('services', (api) => api.catalogServices())).value).sort(),
      keys,
    };
  });

/**
 * Replaces the state of a datacenter with that of an archive, after a snapshot of the present one. Where there are hosts, it ends with a
 * {@link repair}.
 * Once the archive is being sent, the restore is not cancelled any more.
 * @throws RaftyardError secrets-needed, consul-api, cancelled …; quorum-not-reached if no leader follows
 */
export async function restoreSnapshot(
  topology: Topology,
  planned: PlannedRestore,
  context: UseCaseContext,
  secrets: ClusterSecrets | undefined | null,
  { onPart, onSend, keys, keepCatalog = false, before: out }: RestoreOptions,
): Promise<Restored> {
  const { archive, datacenter, to } = planned;
  const { connector } = context;
  const cluster = openManagement(topology, { connector }, secrets);
  const hasUserToken = planned.mayLoseToken !== undefined;
  onPart(msg`Saving the current state`, 'save');
  const present =
    cluster.hosts && (await readPresent(openManagement(topology, context, secrets), datacenter));
  const notes: Message[] = [];
  const before = await saveSnapshot(
    topology,
    { datacenter, out, keys, reason: 'before-restore', onGap: (note) => notes.push(note) },
    context,
    secrets,
  );
  const settle = async (receiver: Manager): Promise<Restored> => {
    onPart(msg`Waiting for a leader`, 'leader');
    await awaitLeader(cluster, receiver, datacenter);
    const lost = hasUserToken ? await attempt(isTokenLost(receiver.api)) : null;
    if (lost?.state === 'unavailable')
      notes.push(msg`Could not check whether your token is still valid: ${lost.gap.reason}`);
    const isValid = lost?.state === 'complete' ? !lost.value : null;
    if (isValid === false) return { before, tokens: false, found: null, notes: [...notes, TOKEN_LOST] };
    const repaired =
      present &&
      (await withHosts(topology.hosts, { connector }, (connectionOf) =>
        repair(cluster, planned, { ...present, nodes: before.nodes }, connectionOf, {
          onPart,
          keepCatalog,
        }),
      ));
    notes.push(...(repaired?.notes ?? []));
    const revokedAgain = repaired?.revokedAgain ?? [];
    const restored = { before, tokens: repaired?.tokens ?? isValid, revokedAgain, notes, found: null };
    if (keepCatalog) return restored;
    onPart(msg`Verifying the restored data`, 'verify');
    // Only for the report: a store with very many keys cannot be listed.
    const data = await attempt(readData(cluster, datacenter));
    return data.state === 'complete'
      ? { ...restored, found: data.value }
      : { ...restored, notes: [...notes, msg`Could not count the keys: ${data.gap.reason}`] };
  };
  const notReady = (cause: unknown): never => {
    const hint = canApply(cluster)
      ? msg`Apply the document to repair tokens and node IDs, or to see what repairs them${suggest('apply')}.`
      : msg`Check the state of the cluster${suggest('status')}.`;
    throw new RaftyardError(
      toEnvelope(cause).code,
      msg`the snapshot is restored, but the cluster is not ready yet: ${errorText(cause)}`,
      { cause, hint },
    );
  };
  onPart(msg`Restoring`, 'send');
  const [outcome] = await cluster.manage({ datacenter, node: to?.node }, async (receiver) => {
    await refuseUnknownHost(receiver.asked.login, to, secrets);
    stopIfAborted(context);
    onSend?.(before);
    // Return an error instead of throwing it: a failed restore must not be retried on another server.
    return await Promise.allSettled([
      send(cluster, receiver, archive).then(() => settle(receiver).catch(notReady)),
    ]);
  });
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}
