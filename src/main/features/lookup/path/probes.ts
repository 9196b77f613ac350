/** Sends the probes of a path from a host and its containers. */
import type { Outcome, Probe } from '../../../../shared/doctor/paths/evidence.js';
import { PROBE_MS } from '../../../host/port-probes.js';
import type { HostConnection } from '../../../host/types.js';
import { sendInNamespaces } from '../../../probes/from-namespace.js';

export { UNTESTED } from '../../../probes/from-namespace.js';

/** A host from which probes are sent. */
export interface Sender {
  readonly connection: HostConnection;
  /** The PIDs of its containers, by name. */
  readonly pids: ReadonlyMap<string, number>;
}

/** Sends probes from one host, all at once. @throws errors of the connection */
export async function sendFrom(
  { connection, pids }: Sender,
  probes: readonly Probe[],
  seconds: number,
  signal: AbortSignal | undefined,
): Promise<Outcome[]> {
  const root = probes.some(({ space }) => space !== undefined) && 'if-possible';
  const run = async (script: string, args: readonly string[]): Promise<string> =>
    (await connection.script(script, args, { root, timeoutMs: PROBE_MS, signal })).stdout;
  return await sendInNamespaces(run, pids, probes, seconds);
}
