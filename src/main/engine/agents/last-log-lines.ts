/** The last log lines of agents that do not start or do not join, and their cause if it is known. */

import type Docker from 'dockerode';
import { type LogCause, whyNotJoined, whyNotStarted } from '../../../shared/consul/index.js';
import { lastMessages } from '../../../shared/consul/stack-trace.js';
import type { ConnectionOf } from '../../host/with-host.js';
import { logOf } from '../../probes/container/log.js';
import type { NodeLocation } from './servers.js';

/** Number of lines to show in an error. */
const MAX_LINES = 8;
const MAX_CHARACTERS = 600;

/**
 * Returns why a container's agent exited.
 * @param name the node's or the container's name, for the message
 * @returns `text`: the end of its log, for a cause that is not known; may be empty
 */
export async function whyExited(
  container: Docker.Container,
  name: string,
): Promise<{ readonly cause?: LogCause; readonly words: string }> {
  const log = await logOf(container);
  const cause = whyNotStarted(log, name);
  const text = lastMessages(log, MAX_LINES)
    .slice(-MAX_CHARACTERS)
    // Callers continue the sentence.
    .replace(/\.$/, '');
  return cause === undefined ? { words: text } : { cause, words: text };
}

/** A node, and whether its agent answers. */
export interface NodeReachability {
  readonly node: NodeLocation;
  readonly answers: boolean;
}

/** Returns, for each node, why its agent fails to start, or fails to join if it responds; undefined if the log shows no known cause. */
export async function causesOf(
  asked: readonly NodeReachability[],
  connect: ConnectionOf,
): Promise<readonly (LogCause | undefined)[]> {
  return await Promise.all(
    asked.map(async ({ node: { name, host, container }, answers }) => {
      try {
        const docker = await (await connect(host)).docker();
        const log = await logOf(docker.getContainer(container));
        return answers ? whyNotJoined(log, name) : whyNotStarted(log, name);
      } catch {
        return undefined;
      }
    }),
  );
}
