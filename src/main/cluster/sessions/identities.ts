/** Checks that Consul accepts the node IDs and ACL tokens of the agents and this computer. */

import PQueue from 'p-queue';
import {
  agentToken,
  MANAGEMENT_TOKEN,
  primaryDatacenter,
  READ_TOKEN,
  REPLICATION_TOKEN,
  WRITE_TOKEN,
} from '../../../shared/desired/index.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { msg, suggest, type Text } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { errorText, type NodeLocation } from './servers.js';
import { listenerOf, verifiedAgent } from './verified-agent.js';

/** How many tokens are looked up at a time over TLS. */
export const TOKENS_AT_ONCE = 6;

/** Gives a status check access to the cluster's secrets; absent if the vault is missing or locked. */
export interface WithSecrets {
  readonly secrets?: () => Promise<ClusterSecrets | null | undefined> | ClusterSecrets | null | undefined;
}

/** Returns a problem for each running agent whose name the catalog has under another node ID: Consul rejects all its updates. */
export async function nodeIdProblems(datacenter: string, api: ConsulApi): Promise<readonly LiveProblem[]> {
  const [members, catalog] = await Promise.all([api.members(), api.catalogNodes()]);
  const registered = new Map(catalog.map(({ name, id }) => [name, id]));
  return members.flatMap(({ name, status, tags: { id = '' } }) => {
    const known = registered.get(name) ?? '';
    if (status !== 'alive' || id === '' || known === '' || known === id) return [];
    return [
      problem(
        'node-id-differs',
        { datacenter, node: name },
        msg`${name} cannot update its services and checks: its node ID is ${id}, but the catalog has ${known}`,
        msg`Apply the document to remove the outdated entry from the catalog${suggest('apply')}.`,
      ),
    ];
  });
}

/** Returns the note that the tokens were not checked. */
export const tokensUnchecked = (topology: Topology, why: Text): LiveProblem =>
  problem(
    'unchecked',
    { datacenter: primaryDatacenter(topology) },
    msg`whether Consul accepts the ACL tokens: ${why}`,
  );

/** Returns the note on the checks that cannot run without the cluster's tokens. */
export const withoutVault = (topology: Topology): LiveProblem =>
  problem(
    'unchecked',
    { datacenter: primaryDatacenter(topology) },
    msg`ACL tokens, Raft voters, autopilot and encryption settings: this computer does not have the cluster's tokens`,
    msg`Unlock the vault with the cluster’s keys${suggest('vault')}, or restore its recovery kit${suggest('restore-kit')}.`,
  );

/**
 * Returns a problem for each token in the vault that Consul rejects. Tokens are sent only to a server that proves its identity.
 * @param server of the primary datacenter: the others learn of a new token later
 * @param running names of the nodes whose agents run; a node that is not applied yet has no token
 * @throws RaftyardError consul-api, and errors of the connection
 */
export async function tokenProblems(
  topology: Topology,
  secrets: ClusterSecrets,
  server: { readonly node: NodeLocation; readonly connection: HostConnection },
  running: readonly Pick<NodeLocation, 'name' | 'datacenter'>[],
  signal?: AbortSignal,
): Promise<readonly LiveProblem[]> {
  const { node, connection } = server;
  if (!(await secrets.heldBy(connection)))
    return [tokensUnchecked(topology, msg`cannot confirm that ${node.host} has the cluster's secrets`)];
  const rejects = async (name: string): Promise<boolean> =>
    secrets.token(name) !== null &&
    (await verifiedAgent(connection, node, secrets, name, signal).aclSelf()) === null;
  const place = { datacenter: node.datacenter };
  // Without it, apply cannot repair the others.
  if (await rejects(MANAGEMENT_TOKEN))
    return [
      problem(
        'token-rejected',
        place,
        msg`Consul rejects this computer's management token`,
        msg`Reset the ACL tokens${suggest('acl-reset')}. If someone else has reset them, get their secrets file or restore their recovery kit instead${suggest('restore-kit')}.`,
      ),
    ];
  const hint = msg`Apply the document to create the missing tokens${suggest('apply')}.`;
  const own = [READ_TOKEN, WRITE_TOKEN, ...(topology.datacenters.length > 1 ? [REPLICATION_TOKEN] : [])];
  const checks = [
    ...own.map((name) => ({ token: name, at: place, text: msg`Consul rejects Raftyard's token ${name}` })),
    ...running.map(({ name, datacenter }) => ({
      token: agentToken(name),
      at: { datacenter, node: name },
      text: msg`${name} cannot update its services and checks: Consul rejects its agent token`,
    })),
  ];
  // Without TLS, each further connection would be verified by a command as root.
  const queue = new PQueue({ concurrency: listenerOf(node, secrets).tls === undefined ? 1 : TOKENS_AT_ONCE });
  const rejected = await queue
    .addAll(checks.map((check) => () => rejects(check.token)))
    .finally(() => queue.clear());
  return checks.flatMap(({ at, text }, index) =>
    rejected[index] ? problem('token-rejected', at, text, hint) : [],
  );
}

/** Returns the note that the node IDs of a datacenter were not checked. */
export const nodeIdsUnchecked = (datacenter: string, error: unknown): LiveProblem =>
  problem(
    'unchecked',
    { datacenter },
    msg`the node IDs in the catalog of ${datacenter}: ${errorText(error)}`,
  );
