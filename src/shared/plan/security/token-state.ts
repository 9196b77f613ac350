/** Compares the ACL tokens and policies that Consul has with those that the document needs. */

import { hooks } from '../../capabilities/contract/index.js';
import { DESIRED_PARTS } from '../../desired/capabilities.js';
import { type AclPolicy, type AclToken, aclObjects, agentToken } from '../../desired/index.js';
import type { DesiredNode } from '../../desired/types.js';
import { type Message, msg, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { PLAN_PARTS } from '../capabilities.js';
import type { Facts, TokenFacts } from '../facts.js';
import type { PlanSecrets } from './secrets.js';

/** Message and hint for a secret store that is older than the cluster's tokens. */
export const OUTDATED_STORE = {
  management: msg`Consul rejects this computer’s management token: the vault, or the recovery kit it was restored from, is outdated`,
  tokens: (names: readonly string[]): Message =>
    msg`the cluster has tokens that this computer does not have (${names}): the vault, or the recovery kit it was restored from, is outdated`,
  hint: msg`Get the latest secrets file from your team, or restore a newer recovery kit${suggest('replace-kit')}. If there is none, replace all tokens${suggest('acl-reset')}.`,
} as const;

/** Returns the names of the tokens that a node's host can have. */
export const tokensOf = (node: string): readonly string[] => [
  agentToken(node),
  ...hooks(DESIRED_PARTS, 'nodeToken').map(({ nameOn }) => nameOn(node)),
];

export interface Wanted {
  readonly topology: Topology;
  readonly nodes: readonly DesiredNode[];
  readonly facts: Facts;
  readonly options: { readonly secrets?: PlanSecrets | undefined };
}

/** Returns the policies and tokens that the document needs, for the versions that its nodes will run. Previous tokens come first. */
export function wantedAcls({ topology, nodes, facts, options }: Wanted): ReturnType<typeof aclObjects> {
  const versions = new Map(nodes.map(({ node, version }) => [node, version]));
  const fallback = nodes.find(({ version }) => version !== undefined)?.version;
  const { policies, tokens } = aclObjects(topology, (name) => versions.get(name) ?? fallback);
  const previous = hooks(PLAN_PARTS, 'overlappingTokens').flatMap(({ stillValid }) =>
    stillValid(topology, options.secrets, facts),
  );
  return { policies, tokens: [...previous, ...tokens] };
}

/** Returns whether a node's host never had its token, because the node is new or comes from another machine. */
function isNewHost({ host, node, secret, clusterId }: DesiredNode, facts: Facts): boolean {
  const found = facts[host];
  if (found?.reachable !== true || found.containers.some(({ running }) => running)) return false;
  const { state, files } = found.workdir;
  return (
    state?.clusterId !== clusterId || state.node !== node || !files.some(({ path }) => path === secret?.path)
  );
}

export interface TokenNeeds {
  /** Missing, or with other rules. */
  readonly policies: readonly AclPolicy[];
  /** To be created, replaced, or given their policy. */
  readonly tokens: readonly AclToken[];
  /** Tokens that get a new secret, because a replaced machine has the current one. */
  readonly renew: readonly string[];
  /** Tokens whose secret in Consul is newer than the store. */
  readonly unknown: readonly string[];
}

/** Returns the policies and tokens to write to Consul. Policies that a user added to a token are ignored. */
export function tokenNeeds(inputs: Wanted, found: TokenFacts): TokenNeeds {
  const wanted = wantedAcls(inputs);
  const onNewHosts = new Set(
    inputs.nodes.flatMap((node) => (isNewHost(node, inputs.facts) ? tokensOf(node.node) : [])),
  );
  const names = wanted.tokens.map(({ secret }) => secret);
  const renew = names.filter((name) => onNewHosts.has(name) && found.tokens[name] !== undefined);
  const other = names.filter((name) => found.tokens[name]?.stored === false && !renew.includes(name));
  return {
    policies: wanted.policies.filter(({ name, rules }) => found.rules[name] !== rules),
    tokens: wanted.tokens.filter(({ secret, policies }) => {
      const have = found.tokens[secret];
      return (
        have?.stored !== true ||
        renew.includes(secret) ||
        policies.some((one) => !have.policies.includes(one))
      );
    }),
    renew,
    unknown: found.storeAhead ? [] : other,
  };
}
