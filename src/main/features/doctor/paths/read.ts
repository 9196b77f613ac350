/** Reads the evidence about the paths from applications to services. */
import type { PathsEvidence, Target } from '../../../../shared/doctor/paths/evidence.js';
import { Network } from '../../../../shared/doctor/paths/network.js';
import { chooseTrips, datacenterOn, domainOn, namesUsedOn } from '../../../../shared/doctor/paths/sample.js';
import { groupBy } from '../../../../shared/group-by.js';
import { mapReading, visibleIn } from '../../../../shared/reading.js';
import type { ConsulApi } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import type { HostConnection } from '../../../host/types.js';
import { forEachAtOnce } from '../../../lib/concurrent.js';
import { stopIfAborted } from '../../../lib/wait.js';
import { readDnsAgent, readInstances, readTarget } from '../../lookup/path/consul.js';
import { beginEvidence, isSameMachine, tryPaths } from '../../lookup/path/run.js';
import type { ReachedAgent, Round } from '../round.js';

/** The first services are read however long that takes, and the others while the time lasts. */
const SAMPLE = { least: 60, most: 300, withinMs: 1000, atOnce: 8 };
const AGENTS_ASKED = 3;

/** Reads a sample of a datacenter's services through the first agent that answers. */
async function readSample(datacenter: string, agents: readonly ReachedAgent[]) {
  const lists = agents.slice(0, AGENTS_ASKED).map(async ({ apiOf }) => {
    const api = apiOf();
    return {
      api,
      names: Object.keys((await api.catalogServices()).value).filter((name) => name !== 'consul'),
    };
  });
  const listed = await attempt(
    Promise.any(lists).catch((all: AggregateError) => Promise.reject(all.errors[0])),
  );
  const { api, names = [] } = visibleIn(listed) ?? {};
  const read: Omit<Target, 'name'>[] = [];
  const deadline = Date.now() + SAMPLE.withinMs;
  // Each run begins elsewhere in a catalog that is too large for one.
  const start = names.length > SAMPLE.most ? Math.floor(Math.random() * names.length) : 0;
  const sorted = names.toSorted();
  const chosen = ['consul', ...sorted.slice(start), ...sorted.slice(0, start)].slice(0, SAMPLE.most);
  if (api !== undefined)
    await forEachAtOnce(chosen, SAMPLE.atOnce, async (service) => {
      if (read.length >= SAMPLE.least && Date.now() > deadline) return;
      const question = { kind: 'service', service, tag: null, datacenter: null, srv: false } as const;
      read.push({ datacenter, service, instances: await readInstances(api, question) });
    });
  return {
    datacenter,
    api,
    services: mapReading(listed, () => names.length),
    read: read.sort((a, b) => chosen.indexOf(a.service ?? '') - chosen.indexOf(b.service ?? '')),
  };
}

/** @throws RaftyardError cancelled */
export async function readPaths({
  machines,
  agents,
  topology,
  signal,
}: Round): Promise<PathsEvidence | undefined> {
  if (machines.length === 0) return undefined;
  const running = agents.filter(({ found }) => found?.pid !== 0);
  const all = machines.map(({ connection }) => connection);
  const firstOf = ({ host }: HostConnection) => all.find((other) => isSameMachine(other.host, host));
  const [hosts, dnsAgents, samples] = await Promise.all([
    Promise.all(machines.flatMap(({ survey }) => survey ?? [])),
    Promise.all(
      agents.map((agent) =>
        readDnsAgent(
          { ...agent, host: firstOf(agent.connection)?.host.name ?? agent.host },
          agent.apiOf(),
          agent.found,
        ),
      ),
    ),
    Promise.all(
      [...groupBy(running, ({ datacenter }) => datacenter)].map(([name, own]) => readSample(name, own)),
    ),
  ]);
  const { evidence: begun, senders } = beginEvidence(topology, hosts, dnsAgents);
  const net = new Network(begun);
  const apis = new Map<string, ConsulApi | undefined>(
    samples.map(({ datacenter, api }) => [datacenter, api]),
  );
  const domains = dnsAgents.flatMap((agent) => agent.domains);
  const read = async ({ name, datacenter }: Pick<Target, 'name' | 'datacenter'>): Promise<Target[]> => {
    const api = apis.get(datacenter);
    return api === undefined ? [] : await readTarget(api, name, datacenter, domains);
  };
  const sampled = [
    ...new Set([...net.hosts.map((host) => domainOn(net, host)), ...domains, 'consul']),
  ].flatMap((domain) =>
    samples.flatMap((sample) =>
      sample.read.map((one) => ({ ...one, name: `${one.service?.toLowerCase()}.service.${domain}` })),
    ),
  );
  const used = groupBy(
    net.hosts.flatMap((host) =>
      namesUsedOn(host).map((name) => ({ name, datacenter: datacenterOn(net, host) })),
    ),
    ({ name, datacenter }) => `${datacenter} ${name}`,
  );
  const missing = [...used.values()]
    .map(([first]) => first)
    .filter(
      (one) => !sampled.some(({ name, datacenter }) => name === one.name && datacenter === one.datacenter),
    );
  const evidence = {
    ...begun,
    catalogs: samples.map(({ datacenter, services }) => ({ datacenter, services })),
    targets: [...sampled, ...(await Promise.all(missing.map(read))).flat()],
  };
  const services = sampled.filter(({ service }) => service !== 'consul');
  const trips = chooseTrips(new Network(evidence), services, topology.dns?.hosts === true).filter(
    ({ datacenter }) => apis.get(datacenter) !== undefined,
  );
  const tried = await tryPaths({ ...evidence, trips }, senders, read, signal);
  stopIfAborted({ signal });
  return tried;
}
