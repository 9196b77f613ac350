/** Reads which of a node's services its host's firewall keeps from the containers there. */
import type { BlockedService } from '../../../shared/probes/own-host.js';
import { gapOf, partial, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import { hasGateway, readBlocked, readFiltering } from '../../probes/own-host.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { NodeLocation } from '../agents/servers.js';
import { fromLed } from './datacenter.js';
import type { Round } from './round.js';

/** @returns undefined without a resolver, a firewall, or containers behind it */
export async function readBlockedServices(
  { observer, signal, ready, containers: containersOn }: Round,
  { host, name, datacenter }: NodeLocation,
): Promise<Reading<readonly BlockedService[]> | undefined> {
  const { topology, readsAsRoot } = observer.access;
  if (topology.dns?.resolver !== true) return undefined;
  const first = await observer.on(host, signal, async (connection) =>
    (await containersOn(connection)).some(hasGateway)
      ? await readFiltering(connection, scriptRunner(connection, readsAsRoot))
      : undefined,
  );
  const filtering = first.state === 'complete' ? first.value : unavailable(first.gap);
  if (filtering?.state !== 'complete') return filtering && unavailable(filtering.gap);
  if (!filtering.value.firewall.active) return undefined;
  await ready;
  const services = await fromLed(observer, datacenter, (source) =>
    observer.read(source, signal, (api) => api.catalogInstances(name)),
  );
  const second = await observer.on(host, signal, async (connection) =>
    readBlocked(connection, scriptRunner(connection, readsAsRoot), {
      ...filtering.value,
      containers: await containersOn(connection),
      // The servers' RPC port is not meant for containers.
      services: (visibleIn(services) ?? []).filter((one) => one.name !== 'consul'),
    }),
  );
  const blocked = second.state === 'complete' ? second.value : unavailable(second.gap);
  const gap = gapOf(services);
  return gap !== undefined && blocked.state === 'complete' ? partial(blocked.value, gap) : blocked;
}
