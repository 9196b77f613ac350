/**
 * Plans the installation of Docker, and nothing else: images, containers and Docker's bridge are unknown until the engine runs, so the
 * cluster gets a plan of its own afterwards.
 */

import { PlanBuilder } from '../../plan/builder.js';
import type { Facts, ReachableFacts } from '../../plan/facts.js';
import { INSTALL_YOURSELF, refusalOf, withoutDocker } from '../../plan/host/docker-offer.js';
import { noRoot } from '../../plan/host/issues.js';
import { workdirObstacles } from '../../plan/host/obstacles.js';
import type { DockerInstallAction, InstallerFacts } from '../../plan/operation-data/install-docker.js';
import { finishPlan } from '../../plan/plan.js';
import type { Plan, PlanIssue } from '../../plan/types.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, suggest } from '../../text/index.js';
import { allNodes } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import { type Installation, installationOf } from './commands.js';

function commandsOf({ refresh, repository, install, start }: DockerInstallAction): string[] {
  const shown = (command: readonly string[] | undefined) => (command ? [commandLine(command)] : []);
  return [
    ...shown(refresh),
    ...shown(repository?.prepare),
    ...(repository?.files ?? []).map(
      ({ path, content }) => `${commandLine(['tee', path])} <<'EOF'\n${content}EOF`,
    ),
    ...[repository?.verify, install, start].flatMap(shown),
  ];
}

/** Returns the installation for a host, or its blockers. */
function decide(topology: Topology, facts: ReachableFacts, host: InstallerFacts): Installation | PlanIssue[] {
  const blocker = ({ message, hint }: { message: Message; hint: Message }): PlanIssue[] => [
    {
      severity: 'blocker',
      code: 'docker-install-impossible',
      host: facts.host,
      message: msg`cannot install Docker: ${message}`,
      hint,
    },
  ];
  if (facts.root === 'none') return blocker(noRoot(facts));
  const refusal = refusalOf(facts, host);
  if (refusal !== null) return blocker(refusal);
  const found = installationOf(host, topology.installDocker ?? {}, facts.os.pretty);
  if ('problem' in found)
    return blocker({
      message: found.problem,
      hint:
        host.manager === undefined
          ? INSTALL_YOURSELF
          : msg`Change installDocker.from in the document, or install Docker yourself.`,
    });
  if (found.action.repository !== undefined && host.repository !== undefined)
    return blocker({
      message: msg`${host.repository} already defines a package source for Docker`,
      hint: msg`Remove that source, or install Docker from it yourself.`,
    });
  // openEuler's docker-engine includes containerd and runc.
  if (
    (found.action.repository !== undefined || found.name === 'docker-engine') &&
    host.conflict !== undefined
  )
    return blocker({
      message: msg`the installed package ${host.conflict} conflicts with ${found.action.repository === undefined ? found.name : 'containerd.io'}`,
      hint: msg`Remove ${host.conflict} if nothing on the host needs it; Podman may depend on it. Then plan again.`,
    });
  // Docker would be of no use on a host that cannot take the cluster's files.
  const obstacles = workdirObstacles(topology.workdir, facts);
  return obstacles.length > 0 ? obstacles : found;
}

function addInstallation(builder: PlanBuilder, host: string, node: string, { action, name }: Installation) {
  const { repository } = action;
  builder.issue({
    severity: 'confirm',
    code: 'docker-install',
    host,
    message:
      repository === undefined
        ? msg`Docker Engine (${name}) will be installed from the distribution’s packages, and will start at boot`
        : msg`Docker Engine (${name}) will be installed from ${repository.url}, and will start at boot`,
    hint: msg`Docker adds firewall rules and turns on IP forwarding. Destroying the cluster does not remove it.`,
  });
  builder.add(host, action, {
    node,
    title: msg`Install Docker Engine (${name})`,
    before: msg`not installed`,
    after: msg`running, and enabled at boot`,
    risk: 'medium',
    needsRoot: true,
    commands: commandsOf(action),
    ...(repository === undefined
      ? {}
      : { note: msg`The signing key is built into Raftyard. A repository with another key is refused.` }),
    undo: msg`remove the package ${name} yourself`,
  });
}

/** Plans to install Docker on the nodes' hosts that have none. Unreachable hosts are left to the plan that follows. */
export function planDockerInstall(topology: Topology, facts: Facts): Plan {
  const builder = new PlanBuilder();
  for (const node of allNodes(topology)) {
    const host = node.host.name;
    const found = facts[host];
    const installer = found?.reachable === true ? withoutDocker(found) : undefined;
    if (found?.reachable !== true || installer === undefined) continue;
    const decision = decide(topology, found, installer);
    if (Array.isArray(decision)) {
      for (const issue of decision) builder.issue(issue);
      continue;
    }
    addInstallation(builder, host, node.node.name, decision);
    if (installer.oldContainers)
      builder.issue({
        severity: 'confirm',
        code: 'docker-old-containers',
        host,
        message: msg`/var/lib/docker has containers of an earlier installation, and Docker may start them`,
      });
    if (topology.installDocker?.mirror !== undefined && decision.action.repository === undefined)
      builder.issue({
        severity: 'warning',
        code: 'docker-mirror-unused',
        host,
        message: msg`installDocker.mirror is not used for the distribution’s package`,
        hint: msg`To use the mirror, set installDocker.from to docker.`,
      });
  }
  // Without an issue, an empty plan would read as "the hosts match the document".
  if (builder.issues.length === 0)
    builder.issue({
      severity: 'blocker',
      code: 'docker-present',
      message: msg`no reachable host needs Docker to be installed`,
      hint: msg`Plan the cluster instead${suggest('plan')}.`,
    });
  return finishPlan('apply', topology, facts, builder);
}
