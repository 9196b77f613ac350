/** Adds to a host's DNS facts what keeps its containers from the DNS server on Docker's bridge. */
import type Docker from 'dockerode';
import { bridgeIn, formerBridgesIn } from '../../../shared/capabilities/dns/desired/resolver.js';
import { engineFile, factsOf } from '../../../shared/capabilities/dns/plan/engine-need.js';
import type { DnsFacts } from '../../../shared/plan/capability-data/dns.js';
import { optInOutage, outageOn } from '../../../shared/probes/dns-outage.js';
import { visibleIn } from '../../../shared/reading.js';
import { defined } from '../../../shared/values/defined.js';
import { attempt } from '../../consul/reading.js';
import type { Sections } from '../../host/script-sections.js';
import type { InspectedHost } from '../contract.js';
import { defaultBridgeAmong } from './docker-bridge.js';
import { engineHistory, readEngineServers } from './engine-servers.js';
import { optedInAmong } from './outage.js';

interface Found {
  readonly dns: DnsFacts;
  readonly output: Sections;
  readonly containers: readonly Docker.ContainerInspectInfo[];
  readonly networks: readonly Docker.NetworkInspectInfo[];
}

/** If Docker's name servers cannot be read, a plan that changes its file still tests them with a new container. */
export async function outageFacts(
  { connection, facts, node }: InspectedHost,
  { dns, output, containers, networks }: Found,
): Promise<NonNullable<DnsFacts['surroundings']>> {
  const corefile = (output.get('corefile') ?? []).join('\n');
  const [address, formerAddresses] = [bridgeIn(corefile), formerBridgesIn(corefile)];
  const history = engineHistory(output);
  const bridge = defaultBridgeAmong(networks);
  const { path, dns: inFile } = factsOf(dns, engineFile(dns, facts.workdir.state?.dns));
  const mustBeDefault = history.wasMadeDefault && node?.dns?.containers === true;
  const question = dns.bridge && { ...history, address: dns.bridge.address, inFile };
  const given =
    mustBeDefault && question
      ? visibleIn(
          await attempt(readEngineServers(connection, { ...question, containers: async () => containers })),
        )
      : undefined;
  const surroundings = {
    formerAddresses,
    bridge,
    hostAddresses: facts.addresses.map((one) => one.address),
    upstream: dns.resolvers,
    engine: mustBeDefault ? { path, inFile, given } : undefined,
    optedIn: optedInAmong(containers),
  };
  // Before the host has a resolver, only the containers' own options can be wrong.
  const outage =
    address === undefined
      ? dns.bridge && optInOutage({ ...surroundings, address: dns.bridge.address })
      : outageOn({ ...surroundings, address });
  const resolverAddresses = [...formerAddresses, ...(address === undefined ? [] : [address])];
  return {
    ...(history.wasMadeDefault && { wasMadeDefault: true }),
    ...(resolverAddresses.length > 0 && { resolverAddresses }),
    ...defined({ engineServers: given, outage, bareBridge: dns.bridge === undefined ? bridge : undefined }),
  };
}
