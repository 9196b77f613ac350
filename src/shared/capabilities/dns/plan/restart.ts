/** What a plan says about a restart of Docker for DNS. Pure. */

import type { DesiredNode } from '../../../desired/types.js';
import type { DnsNeed } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { busyWith, restartObstacle } from '../../../plan/host/engine-restart.js';
import type { PlanIssue, Risk } from '../../../plan/types.js';
import { type Message, msg, nameList, suggest } from '../../../text/index.js';
import type { RemovalOptions } from '../../contract/plan.js';
import { resolverName } from '../desired/resolver.js';

/** A plan names the containers with a longer stop timeout. */
const LONG_STOP_SECONDS = 30;

/** Returns whether Docker restarts before the host's first agent starts, which it does if the host gets a resolver. */
const restartsBeforeAgent = ({ dns }: DesiredNode, { containers }: ReachableFacts): boolean =>
  dns?.resolver !== undefined && containers.length === 0;

/** Returns whether a restart of Docker interrupts nothing. */
export const isIdle = (node: DesiredNode, facts: ReachableFacts): boolean =>
  restartsBeforeAgent(node, facts) && facts.dns?.running.length === 0;

/**
 * Returns the risk of a restart of Docker, which is low if no container runs by then, or only the resolver.
 * @param removed the containers that the plan removes before the restart
 */
export function restartRisk(node: DesiredNode, facts: ReachableFacts, removed: readonly string[] = []): Risk {
  const unneeded = [...removed, resolverName(node.clusterId)];
  const isEmptied =
    removed.includes(node.container.name) && facts.dns?.running.every(({ name }) => unneeded.includes(name));
  return isIdle(node, facts) || isEmptied === true ? 'low' : 'medium';
}

/** Returns the issues of a restart of the engine, which affects all containers on the host; empty without one. */
export function restartIssue(
  node: DesiredNode,
  facts: ReachableFacts,
  need: DnsNeed | undefined,
  removed: readonly string[] = [],
): PlanIssue[] {
  if (need?.engine === undefined && need?.engineUndo === undefined) return [];
  if (need.withoutRestart) return [];
  const { host } = node;
  const obstacle = restartObstacle(facts);
  if (obstacle !== undefined)
    return [{ severity: 'blocker', code: 'engine-restart-blocked', host, ...obstacle }];
  if (isIdle(node, facts)) return [];
  const isLive = facts.docker?.liveRestore === true;
  const issue = { code: 'engine-restart', host } as const;
  const message = restartText(node, facts, removed);
  if (isLive) return [{ severity: 'note', ...issue, message }];
  // An interrupted run may have started the resolver.
  const unlisted = [...removed, resolverName(node.clusterId)];
  const scope = (facts.dns?.running ?? []).map(({ name }) => name).filter((name) => !unlisted.includes(name));
  return [{ scope, message }, ...sideEffects(facts)].map((effect) => ({
    severity: 'confirm',
    ...issue,
    ...effect,
  }));
}

/**
 * Describes in one sentence how an engine restart affects the host's containers.
 * @param removed the containers that the plan removes before the restart
 */
export function restartText(
  node: DesiredNode,
  facts: ReachableFacts,
  removed: readonly string[] = [],
): Message {
  if (isIdle(node, facts)) return msg`Docker Engine is restarted; no container runs on ${node.host} yet.`;
  if (facts.docker?.liveRestore === true)
    return msg`Docker Engine is restarted; live-restore keeps all containers running.`;
  const running = (facts.dns?.running ?? []).filter(({ name }) => !removed.includes(name));
  const back = running.filter(({ returns }) => returns).map(({ name }) => name);
  const own = node.container.name;
  const all = restartsBeforeAgent(node, facts) || removed.includes(own) ? back : [own, ...back];
  const stays = running.filter(({ returns }) => !returns).map(({ name }) => name);
  if (all.length + stays.length === 0)
    return msg`Docker Engine is restarted; no container is running by then.`;
  if (all.length === 0)
    return msg`Docker Engine is restarted; the restart policy would leave ${stays} stopped, so Raftyard starts each one again.`;
  return stays.length === 0
    ? msg`Docker Engine is restarted, which also restarts ${all}.`
    : msg`Docker Engine is restarted, which also restarts ${all}; the restart policy would leave ${stays} stopped, so Raftyard starts each one again.`;
}

/** Describes the containers for which a restart is more than a short interruption. */
function sideEffects({ dns }: ReachableFacts): Pick<PlanIssue, 'scope' | 'message'>[] {
  const running = dns?.running ?? [];
  const slow = running.flatMap(({ name, stopSeconds = 0 }) => {
    if (stopSeconds < 0) return `${name} (∞)`;
    return stopSeconds > LONG_STOP_SECONDS ? `${name} (${stopSeconds} s)` : [];
  });
  const paused = running.filter((one) => one.paused).map(({ name }) => name);
  return [
    ...(slow.length === 0
      ? []
      : [
          {
            scope: slow,
            message: msg`These containers may take long to stop, and the host’s other containers can be down meanwhile: ${slow}`,
          },
        ]),
    ...(paused.length === 0
      ? []
      : [
          {
            scope: paused.map((name) => `${name} paused`),
            message: msg`These paused containers are restarted too, and then paused again: ${paused}`,
          },
        ]),
  ];
}

/** Returns the warning for DNS settings that stay until Docker can be restarted. */
export function deferralIssues(
  node: DesiredNode,
  facts: ReachableFacts,
  command: RemovalOptions['command'] = 'apply',
): PlanIssue[] {
  const busy = nameList(busyWith(facts));
  const hasResolver = (facts.dns?.resolver?.containers.length ?? 0) > 0;
  const optedIn = (facts.dns?.resolver?.users ?? []).flatMap(({ name, by }) => (by === 'option' ? name : []));
  const later = msg`After the host’s next reboot, or when it is idle, finish the removal${suggest(command)}.`;
  const needsRecreating = optedIn.length > 0 && (command !== 'apply' || node.dns?.resolver === undefined);
  if (busyWith(facts).length > 0)
    return [
      {
        severity: 'warning',
        code: hasResolver ? 'resolver-kept' : 'engine-restart-deferred',
        host: facts.host,
        message: hasResolver
          ? msg`The resolver ${resolverName(node.clusterId)} is kept, because Docker gives its address to containers until Docker restarts, and the host is busy with ${busy}`
          : msg`Docker gives Consul’s address to containers until Docker restarts, and the host is busy with ${busy}`,
        hint: needsRecreating
          ? msg`Recreate these containers without dns: or --dns: ${nameList(optedIn)}. ${later}`
          : later,
      },
    ];
  const obstacle = restartObstacle(facts);
  if (obstacle === undefined) return [];
  return [
    {
      severity: 'warning',
      code: 'engine-restart-deferred',
      host: facts.host,
      message: msg`The DNS setup for containers is kept, so names outside Consul still resolve. ${obstacle.message}`,
      hint: msg`${obstacle.hint} Then finish the removal${suggest(command)}.`,
    },
  ];
}
