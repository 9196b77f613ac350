/** Steps for a host's firewall, and for Docker's chains, which firewalld flushes. */
import {
  byFirewall,
  disableCommands,
  enableCommands,
  isLostAtBoot,
  isManaged,
  isOpenable,
  opening,
  ruleTarget,
} from '../../shell/firewall.js';
import { commandLine } from '../../shell/quote.js';
import { asName, msg, rulesIn } from '../../text/index.js';
import type { Lane } from '../builder.js';
import type { ReachableFacts } from '../facts.js';
import type { PlanIssue } from '../types.js';
import { busyWith, restartCommands } from './engine-restart.js';
import type { FirewallNeed, HostInput } from './steps.js';

/** Returns a note on our rules that stay open in the mode `leave`; empty if there are none. */
export function leftOpen({ node, facts }: HostInput, { ours, stale }: FirewallNeed): readonly PlanIssue[] {
  const { kind, active } = facts.firewall;
  const count = ours.length - stale.length;
  if (node.firewall.mode !== 'leave' || !active || count === 0) return [];
  return [
    {
      severity: 'note',
      code: 'firewall-left',
      host: node.host,
      message: msg`${kind} keeps ${rulesIn(count)} that Raftyard added, because the cluster needs them; destroy removes them`,
    },
  ];
}

/** Adds the steps that start the firewall again, open its ports, or stop it, and repair Docker’s chains after that. */
export function addFirewall(lane: Lane, { facts }: Pick<HostInput, 'facts'>, need: FirewallNeed): void {
  const { kind, keptIn } = facts.firewall;
  if (!isOpenable(kind)) return;
  if (need.enable && isManaged(kind)) {
    lane.add(
      { kind: 'firewall-enable', firewall: kind, start: true, boot: true },
      {
        title: msg`Start ${kind} again`,
        before: msg`${kind} stopped by an earlier apply`,
        after: msg`${kind} running and started at boot`,
        risk: 'medium',
        needsRoot: true,
        commands: enableCommands(kind, { start: true, boot: true }).map(commandLine),
      },
    );
    addChains(lane, facts);
  }
  for (const [firewall, rules] of byFirewall(need.missing)) {
    const at = ruleTarget(facts.firewall, rules);
    const unkept = rules.some((rule) => isLostAtBoot(rule, keptIn));
    lane.add(
      { kind: 'firewall-open', firewall, ...at, rules },
      {
        title: msg`Add ${rulesIn(rules.length)} to ${firewall}`,
        before: msg`the ports are closed`,
        after: () => msg`${rules.join('\n')}`,
        risk: 'low',
        needsRoot: true,
        ...(unkept
          ? { note: msg`No service loads the rules at boot: apply again after the host restarts.` }
          : {}),
        commands: () => opening(firewall, rules, at),
        undo: msg`destroy removes exactly these rules`,
      },
    );
  }
  if (need.disable && isManaged(kind)) {
    lane.add(
      { kind: 'firewall-disable', firewall: kind },
      {
        title: msg`Stop and disable ${kind}`,
        before: facts.firewall.active ? msg`${kind} is running` : msg`${kind} starts at boot`,
        after: msg`${kind} stopped; every port of this host is reachable from its networks`,
        risk: 'high',
        note: msg`No port of this host is protected afterwards; opening only the needed ports is safer.`,
        needsRoot: true,
        commands: disableCommands(kind).map(commandLine),
        undo: msg`destroy starts ${kind} again`,
      },
    );
    addChains(lane, facts);
  }
}

/** Adds the repair of Docker's own chains, which firewalld flushes when it stops or starts (moby #28476). */
export function addChains(lane: Lane, facts: ReachableFacts, kind = facts.firewall.kind): void {
  if (kind !== 'firewalld') return;
  const isBusy = busyWith(facts).length > 0;
  const containers = (facts.docker?.publishing ?? []).map((entry) => entry.container);
  lane.add(
    { kind: 'docker-chains', containers, ...(isBusy && { withoutRestart: true }) },
    {
      title: msg`Check Docker's firewall chains, and restore them if they were flushed`,
      before: msg`starting or stopping firewalld can flush Docker's chains`,
      after:
        containers.length === 0
          ? msg`no container on this host publishes ports`
          : msg`published ports work again for ${asName(containers)}`,
      risk: containers.length === 0 ? 'low' : 'medium',
      needsRoot: true,
      note: isBusy
        ? msg`Docker is not restarted. Containers can lose outside connections for a few seconds, until its rules are restored.`
        : msg`If they cannot be restored otherwise, Docker Engine is restarted with its containers. That restart is refused while a container with --rm runs.`,
      commands: isBusy
        ? ['iptables-restore --noflush   # the rules that Docker had before']
        : [
            'iptables -t nat -S DOCKER   # the rest only if the chains cannot be restored',
            ...restartCommands(),
          ],
    },
  );
}
