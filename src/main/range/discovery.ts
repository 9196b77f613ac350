/** Finds the practice hosts among a document's hosts, whichever data directory their range belongs to. */
import type Docker from 'dockerode';
import type { Host } from '../../shared/topology/types.js';
import { runningEngines } from './engine.js';
import { rangeNames, readStateOrNull } from './state.js';
import { isRangeAddress } from './subnet.js';
import { RANGE_LABEL } from './types.js';

/** The running practice hosts in one engine. */
export interface PracticeHosts {
  readonly docker: Docker;
  /** Each with its name in the document and the ID of its container. */
  readonly hosts: readonly { readonly name: string; readonly container: string }[];
}

const onLoopback = ({ address }: Host): boolean => address === '127.0.0.1' || address === 'localhost';
const rangeAddresses = ({ address, advertise }: Host): string[] =>
  [address, advertise].filter(isRangeAddress);

/** Returns whether a host names a container by its published SSH port, or by its address in the range. */
function isContainer(host: Host, { Ports, NetworkSettings }: Docker.ContainerInfo): boolean {
  if (onLoopback(host) && Ports?.some(({ PublicPort }) => PublicPort === host.ssh.port)) return true;
  return Object.values(NetworkSettings.Networks).some(({ IPAddress }) =>
    rangeAddresses(host).includes(IPAddress),
  );
}

/** Returns the practice hosts by engine. No engine is contacted if the hosts' addresses rule them all out. */
export async function findPracticeHosts(all: readonly Host[]): Promise<PracticeHosts[]> {
  const possible = all.filter((host) => onLoopback(host) || rangeAddresses(host).length > 0);
  if (possible.length === 0) return [];
  const recorded = (await rangeNames()).flatMap((name) => readStateOrNull(name)?.engine?.socket ?? []);
  const found = (await runningEngines(recorded)).map(async (docker) => {
    // An engine that fails may be unrelated to the document.
    const containers = await docker.listContainers({ filters: { label: [RANGE_LABEL] } }).catch(() => []);
    const hosts = containers.flatMap((container) => {
      const host = possible.find((each) => isContainer(each, container));
      return host === undefined ? [] : [{ name: host.name, container: container.Id }];
    });
    return { docker, hosts };
  });
  return (await Promise.all(found)).filter(({ hosts }) => hosts.length > 0);
}
