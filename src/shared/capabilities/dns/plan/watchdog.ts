/** The resolver's watchdog in a plan. Pure. */

import type { DesiredNode } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { Lane } from '../../../plan/builder.js';
import type { DnsNeed } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { digestAt } from '../../../plan/host/files.js';
import type { PlanIssue } from '../../../plan/types.js';
import { commandLine } from '../../../shell/quote.js';
import { msg } from '../../../text/index.js';
import { installedPaths, watchdogPaths } from '../desired/watchdog-control.js';

export const canWatch = ({ systemd, dns }: ReachableFacts): boolean =>
  systemd && dns?.surroundings?.watchdog !== 'unsupported';

export const hasWatchdog = ({ clusterId }: DesiredNode, facts: ReachableFacts): boolean =>
  installedPaths(clusterId).some((path) => digestAt(facts, path) !== undefined);

/** Returns the change that a host's watchdog needs. A resolver that outlives its document keeps the watchdog as it is. */
export function watchdogChange(node: DesiredNode, facts: ReachableFacts): Pick<DnsNeed, 'watchdog'> {
  const files = node.dns?.resolver?.watchdog;
  if (files === undefined) return {};
  if (files.length === 0) return hasWatchdog(node, facts) ? { watchdog: files } : {};
  const isCurrent =
    facts.dns?.surroundings?.watchdog === 'active' &&
    digestAt(facts, watchdogPaths(node.clusterId).link) !== undefined &&
    files.every(({ path, content }) => digestAt(facts, path) === sha256Hex(content));
  return isCurrent || !canWatch(facts) ? {} : { watchdog: files };
}

/** Returns the note for a host that cannot run the watchdog. */
export const watchdogIssues = ({ host, dns }: DesiredNode, facts: ReachableFacts): PlanIssue[] =>
  !dns?.resolver?.watchdog.length || canWatch(facts)
    ? []
    : [
        {
          severity: 'note',
          code: 'resolver-unwatched',
          host,
          message: msg`The resolver on ${host} gets no watchdog, which needs systemd with docker.service, bash, flock and the docker CLI`,
          hint: msg`Apply the document again whenever the resolver has stopped or the host’s DNS servers have changed.`,
        },
      ];

export function watchdogRemovalCommands(clusterId: string): string[] {
  const { unit, service, script } = watchdogPaths(clusterId);
  return [`systemctl disable --now ${unit}`, commandLine(['rm', '-f', service, script])];
}

/** Adds the step that installs the watchdog, or removes it if it has no files. */
export function addWatchdog(lane: Lane, files: NonNullable<DnsNeed['watchdog']>): void {
  const { host, clusterId } = lane.node;
  lane.add(
    { kind: 'resolver-watchdog', files },
    files.length === 0
      ? {
          title: msg`Remove the resolver’s watchdog on ${host}`,
          before: msg`the resolver has a watchdog, which the document turns off`,
          after: msg`absent`,
          needsRoot: true,
          commands: watchdogRemovalCommands(clusterId),
        }
      : {
          title: msg`Start the resolver’s watchdog on ${host}`,
          before: msg`the resolver’s watchdog is missing, stopped or outdated`,
          after: msg`a systemd unit keeps the resolver’s answers current, and revives it, the agent and the registrar`,
          needsRoot: true,
          commands: [
            ...files.map(({ path }) => `write ${path}`),
            `systemctl enable --now ${watchdogPaths(clusterId).unit}`,
          ],
          undo: msg`destroy removes it together with the resolver`,
        },
  );
}
