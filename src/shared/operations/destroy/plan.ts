import { hooks } from '../../capabilities/contract/index.js';
import { desiredNodes } from '../../desired/index.js';
import type { StoppedAgent } from '../../plan/adopted/types.js';
import { PlanBuilder } from '../../plan/builder.js';
import { PLAN_PARTS } from '../../plan/capabilities.js';
import { formerHosts } from '../../plan/cluster/former-hosts.js';
import { membershipOf } from '../../plan/cluster/former-nodes.js';
import type { Facts } from '../../plan/facts.js';
import { type DestroyOptions, removeNode } from '../../plan/host/removal.js';
import { otherWorkdirBlockers } from '../../plan/host/workdir-move.js';
import { whileUnmanaged } from '../../plan/not-managed.js';
import { finishPlan } from '../../plan/plan.js';
import { type SnapshotOptions, withSafetySnapshots } from '../../plan/safety-snapshots.js';
import { certificateValidity } from '../../plan/security/certificate-dates.js';
import type { Plan, PlanIssue } from '../../plan/types.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { dropInPath, retiredName } from '../adopt/steps.js';
import { asFound, reportOtherNode, reportRemaining } from './outdated.js';

function leftFromAdoption(old: StoppedAgent): Pick<PlanIssue, 'message' | 'hint'> {
  if ('unread' in old)
    return { message: msg`It is unknown whether an agent from before an adoption remains: ${old.unread}` };
  const { origin, dataDir } = old;
  const data = msg`The old agent’s files are kept, with its data from before the adoption in ${dataDir}`;
  if (origin.form === 'process') return { message: data };
  if (origin.form === 'container')
    return { message: msg`${data}. The container ${retiredName(origin.name)} stays stopped` };
  return {
    message: msg`${data}. ${origin.unit} stays blocked, and starts no agent`,
    hint: msg`To use the unit again afterwards, remove ${dropInPath(origin.unit)}, run systemctl daemon-reload, and restart it.`,
  };
}

/**
 * Plans the removal of a cluster: only what Raftyard labeled or recorded. A firewall is restored only if it is still as Raftyard left it.
 * Adopted containers stay.
 */
export function planDestroy(
  topology: Topology,
  facts: Facts,
  options: DestroyOptions & SnapshotOptions = {},
): Plan {
  const blocked = whileUnmanaged(topology);
  if (blocked !== undefined) return finishPlan('destroy', topology, facts, blocked);
  const builder = new PlanBuilder();
  for (const issue of otherWorkdirBlockers(topology, facts)) builder.issue(issue);
  const nodes = desiredNodes(topology);
  const reached = nodes.flatMap((node) => {
    const found = facts[node.host];
    return found?.reachable === true ? [{ node: asFound(node, found), facts: found }] : [];
  });
  const membership = membershipOf(topology, nodes, facts);
  const needs = hooks(PLAN_PARTS, 'beforeDestroy').flatMap((add) =>
    add(builder, reached, options.keepData === true),
  );
  for (const node of nodes) {
    const found = facts[node.host];
    if (found?.reachable !== true) {
      builder.issue({
        severity: 'confirm',
        code: 'host-unreachable',
        scope: [],
        host: node.host,
        message: msg`${node.host} is unreachable: ${found?.error.message ?? msg`no host information`}; nothing is removed there`,
        hint: topology.secure.tls
          ? msg`Run destroy again when the host is reachable. Until then, ${certificateValidity(topology, node.node, undefined)}.`
          : msg`Run destroy again when the host is reachable.`,
      });
      continue;
    }
    if (found.oldAgent !== undefined)
      builder.issue({
        severity: 'warning',
        code: 'data-kept',
        host: node.host,
        ...leftFromAdoption(found.oldAgent),
      });
    reportOtherNode(builder, node, found, membership);
    const there = asFound(node, found);
    removeNode(
      there,
      found,
      { ...options, needs, destroys: true, ...(there.node === node.node ? { role: node.role } : {}) },
      builder,
    );
  }
  reportRemaining(builder, topology, facts);
  for (const { node, facts: found } of formerHosts(topology, facts))
    removeNode(node, found, { ...options, destroys: true }, builder);
  if (builder.steps.length > 0)
    builder.issue({
      severity: 'note',
      code: 'docker-kept',
      message: msg`Docker Engine and its images stay on the hosts, also where Raftyard installed it`,
    });
  const saving = withSafetySnapshots(builder, topology, facts, options, 'destroy-keep-data');
  return finishPlan('destroy', topology, facts, new PlanBuilder(saving));
}
