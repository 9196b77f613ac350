/** The order in which containers are listed. Pure. */
import { oncePer } from '../../../memo.js';
import type { HostContainers, ListedContainer } from './containers.js';
import { isFailure, type Workload, workloadsIn } from './workloads.js';

const RANK = { failed: 0, doubtful: 1, remarkable: 2, service: 3, plain: 4, stopped: 5 };

/** Returns how urgent a container is; lower is more urgent. */
export function rankOf(container: ListedContainer, workloads: readonly Workload[]): number {
  const { refused, services, reason, remarks, own, ports = [] } = container;
  if (refused || workloads.some(({ state }) => isFailure(state))) return RANK.failed;
  const isInDoubt =
    services.length > 0 && workloads.some(({ state }) => state !== 'passing' && state !== 'none');
  const hasRestarted = workloads.some(({ state }) => state === 'restarted');
  if (isInDoubt || hasRestarted || remarks !== undefined) return RANK.doubtful;
  if (services.length > 0) return reason === undefined ? RANK.service : RANK.remarkable;
  if (workloads.every(({ state }) => state === 'stopped')) return RANK.stopped;
  const isPublic = own !== true && ports.some(({ reach }) => reach === 'internet');
  return isPublic ? RANK.remarkable : RANK.plain;
}

const rank = oncePer((container: ListedContainer): number => rankOf(container, workloadsIn(container)));

function hostRank({ problem, stale, containers }: HostContainers): number {
  if (problem !== undefined) return RANK.failed - 1;
  return Math.min(stale.length > 0 ? RANK.doubtful : RANK.remarkable, ...containers.map(rank));
}

/** Returns hosts and their containers with failures first. Raftyard's own containers are left out, unless they are labeled or `all` is set. */
export const failuresFirst = (hosts: readonly HostContainers[], all: boolean): HostContainers[] =>
  hosts
    .map((host) => ({
      ...host,
      containers: host.containers
        .filter((container) => all || container.own !== true || rank(container) < RANK.plain)
        .sort((a, b) => rank(a) - rank(b)),
    }))
    .sort((a, b) => hostRank(a) - hostRank(b));
