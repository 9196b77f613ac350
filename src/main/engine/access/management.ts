/**
 * Requests with the strongest token that a cluster offers: Raftyard's management token, which is sent only to verified servers of the
 * primary datacenter, or else the user's own.
 */
import { MANAGEMENT_TOKEN, primaryDatacenter, WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { UNLOCK_OR_HOSTS } from '../../../shared/plan/security/lost.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi, OtherDatacenter } from '../../consul/client.js';
import type { HostContext } from '../../host/with-host.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { withReadToken } from '../secrets/tokens.js';
import { type Agent, type ClusterAccess, openCluster } from './index.js';
import { type AgentSelector, otherDatacenter, type QueriedAgent } from './ssh.js';

export interface Manager<A = Agent> {
  /** With the strongest token. */
  readonly api: ConsulApi;
  /** The datacenter that requests are about, if the server has to forward them. */
  readonly place: OtherDatacenter | undefined;
  readonly asked: A;
}

/** `node`: queries this server, if it may receive the token. */
type ManagerSelector = AgentSelector & { readonly datacenter: string };

/** An open cluster whose `query` uses the weakest token that can read it. */
export interface ManagementAccess extends ClusterAccess {
  /** The secrets with the management token; undefined if Raftyard does not own the cluster's tokens. */
  readonly tokens: ClusterSecrets | undefined;
  /**
   * Queries an agent about a datacenter: with Raftyard's tokens a server of the primary datacenter, else any that answers for it.
   * @throws RaftyardError usage, consul-api, and connection errors
   */
  manage<T>(selector: ManagerSelector, use: (manager: Manager) => Promise<T>): Promise<T>;
}

/** Returns the error for a cluster whose tokens this computer does not have. */
const tokenNeeded = (cluster: string): RaftyardError =>
  new RaftyardError(
    'secrets-needed',
    msg`ACLs are enabled in ${cluster}, but this computer does not have its tokens`,
    {
      hint: UNLOCK_OR_HOSTS,
    },
  );

/** Returns the cluster's secrets with its management token. @throws RaftyardError secrets-needed */
export function requireManagementToken(
  { name }: Topology,
  secrets: ClusterSecrets | undefined | null,
): ClusterSecrets {
  if (secrets == null || secrets.token(MANAGEMENT_TOKEN) === null) throw tokenNeeded(name);
  return secrets;
}

/** Opens a cluster for privileged requests. Connects on demand. @throws RaftyardError secrets-needed */
export function openManagement(
  topology: Topology,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
): ManagementAccess {
  const tokens = topology.secure.acl ? requireManagementToken(topology, secrets) : undefined;
  // Without the read token, which a restore or a reset may have revoked.
  const { query } = openCluster(topology, context);
  return {
    ...openCluster(topology, withReadToken(context, secrets)),
    tokens,
    manage({ datacenter, node }, use) {
      const home = tokens === undefined ? datacenter : primaryDatacenter(topology);
      return query(home === datacenter ? { datacenter, node } : { datacenter: home }, (asked) => {
        const api =
          asked.login === null
            ? asked.api
            : verifiedAgent(asked.login, asked, tokens, MANAGEMENT_TOKEN, context.signal);
        return use({ api, place: otherDatacenter(asked, datacenter), asked });
      });
    },
  };
}

/** Runs work with the token that may write, on an agent: the named one, or a server of the datacenter. */
export function atAgent<T>(
  { query, tokens, context }: ManagementAccess,
  selector: { readonly datacenter: string; readonly node?: string },
  work: (api: ConsulApi, name: string, datacenter: string) => Promise<T>,
): Promise<T> {
  return query(selector, ({ api, login, ...agent }) =>
    work(
      login === null ? api : verifiedAgent(login, agent, tokens, WRITE_TOKEN, context.signal),
      agent.name,
      agent.datacenter,
    ),
  );
}

/** Like {@link ManagementAccess.manage}, for work that also needs the login on the server's host. */
export async function queryWithManagementToken<T>(
  topology: Topology,
  selector: ManagerSelector,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
  use: (manager: Manager<QueriedAgent>) => Promise<T>,
): Promise<T> {
  return await openManagement(topology, context, secrets).manage(selector, ({ asked, ...manager }) => {
    if (asked.login === null)
      throw new RaftyardError('usage', msg`${topology.name} has no host to log in to`);
    return use({ ...manager, asked: { ...asked, connection: asked.login } });
  });
}
