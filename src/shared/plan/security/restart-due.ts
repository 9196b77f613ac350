/**
 * Tracks the effective settings of an agent that has not restarted since its secret file was written. From Consul 1.15 on, a reloaded agent
 * reports the file's settings even if they need a restart (encrypt_verify_*, acl, auto_encrypt), so its report is unreliable. Before a
 * round writes the file, it therefore records the container's start time and the effective settings in a marker, which expires when the
 * container restarts for any reason. Source: reloadConfigInternal in agent/agent.go of Consul 1.15 and later.
 */
import type { ReachableFacts, RestartDue } from '../facts.js';

/** Returns the path of the marker for an agent that still has to be restarted. */
export const restartDuePath = (workdir: string): string => `${workdir}/.raftyard/restart-due.json`;

/** Returns the marker if its container has not restarted since; otherwise undefined. */
export function restartDueOf({ containers, workdir }: ReachableFacts): RestartDue | undefined {
  const { restartDue } = workdir;
  if (restartDue === undefined) return undefined;
  const same = containers.some(
    ({ id, running, startedAt }) =>
      running && id === restartDue.container && startedAt === restartDue.startedAt,
  );
  return same ? restartDue : undefined;
}
