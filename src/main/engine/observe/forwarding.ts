/** Reads whether a host's packet filter cuts off its containers. */
import type { HostSurvey } from '../../../shared/live/survey.js';
import { complete, unavailable, visibleIn } from '../../../shared/reading.js';
import type { Host } from '../../../shared/topology/types.js';
import { DockerTimeout } from '../../host/docker/errors.js';
import { usesNftables } from '../../host/docker/firewall-backend.js';
import { inTime } from '../../lib/wait.js';
import { readForwardFilter } from '../../probes/forwarding.js';
import { hasGateway } from '../../probes/own-host.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { Round } from './round.js';

const DOCKER_MS = 10_000;

/** @returns undefined if no container is cut off */
export async function readForwarding(
  { observer, signal, containers }: Round,
  host: Host,
): Promise<HostSurvey['forwardFilter']> {
  if (host.unmanaged !== undefined || observer.options.skipsLabeled) return undefined;
  // A Docker that does not answer is a problem of its own.
  const listed = visibleIn(await observer.on(host.name, signal, containers));
  if (listed?.some(hasGateway) !== true) return undefined;
  const read = await observer.on(host.name, signal, async (connection) => {
    const docker = await connection.docker();
    const info = await inTime(DOCKER_MS, docker.info());
    if (info === undefined) throw new DockerTimeout(host.name, DOCKER_MS);
    if (!usesNftables(info)) return undefined;
    const networks = await docker.listNetworks({ abortSignal: AbortSignal.timeout(DOCKER_MS) });
    return await readForwardFilter(scriptRunner(connection, observer.access.readsAsRoot), networks);
  });
  if (read.state !== 'complete') return unavailable(read.gap);
  return read.value && complete(read.value);
}
