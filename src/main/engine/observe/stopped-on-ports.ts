/** Finds the stopped containers that would serve an expected address. Docker lists the ports only of running ones. */
import type Docker from 'dockerode';
import { type Expectation, expectedAddresses, portsOfSite } from '../../../shared/values/expected.js';
import type { HostConnection } from '../../host/types.js';
import { eachContainer } from '../../probes/container/each-container.js';

const TIMEOUT_MS = 10_000;
/** A host may keep thousands of containers that ended long ago. Docker lists the newest first. */
const MAX_INSPECTED = 30;

function tcpPortsOf({ HostConfig, Config }: Docker.ContainerInspectInfo): number[] {
  const isTcp = (port: string): boolean => port.endsWith('/tcp');
  if (HostConfig.NetworkMode === 'host')
    return Object.keys(Config.ExposedPorts ?? {})
      .filter(isTcp)
      .map((port) => Number.parseInt(port, 10));
  return Object.entries<readonly Docker.PortBinding[] | null>(HostConfig.PortBindings ?? {}).flatMap(
    ([port, bindings]) => (isTcp(port) ? (bindings ?? []).map(({ HostPort }) => Number(HostPort)) : []),
  );
}

/** They only explain an outage, so a container that cannot be inspected is left out. */
export async function stoppedOnSitePorts(
  expect: readonly Expectation[] | undefined,
  connection: HostConnection,
  listed: readonly Docker.ContainerInfo[],
): Promise<{ name: string; port: number }[]> {
  const running = listed.filter(({ State }) => State === 'running');
  const taken = new Set(running.flatMap(({ Ports }) => Ports ?? []).map(({ PublicPort }) => PublicPort));
  const vacant = [...new Set(expectedAddresses(expect).flatMap(portsOfSite))].filter(
    (port) => !taken.has(port),
  );
  if (vacant.length === 0) return [];
  const docker = await connection.docker();
  const abortSignal = AbortSignal.timeout(TIMEOUT_MS);
  const stopped = listed.filter(({ State }) => State !== 'running').slice(0, MAX_INSPECTED);
  const found = await eachContainer(stopped, async ({ Id }) => {
    const info = await docker
      .getContainer(Id)
      .inspect({ abortSignal })
      .catch(() => undefined);
    if (info === undefined) return [];
    return vacant
      .filter((port) => tcpPortsOf(info).includes(port))
      .map((port) => ({ name: info.Name.slice(1), port }));
  });
  return found.flat();
}
