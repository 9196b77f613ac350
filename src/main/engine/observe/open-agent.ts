/** Reads whether an unsecured agent accepts connections on a public address of its host. */

import { GOSSIP_PORT } from '../../../shared/consul/ports.js';
import type { HostSurvey } from '../../../shared/live/survey.js';
import { NO_MEMBERS, reachOf } from '../../../shared/probes/reach.js';
import { complete, unavailable } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { isUnsecured } from '../../../shared/topology/api.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { readExposure } from '../../probes/reach.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { Round } from './round.js';

const asksForOpenPorts = ({ firewall, api }: Topology): boolean =>
  firewall === 'disable' || api === 'exposed';

/** Every agent listens on the gossip port, at the same addresses as on its other ports for the cluster. */
export async function readOpenAgent(
  { observer, signal }: Round,
  host: Host,
): Promise<HostSurvey['isAgentOpen']> {
  const { topology, readsAsRoot } = observer.access;
  if (!isUnsecured(topology) || asksForOpenPorts(topology)) return undefined;
  const request = { topology, containers: [], services: [{ address: '', port: GOSSIP_PORT }] };
  const read = await observer.on(host.name, signal, (connection) =>
    readExposure(connection, scriptRunner(connection, readsAsRoot), request),
  );
  if (read.state !== 'complete') return unavailable(read.gap);
  const reach = reachOf(read.value.services.flat(), read.value.host, NO_MEMBERS)?.reach;
  if (reach !== 'unknown') return complete(reach === 'internet');
  const reason = msg`reading the firewall and the sockets needs root without a password`;
  return unavailable({ cause: 'no-access', reason });
}
