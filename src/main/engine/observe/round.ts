/** One visit to all hosts and agents. */
import type Docker from 'dockerode';
import type { DatacenterEvidence } from '../../../shared/live/evidence.js';
import { mergedMembers } from '../../../shared/live/merge.js';
import { oncePer } from '../../../shared/memo.js';
import type { Reading } from '../../../shared/reading.js';
import type { Self } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { containersOn } from './containers.js';
import type { HostLink } from './link.js';
import type { Observer, Source } from './observer.js';

/** Its readers ask each agent and host once. */
export interface Round {
  readonly observer: Observer;
  readonly signal: AbortSignal;
  /** Resolves when the evidence has the datacenters and containers. What does not depend on them is read meanwhile. */
  readonly ready?: Promise<unknown>;
  selfOf(source: Source): Promise<Reading<Self>>;
  containers(connection: HostConnection): Promise<readonly Docker.ContainerInfo[]>;
}

export function newRound(observer: Observer, signal: AbortSignal): Round {
  const selves = new Map<HostLink, Promise<Reading<Self>>>();
  return {
    observer,
    signal,
    containers: oncePer(containersOn),
    selfOf(source) {
      const self = selves.get(source.link) ?? observer.read(source, signal, (api) => api.self());
      selves.set(source.link, self);
      return self;
    },
  };
}

/** Returns the living members by name; undefined if no server has listed any. */
export const aliveIn = oncePer((seen: DatacenterEvidence) => {
  const members = mergedMembers(seen)?.filter(({ status }) => status === 'alive');
  return members && new Map(members.map((member) => [member.name, member]));
});
