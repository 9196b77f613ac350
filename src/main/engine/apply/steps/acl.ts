/** Steps that create ACL tokens and set them on agents. A token is sent only in a request body or header. */

import { randomUUID } from 'node:crypto';
import { imageFamily } from '../../../../shared/consul/index.js';
import { isTemporary } from '../../../../shared/consul/temporary-token.js';
import { currentOverlappingToken } from '../../../../shared/desired/acl.js';
import {
  agentToken,
  formerToken,
  MANAGEMENT_DESCRIPTION,
  MANAGEMENT_TOKEN,
  MANAGEMENT_TOKEN_NEXT,
  PROMETHEUS_POLICY,
  READ_TOKEN,
  REPLICATION_TOKEN,
} from '../../../../shared/desired/index.js';
import { keptTokensOf } from '../../../../shared/desired/kept-security.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { groupBy } from '../../../../shared/group-by.js';
import { visibleIn } from '../../../../shared/reading.js';
import { whyNotRecorded } from '../../../../shared/settled/conditions.js';
import { msg, suggest } from '../../../../shared/text/index.js';
import { keptSettingsOf } from '../../../../shared/topology/kept-security.js';
import { addressOf } from '../../../../shared/values/index.js';
import { apiEndpoint, type ConsulApi } from '../../../consul/client.js';
import { unlessConnectIsOff } from '../../../consul/connect-ca.js';
import { runInContainer } from '../../../consul/exec-http.js';
import { attempt } from '../../../consul/reading.js';
import { allInOrder, forEachAtOnce } from '../../../lib/concurrent.js';
import { tokensEverywhere } from '../../acl/exposed.js';
import { listTokens } from '../../acl/inventory.js';
import { deleteRenewed, deletionWaiter, type UntilDeleted } from '../../acl/replication.js';
import type { Revoke } from '../../acl/revoked.js';
import {
  allowAnonymousDns,
  putPolicies,
  putToken,
  scrapeToken,
  skippingAbsentTokens,
  WRITES_AT_ONCE,
} from '../../acl/write.js';
import { toCheck } from '../../agents/answers.js';
import { listenerOf, verifiedAgent } from '../../agents/verified-agent.js';
import { forgetAccepted } from '../../secrets/accepted.js';
import type { ClusterSecrets } from '../../secrets/index.js';
import { accessorOf } from '../../secrets/tokens.js';
import {
  type Action,
  agentOf,
  agentWith,
  pollInStep,
  retryUntilReady,
  revocationsOf,
  type StepContext,
} from '../context.js';
import type { StepResult } from '../scheduler.js';
import { secretsOf } from './secrets.js';

/** Context needed to reach the agents of a cluster. */
export type AgentAccess = Pick<StepContext, 'connection' | 'connectionOf' | 'nodes' | 'signal'>;

/** Returns the API of the step's server, which may be one that the document no longer has. */
function serverWith(context: StepContext, container: string | undefined, token: string): ConsulApi {
  if (container === undefined) return agentWith(context, token);
  const server = { name: context.step.node ?? '', role: 'server', container } as const;
  return verifiedAgent(context.connection, server, context.secrets, token);
}

/** Opens the connections for the token step that follows a bootstrap: one for each write, and one for the anonymous token. */
function prepareWrites({ connection, nodes, step }: StepContext, secrets: ClusterSecrets): void {
  const server = nodes.get(step.node ?? '');
  if (server === undefined) return;
  connection.prepare?.(
    { ...apiEndpoint(connection.host), listener: listenerOf(server, secrets) },
    WRITES_AT_ONCE + 1,
  );
}

/** Returns whether the stored token can manage ACLs here; one of an earlier cluster of this document cannot. */
async function isGood(api: ConsulApi): Promise<boolean> {
  return await api.aclPolicies().then(
    () => true,
    () => false,
  );
}

const LOST = {
  hint: msg`Restore the recovery kit of this cluster${suggest('restore-kit')}, or create a new management token${suggest('acl-reset')}.`,
} as const;

/**
 * Writes the reset file on the leader, which allows another ACL bootstrap. Source:
 * https://developer.hashicorp.com/consul/docs/secure/acl/reset
 */
export async function allowBootstrap(
  context: AgentAccess,
  leaderAt: string,
  resetIndex: number,
): Promise<void> {
  const leader = addressOf(leaderAt);
  const place = [...context.nodes.values()].find(({ address }) => address === leader);
  if (place === undefined)
    throw new RaftyardError('consul-api', msg`the leader is not on any host in the document`, {
      host: context.connection.host.name,
      retryable: true,
    });
  const connection = await context.connectionOf(place.host);
  const docker = await connection.docker();
  const { Config } = await docker.getContainer(place.container).inspect();
  const { dataDir } = imageFamily(Config.Image);
  const write = 'printf %s "$1" > "$2/acl-bootstrap-reset" && echo written';
  const argv = ['sh', '-c', write, 'sh', String(resetIndex), dataDir];
  const { stdout } = await runInContainer(connection, place.container, argv, context.signal);
  if (stdout.trim() !== 'written')
    throw new RaftyardError('command-failed', msg`cannot write the reset file in ${place.container}`, {
      host: place.host,
    });
}

/**
 * Marks the management token as created by Raftyard and, after a reset, deletes those that Raftyard created before, including temporary
 * ones, in case one has leaked. Keeps tokens that users created.
 * @param former accessor ID of the previously stored token
 */
async function claim(api: ConsulApi, context: StepContext, reset: boolean, former?: string): Promise<void> {
  const mine = await api.aclSelf();
  if (mine === null)
    throw new RaftyardError('consul-api', msg`Consul does not accept the new management token yet`, {
      host: context.connection.host.name,
      retryable: true,
    });
  const { accessor, description, policies } = mine;
  if (description !== MANAGEMENT_DESCRIPTION)
    await api.aclPutToken({ accessor, description: MANAGEMENT_DESCRIPTION, policies }, true);
  if (!reset) return;
  const revoke = revocationsOf(context).revoker(api);
  for (const other of await api.aclTokens()) {
    const ours =
      other.accessor === former || other.description === MANAGEMENT_DESCRIPTION || isTemporary(other);
    if (ours && other.accessor !== accessor) await revoke(other.accessor);
  }
}

/**
 * Bootstraps ACLs with a proposed management token, which is stored first in case the response is lost. Consul 1.15 and later will then
 * have created the proposed token; earlier versions generate their own, which is lost, so they need an ACL reset. Source:
 * https://developer.hashicorp.com/consul/api-docs/acl#bootstrap-acls
 * @throws RaftyardError usage if the token was created elsewhere before
 */
async function obtain(
  context: StepContext,
  api: ConsulApi,
  { reset, container }: Action<'acl-bootstrap'>,
): Promise<void> {
  const secrets = secretsOf(context);
  let again = reset;
  let allowed = false;
  await retryUntilReady(context, async (): Promise<void> => {
    if ((await api.leader()) === '')
      throw new RaftyardError('consul-api', msg`the servers have no leader`, {
        host: context.connection.host.name,
        retryable: true,
      });
    // An earlier request was not answered.
    const unanswered = secrets.has(MANAGEMENT_TOKEN_NEXT);
    const proposed = await secrets.proposeManagementToken();
    const answer = await api.aclBootstrap(proposed);
    if ('token' in answer) return await secrets.keepManagementToken(answer.token);
    if (unanswered && (await serverWith(context, container, MANAGEMENT_TOKEN_NEXT).aclSelf()) !== null)
      return await secrets.keepManagementToken(proposed);
    again ||= unanswered;
    if (!again) {
      await secrets.keepManagementToken(null);
      throw new RaftyardError(
        'usage',
        msg`the cluster already has a management token, but this computer does not have it`,
        { host: context.connection.host.name, ...LOST },
      );
    }
    if (!allowed) await allowBootstrap(context, await api.leader(), answer.resetIndex);
    allowed = true;
    throw new RaftyardError('consul-api', msg`Consul does not allow a new management token yet`, {
      host: context.connection.host.name,
      retryable: true,
    });
  });
}

/**
 * Creates the management token, after an ACL reset if requested.
 * @throws RaftyardError usage if it was created before and is not in the store
 */
export async function bootstrapAcl(
  action: Action<'acl-bootstrap'>,
  context: StepContext,
): Promise<StepResult> {
  const secrets = secretsOf(context);
  const api = serverWith(context, action.container, MANAGEMENT_TOKEN);
  prepareWrites(context, secrets);
  if (!action.reset && secrets.has(MANAGEMENT_TOKEN) && (await isGood(api))) return 'skipped';
  const kept = secrets.has(MANAGEMENT_TOKEN) ? await api.aclSelf().catch(() => null) : null;
  const replaced = action.reset ? secrets.token(MANAGEMENT_TOKEN) : null;
  await obtain(context, api, action);
  // An interrupted restore may have removed it from Consul. Finishing that restore with the old secrets must not undo the reset.
  if (replaced !== null && replaced !== kept?.secret) await revocationsOf(context).addAbsent(replaced);
  await retryUntilReady(context, () => claim(api, context, action.reset, kept?.accessor));
  return 'done';
}

/** How a step deletes the tokens that it replaces. */
interface Deletion {
  readonly revoke: Revoke;
  readonly untilDeleted: UntilDeleted;
}

/** Gives Prometheus's token a new secret, and revokes Raftyard's tokens that the step does not list. */
async function resetOthers(
  { tokens, keepFormer = [] }: Action<'acl-tokens'>,
  api: ConsulApi,
  secrets: ClusterSecrets,
  deletion: Deletion,
): Promise<void> {
  const kept = new Set([...tokens.map(({ secret }) => secret), ...keepFormer.map(formerToken)]);
  for (const { name, accessor } of await listTokens(api, secrets)) {
    if (name === undefined || kept.has(name)) continue;
    // Replaced rather than deleted, so that a later restore does not keep the snapshot's.
    if (name === PROMETHEUS_POLICY.name) {
      await putPolicies(api, [PROMETHEUS_POLICY]);
      await putToken(api, secrets.clusterId, scrapeToken(randomUUID()), {
        dropAdditions: true,
        ...deletion,
      });
    } else {
      await deletion.revoke(accessor);
      await secrets.forget([name]);
    }
  }
  // An interrupted replacement of all secrets may have stored previous tokens that Consul never had. It must not create them later.
  const isPrevious = (name: string): boolean => (currentOverlappingToken(name) ?? name) !== name;
  await secrets.forget(secrets.names.filter((name) => isPrevious(name) && !kept.has(name)));
}

/**
 * Gives tokens new secrets in the store. Consul can keep an old secret only by deleting its token and creating another, so the store holds
 * that secret until it is revoked.
 */
async function renewInStore(
  { renew = [], keepFormer = [], revokeEarlier = [], reset }: Action<'acl-tokens'>,
  api: ConsulApi,
  context: StepContext,
): Promise<void> {
  const secrets = secretsOf(context);
  const staying = reset === true ? [] : renew.filter((name) => keepFormer.includes(name));
  const inUse = new Set<string>();
  await retryUntilReady(context, async () => {
    if (staying.length === 0) return;
    const listing = await skippingAbsentTokens(api);
    for (const name of staying) {
      const [current, former = null] = await Promise.all(
        [name, formerToken(name)].map((one) => listing.aclToken(accessorOf(secrets.clusterId, one))),
      );
      const isStale = former !== null && revokeEarlier.includes(name);
      if (isStale) await revocationsOf(context).revoker(api)(former.accessor);
      if ((former === null || isStale) && current?.secret === secrets.token(name)) inUse.add(name);
    }
  });
  for (const name of inUse) await secrets.overlapToken(name);
  await secrets.renewTokens(renew.filter((name) => !inUse.has(name)));
}

/** Writes a step's tokens. An owner's previous and current tokens keep their order. */
async function putTokens(
  { tokens, renew = [], keepFormer = [], reset }: Action<'acl-tokens'>,
  api: ConsulApi,
  secrets: ClusterSecrets,
  deletion: Deletion,
): Promise<void> {
  // A token in use is absent while it is replaced, and an interruption must not leave several of them so.
  const replaces = reset === true || renew.length > 0 || keepFormer.length > 0;
  const byOwner = groupBy(tokens, ({ secret }) => currentOverlappingToken(secret) ?? secret);
  await forEachAtOnce(byOwner.values(), replaces ? 1 : WRITES_AT_ONCE, async (own) => {
    for (const { secret: name, ...token } of own) {
      const wanted = { ...token, name, secret: secrets.value(name) };
      await putToken(api, secrets.clusterId, wanted, {
        keepFormer: keepFormer.includes(name),
        formerSecret: secrets.token(formerToken(name)),
        dropAdditions: reset === true,
        ...deletion,
      });
    }
  });
}

/** Returns whether the tokens that the user chose are revoked. A mere reset leaves them, and they can read the tokens that it creates. */
async function areGone(chosen: readonly string[], api: ConsulApi, secrets: ClusterSecrets): Promise<boolean> {
  if (chosen.length === 0) return true;
  const listed = visibleIn(await attempt(tokensEverywhere(api, secrets)));
  return listed?.every(({ accessor }) => !chosen.includes(accessor)) === true;
}

/** Writes policies and tokens, and grants the anonymous token the DNS policy. New secrets are stored before Consul gets them. */
export async function makeTokens(action: Action<'acl-tokens'>, context: StepContext): Promise<StepResult> {
  const secrets = secretsOf(context);
  const api = serverWith(context, action.container, MANAGEMENT_TOKEN);
  const { topology } = secrets;
  const untilDeleted = deletionWaiter(api, topology, context.signal, (note) =>
    context.apply.notes?.push(note),
  );
  const deletion = { untilDeleted, revoke: revocationsOf(context).revoker(api) };
  await renewInStore(action, api, context);
  if (action.reset === true && topology.datacenters.length > 1)
    await retryUntilReady(context, async () =>
      untilDeleted(await deleteRenewed(api, secrets.clusterId, action, deletion.revoke)),
    );
  await retryUntilReady(context, async () => {
    const [, listing] = await allInOrder([putPolicies(api, action.policies), skippingAbsentTokens(api)]);
    await allInOrder([
      allowAnonymousDns(api, secrets.topology),
      putTokens(action, listing, secrets, deletion),
    ]);
    if (action.reset === true) await resetOthers(action, api, secrets, deletion);
  });
  forgetAccepted(secrets);
  await secrets.setTokensAhead(false);
  const exposure = secrets.recordedExposure;
  if (action.reset === true && exposure?.stage === 'tokens' && (await areGone(exposure.revoke, api, secrets)))
    await secrets.recordExposure({ ...exposure, stage: 'rest' });
  return 'done';
}

/** Deletes tokens in Consul and in the store, so that none comes back with its former secret; skipped if none exist. */
export async function removeTokens(
  action: Action<'acl-token-remove'>,
  context: StepContext,
): Promise<StepResult> {
  const secrets = secretsOf(context);
  // Only servers of the primary datacenter get the management token.
  const api = agentWith(context, action.local ? REPLICATION_TOKEN : MANAGEMENT_TOKEN);
  const revoke = revocationsOf(context).revoker(api);
  let removed = action.tokens.some((name) => secrets.has(name));
  await retryUntilReady(context, async () => {
    const named = action.tokens.map((name) => accessorOf(secrets.clusterId, name));
    for (const accessor of [...named, ...(action.accessors ?? [])])
      if (await revoke(accessor)) removed = true;
  });
  await secrets.forget(action.tokens);
  return removed ? 'done' : 'skipped';
}

/** A secondary datacenter can accept an agent's token before it accepts the read token. @throws RaftyardError consul-api until it does */
async function needReadable(context: StepContext): Promise<void> {
  if ((await agentWith(context, READ_TOKEN).members()).length > 0) return;
  throw new RaftyardError('consul-api', msg`ACLs have not been replicated from the primary datacenter yet`, {
    host: context.connection.host.name,
    hint: msg`Check the agent’s log.`,
    retryable: true,
  });
}

/** A client gets no certificate before that. @throws RaftyardError consul-api */
async function needSigningCa(context: StepContext): Promise<void> {
  if (await unlessConnectIsOff(agentOf(context).hasIntermediateCa(), true)) return;
  throw new RaftyardError('consul-api', msg`this datacenter cannot sign certificates for its clients yet`, {
    host: context.connection.host.name,
    hint: msg`Its leader gets a CA from the primary datacenter. Restart its servers with \`raftyard restart\`, then apply again.`,
    retryable: true,
  });
}

/** Sets the agent's token at runtime; its configuration file has it for the next start. Waits until the node is in the catalog. */
export async function giveAgentToken(
  action: Action<'agent-token'>,
  context: StepContext,
): Promise<StepResult> {
  const secrets = secretsOf(context);
  const node = context.step.node ?? '';
  const api = agentWith(context, agentToken(node));
  const place = context.nodes.get(node);
  const kept = keptTokensOf(place && keptSettingsOf(secrets.topology, place));
  await retryUntilReady(context, async () => {
    if (action.replication) await api.setAgentToken('replication', secrets.value(REPLICATION_TOKEN));
    await api.setAgentToken('agent', secrets.value(agentToken(node)));
    // The recovery token is rarely used, and can wait for the next start.
    for (const [kind, name] of kept)
      if (kind !== 'agent_recovery') await api.setAgentToken(kind, secrets.value(name));
  });
  await retryUntilReady(context, async () => {
    if ((await api.catalogNode(node)) !== null) return;
    throw new RaftyardError('consul-api', msg`${node} has its token, but has not registered itself yet`, {
      host: context.connection.host.name,
      hint: msg`Check the agent’s log.`,
      retryable: true,
    });
  });
  if (action.replication && secrets.has(READ_TOKEN))
    await retryUntilReady(context, () => needReadable(context));
  const hasClients = [...context.nodes.values()].some(
    ({ role, datacenter }) => role === 'client' && datacenter === place?.datacenter,
  );
  if (action.replication && context.topology.secure.tls && hasClients)
    await retryUntilReady(context, () => needSigningCa(context));
  // The leader of a new secondary datacenter registers its members a moment later. Until then, no session can be created.
  if (action.replication)
    await pollInStep(context, { everyMs: 250, withinMs: 10_000 }, async () =>
      whyNotRecorded(
        { name: node, status: 'alive' },
        visibleIn(await attempt(api.health(node)))?.map(toCheck) ?? [],
      ),
    );
  return 'done';
}
