/** Reads the evidence of a cluster for `doctor`. Changes nothing. */
import type { InspectedEvidence } from '../../../shared/doctor/types.js';
import type { Inspection } from '../../../shared/live/inspection.js';
import { sparesConsul } from '../../../shared/live/problems.js';
import { buildLiveState } from '../../../shared/live/state.js';
import { oncePer } from '../../../shared/memo.js';
import type { Connection } from '../../../shared/topology/connection.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { withoutTokens } from '../../consul/authorised.js';
import { consulApi } from '../../consul/client.js';
import { type ClusterAccess, openCluster } from '../../engine/access/index.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { observe } from '../../engine/observe/index.js';
import { addressHost } from '../../host/address/connection.js';
import { viaAgent } from '../../host/ssh/unmanaged.js';
import type { ConnectorPrompts, HostConnection, HostConnector } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { forOwnChoice, topologyAt } from '../connect/operations.js';
import { type Described, describeMachines } from './inspect/describe.js';
import { inspectAddress, type Site } from './inspect/index.js';
import { agentOfNode } from './inspect/machine.js';
import { visitMachines } from './inspect/visit.js';
import { readSites, takeReadings } from './readings.js';
import type { ExamineOptions, ReachedAgent } from './round.js';

/** What the user named. */
export type DoctorTarget =
  | { readonly kind: 'document'; readonly topology: Topology }
  | { readonly kind: 'address'; readonly connection: Connection; readonly prompts: ConnectorPrompts }
  | { readonly kind: 'hosts'; readonly hosts: readonly Host[] };

export interface Examination {
  /** The document; without one, a description of the agents that were found, all unmanaged, under the names of the evidence. */
  readonly topology: Topology;
  readonly evidence: InspectedEvidence;
  /** Opens the cluster again in the same way, for a repair. */
  open<T>(work: (access: ClusterAccess) => Promise<T>, signal: AbortSignal): Promise<T>;
}

const withInspection = (
  { evidence, inspected }: Awaited<ReturnType<typeof takeReadings>>,
  target: Inspection['target'],
  hosts: Inspection['hosts'],
): InspectedEvidence => ({ ...evidence, inspection: { at: Date.now(), target, hosts, ...inspected } });

async function examineAddress(
  access: ClusterAccess,
  connection: Connection,
  options: ExamineOptions,
): Promise<InspectedEvidence> {
  const { signal, timeoutMs, onProgress } = options;
  onProgress?.([connection.address], 1);
  const observed = observe(access, { timeoutMs, visitsSites: true });
  const judged = observed.then((evidence) => ({
    evidence,
    isSick: buildLiveState(evidence, null, Date.now()).problems.some(
      (one) => one.severity === 'error' && !sparesConsul(one),
    ),
  }));
  const [readings] = await Promise.all([
    withHost(addressHost(connection), access.context, async (link) => {
      const inspected = inspectAddress(link, judged, signal, timeoutMs);
      // Only the agent's answers tell its name.
      const agents = (await inspected).agents.map(
        ({ node, datacenter, host }): ReachedAgent => ({
          node,
          datacenter,
          host,
          connection: link,
          apiOf: (more) => consulApi(link, { signal, timeoutMs, ...more }),
        }),
      );
      const { topology } = access;
      return await takeReadings({
        ...options,
        target: 'address',
        topology,
        agents,
        machines: [],
        observed,
        inspected,
      });
    }),
    judged,
  ]);
  onProgress?.([], 1);
  return withInspection(readings, 'address', []);
}

async function examineDocument(access: ClusterAccess, options: ExamineOptions): Promise<InspectedEvidence> {
  const { topology, routes, context } = access;
  if (topology.connection !== undefined) return await examineAddress(access, topology.connection, options);
  const observed = observe(
    { ...access, readsAsRoot: true },
    { timeoutMs: options.timeoutMs, visitsSites: true },
  );
  const [{ hosts, result }] = await Promise.all([
    visitMachines(
      routes.map(({ via }) => via),
      context,
      options,
      (machines) => {
        const byName = new Map(machines.map((machine) => [machine.connection.host.name, machine]));
        const sites = routes.flatMap(({ node, via }): Site[] => {
          const machine = byName.get(via.name);
          if (node === null || machine === undefined) return [];
          const found = agentOfNode(machine, node, topology.id);
          return [{ node, machine, host: via.name, connection: machine.connection, found }];
        });
        return readSites(sites, { ...options, target: 'document', topology, machines, observed });
      },
    ),
    observed,
  ]);
  return withInspection(result, 'document', hosts);
}

/** Returns a connection to a described agent, from one to its machine. */
function reach({ agents }: Described, entry: Host, connection: HostConnection): HostConnection {
  const routed = viaAgent(connection, entry);
  return agents.get(entry.name)?.trusted === true ? routed : withoutTokens(routed);
}

/** Opens a described cluster through the logins on the hosts that the user named. */
function openDescribed(described: Described, hosts: readonly Host[], context: HostContext): ClusterAccess {
  const { topology, agents } = described;
  const routed = new Map(
    topology.hosts.map((entry) => [
      entry.name,
      oncePer((connection: HostConnection) => reach(described, entry, connection)),
    ]),
  );
  const connector: HostConnector = {
    async connect(entry, signal) {
      const machine = agents.get(entry.name)?.machine.connection.host.name;
      const { connection, release } = await context.connector.connect(
        hosts.find(({ name }) => name === machine) ?? entry,
        signal,
      );
      return { connection: routed.get(entry.name)?.(connection) ?? connection, release };
    },
    close: async () => undefined,
  };
  return { ...openCluster(topology, { ...context, connector }), readsAsRoot: true };
}

async function examineHosts(
  { connections }: ClusterOperations,
  hosts: readonly Host[],
  options: ExamineOptions,
): Promise<Examination> {
  const { signal, timeoutMs } = options;
  const visited = await connections.use({ hosts }, signal, (context) =>
    visitMachines(hosts, context, options, async (machines) => {
      const described = await describeMachines(machines, signal, timeoutMs);
      const sites = nodeLocations(described.topology).flatMap((node): Site[] => {
        const agent = described.agents.get(node.host);
        const entry = described.topology.hosts.find(({ name }) => name === node.host);
        if (agent === undefined || entry === undefined) return [];
        const { connection } = agent.machine;
        return [
          { ...agent, node, host: connection.host.name, connection: reach(described, entry, connection) },
        ];
      });
      const observed = observe(openDescribed(described, hosts, context), { timeoutMs });
      const { topology } = described;
      return {
        described,
        readings: await readSites(sites, { ...options, target: 'hosts', topology, machines, observed }),
      };
    }),
  );
  const { described, readings } = visited.result;
  return {
    topology: described.topology,
    evidence: withInspection(readings, 'hosts', visited.hosts),
    open: (work, own) =>
      connections.use({ hosts }, own, (context) => work(openDescribed(described, hosts, context))),
  };
}

/** @throws RaftyardError cancelled, usage, secrets-needed; auth-failed and io if an address may not be contacted */
export async function examine(
  cluster: ClusterOperations,
  target: DoctorTarget,
  options: ExamineOptions,
): Promise<Examination> {
  if (target.kind === 'hosts') return await examineHosts(cluster, target.hosts, options);
  const topology = target.kind === 'document' ? target.topology : topologyAt(target.connection);
  const open: Examination['open'] = async (work, signal) => {
    if (target.kind === 'document') return await cluster.open(topology, work, { signal, orAnonymous: true });
    const own = cluster.connections.withPrompts(forOwnChoice(target.prompts));
    return await own
      .use(topology, signal, (context) => work(openCluster(topology, context)))
      .finally(() => own.close());
  };
  const evidence = await open((access) => examineDocument(access, options), options.signal);
  const name = target.kind === 'address' ? (evidence.address?.url ?? evidence.name) : evidence.name;
  return { topology, evidence: { ...evidence, name }, open };
}
