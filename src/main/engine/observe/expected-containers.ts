/** Finds the containers that have an expected name in Docker's list. */
import type Docker from 'dockerode';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import type { ExpectedContainer } from '../../../shared/live/expected/evidence.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { isExpected } from '../../../shared/values/expected.js';
import { groupName } from '../../../shared/values/group-name.js';

const NAME_LABEL = /^SERVICE_(\d+_)?NAME$/;

/** Docker's list has a container's health only in words. */
function stateOf({ State, Status }: Docker.ContainerInfo): ExpectedContainer['state'] {
  if (State !== 'running') return 'stopped';
  return /\(unhealthy\)/.test(Status) ? 'unhealthy' : 'running';
}

export function expectedAmong(
  { expect, registerContainers }: Topology,
  listed: readonly Docker.ContainerInfo[],
): ExpectedContainer[] {
  return listed.flatMap((container) => {
    const labels = container.Labels ?? {};
    // An image that Compose built passes on the labels of its project and service, but not this one.
    const oneOff = labels['com.docker.compose.oneoff']?.toLowerCase();
    if (oneOff === 'true' || OWN_LABELS.some((key) => key in labels)) return [];
    // A legacy link adds a name with a second slash.
    const name = container.Names.find((one) => one.lastIndexOf('/') === 0)?.slice(1) ?? '';
    const compose = oneOff && {
      project: labels['com.docker.compose.project'],
      composeService: labels['com.docker.compose.service'],
    };
    const services = Object.entries(labels).flatMap(([key, value]) => (NAME_LABEL.test(key) ? value : []));
    const isLabeled = registerContainers !== undefined && services.length > 0;
    const names = isLabeled ? new Set(services) : [groupName({ name, ...defined(compose || {}) })];
    return [...names]
      .filter((service) => isExpected(expect, service))
      .map((service) => ({ service, name, isLabeled, state: stateOf(container) }));
  });
}
