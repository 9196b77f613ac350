/** An application's environment, as its env file has it. */

import { applicationToken } from '../../../shared/capabilities/applications/desired/acl.js';
import { agentAddress, envPath, envTemplate } from '../../../shared/capabilities/applications/desired/env.js';
import type { ApplicationEnv } from '../../../shared/capabilities/applications/desired/results.js';
import { containerEndpoint } from '../../../shared/capabilities/port-guard/desired/api-endpoint.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Facts, ReachableFacts } from '../../../shared/plan/facts.js';
import { tokensSeen } from '../../../shared/plan/security/seen.js';
import { OUTDATED_STORE } from '../../../shared/plan/security/token-state.js';
import { msg } from '../../../shared/text/index.js';
import type { Application } from '../../../shared/topology/applications.js';
import { applicationNamed } from '../../../shared/topology/applications.js';
import type { Topology } from '../../../shared/topology/types.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import type { KeptSecrets } from '../../engine/secrets/index.js';
import type { ClusterOperations } from '../../operations/cluster.js';

export interface ApplicationOptions {
  /** A host with a node; default: those of the application, else that of the first node. */
  readonly host?: string | undefined;
  readonly signal: AbortSignal;
}

/** An application with the cluster's facts and secrets. */
export interface Subject {
  readonly topology: Topology;
  readonly application: Application;
  readonly hosts: readonly string[];
  readonly facts: Facts;
  readonly secrets: KeptSecrets;
}

function hostsFor(topology: Topology, { hosts }: Application, wanted: string | undefined): readonly string[] {
  const placed = nodeLocations(topology).map(({ host }) => host);
  if (wanted === undefined) return hosts.length > 0 ? hosts : placed.slice(0, 1);
  if (placed.includes(wanted)) return [wanted];
  throw new RaftyardError('usage', msg`no node in the document runs on ${wanted}`);
}

/**
 * Inspects the hosts for an application of the document.
 * @throws RaftyardError usage; secrets-needed if this computer has no token for it, or an outdated one; cancelled
 */
export async function inspectApplication(
  cluster: ClusterOperations,
  topology: Topology,
  name: string,
  { host, signal }: ApplicationOptions,
): Promise<Subject> {
  const application = applicationNamed(topology, name);
  const hosts = hostsFor(topology, application, host);
  const secrets = await cluster.secrets.forQueries(topology);
  const token = applicationToken(name);
  const missing = new RaftyardError('secrets-needed', msg`${name} has no token yet`, {
    hint: msg`Apply the document first, or restore its recovery kit.`,
  });
  if (topology.secure.acl && secrets?.has(token) !== true) throw missing;
  const { facts } = await cluster.preflight(topology, signal);
  // Unknown without a leader; fall back to the stored token.
  const found = tokensSeen(facts);
  if (found !== undefined && found.tokens[token]?.stored !== true)
    throw found.storeAhead || found.tokens[token] === undefined
      ? missing
      : new RaftyardError('secrets-needed', OUTDATED_STORE.tokens([token]), { hint: OUTDATED_STORE.hint });
  return { topology, application, hosts, facts, secrets };
}

/** Returns the facts of a host. @throws RaftyardError with the reason why it cannot be reached */
export function reachableFacts({ facts }: Subject, host: string): ReachableFacts {
  const found = facts[host];
  if (found?.reachable === true) return found;
  const { code = 'host-unreachable', message = msg`no host information`, hint } = found?.error ?? {};
  throw new RaftyardError(code, message, { host, hint });
}

/** Returns an application's environment on a host. */
export function envOn({ topology, application, secrets }: Subject, facts: ReachableFacts): ApplicationEnv {
  const { name, hosts } = application;
  const template = envTemplate(topology, name, facts.host, agentAddress(topology, facts));
  return {
    application: name,
    host: facts.host,
    ...(hosts.includes(facts.host) ? { path: envPath(topology.workdir, name) } : {}),
    content: secrets?.render(template) ?? template,
    bridged: containerEndpoint(topology, facts) !== undefined,
  };
}

/**
 * Returns the content of an application's env file, with its token, for the first of its hosts that can be reached. Changes nothing.
 * @throws RaftyardError usage, secrets-needed, cancelled, and connection errors
 */
export async function applicationEnv(
  cluster: ClusterOperations,
  topology: Topology,
  name: string,
  options: ApplicationOptions,
): Promise<ApplicationEnv> {
  const subject = await inspectApplication(cluster, topology, name, options);
  const [first = ''] = subject.hosts;
  const host = subject.hosts.find((one) => subject.facts[one]?.reachable === true) ?? first;
  return envOn(subject, reachableFacts(subject, host));
}
