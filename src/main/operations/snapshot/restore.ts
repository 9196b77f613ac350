/** Restores a snapshot into a running cluster. */

import { createReadStream } from 'node:fs';
import { canRun, offersOf } from '../../../shared/availability.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { complete, visibleIn } from '../../../shared/reading.js';
import { ArchivedCredentials } from '../../../shared/snapshots/archived-credentials.js';
import type {
  PlannedRestore,
  Restored,
  RestorePart,
  SavedSnapshot,
} from '../../../shared/snapshots/index.js';
import { firstOf, type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { upgradeProblem } from '../../../shared/versions/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { NotSent, UnknownToken } from '../../consul/refusals.js';
import { type ManagementAccess, type Manager, openManagement } from '../../engine/access/management.js';
import { compareOrigin } from '../../engine/access/snapshot-origin.js';
import { type RevivedToken, revokedAgainNotes, uncheckedRevocations } from '../../engine/acl/revived.js';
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
import { deleteAgain } from './restore-deleted.js';
import { readPresentSettings, readPresentTokens, recordedAclsFor } from './restore-present.js';
import { refuseUnknownHost } from './restore-receiver.js';
import { previewOpenWork, type RestoreRecord, unfinishedRestore } from './restore-record.js';
import { mayHaveForeignTokens, repairAgents, repairTokens } from './restore-repair.js';
import { readData } from './restore-report.js';

/** After a restore, the leader needs up to a minute. */
const FOR_LEADER = { everyMs: 500, withinMs: 120_000 };

/** Accessor IDs do not compress, and the record must stay small. Those of privileged tokens come first. */
const MAX_RETURNED = 500;

const TOKEN_LOST = msg`Your token is not in the snapshot, and is no longer valid. Connect with a token from the time of the snapshot.`;

const notDeletedText = (accessors: readonly string[]): Message =>
  msg`These deleted tokens may be valid again. Delete them with consul acl token delete: ${accessors}`;

export interface RestoreOptions {
  /** Called when a part of the restore begins. */
  readonly onPart: (title: Message, part: RestorePart) => void;
  /** Leaves the catalog as the archive has it, including the nodes that this cluster lacks. */
  readonly keepCatalog?: boolean;
  /** Called when Consul is about to receive the archive: from then on, the restore is not cancelled. */
  readonly onSend?: (before: SavedSnapshot) => void;
  /** File for the snapshot of the present state; absent: a new one in the store. */
  readonly before?: string;
  /** Kept beside the snapshot of the present state. */
  readonly keys?: SnapshotKeys | undefined;
}

/** The restore's access to the open records. */
interface Recording {
  /** The record of an unfinished restore of the same datacenter. */
  readonly earlier: RestoreRecord | undefined;
  /** Stores the record on the hosts. */
  start(record: RestoreRecord): Promise<void>;
  /** Declares that Consul has not received the archive. */
  unchanged(): void;
}

const canApply = ({ topology }: ManagementAccess): boolean => canRun('apply', offersOf(topology));

/** Describes a datacenter without a token, because an interrupted restore may have left none that this computer knows. */
const describeInterrupted = (cluster: ManagementAccess, datacenter: string, { consul }: RestoreRecord) =>
  cluster.manage({ datacenter }, async ({ asked, place }) => ({
    consul,
    isLocal: true,
    hasLeader: (await readLeader(asked.api, place)) !== '',
    server: null,
    accessor: complete(null),
  }));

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
  const earlier = unfinishedRestore(await previewOpenWork(topology, context), datacenter);
  if (earlier) tokens?.expectFormerToken();
  const { consul, isLocal, hasLeader, server, accessor } =
    earlier && recordedAclsFor(tokens, earlier)
      ? await describeInterrupted(cluster, datacenter, earlier)
      : await describeDatacenter(cluster, datacenter);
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
    ...(earlier && {
      finishes:
        earlier.snapshot.index === content.index && earlier.snapshot.term === content.term
          ? ('same' as const)
          : ('other' as const),
    }),
  };
  const past = { earlier, journalDir: context.journalDir };
  return { ...planned, oldCredentials: await readOldCredentials(cluster, planned, credentials, past) };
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

/**
 * Replaces the state of a datacenter with that of an archive, after a snapshot of the present one. Where there are hosts, it then repairs
 * the tokens and the agents. After an interrupted restore it sends the archive again, because nothing shows whether Consul has received it.
 * Once the archive is being sent, the restore is not cancelled any more.
 * @throws RaftyardError secrets-needed, consul-api, cancelled …; quorum-not-reached if no leader follows
 */
export async function restoreSnapshot(
  topology: Topology,
  planned: PlannedRestore,
  context: UseCaseContext,
  secrets: ClusterSecrets | undefined | null,
  { onPart, onSend, keys, keepCatalog = false, before: out }: RestoreOptions,
  recording: Recording,
): Promise<Restored> {
  const { archive, datacenter, to, content, oldCredentials } = planned;
  const { earlier } = recording;
  const { connector } = context;
  const cluster = openManagement(topology, { connector }, secrets);
  const hasUserToken = planned.mayLoseToken !== undefined;
  onPart(msg`Saving the current state`, 'save');
  const cancellable = openManagement(topology, context, secrets);
  const acls = cluster.tokens && (await readPresentTokens(cancellable, cluster.tokens, datacenter, earlier));
  // The archive also has those that replication removes from a secondary datacenter before anything can list them.
  const revived = new Map<string, RevivedToken>(
    oldCredentials.revokedTokens?.map((one) => [one.accessor, one]),
  );
  const deleted = (oldCredentials.deletedTokens ?? []).map(({ accessor }) => accessor);
  // Saving what was written since the interruption needs valid tokens.
  if (acls && earlier)
    await repairTokens(cluster, { datacenter, foreign: earlier.snapshot.foreign }, acls, revived);
  if (earlier) await deleteAgain(cluster, datacenter, deleted);
  const settings = cluster.hosts && (await readPresentSettings(cancellable, datacenter, earlier));
  const notes: Message[] = [];
  const before = await saveSnapshot(
    topology,
    { datacenter, out, keys, reason: 'before-restore', onGap: (note) => notes.push(note) },
    context,
    secrets,
  );
  const foreign = mayHaveForeignTokens(topology, planned);
  const returned = [
    oldCredentials.connectRoot,
    ...(earlier?.returned ?? []),
    ...(oldCredentials.otherTokens ?? []).map(({ accessor }) => accessor),
  ];
  const record: RestoreRecord = {
    snapshot: { index: content.index, term: content.term, foreign },
    consul: before.consul,
    saved: [...(earlier?.saved ?? []), { path: before.path, who: context.holder }],
    returned: [...new Set(returned)].filter((id) => id !== null).slice(0, MAX_RETURNED),
    deleted,
    acls: acls?.recorded ?? null,
    ...(settings && { roots: visibleIn(settings.roots), autopilot: visibleIn(settings.autopilot) }),
  };
  const saved = { before, ...(earlier && { savedEarlier: earlier.saved }) };
  const settle = async (receiver: Manager): Promise<Restored> => {
    onPart(msg`Waiting for a leader`, 'leader');
    await awaitLeader(cluster, receiver, datacenter);
    const lost = hasUserToken ? await attempt(isTokenLost(receiver.api)) : null;
    if (lost?.state === 'unavailable')
      notes.push(msg`Could not check whether your token is still valid: ${lost.gap.reason}`);
    const isValid = lost?.state === 'complete' ? !lost.value : null;
    if (isValid === false) {
      const left = deleted.length === 0 ? [] : [notDeletedText(deleted)];
      return { ...saved, tokens: false, found: null, notes: [...notes, TOKEN_LOST, ...left] };
    }
    let tokens: boolean | null = isValid;
    if (acls) {
      onPart(msg`Restoring this computer’s tokens`, 'tokens');
      tokens = await repairTokens(cluster, { datacenter, foreign }, acls, revived);
      if (acls.gap !== undefined) notes.push(uncheckedRevocations(msg`${acls.gap.reason}`));
      notes.push(...acls.notes, ...revokedAgainNotes([...revived.values()]));
    }
    await deleteAgain(cluster, datacenter, deleted);
    if (deleted.length > 0) notes.push(msg`Deleted these tokens again: ${firstOf(deleted)}`);
    const restored = { ...saved, tokens, revokedAgain: [...revived.keys()], notes, found: null };
    if (keepCatalog) return restored;
    if (settings) {
      onPart(msg`Registering the agents again`, 'agents');
      notes.push(
        ...(await withHosts(topology.hosts, { connector }, (connectionOf) =>
          repairAgents(cluster, datacenter, { ...settings, nodes: before.nodes }, connectionOf),
        )),
      );
    }
    onPart(msg`Verifying the restored data`, 'verify');
    // Only for the report: a store with very many keys cannot be listed.
    const data = await attempt(readData(cluster, datacenter));
    return data.state === 'complete'
      ? { ...restored, found: data.value }
      : { ...restored, notes: [...notes, msg`Could not count the keys: ${data.gap.reason}`] };
  };
  const notReady = (cause: unknown): never => {
    const check = msg`Check the state of the cluster${suggest('status')}.`;
    const withoutRecord = deleted.length === 0 ? check : msg`${check} ${notDeletedText(deleted)}`;
    const hint = cluster.hosts ? msg`Repeat the restore to finish it.` : withoutRecord;
    throw new RaftyardError(
      toEnvelope(cause).code,
      msg`the snapshot is restored, but the cluster is not ready yet: ${errorText(cause)}`,
      { cause, hint },
    );
  };
  const replace = async (receiver: Manager): Promise<Restored> => {
    await recording.start(record);
    onSend?.(before);
    await send(cluster, receiver, archive).catch((error: unknown) => {
      if (error instanceof NotSent) recording.unchanged();
      throw error;
    });
    return await settle(receiver).catch(notReady);
  };
  onPart(msg`Restoring`, 'send');
  const [outcome] = await cluster.manage({ datacenter, node: to?.node }, async (receiver) => {
    await refuseUnknownHost(receiver.asked.login, to, secrets);
    stopIfAborted(context);
    // Return an error instead of throwing it: a failed restore must not be retried on another server.
    return await Promise.allSettled([replace(receiver)]);
  });
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}
