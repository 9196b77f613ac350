/** Decides how running containers are restarted or stopped, and what the user must be told first. Pure. */

import type { ContainerTarget, Rival } from '../../../shared/operations/start-container/types.js';
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import { lostNames } from '../../../shared/values/lost-names.js';

/** A running container, as its host reports it. */
export interface Running extends ContainerTarget {
  readonly node: string;
  readonly datacenter: string;
  /** The name under which it is expected if it has no service. */
  readonly group: string;
  readonly instances: readonly Pick<Listed, 'id' | 'service' | 'tags'>[];
  /** Its host has Raftyard's `redeploy`, and a registrar that runs. */
  readonly canRedeploy: boolean;
  /** Docker deletes it when it stops. */
  readonly isRemovedOnStop: boolean;
  /** Its restart policy is `always`, so Docker's next start undoes a stop. */
  readonly startsWithDocker: boolean;
  /** Its own limit for a clean stop; negative for none, and absent for Docker's default. */
  readonly stopSeconds?: number | undefined;
  /** Its ports that are meant for the internet. Visitors use no name of Consul, so `redeploy` cannot divert them. */
  readonly visitedPorts: readonly string[];
  /** The running containers that use its network. */
  readonly dependents: readonly string[];
}

/** An instance in the catalog. */
export interface Listed {
  readonly datacenter: string;
  readonly node: string;
  readonly id: string;
  readonly service: string;
  readonly tags: readonly string[];
}

/** The containers of one host, which are restarted or stopped together. */
export interface Turn {
  readonly containers: readonly [Running, ...Running[]];
  /** Absent if Docker is asked directly. `last`: one of the services has no other healthy instance. */
  readonly redeploy?: { readonly services: readonly string[]; readonly last: boolean };
}

export interface Interruption {
  readonly turns: readonly Turn[];
  readonly rivals: readonly Rival[];
}

export interface Surroundings {
  /** They pass all their checks. */
  readonly healthy: readonly Listed[];
  /** They are in DNS, but `redeploy` does not rely on them. */
  readonly warning: readonly Listed[];
  readonly inMaintenance: readonly Listed[];
  /** Why a catalog could not be read. Its services may then have more instances. */
  readonly unread: readonly Rival[];
  isExpected(name: string, datacenter: string): boolean;
}

const effect = (key: string, message: Message, kind: Rival['kind'] = 'effect'): Rival => ({
  key,
  kind,
  message,
});
const distinct = (names: readonly string[]): string[] => [...new Set(names)];

const belongsTo = (containers: readonly Running[], one: Listed): boolean =>
  containers.some(
    ({ node, datacenter, instances }) =>
      one.datacenter === datacenter && one.node === node && instances.some(({ id }) => id === one.id),
  );

/** Returns the names of the containers that none of the other instances answers for. */
const namesLostBy = (containers: readonly Running[], others: readonly Listed[]): string[] =>
  distinct(
    containers.flatMap(({ datacenter, instances }) =>
      lostNames(
        instances,
        others.filter((one) => one.datacenter === datacenter),
      ),
    ),
  );

function networkEffects({ id, name, dependents }: Running): Rival[] {
  if (dependents.length === 0) return [];
  const message = msg`These containers use the network of ${name}, and lose it until you restart them too: ${nameList(dependents)}.`;
  return [effect(`network ${id}`, message)];
}

function restartEffects(
  { containers, redeploy }: Turn,
  others: readonly Listed[],
  isKnown: boolean,
): Rival[] {
  const [{ host }] = containers;
  const workers = containers.flatMap(({ name, instances }) => (instances.length === 0 ? name : []));
  const lost = isKnown ? namesLostBy(containers, others) : [];
  const isUnprotected = redeploy === undefined && workers.length < containers.length && lost.length === 0;
  const visited = redeploy === undefined ? [] : distinct(containers.flatMap((one) => one.visitedPorts));
  return [
    ...[...lost, ...workers].map((name) =>
      effect(
        `down ${host} ${name}`,
        msg`${name} will be down until it has started again on ${host}.`,
        'outage',
      ),
    ),
    ...(isUnprotected
      ? [effect(`direct ${host}`, msg`Requests that reach ${host} during the restart will fail.`)]
      : []),
    ...visited.map((port) =>
      effect(
        `visitors ${host} ${port}`,
        msg`Visitors who reach port ${port} of ${host} get no response during the restart.`,
        'outage',
      ),
    ),
    ...containers.flatMap(networkEffects),
  ];
}

/** Hosts without a healthy instance go first, because the others can rely on them once their redeploy has passed. */
export function planRestart(
  hosts: readonly Turn['containers'][],
  { healthy, warning, inMaintenance, unread }: Surroundings,
): Interruption {
  const serves = (containers: readonly Running[]): boolean =>
    healthy.some((one) => belongsTo(containers, one));
  const serving = [...healthy];
  const turns: Turn[] = [];
  const effects: Rival[] = [];
  for (const containers of hosts.toSorted((a, b) => Number(serves(a)) - Number(serves(b)))) {
    const [{ node, datacenter, canRedeploy }] = containers;
    const instances = containers.flatMap((container) => container.instances);
    const services = distinct(instances.map(({ service }) => service));
    // A redeploy withdraws all of the host's instances, so a replica on the same host does not protect it.
    const elsewhere = serving.filter((one) => one.node !== node);
    const unserved = namesLostBy(containers, elsewhere).filter((name) => services.includes(name));
    const wouldBeRefused = inMaintenance.some((one) => belongsTo(containers, one));
    const isProtected = canRedeploy && !wouldBeRefused && unserved.length < services.length;
    const turn = { containers, ...(isProtected && { redeploy: { services, last: unserved.length > 0 } }) };
    const others = [...serving, ...warning].filter((one) =>
      isProtected ? one.node !== node : !belongsTo(containers, one),
    );
    turns.push(turn);
    effects.push(...restartEffects(turn, others, unread.length === 0));
    if (isProtected) serving.push(...instances.map((one) => ({ ...one, node, datacenter })));
  }
  return { turns, rivals: [...effects, ...unread] };
}

function stopEffect({ id, name, isRemovedOnStop, startsWithDocker }: Running): Rival {
  const key = `stop ${id}`;
  if (isRemovedOnStop)
    return effect(
      key,
      msg`Docker will delete the container ${name} with its anonymous volumes, because it was started with --rm.`,
    );
  if (startsWithDocker)
    return effect(
      key,
      msg`The container ${name} starts again when Docker or its host restarts, because it has restart: always. With unless-stopped, it would stay stopped. Its data is kept.`,
    );
  return effect(key, msg`The container ${name} stays stopped until you start it. Its data is kept.`, 'note');
}

/** A stop always asks. */
export function planStop(hosts: readonly Turn['containers'][], surroundings: Surroundings): Interruption {
  const { healthy, warning, unread, isExpected } = surroundings;
  const containers = hosts.flat();
  const others = [...healthy, ...warning].filter((one) => !belongsTo(containers, one));
  const lost = unread.length === 0 ? namesLostBy(containers, others) : [];
  const expected = containers.flatMap(({ instances, group, datacenter }) =>
    (instances.length > 0 ? instances.map(({ service }) => service) : [group]).filter((name) =>
      isExpected(name, datacenter),
    ),
  );
  return {
    turns: hosts.map((ofHost) => ({ containers: ofHost })),
    rivals: [
      ...lost.map((name) =>
        effect(`last ${name}`, msg`${name} will be down: it has no other healthy instance.`, 'outage'),
      ),
      ...distinct(expected).map((name) =>
        effect(
          `expected ${name}`,
          msg`The document expects ${name}, so a shortfall is reported as a problem.`,
        ),
      ),
      ...containers.flatMap(networkEffects),
      ...containers.map(stopEffect),
      ...unread,
    ],
  };
}
