/** ACL policy and token of the registrar on each node. */
import { nodePolicyName, quoted } from '../../../desired/acl-syntax.js';
import type { Topology } from '../../../topology/types.js';

/** Returns the name, in the secret store, of the token of a node's registrar. */
export const registrarToken = (node: string): string => `acl-registrar/${node}`;

/** Prefix of the names of the registrars' policies. */
export const REGISTRAR_POLICY_PREFIX = 'raftyard-registrar-';

/** An agent lists its checks only to a token that can read its node. */
const rulesFor = (node: string, services: readonly string[] | undefined): string =>
  [
    `node ${quoted(node)} { policy = "read" }`,
    ...(services === undefined
      ? ['service_prefix "" { policy = "write" }']
      : [
          'service_prefix "" { policy = "read" }',
          ...[...new Set(services)].sort().map((name) => `service ${quoted(name)} { policy = "write" }`),
        ]),
    'service "consul" { policy = "read" }',
  ].join('\n');

/** Returns a policy and a token for the registrar of every node; none if the document does not register containers. */
export function registrarAcls({ registerContainers, datacenters }: Topology) {
  const nodes = registerContainers === undefined ? [] : datacenters.flatMap(({ nodes: all }) => all);
  const each = nodes.map(({ name: node }) => ({
    node,
    name: nodePolicyName(REGISTRAR_POLICY_PREFIX, node),
    // A token is recognized by the node's name at the end of its description.
    description: `Raftyard: the registrar on ${node}`,
  }));
  return {
    policies: each.map(({ node, name, description }) => ({
      name,
      description,
      rules: rulesFor(node, registerContainers?.services),
    })),
    tokens: each.map(({ node, name, description }) => ({
      secret: registrarToken(node),
      description,
      policies: [name],
    })),
  };
}
