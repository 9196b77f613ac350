/** Proposes the hosts of a cluster that is connected by address. Pure. */
import { groupBy } from '../../../shared/group-by.js';
import type { LiveNode } from '../../../shared/live/types.js';
import { isHostEntryName, isIpAddress } from '../../../shared/values/index.js';

/** Returns a list of hosts with one line for each address, servers first; empty if no member is known. */
export function memberList(nodes: readonly Pick<LiveNode, 'name' | 'address' | 'role' | 'status'>[]): string {
  const present = nodes
    .filter(({ status, address }) => status !== 'left' && isIpAddress(address))
    .toSorted((a, b) => Number(b.role === 'server') - Number(a.role === 'server'));
  const machines = [...groupBy(present, ({ address }) => address).values()].map(([first]) => first);
  const named = groupBy(machines, ({ name }) => name);
  const lines = machines.map(
    ({ name, address }) => `${isHostEntryName(name) && named.get(name)?.length === 1 ? name : ''},${address}`,
  );
  return lines.length === 0 ? '' : ['name,address', ...lines].join('\n');
}
