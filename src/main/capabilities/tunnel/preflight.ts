/** The tunnel's facts for a plan. */

import type { Abortable } from 'node:events';
import { tunnelLayout } from '../../../shared/capabilities/tunnel/desired/files.js';
import { cleanField } from '../../../shared/clean.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { TunnelFacts } from '../../../shared/plan/capability-data/tunnel.js';
import { fileAt } from '../../../shared/plan/host/files.js';
import { msg } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import { outsideAddress } from '../../../shared/topology/tunnel.js';
import { nameOf } from '../../host/docker/name.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import type { CapabilityFacts, InspectedHost } from '../contract.js';
import { parseTunnel, tunnelScript } from './read.js';

export function tunnelFiles(clusterId: string): string[] {
  const { key, config, dropIn, routeService } = tunnelLayout(clusterId);
  return [key, config, dropIn, routeService];
}

/** @throws RaftyardError command-failed */
export async function readTunnel(connection: HostConnection, clusterId: string, { signal }: Abortable) {
  const layout = tunnelLayout(clusterId);
  const { stdout } = await connection.script(tunnelScript(layout), [], { signal, root: 'if-possible' });
  const tunnel = parseTunnel(sections(stdout), layout);
  if (tunnel !== undefined) return tunnel;
  throw new RaftyardError('command-failed', msg`the tunnel could not be read`, {
    host: connection.host.name,
  });
}

async function boundTo(
  addresses: readonly string[],
  { engine }: InspectedHost,
): Promise<TunnelFacts['bound']> {
  const own = addresses.map((address) => address.replace(/\/.*/, ''));
  return ((await engine?.containers()) ?? []).flatMap(({ Id, Names, Ports }) =>
    own
      .filter((address) => Ports?.some(({ IP }) => IP === address))
      .map((address) => ({ container: cleanField(nameOf({ Name: Names[0] ?? Id }), 100), address })),
  );
}

/**
 * Returns a host's addresses and sources as they are once its tunnel runs. The agent's settings and the firewall's rules derive from them,
 * and must be the same before the tunnel starts, while it runs, and while it is stopped.
 */
export function insideTunnel(
  { addresses, sourceTowards }: Pick<InspectedHost['facts'], 'addresses' | 'sourceTowards'>,
  own: { readonly interface: string; readonly address: string },
  peers: readonly string[],
): CapabilityFacts {
  return {
    addresses: [...addresses.filter(({ address }) => address !== own.address), { ...own, private: true }],
    sourceTowards: { ...sourceTowards, ...Object.fromEntries(peers.map((peer) => [peer, own.address])) },
  };
}

/** Returns the facts of the tunnel, if the document asks for it or the host has files of it. */
export async function tunnelFacts(inspection: InspectedHost): Promise<CapabilityFacts> {
  const { connection, topology, node, facts, options } = inspection;
  const hasFiles = tunnelFiles(topology.id).some((path) => fileAt(facts, path) !== undefined);
  if (node?.tunnel === undefined && !hasFiles) return {};
  const found = await readTunnel(connection, topology.id, options);
  const tunnel = { ...found, bound: await boundTo(found.installed?.addresses ?? [], inspection) };
  if (node?.tunnel === undefined) return { tunnel };
  const outside = await boundTo([outsideAddress(hostOf(topology, node.host))], inspection);
  const boundOutside = outside.map(({ container }) => container);
  const own = { interface: tunnelLayout(topology.id).name, address: node.advertise };
  const peers = topology.hosts.flatMap(({ name, advertise }) =>
    name === node.host || !advertise ? [] : name,
  );
  return { tunnel: { ...tunnel, boundOutside }, ...insideTunnel(facts, own, peers) };
}
