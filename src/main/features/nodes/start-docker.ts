/** Starts a host's Docker Engine at the user's request. */
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { show } from '../../../shared/topology/text.js';
import type { Topology } from '../../../shared/topology/types.js';
import { locked } from '../../cluster/apply/host-lock.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { OperationRecord } from '../../cluster/operations/recorded.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';

/** A unit that failed too often is not started before it is reset. */
const START = `if [ ! -d /run/systemd/system ]; then service docker start; exit; fi
unit=docker.service
! systemctl cat snap.docker.dockerd.service >/dev/null 2>&1 || systemctl cat $unit >/dev/null 2>&1 || unit=snap.docker.dockerd.service
systemctl reset-failed $unit 2>/dev/null
systemctl start $unit`;
const START_MS = 120_000;

async function start(connection: HostConnection, signal: AbortSignal): Promise<void> {
  const host = connection.host.name;
  const { code, stderr } = await connection.script(START, [], { root: true, signal, timeoutMs: START_MS });
  if (code !== 0)
    throw new RaftyardError('command-failed', msg`cannot start Docker: ${stderr.trim()}`, {
      host,
      hint: msg`See \`journalctl -u docker\` on the host.`,
    });
  await connection.docker();
}

/** Starts Docker, and so the containers that have a restart policy. @throws RaftyardError usage, lock-held, command-failed, and connection errors */
export async function startDocker(
  cluster: ClusterOperations,
  topology: Topology,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const host = topology.hosts.find((one) => one.name === name);
  if (host === undefined) throw new RaftyardError('usage', msg`no host ${show(name)} in the document`);
  await cluster.connections.use(topology, signal, (context) =>
    withHost(host, context, (connection) =>
      locked(connection, topology.id, 'start Docker', async () => {
        const record = new OperationRecord(topology, context, 'start', msg`Start Docker on ${name}`);
        await start(connection, signal).catch(async (error: unknown) => {
          await record.endOnLocked('failed', connection);
          throw error;
        });
        await record.endOnLocked('done', connection);
      }),
    ),
  );
}
