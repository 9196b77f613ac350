/** Detects outdated recovery kits, and names the seal that encrypts kit copies. */
import type { SecretValues } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';

/** Number of gossip key rotations; absent: none. Stored in recovery kits to determine which of two stores is newer. */
export const GOSSIP_GENERATION = 'gossip-key-generation';

/**
 * Returns the store name of the seal derived from the passphrase of a cluster's latest kit. It is outside the cluster's prefix, so no kit
 * contains it.
 */
export const sealName = (cluster: string): string => `kits/${cluster}`;

/**
 * Returns whether a cluster's gossip key was rotated after a recovery kit was created.
 * @param kit the kit's secrets, by their names in a store
 * @param there the store's secrets
 */
export const isOutdatedKit = (kit: SecretValues, there: SecretValues): boolean =>
  Object.entries(there).some(
    ([name, value]) => name.endsWith(`/${GOSSIP_GENERATION}`) && Number(value) > Number(kit[name] ?? 0),
  );

/** Returns the error for an outdated kit. */
export const outdatedKit = (): RaftyardError =>
  new RaftyardError(
    'conflict',
    msg`the recovery kit is outdated: the gossip key has changed since it was created, and this computer has the newer one`,
    { hint: msg`Create a new kit, and delete this one.` },
  );
