/** Recognizes ACL rules that give control over a cluster. */

const PRIVILEGE = /\b(?:(?:acl|operator)"?\s*[=:]\s*"write"|keyring"?\s*[=:]\s*"(?:read|write)")/;

/** Returns whether rules, in HCL or JSON, allow changing ACLs or the Raft configuration, or reading the gossip keys. */
export const grantsControl = (rules: string): boolean => PRIVILEGE.test(rules);
