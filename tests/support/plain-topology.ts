/** A topology for tests that are about one feature, and turn on only that. */
import * as product from '../../src/shared/topology/create.js';
import { withoutRetired } from '../../src/shared/topology/defaults.js';
import { NOT_SECURED } from '../../src/shared/topology/secure-parts.js';
import type { Topology } from '../../src/shared/topology/types.js';

/** Returns a new topology in format 1, which of all defaults of a new document has only the log limit. */
export function newTopology(options: Omit<product.NewTopology, 'discovery'>): Topology {
  const made = withoutRetired({ ...product.newTopology({ secure: NOT_SECURED, ...options }) });
  const {
    privatePorts: _ports,
    dailySnapshots: _daily,
    snapshotToken: _token,
    longCertificates: _long,
    ...plain
  } = made;
  return { ...(plain as unknown as Topology), version: 1 };
}
