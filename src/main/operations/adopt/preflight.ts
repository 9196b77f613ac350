/** Completes the hosts' facts with those of the old agents, which preflight does not query. */

import PQueue from 'p-queue';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { Facts, HostFacts } from '../../../shared/plan/facts.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { aclSeen } from '../../../shared/plan/security/seen.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import { withAclFacts } from '../../engine/preflight/acl.js';
import { readAgent } from '../../engine/preflight/agent.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { readRecord } from '../../engine/state/adoption-record.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import type { Adoption } from './types.js';

/** @throws RaftyardError plan-outdated if another run has continued the adoption since the old agents were inspected */
export async function withOldAgents(
  { topology, hosts }: Adoption,
  facts: Facts,
  context: HostContext,
  secrets: ClusterSecrets | null | undefined,
): Promise<Facts> {
  const completed = async (found: HostFacts): Promise<HostFacts> => {
    const known = hosts[found.host];
    if (!found.reachable || known === undefined) return found;
    return await withHost(hostOf(topology, found.host), context, async (connection) => {
      if ((await readRecord(connection, topology.id))?.stage !== known.stage)
        throw new RaftyardError(
          'plan-outdated',
          msg`another run has continued the adoption on ${found.host} since the plan was created`,
          {
            hint: msg`Plan again, review the plan, and apply it.`,
          },
        );
      // The agent of an interrupted run may be down.
      const agent = found.agent ?? (await readAgent(connection, {})).agent;
      return { ...found, ...(agent && { agent }) };
    });
  };
  const each = await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(
    Object.values(facts).map((found) => () => completed(found)),
  );
  const all = Object.fromEntries(each.map((found) => [found.host, found]));
  return topology.secure.acl && aclSeen(all) === undefined
    ? await withAclFacts(topology, all, context, secrets ?? null, true)
    : all;
}

/** Adds the agents that an adoption has stopped, which a destroy leaves behind. */
export async function withStoppedAgents(
  topology: Topology,
  facts: Facts,
  context: HostContext,
): Promise<Facts> {
  const completed = async (found: HostFacts): Promise<HostFacts> => {
    if (!found.reachable || found.workdir.state?.clusterId !== topology.id) return found;
    try {
      const known = await withHost(hostOf(topology, found.host), context, (connection) =>
        readRecord(connection, topology.id),
      );
      if (known?.stage === undefined) return found;
      const { origin, dataDir } = known.record.agent;
      return { ...found, oldAgent: { origin, dataDir } };
    } catch (error) {
      context.signal?.throwIfAborted();
      return { ...found, oldAgent: { unread: toEnvelope(error).message } };
    }
  };
  const each = await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(
    Object.values(facts).map((found) => () => completed(found)),
  );
  return Object.fromEntries(each.map((found) => [found.host, found]));
}
