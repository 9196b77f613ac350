/** Finds the users' tokens that were deleted after a snapshot, and deletes them again once it is restored. */

import PQueue from 'p-queue';
import { primaryDatacenter, REPLICATION_TOKEN } from '../../../shared/desired/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { visibleIn } from '../../../shared/reading.js';
import { reachesBackTo, wentBackSince } from '../../../shared/run/went-back.js';
import type { ArchivedToken } from '../../../shared/snapshots/archived-credentials.js';
import { identityOf, type PresentToken, survivors } from '../../../shared/snapshots/deleted-tokens.js';
import type { PlannedRestore } from '../../../shared/snapshots/index.js';
import { quorumOf } from '../../../shared/values/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { UnknownToken } from '../../consul/refusals.js';
import type { ManagementAccess, Manager } from '../../engine/access/management.js';
import { INVENTORY_AT_ONCE } from '../../engine/acl/inventory.js';
import { serverHostsIn } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import { Journal } from '../../engine/state/journal.js';
import { readRuns } from '../../engine/state/state-file.js';
import { withHosts } from '../../host/with-host.js';
import { retry } from '../../lib/wait.js';

export interface Archive extends Pick<PlannedRestore, 'datacenter' | 'record' | 'content'> {
  readonly tokens: readonly ArchivedToken[];
}

/** Without its record, a snapshot is at least as recent as its newest token. */
const earliestTimeOf = ({ record, tokens }: Archive): number =>
  record === null
    ? tokens.reduce((latest, { createdAt }) => Math.max(latest, createdAt), 0)
    : Date.parse(record.takenAt);

/** Returns whether the history rules out that the datacenter went back. Hosts keep one only where Raftyard manages the tokens. */
async function isHistoryUnbroken(
  { topology, context, tokens }: ManagementAccess,
  archive: Archive,
  journalDir: string,
): Promise<boolean> {
  const { datacenter, content } = archive;
  const takenAt = earliestTimeOf(archive);
  const hosts = tokens === undefined ? [] : serverHostsIn(topology, datacenter);
  const readings = await withHosts(topology.hosts, context, (connectionOf) => {
    const read = async (host: string) => readRuns(await connectionOf(host), statePath(topology.workdir));
    return Promise.all(hosts.map((host) => attempt(read(host))));
  });
  const histories = readings.map((reading) => visibleIn(reading)).filter((runs) => runs !== undefined);
  // A restore needs a quorum, so every quorum has a host that took part in it.
  const isComplete =
    histories.length >= quorumOf(hosts.length).needed &&
    histories.some((runs) => reachesBackTo(runs, takenAt));
  if (tokens !== undefined && !isComplete) return false;
  const runs = [...histories.flat(), ...new Journal(journalDir, topology.id).runs()];
  return !wentBackSince(runs, { datacenter, index: content.index, term: content.term }, takenAt);
}

/** Returns the secrets of the tokens that were created after the snapshot. One may have the secret of a token that it replaced. */
async function newerSecrets(
  { api, place }: Manager,
  archived: readonly ArchivedToken[],
  present: readonly (PresentToken & { readonly secret: string })[],
): Promise<ReadonlySet<string | undefined>> {
  const known = new Set(archived.map(identityOf));
  const newer = present.filter((token) => token.accessor !== '' && !known.has(identityOf(token)));
  const read = newer.map(
    ({ accessor, secret }) =>
      async () =>
        secret || (await api.aclToken(accessor, place))?.secret,
  );
  return new Set(await new PQueue({ concurrency: INVENTORY_AT_ONCE }).addAll(read));
}

/** Returns those of some archived tokens that were provably deleted after the snapshot. @throws RaftyardError consul-api */
export async function findDeleted(
  cluster: ManagementAccess,
  manager: Manager,
  archive: Archive,
  candidates: readonly ArchivedToken[],
  journalDir: string,
): Promise<readonly ArchivedToken[]> {
  const { value: present, index } = await manager.api.aclTokenOrigins(manager.place);
  const identities = new Set(present.map(identityOf));
  const missing = candidates.filter((token) => token.accessor !== '' && !identities.has(identityOf(token)));
  // A deletion raises the index of the list. This also reveals a restore that was made without Raftyard, until the next token changes.
  const isUnchangedSince = index !== null && index <= archive.content.index;
  const surviving = survivors(archive.tokens, present);
  // A secondary datacenter that starts empty gets the replicated tokens back, but not its local ones.
  const isPrimary =
    cluster.tokens !== undefined && archive.datacenter === primaryDatacenter(cluster.topology);
  const hasKeptLocalTokens = isPrimary || surviving.some(({ local }) => local);
  const deleted = missing.filter(({ local }) => !local || hasKeptLocalTokens);
  if (deleted.length === 0 || surviving.length === 0 || isUnchangedSince) return [];
  if (!(await isHistoryUnbroken(cluster, archive, journalDir))) return [];
  const stillValid = await newerSecrets(manager, archive.tokens, present);
  return deleted.filter(({ secret }) => !stillValid.has(secret));
}

/** The servers may be electing a leader. A token that the snapshot lacks does not come back. */
const isTransient = (error: unknown): boolean => !(error instanceof UnknownToken);

async function deleteListed(api: ConsulApi, accessors: ReadonlySet<string>): Promise<void> {
  const listed = (await api.aclTokens()).filter(({ accessor }) => accessors.has(accessor));
  await new PQueue({ concurrency: INVENTORY_AT_ONCE }).addAll(
    listed.map(
      ({ accessor }) =>
        () =>
          api.aclDeleteToken(accessor),
    ),
  );
}

/** Deletes those of the tokens that a datacenter has. Can be repeated, and is not cancelled. @throws RaftyardError consul-api */
export async function deleteAgain(
  { topology, tokens, manage, query }: ManagementAccess,
  datacenter: string,
  accessors: readonly string[],
): Promise<void> {
  if (accessors.length === 0) return;
  const wanted = new Set(accessors);
  // Consul does not forward the deletion of a local token, and the management token stays in the primary datacenter.
  const isSecondary = tokens !== undefined && datacenter !== primaryDatacenter(topology);
  await retry({ everyMs: 250, withinMs: 60_000, isTransient }, () =>
    isSecondary
      ? query({ datacenter }, ({ api, login, ...server }) =>
          deleteListed(login ? verifiedAgent(login, server, tokens, REPLICATION_TOKEN) : api, wanted),
        )
      : manage({ datacenter }, ({ api }) => deleteListed(api, wanted)),
  );
}
