/** Removes what the user has declared gone. Time has passed since the diagnosis, so each removal first checks that it has not come back. */

import { offersOf } from '../../../shared/availability.js';
import type { RepairOperation } from '../../../shared/doctor/repairs/types.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { canonicalAddress, endpoint, RPC_PORT } from '../../../shared/values/index.js';
import { withdraw } from '../../capabilities/registrar/withdraw.js';
import type { ConsulApi } from '../../consul/client.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { atAgent, type ManagementAccess, openManagement } from '../../engine/access/management.js';
import { toMember } from '../../engine/agents/answers.js';
import type { Operation } from '../../engine/runner/operation.js';
import { refuseDeclared, refuseProvided } from '../deregister/refusals.js';

type Removal = Extract<
  RepairOperation,
  { kind: 'deregister' | 'deregister-node' | 'force-leave' | 'remove-peer' | 'destroy-session' }
>;

const worksAgain = (name: string): RaftyardError =>
  new RaftyardError('conflict', msg`${name} works again, so it was not removed`, {
    hint: msg`Run doctor again.`,
  });

/** @throws RaftyardError blocked if ACLs hide them, or the agent is in another gossip pool */
async function membersOf(api: ConsulApi, own: string, datacenter: string) {
  const members = own === datacenter ? await api.members() : [];
  if (members.length > 0) return members;
  throw new RaftyardError('blocked', msg`cannot read the members of ${datacenter}`, {
    hint: msg`Use one of its agents, with a token that may read nodes.`,
  });
}

async function deregister(
  access: ManagementAccess,
  datacenter: string,
  node: string,
  id: string,
  onChange: () => void,
): Promise<void> {
  const { topology, routes, query } = access;
  const isFailing = async (api: ConsulApi): Promise<void> => {
    const checks = await api.health(node);
    const counted = checks.filter(({ serviceId }) => serviceId === id || serviceId === '');
    if (!counted.some(({ status }) => status === 'critical')) throw worksAgain(id);
  };
  const isAlive = await atAgent(access, { datacenter }, async (api, _name, own) => {
    await isFailing(api);
    return (await membersOf(api, own, datacenter)).some(
      ({ name, status }) => name === node && status === 'alive',
    );
  });
  if (!isAlive) {
    onChange();
    return await atAgent(access, { datacenter }, (api) => api.deregisterInCatalog(node, id));
  }
  if (routes.some((route) => route.node?.name === node)) {
    refuseDeclared(topology, { node, id });
    await query(
      { node },
      async ({ login }) => login && (await refuseProvided(topology, { node, id }, login)),
    );
  }
  await atAgent(access, { datacenter, node }, async (api, name) => {
    // A load balancer can lead to another agent, which may have an instance with the same ID.
    if (name !== node) throw new RaftyardError('conflict', msg`${name} answered instead of ${node}`);
    onChange();
    await withdraw(api, node, (one) => one.id === id);
  });
}

/** @param onChange is called after the checks, before anything is removed */
async function remove(
  access: ManagementAccess,
  datacenter: string,
  removal: Removal,
  onChange: () => void,
): Promise<void> {
  switch (removal.kind) {
    case 'deregister':
      for (const { node, id } of removal.instances) await deregister(access, datacenter, node, id, onChange);
      return;
    case 'deregister-node':
      onChange();
      return await access.manage({ datacenter }, ({ api, place }) => api.deregisterNode(removal.node, place));
    case 'destroy-session':
      onChange();
      return await access.manage({ datacenter }, async ({ api, place }) => {
        for (const id of removal.sessions) await api.destroySession(id, place);
      });
    case 'force-leave':
      return await atAgent(access, { datacenter }, async (api, _name, own) => {
        const members = await membersOf(api, own, datacenter);
        const back = members.find(({ name, status }) => removal.members.includes(name) && status === 'alive');
        if (back !== undefined) throw worksAgain(back.name);
        onChange();
        for (const name of removal.members) await api.forceLeave(name);
      });
    case 'remove-peer':
      return await atAgent(access, { datacenter }, async (api, _name, own) => {
        const servers = (await membersOf(api, own, datacenter)).filter(
          ({ server, status }) => server && status === 'alive',
        );
        const back = servers
          .map(toMember)
          .find(({ address, rpcPort = RPC_PORT }) =>
            removal.addresses.includes(endpoint(canonicalAddress(address), rpcPort)),
          );
        if (back !== undefined) throw worksAgain(back.name);
        // Autopilot may have removed one meanwhile.
        const peers = await api.peers();
        onChange();
        for (const address of removal.addresses) if (peers.includes(address)) await api.removePeer(address);
      });
  }
}

interface RemovalRequest {
  readonly removal: Removal;
  readonly title: Message;
  readonly datacenter: string;
  /** The hosts of the datacenter's servers that the diagnosis has reached. There are none for a cluster that is known only by its address. */
  readonly reached: readonly string[];
  /** Without a document, the topology only describes what was found. The cluster then has no history, and its logins belong to no document. */
  readonly hasDocument: boolean;
  /** Opens the cluster in the way that the diagnosis did. */
  open(work: (access: ClusterAccess) => Promise<void>, signal: AbortSignal): Promise<void>;
}

/** Fails with conflict if the target works again. */
export const define = (
  topology: Topology,
  { removal, title, datacenter, reached, hasDocument, open }: RemovalRequest,
): Operation<void, void> => ({
  confirmation: [title],
  route: hasDocument ? undefined : { from: { hosts: topology.hosts }, connector: (direct) => direct },
  // Every apply locks the servers' hosts, and an agent that it is replacing looks like one that is gone.
  locks: { why: `doctor --fix ${topology.name}`, ifReachable: reached, withoutRoot: true },
  prepare: async () => undefined,
  // The hosts of agents that Raftyard does not manage store no history.
  history: () =>
    hasDocument
      ? { operation: 'deregister', title, hosts: offersOf(topology).agents ? reached : [], startsLater: true }
      : undefined,
  run: (_prepared, { context, history }) =>
    open(async (opened) => {
      const access = openManagement(opened.topology, opened.context, await opened.secrets());
      await remove(access, datacenter, removal, () => history.start());
    }, context.signal),
});
