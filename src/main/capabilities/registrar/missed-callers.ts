/** Decides whether callers miss a failed container that has no label, as visitors do a proxy. Pure. */
import type Docker from 'dockerode';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type { PortBinding } from '../../../shared/capabilities/registrar/labels/types.js';
import { isUnspecified } from '../../../shared/values/address.js';

type Run = Docker.ContainerInspectInfo;

/** A first start that fails leaves no record, so a restart of the registrar soon afterwards must not excuse it. */
const OLD_MS = 24 * 60 * 60_000;

const publishesPort = ({ HostConfig, Config }: Run): boolean =>
  Object.keys({ ...HostConfig.PortBindings, ...(HostConfig.PublishAllPorts && Config.ExposedPorts) }).length >
  0;

/** Returns whether a container ended long before the registrar started, and no earlier registrar saw that. */
function isLeftOver({ Id, Created, State }: Run, status: RegistrarStatus | undefined): boolean {
  const endedAt = Math.max(Date.parse(Created), Date.parse(State.FinishedAt));
  return status !== undefined && status.exits?.[Id] === undefined && status.startedAt - endedAt > OLD_MS;
}

/** Returns whether other containers publish all its ports. If it has run before and Docker cannot start it, they have displaced it instead. */
function isReplaced({ Id, HostConfig, State }: Run, listed: readonly Docker.ContainerInfo[]): boolean {
  if (State.Status === 'exited' && State.Error) return false;
  const taken = listed.flatMap((other) => (other.Id === Id ? [] : (other.Ports ?? [])));
  const isTaken = (port: string, { HostIp, HostPort }: PortBinding): boolean =>
    taken.some(
      ({ IP = '', PublicPort, Type }) =>
        port.endsWith(Type) && String(PublicPort) === HostPort && (IP === HostIp || isUnspecified(IP)),
    );
  const ports = Object.entries<readonly PortBinding[] | null>(HostConfig.PortBindings ?? {});
  return ports.length > 0 && ports.every(([port, bindings]) => bindings?.some((one) => isTaken(port, one)));
}

export function isMissedByCallers(
  run: Run,
  listed: readonly Docker.ContainerInfo[],
  status: RegistrarStatus | undefined,
): boolean {
  const isRetired = !run.State.Running && (isLeftOver(run, status) || isReplaced(run, listed));
  return publishesPort(run) && !isRetired;
}
