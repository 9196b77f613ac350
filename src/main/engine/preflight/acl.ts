/** Compares the ACL tokens in Consul with those in the secret store. Secrets are compared here and never become facts. */

import { combined, hooks } from '../../../shared/capabilities/contract/index.js';
import { MANAGEMENT_TOKEN, primaryDatacenter } from '../../../shared/desired/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { AclFacts, Facts, ReachableFacts } from '../../../shared/plan/facts.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import { msg } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { KnownTokens } from '../../capabilities/contract.js';
import type { ConsulApi } from '../../consul/client.js';
import { gapFrom } from '../../consul/reading.js';
import { type HostContext, withHost, withHosts } from '../../host/with-host.js';
import { retry, stopIfAborted } from '../../lib/wait.js';
import { isTokenless } from '../../probes/tokenless.js';
import { describeLinks } from '../acl/additions.js';
import { readExposedAccess } from '../acl/exposed.js';
import { readInventory } from '../acl/inventory.js';
import { LEGACY_MODE } from '../acl/outdated.js';
import { RevocationList, type RevokedTokens, withReplacedManagement } from '../acl/revoked.js';
import { agentApi, nodeLocations } from '../agents/servers.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import { MAIN_PARTS } from '../capabilities.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { nodesOnCurrentToken } from './former-tokens.js';
import { retryingRateLimits, withUnread } from './reads.js';

interface Server {
  readonly found: ReachableFacts;
  readonly name: string;
  readonly container: string;
}

/** Returns the running servers of the primary datacenter: those of the document, then those that are about to be replaced. */
function serversOf(topology: Topology, facts: Facts, adopting: boolean): readonly Server[] {
  const primary = primaryDatacenter(topology);
  const places = nodeLocations(topology);
  const running = Object.values(facts).flatMap((found) => {
    if (!found.reachable) return [];
    const own = found.containers.find((one) => one.running && one.labels[CLUSTER_LABEL] === topology.id);
    const place = places.find(({ host }) => host === found.host);
    // An agent returns no self-report if the read token is rejected.
    const server = found.agent?.server ?? place?.role === 'server';
    const { datacenter } = found.agent ?? place ?? {};
    const name = found.agent?.nodeName ?? place?.name;
    const container = own?.name ?? (adopting ? place?.container : undefined);
    return container === undefined || name === undefined || !server || datacenter !== primary
      ? []
      : [{ found, name, container, stays: place !== undefined }];
  });
  return running.toSorted((a, b) => Number(b.stays) - Number(a.stays));
}

/** Reads the list of revoked tokens, and tells the secrets. Hosts keep it without a running server, so it also counts for a rebuilt cluster. */
async function noteRevoked(
  servers: readonly Server[],
  facts: Facts,
  context: HostContext,
  secrets: ClusterSecrets | null,
): Promise<RevokedTokens> {
  if (secrets === null || secrets.names.length === 0) return new Map();
  const { topology } = secrets;
  const hosts = new Set([...serverHosts(topology), ...servers.map(({ found }) => found.host)]);
  const { revoked, gap } = await withHosts(topology.hosts, context, (connectionOf) =>
    new RevocationList(secrets, connectionOf).read([...hosts].filter((host) => facts[host]?.reachable)),
  );
  secrets.revoked.note(gap === undefined ? revoked.keys() : null);
  return revoked;
}

/** Returns the token facts; `api` must use the management token. @throws RaftyardError consul-api, and connection errors */
async function compareTokens(
  api: ConsulApi,
  secrets: ClusterSecrets,
  revoked: Promise<RevokedTokens>,
): Promise<AclFacts['found']> {
  const self = await api.aclSelf();
  if (self === null) return 'rejected';
  const { tokens, policies, earlier, dns } = await readInventory(api, secrets, self.accessor);
  await revoked;
  secrets.recognize(tokens);
  return {
    tokens: Object.fromEntries(
      [...tokens].map(([name, token]) => {
        const links = describeLinks(token);
        const stored = token.secret === secrets.token(name) && !secrets.revoked.covers(name);
        return [name, { stored, policies: token.policies, ...(links.length === 0 ? {} : { links }) }];
      }),
    ),
    rules: Object.fromEntries(policies.map(({ name, rules }) => [name, rules])),
    earlier: earlier.toSorted(),
    dns,
    storeAhead: secrets.tokensAhead,
  };
}

/** Returns the ACL facts from one server; undefined if it knows no leader. @throws RaftyardError consul-api, secrets-needed, and connection errors */
function askServer(
  { found, name, container }: Server,
  topology: Topology,
  facts: Facts,
  context: HostContext,
  secrets: ClusterSecrets | null,
  revoked: Promise<RevokedTokens>,
): Promise<Omit<AclFacts, 'node' | 'container'> | undefined> {
  return withHost(hostOf(topology, found.host), context, async (connection) => {
    const hasLeader = async (): Promise<boolean> => (await agentApi(connection, container).leader()) !== '';
    if (secrets === null || secrets.token(MANAGEMENT_TOKEN) === null)
      return (await hasLeader()) ? { found: 'no-token' } : undefined;
    if (found.agent === undefined && !(await hasLeader())) return undefined;
    if (!(await secrets.heldBy(connection)))
      throw new RaftyardError('secrets-needed', msg`this host gets no token before a plan is confirmed`);
    const server = { name, container, role: 'server' } as const;
    const apiWith = (token: string | (() => string)): ConsulApi =>
      retryingRateLimits(verifiedAgent(connection, server, secrets, token, context.signal));
    // The leader may have been lost while other hosts were inspected.
    const [led, tokens] = await Promise.all([
      hasLeader(),
      compareTokens(apiWith(MANAGEMENT_TOKEN), secrets, revoked),
    ]);
    if (!led) return undefined;
    if (typeof tokens !== 'object') {
      const tokenless = await isTokenless(connection, topology, { container, signal: context.signal });
      return { found: tokens, ...(tokenless && { tokenless }) };
    }
    const known: KnownTokens = { found: tokens, secrets, lookUp: (token) => apiWith(() => token).aclSelf() };
    const capabilities = await Promise.all(
      hooks(MAIN_PARTS, 'aclFacts').map((read) => read(topology, facts, context, known)),
    );
    const settled = await nodesOnCurrentToken(topology, facts, context, known);
    const exposed =
      secrets.exposure &&
      (await readExposedAccess(
        apiWith(MANAGEMENT_TOKEN),
        secrets,
        withReplacedManagement(await revoked, secrets),
      ));
    return {
      found: tokens,
      ...(exposed && { exposed }),
      ...combined(capabilities),
      ...(settled.length === 0 ? {} : { settled }),
    };
  });
}

/** Adds the ACL facts to the host of the first server that knows a leader and answers, or else the first failure. */
export async function withAclFacts(
  topology: Topology,
  facts: Facts,
  context: HostContext,
  secrets: ClusterSecrets | null,
  /** Also queries servers that Raftyard did not create. */
  adopting = false,
): Promise<Facts> {
  const servers = serversOf(topology, facts, adopting);
  const revoked = noteRevoked(servers, facts, context, secrets);
  const ask = (server: Server) => askServer(server, topology, facts, context, secrets, revoked);
  const [all] = await Promise.all([withFirstAnswer(servers, facts, context, ask), revoked]);
  return all;
}

async function withFirstAnswer(
  servers: readonly Server[],
  facts: Facts,
  context: HostContext,
  ask: (server: Server) => ReturnType<typeof askServer>,
): Promise<Facts> {
  const withAcls = servers.filter(({ found }) => found.agent?.acl?.enabled !== false);
  const led = withAcls.filter(({ found }) => found.agent?.leader !== '');
  let failed: Facts | undefined;
  for (const server of led) {
    const { found, name: node, container } = server;
    // Only the last server is waited for. Legacy mode does not end while a server has no ACLs.
    const waits = server === led.at(-1) && withAcls.length === servers.length;
    try {
      const seen = await retry(
        { ...LEGACY_MODE, signal: context.signal, ...(waits ? {} : { attempts: 1 }) },
        () => ask(server),
      );
      if (seen !== undefined)
        return { ...facts, [found.host]: { ...found, acl: { node, container, ...seen } } };
    } catch (error) {
      stopIfAborted(context);
      failed ??= { [found.host]: withUnread(found, { tokens: gapFrom(error) }) };
    }
  }
  return { ...facts, ...failed };
}
