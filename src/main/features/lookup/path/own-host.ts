/** Names the firewall rule that a container lacks to reach an instance on its own host. */
import type { Target } from '../../../../shared/doctor/paths/evidence.js';
import { placeText } from '../../../../shared/doctor/paths/network.js';
import type { PathHop, PathOrigin } from '../../../../shared/live/lookup-path.js';
import { blockedHint, blockedMessage } from '../../../../shared/probes/own-host.js';
import { visibleIn } from '../../../../shared/reading.js';
import { attempt } from '../../../consul/reading.js';
import { containersOn } from '../../../engine/observe/containers.js';
import type { HostConnection } from '../../../host/types.js';
import { type Listener, readBlocked, readFiltering } from '../../../probes/own-host.js';
import { scriptRunner } from '../../../probes/unprompted.js';

async function blockedFor(connection: HostConnection, space: string, services: readonly Listener[]) {
  const run = scriptRunner(connection, true);
  const filtering = visibleIn(await readFiltering(connection, run));
  const containers = (await containersOn(connection)).filter(({ Names }) => Names.includes(`/${space}`));
  return filtering && visibleIn(await readBlocked(connection, run, { ...filtering, containers, services }));
}

/**
 * A hop keeps its general advice if the firewall cannot be read.
 * @param from its container is the one that owns the application's network namespace
 */
export async function withFirewallRules(
  hops: readonly PathHop[],
  connection: HostConnection,
  from: PathOrigin,
  targets: readonly Target[],
): Promise<readonly PathHop[]> {
  const isOf = ({ code, host, subject }: PathHop, place: Omit<Listener, 'name'>): boolean =>
    code === 'instance-blocked' && host === from.host && subject.endsWith(`(${placeText(place)})`);
  const services = targets
    .flatMap(({ service, instances }) =>
      (visibleIn(instances) ?? []).map((one) => ({ ...one, name: service ?? one.id })),
    )
    .filter((one) => hops.some((hop) => isOf(hop, one)));
  if (from.container === undefined || services.length === 0) return hops;
  const blocked = visibleIn(await attempt(blockedFor(connection, from.container, services)));
  return hops.map((hop) => {
    const found = blocked?.find((one) => isOf(hop, one));
    const { likely: _likely, ...proven } = hop;
    return found ? { ...proven, message: blockedMessage(from.host, found), next: blockedHint(found) } : hop;
  });
}
