/** What a document with a registrar asks of the guard. */

import { bridgeOn } from '../../../desired/discovered.js';
import type { DesiredLabeledPorts } from '../../../desired/labeled-ports.js';
import { insideOf } from '../../../values/index.js';
import type { Placement } from '../../contract/desired.js';
import { clusterOf } from './private-ports.js';

/** The addresses of `isPrivateAddress` and `isLinkLocal`. They reach every labeled port. */
export const PRIVATE_NETWORKS = [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '198.18.0.0/15',
  'fc00::/7',
  'fe80::/10',
];

const isInPrivateNetwork = insideOf(PRIVATE_NETWORKS);

/** Leaves out the private addresses, so that a new host in a private network changes no rule. */
export const publicAmong = (sources: readonly string[]): string[] =>
  sources.filter((source) => !isInPrivateNetwork(source));

export function desiredLabeledPorts({ topology, host, found }: Placement): DesiredLabeledPorts {
  const { admitted, members } = clusterOf(topology);
  return {
    bridge: bridgeOn(host, found),
    publicPorts: topology.publicPorts ?? [],
    loginPorts: [...new Set([22, host.ssh.port])].sort((a, b) => a - b),
    admitted,
    members,
  };
}
