/** Finds the state to preserve across a restore: in Consul or, after an interrupted restore, in its record. */

import { randomUUID } from 'node:crypto';
import type { AutopilotValues } from '../../../shared/consul/index.js';
import { MANAGEMENT_TOKEN, PROMETHEUS_POLICY } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { OUTDATED_STORE } from '../../../shared/plan/security/token-state.js';
import { complete, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import { ArchivedCredentials } from '../../../shared/snapshots/archived-credentials.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { ConsulApi, OtherDatacenter } from '../../consul/client.js';
import { unlessConnectIsOff } from '../../consul/connect-ca.js';
import { attempt } from '../../consul/reading.js';
import type { ManagementAccess } from '../../engine/access/management.js';
import { isRevoked, RevocationList } from '../../engine/acl/revoked.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { accessorOf } from '../../engine/secrets/tokens.js';
import { withHosts } from '../../host/with-host.js';
import { sha256 } from '../../lib/sha256.js';
import { readSnapshot } from '../../store/snapshots/index.js';
import { refuseUnknownHost } from './restore-receiver.js';
import type { RecordedAcls, RestoreRecord } from './restore-record.js';
import { type PreservedAcls, tokensToPreserve } from './restore-tokens.js';

const SCRAPE = PROMETHEUS_POLICY.name;

type Revocations = Awaited<ReturnType<RevocationList['read']>>;

/** Reads the list of revoked tokens from the servers' hosts. */
const readRevocations = (
  { topology, context }: Pick<ManagementAccess, 'topology' | 'context'>,
  secrets: ClusterSecrets,
): Promise<Revocations> =>
  withHosts(topology.hosts, context, (connectionOf) => new RevocationList(secrets, connectionOf).read());

export interface PresentTokens extends Revocations {
  readonly secrets: ClusterSecrets;
  readonly carried: PreservedAcls;
  readonly recorded: RecordedAcls;
  readonly notes: readonly Message[];
}

const digestOf = (secrets: ClusterSecrets, tokens: readonly { readonly name: string }[]): string =>
  sha256([MANAGEMENT_TOKEN, ...tokens.map(({ name }) => name)].map((name) => secrets.token(name)).join());

/** Returns the recorded tokens if the store has exactly their secrets. Otherwise it is outdated, or the tokens were reset since. */
export const recordedAclsFor = (
  secrets: ClusterSecrets | undefined,
  earlier: RestoreRecord | undefined,
): RecordedAcls | undefined =>
  secrets && earlier?.acls && earlier.acls.digest === digestOf(secrets, earlier.acls.tokens)
    ? earlier.acls
    : undefined;

/** Only Consul stores Prometheus's token. If the archive has replaced it, it is left only in the snapshot that was saved before. */
async function findScrapeSecret(
  api: ConsulApi,
  { clusterId }: ClusterSecrets,
  digest: string,
  saved: RestoreRecord['saved'],
): Promise<string | undefined> {
  const live = visibleIn(await attempt(api.aclToken(accessorOf(clusterId, SCRAPE))));
  if (live != null && sha256(live.secret) === digest) return live.secret;
  const credentials = new ArchivedCredentials();
  for (const { path } of saved) await attempt(readSnapshot(path, undefined, { credentials }));
  return credentials.tokens.find(({ secret }) => sha256(secret) === digest)?.secret;
}

/** Reads the tokens to preserve. @throws RaftyardError secrets-needed if the store is outdated */
export function readPresentTokens(
  cluster: ManagementAccess,
  secrets: ClusterSecrets,
  datacenter: string,
  earlier: RestoreRecord | undefined,
): Promise<PresentTokens> {
  return cluster.manage({ datacenter }, async ({ api, asked }) => {
    await refuseUnknownHost(asked.login, null, secrets);
    const { revoked, gap } = await readRevocations(cluster, secrets);
    if (isRevoked(revoked, secrets.value(MANAGEMENT_TOKEN)))
      throw new RaftyardError('secrets-needed', msg`this computer’s management token was revoked`, {
        hint: OUTDATED_STORE.hint,
      });
    const known = { secrets, revoked, gap };
    const recorded = recordedAclsFor(secrets, earlier);
    if (recorded === undefined) {
      const carried = await tokensToPreserve(api, cluster.topology, secrets, revoked);
      return { ...known, carried, recorded: withoutSecrets(carried, secrets), notes: [] };
    }
    const { policies, scrapeDigest } = recorded;
    const scrape = scrapeDigest && (await findScrapeSecret(api, secrets, scrapeDigest, earlier?.saved ?? []));
    const tokens = recorded.tokens.map((token) => ({
      ...token,
      secret: token.name === SCRAPE ? (scrape ?? randomUUID()) : secrets.value(token.name),
    }));
    const lost = msg`The interrupted restore removed the token of Prometheus. Give Prometheus its new token${suggest('prometheus-credentials')}.`;
    return {
      ...known,
      carried: { policies, tokens },
      recorded,
      notes: scrapeDigest && !scrape ? [lost] : [],
    };
  });
}

function withoutSecrets({ policies, tokens }: PreservedAcls, secrets: ClusterSecrets): RecordedAcls {
  const scrape = tokens.find(({ name }) => name === SCRAPE);
  return {
    digest: digestOf(secrets, tokens),
    scrapeDigest: scrape && sha256(scrape.secret),
    policies,
    tokens: tokens.map(({ secret: _secret, ...token }) => token),
  };
}

export interface PresentSettings {
  /** IDs of the Connect CA roots; empty if no client depends on them. */
  readonly roots: Reading<readonly string[]>;
  /** They depend on the present servers, not on those of the snapshot; null if there are none to keep. */
  readonly autopilot: Reading<AutopilotValues | null>;
}

export const readRoots = (
  api: ConsulApi,
  place: OtherDatacenter | undefined,
): Promise<PresentSettings['roots']> => attempt(unlessConnectIsOff(api.connectRoots(place), []));

const recordedReading = <T>(value: T | undefined): Reading<T> =>
  value === undefined
    ? unavailable({ cause: 'failed', reason: msg`the request failed during the interrupted restore` })
    : complete(value);

/** Reads the settings to preserve. */
export function readPresentSettings(
  { topology, routes, manage, tokens }: ManagementAccess,
  datacenter: string,
  earlier: RestoreRecord | undefined,
): Promise<PresentSettings> {
  const clients = routes.some(({ node }) => node?.role === 'client' && node.datacenter === datacenter);
  return manage({ datacenter }, async ({ api, place, asked }) => {
    if (tokens !== undefined) await refuseUnknownHost(asked.login, null, tokens);
    const roots = topology.secure.tls && clients ? await readRoots(api, place) : complete([]);
    if (earlier !== undefined)
      return {
        autopilot: recordedReading(earlier.autopilot),
        // A client that has restarted since has a certificate of the present CA.
        roots: recordedReading(
          earlier.roots && [...new Set([...earlier.roots, ...(visibleIn(roots) ?? [])])],
        ),
      };
    const read = async () => (await api.autopilotConfiguration())?.values ?? null;
    return { roots, autopilot: place === undefined ? await attempt(read()) : complete(null) };
  });
}
