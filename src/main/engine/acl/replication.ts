/**
 * Waits until other datacenters have replicated the deletion of a token whose accessor ID is about to get another secret. If one misses the
 * deletion, the old secret stays valid there. If the token's permissions have changed too, Consul 1.15 and later refuse it and replicate no
 * token from then on. Source: aclTokenSetTxn in agent/consul/state/acl.go of Consul 1.14 and 1.16.
 */

import { withOverlappingTokens } from '../../../shared/desired/acl.js';
import { formerToken, primaryDatacenter } from '../../../shared/desired/index.js';
import { visibleIn } from '../../../shared/reading.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { UnknownToken } from '../../consul/refusals.js';
import { pollUntil } from '../../lib/wait.js';
import { accessorOf } from '../secrets/tokens.js';
import type { Revoke } from './revoked.js';

/** After errors, a datacenter tries again within 64 seconds. It applies deletions even if it refuses the rest. */
const REPLICATED = { everyMs: 250, withinMs: 75_000 };
/** A datacenter that does not answer for this long is down, or not deployed yet. */
const SILENT_MS = 10_000;

export type UntilDeleted = (accessors: readonly string[]) => Promise<void>;

const unconfirmedDeletion = (datacenter: string): Message =>
  msg`${datacenter} did not confirm that it has dropped the replaced tokens. If it rejects the new ones, reset the tokens while it is reachable${suggest('acl-reset')}.`;

/**
 * Before 1.15, a datacenter stores such a changed token beside the old one, which it then cannot find by its accessor ID to delete it.
 * Replicating the old secret once more, without any permission, lets the datacenter delete it.
 * @returns whether the datacenter had such a token
 */
async function deleteOrphans(
  api: ConsulApi,
  datacenter: string,
  accessors: readonly string[],
  signal: AbortSignal | undefined,
): Promise<boolean> {
  let found = false;
  for (const { accessor, secret } of await api.aclTokenSecrets({ datacenter })) {
    const read = () => api.aclToken(accessor, { datacenter });
    if (!accessors.includes(accessor) || secret === '' || (await read()) !== null) continue;
    await api.aclPutToken({ accessor, secret, description: 'Revoked by Raftyard', policies: [] }, false);
    await pollUntil({ ...REPLICATED, signal }, read, Boolean).finally(() => api.aclDeleteToken(accessor));
    found = true;
  }
  return found;
}

/**
 * Returns the function that waits. An exposed token must be replaced regardless, so it gives up on a datacenter instead of failing.
 * @param api uses the management token in the primary datacenter
 */
export function deletionWaiter(
  api: ConsulApi,
  topology: Topology,
  signal: AbortSignal | undefined,
  onUnconfirmed: (note: Message) => void,
): UntilDeleted {
  const others = new Set(topology.datacenters.map(({ name }) => name));
  others.delete(primaryDatacenter(topology));
  const waitFor = async (datacenter: string, accessors: readonly string[]): Promise<string[]> => {
    let answered = performance.now();
    const ask = async (): Promise<'deleted' | 'present' | 'silent'> => {
      try {
        const listed = await api.aclTokens({ datacenter });
        if (!listed.some(({ accessor }) => accessors.includes(accessor))) return 'deleted';
      } catch (error) {
        // It may not have a new management token yet.
        if (!(error instanceof UnknownToken))
          return performance.now() - answered > SILENT_MS ? 'silent' : 'present';
      }
      answered = performance.now();
      return 'present';
    };
    const state = await pollUntil({ ...REPLICATED, signal }, ask, (now) => now !== 'present');
    if (state === 'silent') {
      others.delete(datacenter);
      onUnconfirmed(unconfirmedDeletion(datacenter));
    }
    return state === 'present' ? [datacenter] : [];
  };
  /** Waits for all datacenters, and returns those that still list one of the tokens. */
  const waitForAll = async (accessors: readonly string[]): Promise<string[]> =>
    (await Promise.all([...others].map((datacenter) => waitFor(datacenter, accessors)))).flat();
  return async (accessors) => {
    let late = await waitForAll(accessors);
    let mayHaveWritten = false;
    for (const datacenter of late)
      if (visibleIn(await attempt(deleteOrphans(api, datacenter, accessors, signal))) !== false)
        mayHaveWritten = true;
    if (mayHaveWritten) late = await waitForAll(accessors);
    for (const datacenter of late) onUnconfirmed(unconfirmedDeletion(datacenter));
  };
}

/**
 * Deletes the tokens that a reset replaces, so that other datacenters are waited for once. That also repairs one that has missed an earlier
 * deletion. A token whose secret must stay valid is left, unless its former token has that secret already.
 * @returns their accessor IDs
 */
export async function deleteRenewed(
  api: ConsulApi,
  clusterId: string,
  {
    renew = [],
    keepFormer = [],
  }: { readonly renew?: readonly string[]; readonly keepFormer?: readonly string[] },
  revoke: Revoke,
): Promise<readonly string[]> {
  const present = new Set((await api.aclTokens()).map(({ accessor }) => accessor));
  const names = renew.filter(
    (name) => !keepFormer.includes(name) || present.has(accessorOf(clusterId, formerToken(name))),
  );
  const accessors = withOverlappingTokens(names).map((name) => accessorOf(clusterId, name));
  for (const accessor of accessors) if (present.has(accessor)) await revoke(accessor);
  return accessors;
}
