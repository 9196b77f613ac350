/** Gives a cluster's store a new passphrase before its exposed secrets are replaced. */
import type { SecretValues } from '../../../shared/desired/index.js';
import type { Exposure } from '../../../shared/plan/security/exposed-access.js';
import { type Message, msg, utcText } from '../../../shared/text/index.js';
import type { SecretStore } from '../../store/secrets/types.js';
import { newSeal, sealParts, Vault } from '../../store/secrets/vault.js';
import { exposureIn, newExposure } from './exposure.js';
import { changesTo, clusterPrefix, contentsOf, EXPOSURE, withChanges } from './history.js';
import { noKeysYet, sealName } from './kits.js';
import { retiredIn, retiredName } from './retired.js';
import { SharedFile } from './shared-file.js';
import { markCopiesMerged } from './sharing.js';
import type { Stores } from './stores.js';

/** Returns the changes that record the exposure, and retire the seal of snapshots and kit copies. */
function exposing(id: string, present: SecretValues) {
  const contents = contentsOf(id, present);
  const exposure = newExposure(contents);
  const seal = present[sealName(id)];
  const added = {
    [EXPOSURE]: JSON.stringify(exposure),
    ...(seal !== undefined && { [retiredName(seal)]: seal }),
  };
  return changesTo(id, present, withChanges(contents, added, exposure.since));
}

function unfinished({ stage, since }: Exposure): Message {
  const at = utcText(new Date(since).toISOString());
  return stage === 'prepared'
    ? msg`The replacement of all secrets was prepared at ${at}, so the passphrase is not changed again.`
    : msg`Continuing the replacement of all secrets that began at ${at}.`;
}

const otherClustersIn = (id: string, entries: SecretValues): boolean =>
  Object.keys(entries).some((name) => name.startsWith('cluster/') && !name.startsWith(clusterPrefix(id)));

function askPassphrase(stores: Stores, store: SecretStore, leaked: readonly string[]): Promise<string> {
  const place = typeof store.place === 'string' ? store.place : '';
  return stores.newPassphrase(place === '' ? 'new-for-copies' : 'new-for-store', place, leaked);
}

/**
 * Records that a cluster's secrets are exposed, and changes every passphrase that would protect the new ones: that of the vault or secrets
 * file, and that of snapshots and the kit copies beside them. Does nothing while such a replacement is unfinished.
 * @returns what the user should know
 * @throws RaftyardError secrets-needed, usage, cancelled, io
 */
export async function prepareReplacement(stores: Stores, id: string): Promise<readonly Message[]> {
  const store = await stores.existing(id);
  const entries = (await store?.read('')) ?? {};
  const contents = contentsOf(id, entries);
  if (store === null || Object.keys(contents.values).length === 0) throw noKeysYet();
  const open = exposureIn(contents);
  if (open !== undefined) return [unfinished(open)];
  const kitSeal = entries[sealName(id)];
  const leaked = [
    ...retiredIn(entries),
    ...(kitSeal === undefined ? [] : [kitSeal]),
    ...(store instanceof Vault ? [store.seal] : []),
  ];
  if (kitSeal === undefined && !(store instanceof Vault)) {
    await store.change('', (present) => exposing(id, present));
    return [];
  }
  const passphrase = await askPassphrase(stores, store, leaked);
  const seal = await newSeal(passphrase);
  if (store instanceof SharedFile) {
    const next = stores.fileAt(store.place, id, seal);
    await store.handOver(next, (present) => exposing(id, present));
    stores.remember(sealParts(seal).salt, seal);
    await markCopiesMerged(next, id, kitSeal);
    return [
      msg`${store.place} has a new passphrase. Give it to your colleagues, but not through the repository.`,
    ];
  }
  const changesOf = (present: SecretValues) => ({
    ...exposing(id, present),
    ...(kitSeal !== undefined && { [sealName(id)]: seal }),
  });
  const snapshots =
    kitSeal === undefined ? [] : [msg`New snapshots and their kit copies use the new passphrase.`];
  if (!(store instanceof Vault)) {
    await store.change('', changesOf);
    return snapshots;
  }
  const old = store.seal;
  await store.changePassphrase(passphrase, (present) => ({ ...changesOf(present), [retiredName(old)]: old }));
  return [
    msg`${store.place} has a new passphrase.`,
    ...snapshots,
    ...(otherClustersIn(id, entries)
      ? [
          msg`It also holds the secrets of other clusters. If the whole vault was exposed, replace theirs too.`,
        ]
      : []),
  ];
}
