/** Verifies an application's access from inside a container on each of its hosts. */
import PQueue from 'p-queue';
import { agentAddress } from '../../../shared/capabilities/applications/desired/env.js';
import type { AccessCheck, AccessResult } from '../../../shared/capabilities/applications/desired/results.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { stopIfAborted } from '../../lib/wait.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { type ApplicationOptions, envOn, inspectApplication, reachableFacts, type Subject } from './env.js';
import { withProbe } from './probe.js';
import { listenerObstacle, networkObstacle, withNamedBridge } from './route.js';
import { type TrialSetting, tryAccess } from './trials.js';

const AT_ONCE = 8;

interface CheckOptions extends ApplicationOptions {
  /** The Docker network to test from; default: the default bridge, or the host's network if only that reaches the agent. */
  readonly network?: string | undefined;
}

/** Docker uses the last value of a variable. */
const hasAddress = (env: string, address: string): boolean =>
  env.split('\n').findLast((line) => line.startsWith('CONSUL_HTTP_ADDR=')) === `CONSUL_HTTP_ADDR=${address}`;

function fileResult(path: string, found: string | undefined, wanted: string, address: string): AccessResult {
  const result = { kind: 'file', what: msg`${path} is up to date` } as const;
  if (found === wanted) return { ...result, ok: true };
  const reason =
    found === undefined
      ? msg`absent`
      : hasAddress(found, address)
        ? msg`different token or address, or edited manually`
        : msg`it does not have the agent’s address ${address}, so no request was sent`;
  return { ...result, ok: false, problem: msg`${reason} — ${msg`Apply the document.`}` };
}

/** @param dropped the networks that the drop rule keeps from the agent */
function reachFrom(
  network: string | undefined,
  bridged: boolean,
  dropped: readonly string[],
): TrialSetting['reach'] {
  const why = (names: readonly string[]) =>
    msg`Containers on ${names} cannot reach the agent: remove the network’s option com.docker.network.bridge.name.`;
  if (network !== undefined)
    return {
      what: msg`reach the agent from a container on the network ${network}`,
      ...(dropped.includes(network) ? { hint: why([network]) } : {}),
    };
  return {
    what: bridged
      ? msg`reach the agent from a container on a bridge network`
      : msg`reach the agent from a container on the host network; bridge networks need api: containers`,
    ...(dropped.length > 0 ? { note: why(dropped) } : {}),
  };
}

/** Uses the host's env file if the application lists the host, since its containers use that file. */
async function checkOn(
  subject: Subject,
  host: string,
  context: HostContext,
  { signal, network: chosen }: CheckOptions,
): Promise<readonly AccessResult[]> {
  const { topology, application, secrets } = subject;
  const facts = reachableFacts(subject, host);
  const node = nodeLocations(topology).find((place) => place.host === host);
  const agent = facts.containers.find(({ name }) => name === node?.container);
  const image = agent?.imageId;
  if (node === undefined || agent === undefined || image === undefined)
    throw new RaftyardError('blocked', msg`this host has no agent yet`, { hint: msg`Apply the document.` });
  const { path, content, bridged } = envOn(subject, facts);
  return await withHost(hostOf(topology, host), context, async (connection) => {
    if (secrets != null && !(await secrets.heldBy(connection)))
      throw new RaftyardError('blocked', msg`this host has never received the cluster secrets`);
    const env = path === undefined ? content : (await connection.readFile(path))?.toString('utf8');
    const address = agentAddress(topology, facts);
    const file = path === undefined ? [] : [fileResult(path, env, content, address)];
    // A former address may belong to another machine now.
    if (env === undefined || !hasAddress(env, address)) return file;
    const networks = await (await connection.docker()).listNetworks();
    const network = chosen ?? (bridged ? 'bridge' : 'host');
    const reach = reachFrom(chosen, bridged, topology.api === 'containers' ? withNamedBridge(networks) : []);
    const problem =
      networkObstacle(networks, network, address) ?? listenerObstacle(facts, agent.running, address);
    if (problem !== undefined) return [...file, { kind: 'reach', what: reach.what, ok: false, problem }];
    const setting = { acl: topology.secure.acl, node: node.name, reach, signal };
    const tried = await withProbe(connection, { image, env, network }, (probe) =>
      tryAccess(probe, application, setting),
    );
    return [...file, ...tried];
  });
}

/**
 * Tests every grant of an application from a temporary container. A host that fails does not stop the others.
 * @throws RaftyardError usage, secrets-needed, cancelled
 */
export async function checkApplication(
  cluster: ClusterOperations,
  topology: Topology,
  name: string,
  options: CheckOptions,
): Promise<AccessCheck> {
  const { signal } = options;
  const subject = await inspectApplication(cluster, topology, name, options);
  const failure = (error: unknown): readonly AccessResult[] => {
    const { message, hint } = toEnvelope(error);
    const problem = hint === undefined ? message : msg`${message} — ${hint}`;
    return [{ kind: 'reach', what: msg`start a container on the host`, ok: false, problem }];
  };
  // Wait for every host even after a cancellation, so that each removes its container.
  const hosts = await cluster.connections.use(topology, signal, (context) =>
    new PQueue({ concurrency: AT_ONCE }).addAll(
      subject.hosts.map((host) => async () => ({
        host,
        results: await checkOn(subject, host, context, options).catch(failure),
      })),
    ),
  );
  stopIfAborted({ signal });
  return { application: name, ok: hosts.every(({ results }) => results.every(({ ok }) => ok)), hosts };
}
