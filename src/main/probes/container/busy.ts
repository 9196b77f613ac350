/** Finds what makes a host busy: everything besides the cluster that a restart of Docker would affect. */
import type Docker from 'dockerode';
import PQueue from 'p-queue';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { nameOf } from '../../host/docker/name.js';

interface Source {
  containers(): Promise<Docker.ContainerInfo[]>;
  container(id: string): Promise<Docker.ContainerInspectInfo | null>;
  networks(): Promise<Docker.NetworkInspectInfo[]>;
}

/** Returns whether the containers of a network have no route to their own host. */
export const bypassesHost = ({ Driver }: Pick<Docker.NetworkInspectInfo, 'Driver'>): boolean =>
  Driver === 'macvlan' || Driver === 'ipvlan';

/** Inspects every container, also the stopped ones. @throws Docker's errors */
export async function inspectAll(engine: Source): Promise<Docker.ContainerInspectInfo[]> {
  const requests = (await engine.containers()).map((entry) => () => engine.container(entry.Id));
  return (await new PQueue({ concurrency: 32 }).addAll(requests)).filter((info) => info !== null);
}

/** Docker's API does not say whether a container was stopped on purpose, so one that has failed counts if its policy could start it. */
function startsWithDocker({ State, HostConfig }: Docker.ContainerInspectInfo): boolean {
  const policy = HostConfig.RestartPolicy?.Name;
  if (State.Status !== 'exited') return false;
  if (policy === 'unless-stopped') return State.Error !== '';
  return policy === 'always' || (policy === 'on-failure' && State.ExitCode !== 0);
}

/**
 * Returns the names of the other containers that run or would start with Docker, followed by those of macvlan and ipvlan networks.
 * @throws Docker's errors
 */
export async function readBusyWith(engine: Source, clusterId: string): Promise<string[]> {
  const [containers, networks] = await Promise.all([inspectAll(engine), engine.networks()]);
  const others = containers
    .filter((info) => info.State.Running || startsWithDocker(info))
    .filter(({ Config }) => !OWN_LABELS.some((label) => Config.Labels?.[label] === clusterId));
  return [
    ...others.map(nameOf).sort(),
    ...networks.filter(bypassesHost).map(({ Name, Driver }) => `${Name} (${Driver})`),
  ];
}
