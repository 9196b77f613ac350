/** Reads which of a node's services are open on a public address of its host. */

import { isMuted } from '../../../shared/doctor/muted.js';
import type { HostSurvey } from '../../../shared/live/survey.js';
import { complete, partial, unavailable, visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { CONSUL_ENTRY } from '../../../shared/topology/private-ports.js';
import { readReach } from '../../probes/reach.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { NodeLocation } from '../agents/servers.js';
import { fromLed } from './datacenter.js';
import type { Round } from './round.js';

export async function readPublicServices(
  { observer, signal, ready, containers }: Round,
  { host, name: node, datacenter }: NodeLocation,
): Promise<NonNullable<HostSurvey['publicServices']>> {
  const { topology, readsAsRoot } = observer.access;
  await ready;
  const listed = await fromLed(observer, datacenter, (source) =>
    observer.read(source, signal, (api) => api.catalogInstances(node)),
  );
  if (listed.state !== 'complete') return unavailable(listed.gap);
  const services = listed.value.filter(({ port }) => port > 0);
  const read = await observer.on(host, signal, async (connection) =>
    readReach(connection, scriptRunner(connection, readsAsRoot), await containers(connection), services),
  );
  if (read.state !== 'complete') return unavailable(read.gap);
  const open = services.flatMap(({ name: service }, index) => {
    const { reach, openPorts = [] } = read.value[index] ?? {};
    if (reach !== 'internet') return [];
    const muted = isMuted(topology.mute, { code: 'service-public', datacenter, node, host, service });
    return { service, ports: service === 'consul' ? [CONSUL_ENTRY] : openPorts.map(String), muted };
  });
  return visibleIn(read)?.some((one) => one?.reach === 'unknown')
    ? partial(open, { cause: 'no-access', reason: msg`reading the firewall needs root without a password` })
    : complete(open);
}
