/** Reads the health of a host's resolver. Needs access to Docker, but neither root nor the agent. */

import {
  RESOLVER_LABEL,
  RESOLVER_OWN_NAME,
  resolverName,
} from '../../../shared/capabilities/dns/desired/resolver.js';
import { INNER_ADDRESS } from '../../../shared/capabilities/dns/document/inner-address.js';
import { toEnvelope } from '../../../shared/errors.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { askDns } from '../../consul/dns.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { orNull } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { pause } from '../../lib/wait.js';
import type { HealthCheck } from '../contract.js';
import { readContainerDns } from './containers.js';

const TIMEOUT_MS = 10_000;
/** A resolver that has just started needs a moment before it listens, and one that replaces another gets its name last. */
const START_MS = 1000;

interface Found {
  readonly state: 'missing' | 'stopped' | 'silent' | 'answering';
  /** The address at which containers ask it, which is its answer for its own name. */
  readonly address?: string | undefined;
}

/** Asks the resolver for its own name. If the host forbids the connection, that is not held against it. @throws errors of the connection */
async function ask(connection: HostConnection, inspect: () => Promise<unknown>): Promise<Found> {
  try {
    const { answers } = await askDns(
      connection,
      { address: INNER_ADDRESS, port: 53 },
      RESOLVER_OWN_NAME,
      'A',
    );
    return { state: answers.length === 0 ? 'silent' : 'answering', address: answers[0]?.data };
  } catch (error) {
    if (toEnvelope(error).code === 'forwarding-refused') return { state: 'answering' };
    // A closed port and a lost connection give the same error, but only the second makes this fail too.
    await inspect();
    return { state: 'silent' };
  }
}

/** Inspects the container and queries it at the same time. @throws Docker's errors, and those of the connection */
async function stateOf(clusterId: string, connection: HostConnection): Promise<Found> {
  const inspect = async () => {
    const container = (await connection.docker()).getContainer(resolverName(clusterId));
    return await orNull(container.inspect({ abortSignal: AbortSignal.timeout(TIMEOUT_MS) }));
  };
  const asked = ask(connection, inspect);
  // The answer is not awaited for a container that does not run.
  asked.catch(() => undefined);
  const info = await inspect();
  if (info?.Config.Labels?.[RESOLVER_LABEL] !== clusterId) return { state: 'missing' };
  const { Running, Restarting, Paused } = info.State;
  return !Running || Restarting || Paused ? { state: 'stopped' } : await asked;
}

/** Returns the problems of a node's resolver, and its address if it has answered. @throws Docker's errors, and those of the connection */
export async function readResolver({ id }: Topology, node: NodeLocation, connection: HostConnection) {
  let found = await stateOf(id, connection);
  if (found.state !== 'answering') {
    await pause(START_MS);
    found = await stateOf(id, connection);
  }
  return { problems: problemsOf(id, node, found), address: found.address };
}

/** Returns a problem if a node's resolver is missing, stopped or does not answer. @throws Docker's errors, and those of the connection */
export const resolverProblems = async (
  topology: Topology,
  node: NodeLocation,
  connection: HostConnection,
): Promise<readonly LiveProblem[]> => (await readResolver(topology, node, connection)).problems;

export const dnsHealth: HealthCheck = {
  isEnabled: ({ dns }) => dns?.resolver === true,
  standalone: true,
  problems: resolverProblems,
  containerDns: {
    // The tutorial relies on short names.
    isEnabled: ({ dns, bootstrap }) => dns !== undefined && bootstrap !== 'classic',
    read: readContainerDns,
  },
};

function problemsOf(
  id: string,
  { name: node, datacenter, host }: NodeLocation,
  { state }: Found,
): LiveProblem[] {
  const place = { datacenter, node, host };
  const name = resolverName(id);
  switch (state) {
    case 'answering':
      return [];
    case 'silent':
      return [
        problem(
          'resolver-silent',
          place,
          msg`the resolver on ${host} does not answer, so the containers that use it cannot resolve any name`,
          msg`On the host, read \`docker logs ${name}\`, then run \`docker restart ${name}\`.`,
        ),
      ];
    default:
      return [
        problem(
          'resolver-down',
          place,
          state === 'missing'
            ? msg`${host} has no resolver, so the containers that use it cannot resolve any name`
            : msg`the resolver on ${host} is not running, so the containers that use it cannot resolve any name`,
          msg`Apply the document to start the resolver${suggest('apply')}.`,
        ),
      ];
  }
}
