/** Values in the names and rules of ACL policies. */

/** Returns a string literal of Consul's rule language. */
export const quoted = (text: string): string => JSON.stringify(text);

/** Returns the name of a node's policy. Consul accepts no dots in it, and `node.1` must not get the name of `node_1`. */
export const nodePolicyName = (prefix: string, node: string): string =>
  `${prefix}${node.replaceAll('.', '__')}`;
