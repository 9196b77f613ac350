/** The last log lines of agents that do not start or do not join, and their cause if it is known. */
import type Docker from 'dockerode';
import { type LogCause, whyNotJoined, whyNotStarted } from '../../../shared/consul/index.js';
import { withoutTokens } from '../../../shared/consul/log-tokens.js';
import { FrameSplitter } from '../../host/docker/stream.js';
import type { ConnectionOf } from '../../host/with-host.js';
import type { NodeLocation } from './servers.js';

/** Enough lines to find a cause that Consul does not repeat at the end of its log. */
const TAIL = 60;
/** Host output is untrusted; truncate it to keep the search fast. */
const MAX_BYTES = 64 * 1024;
const LONGEST_LINE = 1000;
/** Number of lines to show in an error. */
const MAX_LINES = 8;
const MAX_CHARACTERS = 600;

/** Returns a container's last log lines; empty if they cannot be read. @param since seconds on the host's clock, with a fraction */
export async function logOf(container: Docker.Container, tail = TAIL, since = '0'): Promise<string> {
  try {
    const logs = await container.logs({ stdout: true, stderr: true, tail, since, follow: false });
    const payloads: Buffer[] = [];
    new FrameSplitter((_stream, bytes) => payloads.push(bytes)).take(logs);
    return Buffer.concat(payloads)
      .subarray(-MAX_BYTES)
      .toString('utf8')
      .replace(/[^\x20-\x7e\n\u00a0-\uffff]/g, '')
      .trim()
      .split('\n')
      .map((line) => withoutTokens(line).slice(0, LONGEST_LINE))
      .join('\n');
  } catch {
    return '';
  }
}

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
  const text = log
    .split('\n')
    .slice(-MAX_LINES)
    .join('\n')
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
