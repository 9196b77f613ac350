/** Verifies an application's access from inside a container on each of its hosts. */
import PQueue from 'p-queue';
import type { AccessCheck, AccessResult } from '../../../shared/capabilities/applications/desired/results.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../cluster/operations/index.js';
import { nodeLocations } from '../../cluster/sessions/servers.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { stopIfAborted } from '../../lib/wait.js';
import { type ApplicationOptions, envOn, inspectApplication, reachableFacts, type Subject } from './env.js';
import { withProbe } from './probe.js';
import { tryAccess } from './trials.js';

const AT_ONCE = 8;

function fileResult(path: string, found: string | undefined, wanted: string): AccessResult {
  const result = { kind: 'file', what: msg`${path} is up to date` } as const;
  if (found === wanted) return { ...result, ok: true };
  const reason = found === undefined ? msg`absent` : msg`different token or address, or edited manually`;
  return { ...result, ok: false, problem: msg`${reason} — ${msg`Apply the document.`}` };
}

/** Uses the host's env file if the application lists the host, since its containers use that file. */
async function checkOn(
  subject: Subject,
  host: string,
  context: HostContext,
  signal: AbortSignal,
): Promise<readonly AccessResult[]> {
  const { topology, application, secrets } = subject;
  const facts = reachableFacts(subject, host);
  const agent = nodeLocations(topology).find((place) => place.host === host)?.container;
  const image = facts.containers.find(({ name }) => name === agent)?.imageId;
  if (image === undefined)
    throw new RaftyardError('blocked', msg`this host has no agent yet`, { hint: msg`Apply the document.` });
  const { path, content, bridged } = envOn(subject, facts);
  return await withHost(hostOf(topology, host), context, async (connection) => {
    if (secrets != null && !(await secrets.heldBy(connection)))
      throw new RaftyardError('blocked', msg`this host has never received the cluster keys`);
    const env = path === undefined ? content : (await connection.readFile(path))?.toString('utf8');
    const file = path === undefined ? [] : [fileResult(path, env, content)];
    if (env === undefined) return file;
    const setting = { acl: topology.secure.acl, bridged, signal };
    const tried = await withProbe(connection, { image, env, bridged }, (probe) =>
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
  options: ApplicationOptions,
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
        results: await checkOn(subject, host, context, signal).catch(failure),
      })),
    ),
  );
  stopIfAborted({ signal });
  return { application: name, ok: hosts.every(({ results }) => results.every(({ ok }) => ok)), hosts };
}
