/** The default of the document's `api`, and when it needs consent. */

import { SECURE_PARTS, type Secure } from './secure-parts.js';
import type { ApiExposure, BootstrapStyle, Topology } from './types.js';

/** Returns `api` for a new document: containers get access only if ACLs limit what they can do. */
export const defaultApi = ({ acl }: Pick<Secure, 'acl'>, bootstrap: BootstrapStyle): ApiExposure =>
  acl && bootstrap === 'robust' ? 'containers' : 'loopback';

/** Returns whether clients other than the host's own programs can use the API without a token, which requires confirmation. */
export const needsApiConfirmation = ({ api, secure }: Pick<Topology, 'api' | 'secure'>): boolean =>
  api !== 'loopback' && !secure.acl;

/**
 * Returns whether a stranger who reaches the agents' ports can attack the cluster. One missing part is enough: without ACLs, for example,
 * the servers give a TLS certificate to whoever asks.
 */
export const isUnsecured = ({ secure }: Pick<Topology, 'secure'>): boolean =>
  SECURE_PARTS.some((part) => !secure[part]);
