/** Whether a host's tunnel runs, and which peers do not answer through it. */

import { type TunnelLayout, tunnelLayout } from '../../../shared/capabilities/tunnel/desired/files.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { TunnelState } from '../../../shared/live/survey.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import { tunnelOf } from '../../../shared/topology/tunnel.js';
import type { Topology } from '../../../shared/topology/types.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { runUnprompted } from '../../probes/unprompted.js';
import type { HealthCheck } from '../contract.js';
import { silenceFunction } from './read.js';

/** Arguments: the addresses of the peers. It needs root only if one of them does not answer. */
const healthScript = ({ name, routeService }: TunnelLayout): string => `${SEARCH_PATH}
exec 2>/dev/null
${silenceFunction(name)}
if [ -n "$(ip -4 -o address show dev ${name} up)" ]; then
  print_silent "$@"
  echo state=running
elif [ ! -e ${routeService} ]; then
  echo state=absent
elif [ -n "$(ip -o link)" ]; then
  echo state=stopped
fi
`;

async function readState(topology: Topology, connection: HostConnection): Promise<TunnelState> {
  const { name: own } = connection.host;
  const peers = allNodes(topology).flatMap(({ host }) => (host.name === own ? [] : host));
  const addresses = peers.map(({ advertise }) => advertise);
  const all = sections(await runUnprompted(connection, healthScript(tunnelLayout(topology.id)), addresses));
  const state = (['running', 'stopped', 'absent'] as const).find((one) => all.get('state')?.includes(one));
  if (state === undefined || all.has('file'))
    throw new RaftyardError('command-failed', msg`the tunnel could not be read`, { host: own });
  const silent = peers.flatMap(({ name, advertise }) => (all.get('silent')?.includes(advertise) ? name : []));
  return { state, silent, port: tunnelOf(topology)?.port ?? 0 };
}

export const tunnelHealth: HealthCheck = {
  isEnabled: (topology) => tunnelOf(topology) !== undefined,
  tunnel: readState,
};
