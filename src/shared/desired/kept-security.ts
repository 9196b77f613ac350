/** The secrets and settings that an adopted cluster brought with it. */
import type { ConsulConfig } from '../topology/agent-config/values.js';
import type { KeptSettings } from '../topology/kept-security.js';
import type { Role } from '../topology/types.js';

/** The tokens that an agent keeps: their keys in `acl.tokens`, and their settings. */
export const KEPT_TOKENS = [
  ['default', 'defaultTokenOf'],
  ['dns', 'dnsTokenOf'],
  ['agent_recovery', 'recoveryTokenOf'],
] as const;

export const KEPT_TOKEN_PREFIX = 'acl-kept/';

export type KeptTokenKind = (typeof KEPT_TOKENS)[number][0];

/** Returns the name, in the secret store, of a token that a node had when it was adopted. */
export const keptToken = (kind: KeptTokenKind, node: string): string => `${KEPT_TOKEN_PREFIX}${kind}/${node}`;

/** Returns the kinds and store names of an agent's kept tokens. */
export const keptTokensOf = (kept: KeptSettings = {}): readonly (readonly [KeptTokenKind, string])[] =>
  KEPT_TOKENS.flatMap(([kind, setting]) => {
    const node = kept[setting];
    return node === undefined ? [] : [[kind, keptToken(kind, node)] as const];
  });

/** Prefix of the keys that an adopted keyring has besides its primary key. They stay until the next rotation. */
export const SECONDARY_KEY_PREFIX = 'gossip-key-secondary/';

export const SUPPLIED_PREFIX = 'tls-supplied/';

/** Returns the store name of a node's last certificate that Raftyard did not issue. It does not count for another role. */
export const suppliedCertificate = (role: Role, node: string): string => `${SUPPLIED_PREFIX}${role}/${node}`;

/** The settings that leave an agent short of the last round of a rollout. Removing one resumes the rollout. */
export const WAIVERS = [
  'encryptVerifyIncoming',
  'encryptVerifyOutgoing',
  'verifyIncoming',
  'verifyOutgoing',
  'verifyServerHostname',
  'defaultPolicy',
] as const satisfies readonly (keyof KeptSettings)[];

/** Returns the other settings for the container's label, because agents do not report them and read them only when they start. */
export function keptAtStart(kept: KeptSettings = {}): ConsulConfig {
  return Object.fromEntries(
    Object.entries(kept).flatMap(([key, value]) =>
      value === undefined || WAIVERS.some((waiver) => waiver === key) ? [] : [[`keptSecurity.${key}`, value]],
    ),
  );
}
