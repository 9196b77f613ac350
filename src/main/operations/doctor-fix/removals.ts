/** Removes what the user has declared gone. Time has passed since the diagnosis, so all targets are checked again before the first is removed. */

import type { RepairOperation } from '../../../shared/doctor/repairs/types.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { canonicalAddress, endpoint, RPC_PORT } from '../../../shared/values/index.js';
import { withdraw } from '../../capabilities/registrar/withdraw.js';
import type { ConsulApi } from '../../consul/client.js';
import { atAgent, type ManagementAccess } from '../../engine/access/management.js';
import { toMember } from '../../engine/agents/answers.js';
import { refuseDeclared, refuseProvided } from '../deregister/refusals.js';

export type Removal = Extract<
  RepairOperation,
  { kind: 'deregister' | 'deregister-node' | 'force-leave' | 'remove-peer' | 'destroy-session' }
>;

interface Target {
  readonly name: Text;
  remove(): Promise<unknown>;
}

const worksAgain = (name: Text): RaftyardError =>
  new RaftyardError('conflict', msg`${name} works again, so this repair removed nothing`, {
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

async function checkInstance(
  access: ManagementAccess,
  datacenter: string,
  node: string,
  id: string,
): Promise<Target> {
  const { topology, routes, query } = access;
  const name = msg`${id} on ${node}`;
  const isAlive = await atAgent(access, { datacenter }, async (api, _name, own) => {
    const checks = await api.health(node);
    if (!checks.some(({ serviceId, status }) => serviceId === id && status === 'critical'))
      throw worksAgain(name);
    return (await membersOf(api, own, datacenter)).some((one) => one.name === node && one.status === 'alive');
  });
  if (!isAlive)
    return {
      name,
      remove: () => atAgent(access, { datacenter }, (api) => api.deregisterInCatalog(node, id)),
    };
  if (routes.some((route) => route.node?.name === node)) {
    refuseDeclared(topology, { node, id });
    await query(
      { node },
      async ({ login }) => login && (await refuseProvided(topology, { node, id }, login)),
    );
  }
  const atOwnAgent = (work: (api: ConsulApi) => Promise<unknown>) =>
    atAgent(access, { datacenter, node }, async (api, answering) => {
      // A load balancer can lead to another agent, which may have an instance with the same ID.
      if (answering !== node)
        throw new RaftyardError('conflict', msg`${answering} answered instead of ${node}`);
      await work(api);
    });
  await atOwnAgent((api) => api.agentInstances());
  return { name, remove: () => atOwnAgent((api) => withdraw(api, node, (one) => one.id === id)) };
}

/** Checks all targets, and changes nothing. @throws RaftyardError conflict if one works again */
export async function checkTargets(
  access: ManagementAccess,
  datacenter: string,
  removal: Removal,
): Promise<Target[]> {
  const ask = <T>(work: (api: ConsulApi) => Promise<T>): Promise<T> => atAgent(access, { datacenter }, work);
  const alive = async () =>
    (await atAgent(access, { datacenter }, (api, _name, own) => membersOf(api, own, datacenter))).filter(
      ({ status }) => status === 'alive',
    );
  switch (removal.kind) {
    case 'deregister': {
      const targets: Target[] = [];
      for (const { node, id } of removal.instances)
        targets.push(await checkInstance(access, datacenter, node, id));
      return targets;
    }
    case 'deregister-node': {
      const { node: name } = removal;
      const id = (await alive()).map(toMember).find((one) => one.name === name)?.id;
      if (id && (await ask((api) => api.catalogNodes())).some((one) => one.name === name && one.id === id))
        throw worksAgain(name);
      return [
        {
          name,
          remove: () => access.manage({ datacenter }, ({ api, place }) => api.deregisterNode(name, place)),
        },
      ];
    }
    // A session without a TTL shows no sign of life, and its ID is never used again.
    case 'destroy-session':
      return removal.sessions.map((name) => ({
        name,
        remove: () => access.manage({ datacenter }, ({ api, place }) => api.destroySession(name, place)),
      }));
    case 'force-leave': {
      const back = (await alive()).find(({ name }) => removal.members.includes(name));
      if (back !== undefined) throw worksAgain(back.name);
      return removal.members.map((name) => ({ name, remove: () => ask((api) => api.forceLeave(name)) }));
    }
    case 'remove-peer': {
      const back = (await alive())
        .filter(({ server }) => server)
        .map(toMember)
        .find(({ address, rpcPort = RPC_PORT }) =>
          removal.addresses.includes(endpoint(canonicalAddress(address), rpcPort)),
        );
      if (back !== undefined) throw worksAgain(back.name);
      // Autopilot may have removed one meanwhile.
      const peers = await ask((api) => api.peers());
      return removal.addresses
        .filter((address) => peers.includes(address))
        .map((name) => ({ name, remove: () => ask((api) => api.removePeer(name)) }));
    }
  }
}

/** Removes the targets in order. An error names those that are already removed. */
export async function removeTargets(targets: readonly Target[]): Promise<void> {
  const removed: Text[] = [];
  for (const { name, remove } of targets) {
    await remove().catch((cause: unknown) => {
      if (removed.length === 0) throw cause;
      const { code, message, ...rest } = toEnvelope(cause);
      throw new RaftyardError(
        code,
        msg`the repair removed ${removed}, and then stopped at ${name}: ${message}`,
        { ...rest, cause },
      );
    });
    removed.push(name);
  }
}
