/** The nodes of a document, and the leader and voters that its servers report. */

import { toEnvelope } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { addressOf, canonicalAddress } from '../../../shared/values/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import type { ConnectionOf } from '../../host/with-host.js';

/** A node of the document and its location. */
export interface NodeLocation {
  readonly name: string;
  readonly datacenter: string;
  /** Its host's name. */
  readonly host: string;
  /** Address at which other agents reach it, in Consul's notation. */
  readonly address: string;
  readonly container: string;
  readonly role: 'server' | 'client';
}

/** Returns every node of a document with its location. */
export const nodeLocations = (topology: Topology): readonly NodeLocation[] =>
  allNodes(topology).map(({ datacenter, node, host }) => ({
    datacenter: datacenter.name,
    name: node.name,
    host: host.name,
    address: canonicalAddress(host.advertise),
    container: node.container,
    role: node.role,
  }));

/** One server's own view of the cluster. */
export interface ServerView {
  readonly node: NodeLocation;
  /** Why it did not answer; absent if it did. */
  readonly problem?: Text;
  /** `address:port`; empty if it knows no leader. */
  readonly leader: string;
  readonly api?: ConsulApi;
}

/** Returns the agent's API; uses `docker exec` if sshd refuses TCP forwarding. */
export function agentApi(connection: HostConnection, container?: string): ConsulApi {
  return consulApi(connection, { container });
}

/** Returns an error's message, with its hint if there is one. */
export function errorText(error: unknown): Text {
  const { message, hint } = toEnvelope(error);
  return hint === undefined ? message : msg`${message}. ${hint}`;
}

/** Joins several reasons as `a; b`; empty if there are none. */
export function joinReasons([first = '', ...others]: readonly Text[]): Text {
  return others.reduce<Text>((all, one) => msg`${all}; ${one}`, first);
}

/** Queries a server for the leader; never throws. */
export async function viewOf(node: NodeLocation, connect: ConnectionOf): Promise<ServerView> {
  try {
    const api = agentApi(await connect(node.host), node.container);
    return { node, leader: await api.leader(), api };
  } catch (error) {
    return { node, leader: '', problem: errorText(error) };
  }
}

/** Returns the leader's address if all views agree, else an empty string. */
export function agreedLeader(views: readonly ServerView[]): string {
  const first = views[0]?.leader ?? '';
  return views.every((view) => view.leader === first && view.problem === undefined) ? first : '';
}

/** Returns the voters' addresses; those of the Raft peers if the Raft configuration is not available (before Consul 0.7). */
export async function voterAddresses(
  api: ConsulApi,
): Promise<{ readonly addresses: readonly string[]; readonly known: boolean }> {
  const configuration = await api.raftConfiguration();
  if (configuration === null) return { addresses: (await api.peers()).map(addressOf), known: false };
  return {
    addresses: configuration.servers
      .filter((server) => server.voter)
      .map((server) => addressOf(server.address)),
    known: true,
  };
}
