/** Reads the end of a container's log. */
import type Docker from 'dockerode';
import { withoutTokens } from '../../../shared/consul/log-tokens.js';
import { FrameSplitter } from '../../host/docker/stream.js';

/** Enough lines to find a cause that Consul does not repeat at the end of its log. */
const TAIL = 60;
/** Host output is untrusted; truncate it to keep the search fast. */
const MAX_BYTES = 64 * 1024;
const LONGEST_LINE = 1000;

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
