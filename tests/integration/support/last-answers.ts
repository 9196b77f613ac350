/** Asks a host for a name's last answer. */
import { askDns } from '../../../src/main/consul/dns.js';
import { LAST_ANSWER_ADDRESSES } from '../../../src/shared/capabilities/dns/desired/last-answers.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { hasFailover } from './failover.js';
import { namesFound } from './names.js';
import { onHost } from './range.js';

/** Returns the addresses in a host's zone, as its CoreDNS has loaded it. */
export async function inZone(topology: Topology, host: string, name: string): Promise<string[]> {
  const server = { address: LAST_ANSWER_ADDRESSES.zone, port: 53 };
  const { answers } = await onHost(topology, host, (connection) => askDns(connection, server, name, 'A'));
  return answers.map(({ data }) => data).sort();
}

/** Returns what a container finds. CoreDNS 1.8 serves the zone, but cannot fall back to it, so there the zone itself is asked. */
export async function lastAnswerOn(topology: Topology, host: string, name: string): Promise<string[]> {
  return await ((await hasFailover(topology, host)) ? namesFound : inZone)(topology, host, name);
}
