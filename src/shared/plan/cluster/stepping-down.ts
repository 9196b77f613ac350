/**
 * A server that becomes a client leaves Raft first, or it would remain a peer indefinitely. So does one that gets another address, because
 * gossip refuses a second address for a member's name, in the LAN pool and in the WAN pool.
 */

import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { Lane } from '../builder.js';
import type { ContainerFacts } from '../facts.js';
import type { AddressChange } from './address-types.js';
import { currentAddress } from './addresses.js';

/** Returns the commands that make the agent in a container leave permanently. */
export const leaveCommands = (container: string): readonly string[] => [
  commandLine(['docker', 'update', '--restart=no', container]),
  commandLine(['docker', 'exec', container, 'consul', 'leave']),
];

/** Adds the step that takes a server out of Raft before it is recreated as a client. */
export function addStepDown(lane: Lane, existing: ContainerFacts, needs: readonly string[]): void {
  const { node: member, datacenter } = lane.node;
  const address = currentAddress(lane.node, existing);
  const { id, name } = existing;
  lane.add(
    { kind: 'leave', datacenter, member, address, server: true, container: { id, name } },
    {
      title: msg`Remove ${member} from Raft`,
      before: msg`a server`,
      after: msg`stopped; it rejoins as a client`,
      risk: 'medium',
      note: msg`One server at a time, and only while the others keep quorum without it.`,
      commands: leaveCommands(name),
      needs,
    },
  );
}

/** Adds the step that takes a server out of the cluster before it is recreated with another address. */
export function addLeaveOfAddress(
  lane: Lane,
  { id, name }: ContainerFacts,
  address: string,
  changes: readonly AddressChange[],
  needs: readonly string[],
): void {
  const { node: member, datacenter } = lane.node;
  lane.add(
    { kind: 'leave', datacenter, member, address, server: true, container: { id, name } },
    {
      title: msg`Remove the old address of ${member} from the cluster`,
      before: msg`a member, at ${changes.map(({ from }) => from)}`,
      after: msg`stopped; it rejoins at ${changes.map(({ to }) => to)} with its data`,
      risk: 'medium',
      note: msg`One server at a time, and only while the others keep quorum without it.`,
      commands: leaveCommands(name),
      needs,
    },
  );
}
