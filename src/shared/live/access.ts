/** What each feature of a cluster that is connected by address needs of its ACL token. Pure. */
import { type Message, msg } from '../text/index.js';
import type { AddressFeature, Unavailable } from './types.js';

export const ALL_PERMISSIONS = [
  'node:read',
  'service:read',
  'operator:read',
  'key:read',
  'key:write',
  'session:read',
  'acl:write',
] as const;
export type Permission = (typeof ALL_PERMISSIONS)[number];

const needs = (message: Message, rule: string): Unavailable => ({
  message,
  hint: msg`Connect with a token whose policy has: ${rule}`,
});

const READ_AGENT = 'agent_prefix "" { policy = "read" }';

export const DENIED: Readonly<Record<AddressFeature, Unavailable>> = {
  nodes: needs(msg`ACLs may hide nodes and their health checks`, 'node_prefix "" { policy = "read" }'),
  services: needs(
    msg`ACLs may hide services and their health checks`,
    'service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }',
  ),
  raft: needs(msg`ACLs hide the voters, the quorum and autopilot`, 'operator = "read"'),
  keys: needs(msg`ACLs may hide keys`, 'key_prefix "" { policy = "read" }'),
  'key-changes': needs(msg`ACLs may prevent changes to keys`, 'key_prefix "" { policy = "write" }'),
  sessions: needs(msg`ACLs may hide sessions`, 'session_prefix "" { policy = "read" }'),
  metrics: needs(msg`ACLs hide the agent’s metrics`, READ_AGENT),
  logs: needs(msg`ACLs hide the agent’s log`, READ_AGENT),
  snapshots: needs(msg`ACLs prevent saving and restoring snapshots`, 'acl = "write"'),
};

/** For a token that may read all names, except those that a rule denies. */
export const DENY_RULE = msg`A deny rule hides some of them. Connect with a token that has no such rule.`;

export const UNKNOWN_PERMISSIONS = msg`This address does not report what a token may read. Connect with a management token, or let the proxy pass /v1/internal/acl/authorize.`;

export const BALANCED: Unavailable = {
  message: msg`several agents answer at this address, so their metrics cannot be told apart`,
  hint: msg`Connect to the address of one agent.`,
};
