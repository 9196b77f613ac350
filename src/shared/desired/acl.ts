/** ACLs: the tokens of a cluster, their permissions, and the ACL settings of its agents. */

import { hooks } from '../capabilities/contract/index.js';
import { imageFamily } from '../consul/index.js';
import type { KeptSettings } from '../topology/kept-security.js';
import type { Node, Role, Topology } from '../topology/types.js';
import { has } from '../versions/index.js';
import { nodePolicyName, quoted } from './acl-syntax.js';
import { serviceNames } from './agent-config/services.js';
import { DESIRED_PARTS } from './capabilities.js';
import { keptTokensOf } from './kept-security.js';
import type { AclObjects, AclPolicy, AclToken, Settings, Stage } from './types.js';

/** Names of the cluster's tokens in the secret store. */
export const MANAGEMENT_TOKEN = 'acl-management';
/** The management token submitted to Consul, kept under this name until Consul responds. */
export const MANAGEMENT_TOKEN_NEXT = 'acl-management-next';
/** Reads everything but tokens: used by status, live view and the Consul UI. */
export const READ_TOKEN = 'acl-read';
/** Reads and writes everything but ACLs and keyrings: used by the Consul UI while changes are allowed. */
export const WRITE_TOKEN = 'acl-write';
/** Used by servers of other datacenters to replicate ACLs. */
export const REPLICATION_TOKEN = 'acl-replication';
/** Returns the name, in the secret store, of the token of a node’s agent. */
export const agentToken = (node: string): string => `acl-agent/${node}`;

/** Returns the name of a replaced token that stays valid until no agent depends on it. */
export const formerToken = (name: string): string => `${name}/former`;
/** Suffix of a replaced token's description. */
export const REPLACED = ' (replaced)';

/** Returns the primary datacenter, which manages ACLs: the document's first. */
export const primaryDatacenter = (topology: Topology): string => topology.datacenters[0]?.name ?? '';

/** Properties of an agent that determine its ACL settings. */
export interface AclAgent {
  readonly node: string;
  readonly server: boolean;
  readonly datacenter: string;
  readonly primary: string;
  readonly version?: string | undefined;
  readonly kept?: KeptSettings | undefined;
}

/** Returns whether an agent replicates ACLs from the primary datacenter. */
export const replicates = ({ server, datacenter, primary }: AclAgent): boolean =>
  server && datacenter !== primary;

/**
 * Returns an agent's ACL settings at a stage: 1 ACLs are on and everything is allowed, 2 the agent has its token, 3 the default policy is
 * deny. `fresh` is for a new agent: deny, and without tokens, which it gets when they are created.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/acl
 */
export function aclSettings(
  agent: AclAgent,
  stage: Stage | 'fresh',
  place: (name: string) => string,
): Settings {
  const { kept = {}, version } = agent;
  const recovery = has(version, 'key', 'acl.tokens.agent_recovery') ? 'agent_recovery' : 'agent_master';
  const tokens = {
    ...Object.fromEntries(
      keptTokensOf(kept).map(([kind, name]) => [kind === 'agent_recovery' ? recovery : kind, place(name)]),
    ),
    agent: place(agentToken(agent.node)),
    ...(replicates(agent) ? { replication: place(REPLICATION_TOKEN) } : {}),
  };
  return {
    primary_datacenter: agent.primary,
    acl: {
      enabled: true,
      default_policy: kept.defaultPolicy ?? (stage === 'fresh' || stage >= 3 ? 'deny' : 'allow'),
      down_policy: kept.downPolicy ?? 'extend-cache',
      ...(kept.keyListPolicy && { enable_key_list_policy: true }),
      ...(replicates(agent) ? { enable_token_replication: true } : {}),
      ...(stage === 'fresh' || stage === 1 ? {} : { tokens }),
    },
  };
}

/** Identifies management tokens that Raftyard created. */
export const MANAGEMENT_DESCRIPTION = 'Raftyard: management';

const READ = [
  'agent_prefix "" { policy = "read" }',
  'event_prefix "" { policy = "read" }',
  'key_prefix "" { policy = "read" }',
  'node_prefix "" { policy = "read" }',
  'operator = "read"',
  'query_prefix "" { policy = "read" }',
  'service_prefix "" { policy = "read" intentions = "read" }',
  'session_prefix "" { policy = "read" }',
];

export const agentPolicyName = (node: string): string => nodePolicyName('raftyard-agent-', node);

const READ_POLICY: AclPolicy = {
  name: 'raftyard-read',
  description: 'Raftyard: status, live view and Consul UI, read-only',
  rules: READ.join('\n'),
};
const WRITE_POLICY: AclPolicy = {
  name: 'raftyard-write',
  description: 'Raftyard: the Consul UI while changes are allowed',
  rules: READ.map((rule) => rule.replaceAll('"read"', '"write"')).join('\n'),
};
/** https://developer.hashicorp.com/consul/docs/secure/acl/token/dns */
export const DNS_POLICY: AclPolicy = {
  name: 'raftyard-dns',
  description: 'Raftyard: DNS answers whoever asks',
  rules: ['node_prefix "" { policy = "read" }', 'service_prefix "" { policy = "read" }'].join('\n'),
};
/** https://developer.hashicorp.com/consul/docs/secure/acl/token/replication */
const REPLICATION_POLICY: AclPolicy = {
  name: 'raftyard-replication',
  description: 'Raftyard: other datacenters fetch ACLs',
  rules: [
    'acl = "write"',
    'operator = "write"',
    'service_prefix "" { policy = "read" intentions = "read" }',
  ].join('\n'),
};

/** Returns whether an agent needs to read data about its servers, for feature gates: clients of 2.1 and later. */
export const readsOperator = (role: Role, version: string | undefined): boolean =>
  role === 'client' && has(version, 'right', 'client agents: operator:read');

/**
 * Returns an agent's policy, which allows it to register its node and services, read services for anti-entropy, and serve its own agent
 * endpoints.
 * @param version of its Consul; undefined if unknown
 */
const agentPolicy = ({ name: node, role, services = [] }: Node, version: string | undefined): AclPolicy => ({
  name: agentPolicyName(node),
  description: `Raftyard: the agent ${node}`,
  rules: [
    `agent ${quoted(node)} { policy = "write" }`,
    `node ${quoted(node)} { policy = "write" }`,
    'node_prefix "" { policy = "read" }',
    'service_prefix "" { policy = "read" }',
    ...(readsOperator(role, version) ? ['operator = "read"'] : []),
    ...[...new Set(serviceNames(services))]
      .sort()
      .map((name) => `service ${quoted(name)} { policy = "write" }`),
  ].join('\n'),
});

/**
 * Returns all policies and tokens that a topology needs.
 * @param versionOf Consul's version at a node, if it is known other than from the image's tag
 */
export function aclObjects(
  topology: Topology,
  versionOf: (node: string) => string | undefined = () => imageFamily(topology.image).version,
): AclObjects {
  const nodes = topology.datacenters.flatMap((datacenter) => [...datacenter.nodes]);
  const several = topology.datacenters.length > 1;
  // Released plans list those of scheduled snapshots before the agents'.
  const [early, ...late] = hooks(DESIRED_PARTS, 'acls', 'scheduled-snapshots').map((acls) => acls(topology));
  const token = (secret: string, { name, description }: AclPolicy): AclToken => ({
    secret,
    description,
    policies: [name],
  });
  return {
    policies: [
      READ_POLICY,
      WRITE_POLICY,
      DNS_POLICY,
      ...(several ? [REPLICATION_POLICY] : []),
      ...(early?.policies ?? []),
      ...nodes.map((node) => agentPolicy(node, versionOf(node.name))),
      ...late.flatMap(({ policies }) => policies),
    ],
    tokens: [
      token(READ_TOKEN, READ_POLICY),
      token(WRITE_TOKEN, WRITE_POLICY),
      ...(several ? [token(REPLICATION_TOKEN, REPLICATION_POLICY)] : []),
      ...(early?.tokens ?? []),
      ...nodes.map((node) => token(agentToken(node.name), agentPolicy(node, versionOf(node.name)))),
      ...late.flatMap(({ tokens }) => tokens),
    ],
  };
}

/** Returns the names that the current overlapping tokens of an owner can have. */
export const overlappingTokensOf = (owner: string): readonly string[] =>
  hooks(DESIRED_PARTS, 'overlappingTokens').map(({ tokenOf }) => tokenOf(owner));

/** Returns the current token's name for either of two overlapping tokens; undefined for other tokens. */
export function currentOverlappingToken(name: string): string | undefined {
  for (const { ownerOfToken, tokenOf } of hooks(DESIRED_PARTS, 'overlappingTokens')) {
    const owner = ownerOfToken(name);
    if (owner !== undefined) return tokenOf(owner);
  }
  return undefined;
}

/** Returns these names with both names of each overlapping token, whose two tokens take turns with their accessor IDs. */
export function withOverlappingTokens(names: readonly string[]): readonly string[] {
  const all = names.flatMap((name) => {
    const current = currentOverlappingToken(name);
    return current === undefined ? name : [current, formerToken(current)];
  });
  return [...new Set(all)];
}
