/** Demotes a server to a client. It leaves Raft first, or it would remain a peer indefinitely. */
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { Lane } from '../builder.js';
import type { ContainerFacts } from '../facts.js';

/** Returns the commands that make the agent in a container leave permanently. */
export const leaveCommands = (container: string): readonly string[] => [
  commandLine(['docker', 'update', '--restart=no', container]),
  commandLine(['docker', 'exec', container, 'consul', 'leave']),
];

/** Adds the step that takes a server out of Raft before it is recreated as a client. */
export function addStepDown(lane: Lane, existing: ContainerFacts, needs: readonly string[]): void {
  const { node: member, advertise: address, datacenter } = lane.node;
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
