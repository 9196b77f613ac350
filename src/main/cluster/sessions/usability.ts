/**
 * Finds problems that keep applications from using a cluster although its agents are alive. Run once by `status`, and periodically by the
 * live view.
 */

import { hooks } from '../../../shared/capabilities/contract/index.js';
import { MANAGEMENT_TOKEN, primaryDatacenter, READ_TOKEN } from '../../../shared/desired/index.js';
import { type LiveProblem, mergedMembers, type ObservedDatacenter } from '../../../shared/live/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { canonicalAddress } from '../../../shared/values/index.js';
import { consulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { MAIN_PARTS } from '../capabilities.js';
import { certificateProblems, formerServerProblems, type HostReads, hostReads } from './host-faults.js';
import {
  nodeIdProblems,
  nodeIdsUnchecked,
  tokenProblems,
  tokensUnchecked,
  type WithSecrets,
  withoutVault,
} from './identities.js';
import { keyringProblems } from './keyring.js';
import { errorText, type NodeLocation, nodeLocations } from './servers.js';
import type { HostHealth } from './warnings.js';

/** The cluster's known state, and the means to query more. */
export interface UsabilityContext extends WithSecrets {
  readonly datacenters: readonly ObservedDatacenter[];
  /** Health data of the reachable hosts. */
  readonly hostHealth: readonly Pick<HostHealth, 'host' | 'gone'>[];
  /** What the caller has already read from the hosts. */
  readonly reads?: HostReads;
  /** Runs `work` with the connection to a host. */
  on<T>(host: string, work: (connection: HostConnection, signal?: AbortSignal) => Promise<T>): Promise<T>;
}

/** Returns the servers of a datacenter that answer and know a leader. */
const ledServers = (
  places: readonly NodeLocation[],
  { servers }: ObservedDatacenter,
): readonly NodeLocation[] =>
  places.filter(({ name }) =>
    servers.some(({ node, answering, leader }) => node === name && answering === true && leader !== ''),
  );

/** Returns the result of the first server that gives one; nothing without servers, because the missing leader is the problem then. */
async function fromAny(
  servers: readonly NodeLocation[],
  ask: (server: NodeLocation) => Promise<readonly LiveProblem[]>,
  failed: (error: unknown) => LiveProblem,
): Promise<readonly LiveProblem[]> {
  let failure: readonly LiveProblem[] = [];
  for (const server of servers)
    try {
      return await ask(server);
    } catch (error) {
      failure = [failed(error)];
    }
  return failure;
}

const aliveIn = (seen: ObservedDatacenter) =>
  (mergedMembers(seen) ?? []).filter(({ status }) => status === 'alive');

async function aboutTokens(
  topology: Topology,
  places: readonly NodeLocation[],
  survey: UsabilityContext,
): Promise<readonly LiveProblem[]> {
  const primary = survey.datacenters.find(({ name }) => name === primaryDatacenter(topology));
  if (!topology.secure.acl || primary === undefined) return [];
  const servers = ledServers(places, primary);
  if (servers.length === 0) return [];
  const secrets = await survey.secrets?.();
  if (secrets == null || secrets.token(READ_TOKEN) === null) return [withoutVault(topology)];
  // The vault has its tokens before the first apply creates them in Consul.
  if (secrets.token(MANAGEMENT_TOKEN) === null) return [withoutVault(topology)];
  const alive = new Set(survey.datacenters.flatMap(aliveIn).map(({ name }) => name));
  const running = places.filter(({ name }) => alive.has(name));
  return await fromAny(
    servers,
    (node) =>
      survey.on(node.host, (connection, signal) =>
        tokenProblems(topology, secrets, { node, connection }, running, signal),
      ),
    (error) => tokensUnchecked(topology, errorText(error)),
  );
}

/**
 * Returns expired certificates, running former servers, failed registrars, outdated node IDs and rejected tokens, and notes on skipped
 * checks.
 */
export async function usabilityProblems(
  topology: Topology,
  survey: UsabilityContext,
): Promise<readonly LiveProblem[]> {
  const places = nodeLocations(topology);
  const { reads = hostReads() } = survey;
  const gone = survey.hostHealth.flatMap((one) => one.gone);
  const alive = survey.datacenters.flatMap(aliveIn);
  const ofHosts = survey.hostHealth.flatMap(({ host }) => {
    const own = places.find((place) => place.host === host);
    const former = survey.on(host, (connection) => {
      const here = canonicalAddress(connection.host.advertise);
      const isMember = (node: string): boolean =>
        alive.some(({ name, address }) => name === node && address === here);
      return formerServerProblems(topology, own, connection, { gone, isMember }, reads);
    });
    const certificates =
      own === undefined || !topology.secure.tls
        ? []
        : [survey.on(host, (connection) => certificateProblems(topology, own, connection, reads))];
    const keyring =
      own === undefined
        ? []
        : [survey.on(host, (connection) => keyringProblems(topology, own, connection, reads))];
    // Before the first apply, and while the agent is down, report only the agent's problem.
    const capabilities =
      own === undefined || !alive.some(({ name }) => name === own.name)
        ? []
        : hooks(MAIN_PARTS, 'health')
            .filter(({ isEnabled }) => isEnabled(topology))
            .map(({ problems }) =>
              survey.on(host, (connection) => problems(topology, own, connection, survey)),
            );
    // A host without a node, such as a jump host, need not have Docker; one with a node is reported through its agent.
    return [...certificates, ...keyring, ...capabilities, former].map((found) => found.catch(() => []));
  });
  const ofCatalogs = survey.datacenters.map((seen) =>
    fromAny(
      ledServers(places, seen),
      ({ host, container }) =>
        survey.on(host, (connection, signal) =>
          nodeIdProblems(
            seen.name,
            consulApi(connection, { container, ...(signal === undefined ? {} : { signal }) }),
          ),
        ),
      (error) => nodeIdsUnchecked(seen.name, error),
    ),
  );
  return (await Promise.all([...ofHosts, ...ofCatalogs, aboutTokens(topology, places, survey)])).flat();
}
