/** Enables and disables maintenance mode of a node or one of its services. */

import { randomUUID } from 'node:crypto';
import { agentToken, MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { maintenanceOf } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi, OtherDatacenter } from '../../consul/client.js';
import { Absent } from '../../consul/refusals.js';
import { queryWithManagementToken, requireManagementToken } from '../../engine/access/management.js';
import { queryAgent } from '../../engine/access/ssh.js';
import { toCheck } from '../../engine/agents/answers.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { accessorOf, withReadToken } from '../../engine/secrets/tokens.js';
import type { HostContext } from '../../host/with-host.js';
import { pollUntil, retry } from '../../lib/wait.js';

export interface MaintenanceRequest {
  readonly node: string;
  /** ID of one of its services, or its name if that is unique; absent: the whole node. */
  readonly service?: string | undefined;
  readonly on: boolean;
  /** Shown to other users; may be empty. */
  readonly reason: string;
}

export interface MaintenanceDone {
  /** False if it was already in this state. */
  readonly changed: boolean;
  /** Id of the service. */
  readonly service?: string;
  /** Whether the servers have received the change; DNS and HTTP answers reflect it from then on. */
  readonly told: boolean;
}

const PAUSE_MS = 200;
const PROPAGATION_MS = 10_000;
/** A new token reaches every server well within this time. */
const TOKEN_WITHIN_MS = 5000;
const REPLICATED_WITHIN_MS = 30_000;

interface Service {
  readonly id: string;
  readonly service: string;
}

/** Returns the selected service; undefined for the whole node. @throws RaftyardError usage */
async function serviceOf(
  api: ConsulApi,
  { node, service: wanted }: MaintenanceRequest,
): Promise<Service | undefined> {
  if (wanted === undefined) return undefined;
  const all = await api.agentServices();
  const found = all.find(({ id }) => id === wanted);
  if (found !== undefined) return found;
  const named = all.filter(({ service }) => service === wanted);
  const [only] = named;
  if (only !== undefined && named.length === 1) return only;
  const ids = (named.length > 1 ? named : all).map(({ id }) => id);
  throw new RaftyardError(
    'usage',
    named.length > 1
      ? msg`${node} has several instances of ${wanted}: ${ids}`
      : msg`no service ${wanted} is registered on ${node}`,
    { hint: ids.length === 0 ? msg`It has no services.` : msg`Use one of these ids: ${ids}.` },
  );
}

/** Returns the maintenance reason that the agent reports; undefined if it is not in maintenance mode. */
async function now(api: ConsulApi, service: Service | undefined): Promise<string | undefined> {
  const checks = (await api.agentChecks()).map(toCheck);
  return maintenanceOf(checks.filter(({ serviceId }) => serviceId === (service?.id ?? '')));
}

/** Returns the accessor ID of a service's maintenance token, which is the same in every run. */
const accessorFor = ({ id }: Topology, node: string, service: Service, local: boolean): string =>
  accessorOf(id, `${local ? 'maintenance' : 'global-maintenance'}/${node}/${service.id}`);

/** Manages tokens for a node's datacenter, on a server of the primary datacenter with the management token. */
function manage<T>(
  topology: Topology,
  node: string,
  context: HostContext,
  secrets: ClusterSecrets,
  use: (api: ConsulApi, place: OtherDatacenter | undefined) => Promise<T>,
): Promise<T> {
  const datacenter = nodeLocations(topology).find(({ name }) => name === node)?.datacenter ?? '';
  return queryWithManagementToken(topology, { datacenter }, context, secrets, ({ api, place }) =>
    use(api, place),
  );
}

/**
 * Returns the token for changing maintenance mode; null if ACLs are off. While maintenance is on, Consul stores this token on the agent's
 * disk with the maintenance check. It is therefore the agent's own token for a node, and for a service a token limited to that service. The
 * management token, which creates it, must not reach a client's disk.
 */
async function tokenFor(
  topology: Topology,
  node: string,
  service: Service | undefined,
  context: HostContext,
  kept: ClusterSecrets | undefined | null,
): Promise<string | null> {
  if (!topology.secure.acl) return null;
  const secrets = requireManagementToken(topology, kept);
  if (service === undefined) return secrets.value(agentToken(node));
  return await manage(topology, node, context, secrets, async (api, place) => {
    // Consul creates a local token in the queried datacenter, regardless of `?dc=`. Other datacenters get a global one by replication.
    const local = place === undefined;
    const accessor = accessorFor(topology, node, service, local);
    const there = await api.aclToken(accessor);
    const secret = there?.secret ?? randomUUID();
    const description = `Raftyard: maintenance of ${service.service} on ${node}`;
    const token = { accessor, secret, description, policies: [], services: [service.service], local };
    if (there === null) await api.aclPutToken(token, false);
    const polling = { everyMs: PAUSE_MS, withinMs: REPLICATED_WITHIN_MS, signal: context.signal };
    if (!local) await pollUntil(polling, () => api.aclToken(accessor, place), Boolean);
    return secret;
  });
}

/** Deletes a service's maintenance token if it exists and the cluster's keys are available. */
async function forgetToken(
  topology: Topology,
  node: string,
  service: Service | undefined,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
): Promise<void> {
  if (!topology.secure.acl || service === undefined) return;
  if (secrets == null || secrets.token(MANAGEMENT_TOKEN) === null) return;
  await manage(topology, node, context, secrets, async (api, place) => {
    const accessor = accessorFor(topology, node, service, place === undefined);
    if ((await api.aclToken(accessor)) !== null) await api.aclDeleteToken(accessor);
  });
}

/**
 * Enables or disables maintenance mode on the agent that has the node or service, and waits until the servers know
 * (https://developer.hashicorp.com/consul/commands/maint). If it is already on, the reason is replaced; if it was ended by other means,
 * only the token is deleted.
 * @param onChange is called before the mode is changed
 * @throws RaftyardError usage (no such node or service), secrets-needed, consul-api, and connection errors
 */
export async function setMaintenance(
  topology: Topology,
  request: MaintenanceRequest,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
  onChange?: () => void,
): Promise<MaintenanceDone> {
  const { node, on, reason } = request;
  const asking = withReadToken(context, secrets);
  return await queryAgent(topology, { node }, asking, async ({ api }) => {
    const service = await serviceOf(api, request);
    const named = service === undefined ? {} : { service: service.id };
    const before = await now(api, service);
    const { signal } = context;
    const known = (): Promise<boolean> =>
      pollUntil(
        { everyMs: PAUSE_MS, withinMs: PROPAGATION_MS, signal },
        async () => {
          const checks = (await api.health(node).catch(() => [])).map(toCheck);
          const own = checks.filter(({ serviceId }) => serviceId === (service?.id ?? ''));
          return checks.length > 0 && maintenanceOf(own) === (on ? reason : undefined);
        },
        (told) => told,
      );
    const forget = (): Promise<void> => forgetToken(topology, node, service, context, secrets);
    if (on && before === reason) return { changed: false, told: await known(), ...named };
    if (!on && before === undefined) {
      // Ended by other means, which leave the token behind.
      if (topology.secure.acl && service !== undefined && (await known())) await forget();
      return { changed: false, told: true, ...named };
    }
    onChange?.();
    const token = await tokenFor(topology, node, service, context, secrets);
    const change = (switchOn: boolean): Promise<void> =>
      queryAgent(topology, { node }, context, (asked) => {
        const agent =
          token === null
            ? asked.api
            : verifiedAgent(asked.connection, asked, secrets ?? undefined, () => token);
        return agent.setMaintenance(service?.id, switchOn, reason);
      });
    // Consul keeps the first reason while maintenance is on.
    // A new token is not known to every server at once.
    const isTransient = (error: unknown): boolean =>
      token !== null && error instanceof Absent && error.status === 403;
    const untilTokenKnown = { everyMs: PAUSE_MS, withinMs: TOKEN_WITHIN_MS, signal, isTransient };
    if (before !== undefined) await retry(untilTokenKnown, () => change(false));
    if (on) await retry(untilTokenKnown, () => change(true));
    const told = await known();
    // Not earlier: the agent updates the servers with this token.
    if (!on && told) await forget();
    return { changed: true, told, ...named };
  });
}
