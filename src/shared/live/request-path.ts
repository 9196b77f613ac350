/**
 * Computes the path of a request: a client forwards it to a server, a server forwards it to a server of another datacenter, and that one to
 * its leader, unless a stale answer is allowed (https://developer.hashicorp.com/consul/docs/architecture,
 * https://developer.hashicorp.com/consul/api-docs/features/consistency). Pure.
 */

import { type Message, msg } from '../text/index.js';

export interface AskedAgent {
  readonly node: string;
  readonly role: 'server' | 'client';
  readonly datacenter: string;
}

export type Hop =
  | ({ readonly kind: 'agent' } & AskedAgent)
  /** Any server; the forwarding agent chooses it. */
  | { readonly kind: 'server'; readonly datacenter: string }
  /** `node` is null if the leader's name is unknown. */
  | { readonly kind: 'leader'; readonly datacenter: string; readonly node: string | null };

export interface PathInput {
  readonly asked: AskedAgent;
  /** The queried datacenter. */
  readonly datacenter: string;
  /** Node name of its leader; null if unknown. */
  readonly leader: string | null;
  /** Any server may answer from its own state. */
  readonly stale: boolean;
}

/** Returns the agents that a request passes through, from the queried one to the one that answers. */
export function requestPath({ asked, datacenter, leader, stale }: PathInput): Hop[] {
  const hops: Hop[] = [{ kind: 'agent', ...asked }];
  if (asked.role === 'client') hops.push({ kind: 'server', datacenter: asked.datacenter });
  if (asked.datacenter !== datacenter) hops.push({ kind: 'server', datacenter });
  const itself = asked.datacenter === datacenter && asked.node === leader;
  if (!stale && !itself) hops.push({ kind: 'leader', datacenter, node: leader });
  return hops;
}

/** Returns whether the request is forwarded to another datacenter. */
export const isForwarded = (path: readonly Hop[]): boolean =>
  path.some((hop) => hop.datacenter !== path[0]?.datacenter);

/** Returns the text for one agent on the path of a request. */
export function hopText(hop: Hop): Message {
  if (hop.kind === 'agent') return msg`${hop.node} in ${hop.datacenter}`;
  if (hop.kind === 'server') return msg`a server of ${hop.datacenter}`;
  return hop.node === null
    ? msg`the leader of ${hop.datacenter}`
    : msg`${hop.node}, leader of ${hop.datacenter}`;
}

/** Returns a path as text: `asked node1 in dc1 → a server of east → node3, leader of east` */
export const pathText = (path: readonly Hop[]): Message =>
  path
    .slice(1)
    .reduce(
      (route, hop) => msg`${route} → ${hopText(hop)}`,
      path[0] === undefined ? msg`queried no agent` : msg`queried ${hopText(path[0])}`,
    );
