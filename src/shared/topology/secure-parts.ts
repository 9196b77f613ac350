/** The parts of `secure`: parsing and writing in one place. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { formatOf } from './format.js';
import { fields, isFields } from './lenient.js';
import { custom } from './setting-kinds.js';
import { refuse } from './text-shape.js';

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

export const secureWith = (isOn: (part: SecurePart) => unknown): Secure =>
  secureFrom(Object.fromEntries(SECURE_PARTS.map((part) => [part, isOn(part)])));

/** Returns whether a part is on in a topology or document that leaves it out. The classic style has no file for secrets. */
export const isSecureByDefault = (document: unknown): boolean =>
  formatOf(document) === 2 && fields(document)['bootstrap'] !== 'classic';

/** Returns what a document says about a part, by its own key or by `secure: true` or `false`. */
function writtenPart(document: unknown, part: SecurePart): unknown {
  const { secure } = fields(document);
  return typeof secure === 'boolean' ? secure : fields(secure)[part];
}

/** Returns the parts that are on in a document as written, which may be invalid. */
export const secureOf = (document: unknown): Secure =>
  secureWith((part) => writtenPart(document, part) ?? isSecureByDefault(document));

/** Returns the parts that are on although a document does not say so, as a key of its topology; no key if there are none. */
export function omittedParts(document: unknown): { readonly secureByOmission?: readonly SecurePart[] } {
  const omitted = SECURE_PARTS.filter((part) => writtenPart(document, part) === undefined);
  return isSecureByDefault(document) && omitted.length > 0 ? { secureByOmission: omitted } : {};
}

type WrittenSecure = boolean | Readonly<Partial<Record<SecurePart, boolean>>> | undefined;

/**
 * Returns the value of `secure` that gives a document these parts. A part that is on is always written, unless it is in `omitted`, because
 * only a written part secures a running cluster.
 */
export function writtenSecure(
  document: unknown,
  secure: Secure,
  omitted: readonly SecurePart[] = [],
): WrittenSecure {
  const byDefault = isSecureByDefault(document);
  const stated = SECURE_PARTS.filter((part) =>
    secure[part] ? !(byDefault && omitted.includes(part)) : byDefault,
  );
  if (stated.length === 0) return undefined;
  const isUniform = stated.length === SECURE_PARTS.length && new Set(Object.values(secure)).size === 1;
  if (isUniform) return secure.acl;
  return Object.fromEntries(stated.map((part) => [part, secure[part]]));
}

const part = (description: string) => z.boolean().optional().meta({ description, default: true });

export const secureParts = z.strictObject({
  gossip: part('Encrypt gossip.'),
  tls: part("Use TLS between agents, with the cluster's own CA."),
  acl: part('Require an ACL token, except for DNS and for reading nodes, services and their health.'),
});

/** Not a union, which would hide validation errors inside the mapping. */
const secure = z.preprocess((written, context) => {
  if (typeof written === 'boolean') return secureWith(() => written);
  if (written === undefined || written === null || isFields(written)) return written;
  refuse(context, {
    code: 'wrong-type',
    message: msg`must be true, false, or a mapping such as { acl: false }`,
  });
  return undefined;
}, secureParts.optional());

export const secureSetting = custom({
  onChange: ['restart', 'refused'],
  schema: secure.meta({ type: ['boolean', 'object'] }),
  read: (written) => secureFrom(written),
  write: (parts) => {
    const on = SECURE_PARTS.filter((name) => parts[name]);
    return on.length === 0 ? undefined : Object.fromEntries(on.map((name) => [name, true]));
  },
  section: 'security',
  description:
    'Encryption and access control, for which Raftyard creates and stores the secrets. All parts are on, except with `bootstrap: classic`; `false` turns them off. To secure a running cluster, write `true`.',
});
