/** Faults that can be detected only on a host: expired certificates, and former servers that still run. */

import type Docker from 'dockerode';
import { CLUSTER_LABEL, NODE_LABEL, secretDirectory, tlsPaths } from '../../../shared/desired/index.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { oncePer } from '../../../shared/memo.js';
import { hasReturned, WIPE_HINT } from '../../../shared/plan/cluster/returned.js';
import type { GoneServer } from '../../../shared/plan/facts.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { expiryOf } from '../../consul/certificates.js';
import { presentedCertificate } from '../../consul/security.js';
import type { HostConnection } from '../../host/types.js';
import { throughDocker, throughMounts } from '../preflight/mounted-files.js';
import { nodeIdIn } from '../preflight/voted.js';
import type { NodeLocation } from './servers.js';

const TIMEOUT_MS = 10_000;

/** Returns all containers of a host. @throws Docker's errors, and those of the connection */
export async function containersOn(connection: HostConnection): Promise<readonly Docker.ContainerInfo[]> {
  const docker = await connection.docker();
  return await docker.listContainers({ all: true, abortSignal: AbortSignal.timeout(TIMEOUT_MS) });
}

/** Returns readers that ask each host once, for the checks of one status. */
export function hostReads() {
  const containers = oncePer(containersOn);
  return {
    containers,
    certificate: oncePer((connection: HostConnection) => presentedCertificate(connection)),
    // A status does not ask for sudo to read them.
    files: oncePer((connection: HostConnection) =>
      connection.user === 'root'
        ? throughMounts(connection, () => containers(connection))
        : throughDocker(connection),
    ),
  };
}

export type HostReads = ReturnType<typeof hostReads>;

/** Returns the running containers of a cluster's servers on a host. @throws like {@link containersOn} */
export const runningServers = async (
  clusterId: string,
  connection: HostConnection,
  reads = hostReads(),
): Promise<readonly Docker.ContainerInfo[]> =>
  (await reads.containers(connection)).filter(
    ({ Labels, State, Command }) =>
      State === 'running' && Labels?.[CLUSTER_LABEL] === clusterId && / -server(=true)?( |$)/.test(Command),
  );

/** Returns a problem if a node's CA or certificate has expired, in its files or on its HTTPS port. */
export async function certificateProblems(
  { workdir }: Topology,
  { name, datacenter, container, role }: NodeLocation,
  connection: HostConnection,
  reads = hostReads(),
): Promise<readonly LiveProblem[]> {
  const paths = tlsPaths(secretDirectory(workdir));
  // Clients with auto-encrypt have no certificate file.
  const endOfFile = async (path: string): Promise<string | undefined> => {
    const file = await reads
      .files(connection)(container, path)
      .catch(() => null);
    return file instanceof Buffer ? expiryOf(file.toString('utf8')) : undefined;
  };
  const [ca, stored, presented] = await Promise.all([
    endOfFile(paths.ca),
    endOfFile(paths.certificate),
    role === 'server' ? reads.certificate(connection) : null,
  ]);
  const served = presented === null ? undefined : expiryOf(presented.toString());
  const isPast = (end: string | undefined): end is string =>
    end !== undefined && Date.parse(end) <= Date.now();
  const place = { datacenter, node: name };
  if (isPast(ca))
    return [
      problem(
        'certificate-expired',
        place,
        msg`the CA certificate on ${name} expired at ${ca}: the agents reject each other's TLS connections`,
        msg`Plan the document to see how to replace the CA${suggest('plan')}.`,
      ),
    ];
  const message = isPast(served)
    ? msg`${name} serves a certificate that expired at ${served}: other agents reject its TLS connections`
    : isPast(stored)
      ? msg`the certificate file of ${name} expired at ${stored}: other agents reject it once the agent has loaded it`
      : undefined;
  return message === undefined
    ? []
    : [
        problem(
          'certificate-expired',
          place,
          message,
          msg`Apply the document to install a valid certificate${suggest('apply')}.`,
        ),
      ];
}

/**
 * Returns a problem for each server of this cluster that runs on a host where the document does not have it.
 * @param own the document's node on this host, if any
 * @param known `gone`: servers declared lost in a recovery; `isMember`: whether this host's agent of that name is in the cluster's gossip
 * pool, as during a migration, where it is reported as a member that is not in the document
 */
export async function formerServerProblems(
  topology: Topology,
  own: NodeLocation | undefined,
  connection: HostConnection,
  known: { readonly gone: readonly GoneServer[]; readonly isMember: (node: string) => boolean },
  reads = hostReads(),
): Promise<readonly LiveProblem[]> {
  const host = connection.host.name;
  const former = (await runningServers(topology.id, connection, reads)).filter(
    ({ Labels, Names }) =>
      own === undefined || (Labels[NODE_LABEL] !== own.name && !Names.includes(`/${own.container}`)),
  );
  const found = former.map(async ({ Id, Image, Labels }): Promise<LiveProblem[]> => {
    const node = Labels[NODE_LABEL] ?? '';
    const place = { datacenter: own?.datacenter ?? '', host };
    const id = await nodeIdIn(await connection.docker(), { id: Id, image: Image });
    const gone = known.gone.find((server) => server.id === id);
    if (gone !== undefined)
      return [problem('returned', place, msg`${host}: ${hasReturned(gone)}`, WIPE_HINT)];
    if (known.isMember(node)) return [];
    return [
      problem(
        'returned',
        place,
        msg`the former server ${node} is still running on ${host}, outside the cluster: applications that reach it get stale data`,
        msg`Apply the document to remove the former server from this host${suggest('apply')}.`,
      ),
    ];
  });
  return (await Promise.all(found)).flat();
}
