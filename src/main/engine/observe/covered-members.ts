/** Reads which Docker networks of a host cover other members. */
import type { HostSurvey } from '../../../shared/live/survey.js';
import { visibleIn } from '../../../shared/reading.js';
import type { Host } from '../../../shared/topology/types.js';
import { peersOf, readCoveringNetworks } from '../../probes/covered-members.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { Round } from './round.js';

const DOCKER_MS = 10_000;

/** @returns undefined if no network covers one */
export async function readCovering(
  { observer, signal, containers }: Round,
  host: Host,
): Promise<HostSurvey['covering']> {
  const { topology } = observer.access;
  if (host.unmanaged !== undefined || observer.options.skipsLabeled) return undefined;
  if (peersOf(topology, host).length === 0) return undefined;
  // A Docker that does not answer is a problem of its own.
  if (visibleIn(await observer.on(host.name, signal, containers)) === undefined) return undefined;
  const read = await observer.on(host.name, signal, async (connection) => {
    const docker = await connection.docker();
    const networks = await docker.listNetworks({ abortSignal: AbortSignal.timeout(DOCKER_MS) });
    return await readCoveringNetworks(scriptRunner(connection), topology, host, networks);
  });
  return visibleIn(read)?.length === 0 ? undefined : read;
}
