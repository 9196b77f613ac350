/** Removes what the user has declared gone. Time has passed since the diagnosis, so each removal first checks that it has not come back. */

import type { Repair, RepairOperation } from '../../../shared/doctor/repairs/types.js';
import type { Finding } from '../../../shared/doctor/types.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { canonicalAddress, endpoint, RPC_PORT } from '../../../shared/values/index.js';
import { withdraw } from '../../capabilities/registrar/withdraw.js';
import type { ConsulApi } from '../../consul/client.js';
import { atAgent, type ManagementAccess, openManagement } from '../../engine/access/management.js';
import { toMember } from '../../engine/agents/answers.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import type { DoctorTarget, Examination } from '../../features/doctor/examine.js';
import type { ClusterOperations } from '../cluster.js';
import { refuseDeclared, refuseProvided } from '../deregister/definition.js';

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
  if (!isAlive) return await atAgent(access, { datacenter }, (api) => api.deregisterInCatalog(node, id));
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
    await withdraw(api, node, (one) => one.id === id);
  });
}

async function run(access: ManagementAccess, datacenter: string, removal: Removal): Promise<void> {
  switch (removal.kind) {
    case 'deregister':
      for (const { node, id } of removal.instances) await deregister(access, datacenter, node, id);
      return;
    case 'deregister-node':
      return await access.manage({ datacenter }, ({ api, place }) => api.deregisterNode(removal.node, place));
    case 'destroy-session':
      return await access.manage({ datacenter }, async ({ api, place }) => {
        for (const id of removal.sessions) await api.destroySession(id, place);
      });
    case 'force-leave':
      return await atAgent(access, { datacenter }, async (api, _name, own) => {
        const members = await membersOf(api, own, datacenter);
        const back = members.find(({ name, status }) => removal.members.includes(name) && status === 'alive');
        if (back !== undefined) throw worksAgain(back.name);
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
        for (const address of removal.addresses) if (peers.includes(address)) await api.removePeer(address);
      });
  }
}

interface Confirmed {
  readonly target: DoctorTarget;
  readonly examination: Examination;
  readonly finding: Finding;
  readonly repair: Repair;
}

/** @throws RaftyardError conflict, blocked, usage, consul-api, secrets-needed, cancelled */
export async function remove(
  cluster: ClusterOperations,
  { target, examination, finding, repair }: Confirmed,
  removal: Removal,
  signal: AbortSignal,
): Promise<void> {
  await cluster.confirmProduction(examination.topology, [repair.title]);
  await examination.open(
    async ({ topology, context, secrets }) =>
      run(openManagement(topology, context, await secrets()), finding.datacenter, removal),
    signal,
  );
  if (target.kind !== 'document') return;
  const { topology } = target;
  const servers = topology.datacenters.flatMap(({ name, nodes }) =>
    nodes.flatMap(({ role, host }) => (name === finding.datacenter && role === 'server' ? host : [])),
  );
  const hosts = examination.evidence.offers.agents ? servers : [];
  await cluster.connections.use(topology, signal, (context) =>
    new OperationRecord(topology, context, 'deregister', repair.title).endOn('done', hosts),
  );
}
