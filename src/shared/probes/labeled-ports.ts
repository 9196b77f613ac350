/** The labeled ports that a host's packet filter closes now. Pure. */

import type { LabeledPort } from '../desired/labeled-ports.js';

/** The rules of one cluster's labeled ports. */
export interface LabeledInForce {
  /** The ports that are closed in IPv4 and IPv6, whether Docker translates or relays them. */
  readonly closed: readonly LabeledPort[];
  /** The addresses and networks that reach them, including the private networks. */
  readonly admitted: readonly string[];
}
