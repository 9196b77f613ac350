/** The parts of `secure`: parsing and writing in one place. */
import { z } from 'zod';
import { custom } from './setting-kinds.js';

/** Security features of the cluster; each can be enabled separately. */
export interface Secure {
  /** Gossip between agents is encrypted with the cluster's own key. */
  readonly gossip: boolean;
  /** RPC between agents uses TLS with the cluster's own CA; servers also have an HTTPS API. */
  readonly tls: boolean;
  /** Requests need a token, except for DNS and reading the catalog; Raftyard creates and stores the tokens. */
  readonly acl: boolean;
}

export type SecurePart = keyof Secure;

/** In display order. */
export const SECURE_PARTS = ['gossip', 'tls', 'acl'] as const satisfies readonly SecurePart[];

export const NOT_SECURED: Secure = { gossip: false, tls: false, acl: false };

/** Default for new clusters, if style and image support it. */
export const FULLY_SECURED: Secure = { gossip: true, tls: true, acl: true };

/** Returns whether any part is enabled. */
export const isSecured = (secure: Secure): boolean => SECURE_PARTS.some((part) => secure[part]);

/** Returns the settings from a mapping; missing parts are off. */
export function secureFrom(written: Readonly<Partial<Record<SecurePart, unknown>>> = {}): Secure {
  return { gossip: written.gossip === true, tls: written.tls === true, acl: written.acl === true };
}

/** Returns the section as written in a document: only enabled parts. */
function writeSecure(secure: Secure): Readonly<Partial<Record<SecurePart, true>>> {
  return Object.fromEntries(SECURE_PARTS.filter((part) => secure[part]).map((part) => [part, true]));
}

const part = (description: string) => z.boolean().optional().meta({ description, default: false });

export const secureSetting = custom({
  onChange: ['restart', 'refused'],
  schema: z.strictObject({
    gossip: part('Encrypt gossip.'),
    tls: part("Use TLS between agents, with the cluster's own CA."),
    acl: part('Require an ACL token, except for DNS and for reading nodes, services and their health.'),
  }),
  read: secureFrom,
  write: (secure) => (isSecured(secure) ? writeSecure(secure) : undefined),
  section: 'security',
  description:
    'Security features to turn on. Raftyard creates and stores the secrets and certificates that they need.',
});
