/**
 * Finds the service instances that applications registered. No API reports an instance's owner, but an agent persists each instance with
 * the token that registered it. Those tokens are compared here and never become facts.
 */
import PQueue from 'p-queue';
import {
  applicationRules,
  applicationToken,
  isAmong,
  servicesInRules,
} from '../../../shared/capabilities/applications/desired/acl.js';
import { previousToken } from '../../../shared/capabilities/applications/plan/rotation.js';
import { withdrawnServices } from '../../../shared/capabilities/applications/plan/tokens.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import type { Registration, Registrations } from '../../../shared/plan/capability-data/applications.js';
import type { Facts } from '../../../shared/plan/facts.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { AclTokenAnswer } from '../../consul/acl.js';
import { roleOfToken } from '../../engine/acl/overlapping.js';
import { type NodeLocation, nodeLocations } from '../../engine/agents/servers.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { stopIfAborted } from '../../lib/wait.js';
import { readStoredWithTokens } from '../../probes/stored-definitions.js';
import type { KnownTokens } from '../contract.js';

const AT_ONCE = 16;

interface SavedService {
  readonly id: string;
  readonly service: string;
  readonly token: string;
}

/** Returns the instances that a node's agent has persisted: none before its first start, null if they cannot be read. */
async function savedOn(
  topology: Topology,
  facts: Facts,
  { host }: NodeLocation,
  context: HostContext,
): Promise<readonly SavedService[] | null> {
  const found = facts[host];
  if (found?.reachable !== true) return null;
  const own = found.containers.filter(({ labels }) => labels[CLUSTER_LABEL] === topology.id);
  const running = own.find((container) => container.running);
  if (running === undefined) return own.length === 0 && found.volume === undefined ? [] : null;
  const saved = await withHost(hostOf(topology, host), context, (connection) =>
    readStoredWithTokens(connection, running, context.signal),
  ).catch(() => void stopIfAborted(context));
  return saved === undefined
    ? null
    : [...saved.services].map(([id, { name = '', token = '' }]) => ({ id, service: name, token }));
}

/**
 * Returns the instances of applications that lose a service or have two tokens; undefined if there is no such application. Instances with
 * another valid token belong to someone else. The store need not have an application's tokens: Consul tells their accessor IDs.
 * @throws RaftyardError cancelled; errors of `lookUp`
 */
export async function findRegistrations(
  topology: Topology,
  facts: Facts,
  context: HostContext,
  { found, secrets, lookUp }: KnownTokens,
): Promise<Registrations | undefined> {
  const watched = new Map(withdrawnServices(topology, found.rules));
  for (const application of topology.applications ?? []) {
    const { name } = application;
    const services = servicesInRules(applicationRules(application));
    if (services.length > 0 && found.tokens[previousToken(name)] !== undefined)
      watched.set(name, [...(watched.get(name) ?? []), ...services]);
  }
  if (watched.size === 0) return undefined;
  const answers = await new PQueue({ concurrency: AT_ONCE }).addAll(
    nodeLocations(topology).map((place) => async () => ({
      node: place.name,
      all: await savedOn(topology, facts, place, context),
    })),
  );
  const looked = new Map<string, AclTokenAnswer | null>([['', null]]);
  const kindOf = async (application: string, token: string): Promise<Registration['token'] | null> => {
    if (token === secrets.token(applicationToken(application))) return 'current';
    if (token === secrets.token(previousToken(application))) return 'former';
    if (!looked.has(token)) looked.set(token, await lookUp(token));
    const known = looked.get(token) ?? null;
    return known === null ? 'invalid' : roleOfToken(topology.id, applicationToken(application), known);
  };
  const instances: Registration[] = [];
  for (const { node, all } of answers)
    for (const { id, service, token: secret } of (all ?? []).toSorted((a, b) => (a.id < b.id ? -1 : 1)))
      for (const [application, services] of watched) {
        const token = isAmong(services, service) ? await kindOf(application, secret) : null;
        // A prefix is too weak a sign that an instance with an unknown token is this application's.
        if (token === 'invalid' && !services.includes(service)) continue;
        if (token !== null) instances.push({ application, node, id, service, token });
      }
  return { instances, unread: answers.flatMap(({ node, all }) => (all === null ? [node] : [])) };
}
