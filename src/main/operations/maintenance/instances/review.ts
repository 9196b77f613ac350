/** Reads what maintenance or deregistration would do to a selection of instances. */
import { containerOfService } from '../../../../shared/capabilities/registrar/labels/ownership.js';
import { groupBy } from '../../../../shared/group-by.js';
import {
  agentIn,
  type InstanceAction,
  type InstanceFacts,
  type InstanceName,
  type InstancesReview,
  type Verdict,
  verdictOn,
} from '../../../../shared/live/instance-changes.js';
import { gapOf, visibleIn } from '../../../../shared/reading.js';
import { type Message, msg, nameList } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { lostNames, serves } from '../../../../shared/values/lost-names.js';
import { mappedContainers } from '../../../capabilities/registrar/containers.js';
import type { ConsulApi } from '../../../consul/client.js';
import type { HealthEntry } from '../../../consul/lookup.js';
import { selfIfAllowed } from '../../../engine/access/connected-agent.js';
import { readListed } from '../../../engine/access/filtering.js';
import type { ClusterAccess } from '../../../engine/access/index.js';
import { forEachAtOnce } from '../../../lib/concurrent.js';
import { stopIfAborted } from '../../../lib/wait.js';

const READS_AT_ONCE = 4;
/** A load balancer may pick the same agent several times by chance. */
const PROBES = 6;

const instanceKey = ({ node, id }: Pick<InstanceName, 'node' | 'id'>): string => JSON.stringify([node, id]);

/** Returns the nodes of a datacenter whose agents can be reached. A load balancer leads to no particular one. */
async function routedNodes(access: ClusterAccess, datacenter: string): Promise<ReadonlySet<string>> {
  if (access.hosts !== null)
    return new Set(access.routes.flatMap(({ node }) => (node?.datacenter === datacenter ? node.name : [])));
  return await access.query({}, async ({ api, name, datacenter: own }) => {
    if (own !== datacenter) return new Set();
    const selves = await Promise.all(Array.from({ length: PROBES }, () => selfIfAllowed(api)));
    return new Set(selves.every((self) => self?.nodeName === name) ? [name] : []);
  });
}

/** Returns the state of the container behind each of the registrar's instances on a node, by instance ID. */
async function containersOn(
  access: ClusterAccess,
  api: ConsulApi,
  node: string,
): Promise<ReadonlyMap<string, InstanceFacts['container']>> {
  const marked = (await api.catalogInstances(node)).filter(
    ({ meta }) => containerOfService(meta) !== undefined,
  );
  const { topology } = access;
  const mapped =
    marked.length === 0 || topology.registerContainers === undefined
      ? null
      : await access
          .query({ node }, async ({ login }) => login && (await mappedContainers(topology, node, login)))
          // The review then says that the container may be running.
          .catch(() => null);
  stopIfAborted(access.context);
  const provided = new Set(mapped?.flatMap(({ services }) => services.map(({ ID }) => ID)));
  return new Map(
    marked.map(({ id }) => [id, mapped === null ? 'unknown' : provided.has(id) ? 'running' : 'gone']),
  );
}

async function reviewIn(
  access: ClusterAccess,
  action: InstanceAction,
  datacenter: string,
  selected: readonly InstanceName[],
): Promise<InstancesReview> {
  const routed = await routedNodes(access, datacenter);
  const listed = await access.query({ datacenter }, (agent) =>
    readListed(access, agent, { of: 'services', datacenter }, async (api) => {
      const found: HealthEntry[][] = [];
      await forEachAtOnce(new Set(selected.map(({ service }) => service)), READS_AT_ONCE, async (name) => {
        found.push(await api.serviceHealth(name));
      });
      const entries = new Map(found.flat().map((entry) => [instanceKey(entry), entry]));
      const running = selected.filter(
        (one) => routed.has(one.node) && agentIn(entries.get(instanceKey(one))) === 'alive',
      );
      const containers = new Map<string, Awaited<ReturnType<typeof containersOn>>>();
      await forEachAtOnce(new Set(running.map(({ node }) => node)), READS_AT_ONCE, async (node) => {
        containers.set(node, await containersOn(access, api, node));
      });
      return { entries, containers };
    }),
  );
  const { entries, containers } = visibleIn(listed);
  const declared = new Set(
    allNodes(access.topology).flatMap(({ node, datacenter: { name } }) =>
      name === datacenter ? (node.services ?? []).map(({ id }) => instanceKey({ node: node.name, id })) : [],
    ),
  );
  const instances = selected.map((one): InstanceName & Verdict => {
    const entry = entries.get(instanceKey(one));
    const facts = {
      entry: entry?.service === one.service ? entry : undefined,
      hasRoute: routed.has(one.node),
      inDocument: declared.has(instanceKey(one)),
      container: containers.get(one.node)?.get(one.id),
    };
    return { ...one, ...verdictOn(action, one, facts) };
  });
  const leaving = new Set(instances.flatMap((one) => (one.via === null ? [] : instanceKey(one))));
  if (action === 'end-maintenance' || leaving.size === 0) return { instances, risks: [] };
  const serving = [...entries.values()].filter(serves);
  const emptied = lostNames(
    serving.filter((one) => leaving.has(instanceKey(one))),
    serving.filter((one) => !leaving.has(instanceKey(one))),
  );
  const gap = gapOf(listed);
  const risks: Message[] = [];
  if (emptied.length > 0)
    risks.push(msg`This leaves ${nameList(emptied)} without a healthy instance in ${datacenter}.`);
  if (gap !== undefined) risks.push(msg`Other instances may be hidden: ${gap.reason}`);
  return { instances, risks };
}

/** Returns what an action would do to each instance, and its risks. @throws RaftyardError consul-api, cancelled, and connection errors */
export async function reviewInstances(
  access: ClusterAccess,
  action: InstanceAction,
  selected: readonly InstanceName[],
): Promise<InstancesReview> {
  const reviews: InstancesReview[] = [];
  for (const [datacenter, own] of groupBy(selected, (one) => one.datacenter))
    reviews.push(await reviewIn(access, action, datacenter, own));
  const instances = reviews.flatMap((one) => one.instances);
  const storesToken =
    action === 'start-maintenance' && access.token === 'given' && instances.some(({ via }) => via !== null);
  return {
    instances,
    risks: [
      ...reviews.flatMap((one) => one.risks),
      ...(storesToken ? [msg`Consul stores your token on the agent’s disk until maintenance ends.`] : []),
    ],
  };
}

/** Returns the metadata of an instance; null if the catalog does not have it. @throws RaftyardError consul-api, and connection errors */
export const readMeta = (access: ClusterAccess, { datacenter, node, id }: InstanceName) =>
  access.query(
    { datacenter },
    async ({ api }) => (await api.catalogInstances(node)).find((one) => one.id === id)?.meta ?? null,
  );
