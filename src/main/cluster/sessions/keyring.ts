/** Checks that the servers' gossip keyrings have only the key that Raftyard gave them. */
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { hasOnlyKey } from '../../../shared/plan/security/keyring-types.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HostConnection } from '../../host/types.js';
import { ignoresKeyringFiles, readKeyring } from '../preflight/keyring.js';
import { hostReads } from './host-faults.js';
import type { NodeLocation } from './servers.js';

/** Returns a problem if a server's keyring differs from its own configuration file, which takes no secret store to find out. */
export async function keyringProblems(
  { workdir, image, secure, agentOptions, datacenters }: Topology,
  { name, datacenter, container, role }: NodeLocation,
  connection: HostConnection,
  reads = hostReads(),
): Promise<readonly LiveProblem[]> {
  if (!secure.gossip || role !== 'server') return [];
  const node = datacenters.flatMap(({ nodes }) => nodes).find((one) => one.name === name);
  if (ignoresKeyringFiles([...agentOptions, ...(node?.agentOptions ?? [])])) return [];
  const keyring = await readKeyring(
    connection,
    workdir,
    { id: container, image, server: true },
    reads.files(connection),
  );
  if (keyring === undefined || hasOnlyKey(keyring, keyring.configured)) return [];
  return [
    problem(
      'keyring-differs',
      { datacenter, node: name },
      keyring.primary.every((key) => key === keyring.configured)
        ? msg`${name} accepts a gossip key that is not in its configuration`
        : msg`${name} encrypts gossip with a key that is not in its configuration: new nodes cannot join`,
      msg`The keyring was changed with consul keyring, or a rotation is unfinished. Apply the document to repair it${suggest('apply')}.`,
    ),
  ];
}
