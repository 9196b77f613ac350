/** Checks that a server keeps its Raft log. Consul reports no error if it starts with an empty one. */
import type Docker from 'dockerode';
import { imageFamily, versionOfImage } from '../../../shared/consul/index.js';
import { commandReadsWal, SELECT_WAL } from '../../../shared/desired/log-store.js';
import type { DesiredContainer } from '../../../shared/desired/types.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { walIn } from '../../probes/data-directory/last-seen.js';
import type { GateContext } from './context.js';

/** Longer than in preflight: here a timeout fails the step. */
const READ_MS = 60_000;

/** Where a datacenter's only server stood before it was stopped. */
export interface LogPosition {
  readonly lastIndex: number;
  readonly term: number | null;
}

/** A datacenter's only server has started without its log, and no other server can send it. */
export class LostLog extends RaftyardError {
  constructor(host: string, node: string, evidence: Message) {
    super('conflict', msg`${node} is the only server, and started without its Raft log: ${evidence}`, {
      host,
      hint: msg`Acknowledged writes may be missing. Check its log, and restore a snapshot${suggest('snapshot-list')}.`,
    });
  }
}

/**
 * Returns what shows that a sole server, now the leader again, has lost its log; null if nothing does. A busy server soon passes its old
 * index. But the term is stored with the log, and the election after a start raises it.
 * @param replaced it is certainly a new process, which is not so after a restart of Docker with `live-restore`
 */
export function lossEvidence(before: LogPosition, now: LogPosition, replaced: boolean): Message | null {
  if (now.lastIndex < before.lastIndex)
    return msg`its log ends at index ${now.lastIndex}, but ended at ${before.lastIndex} before`;
  if (now.term === null || before.term === null || now.term >= before.term + (replaced ? 1 : 0)) return null;
  return msg`it was elected in term ${now.term}, but had already reached term ${before.term}`;
}

/** Returns the Consul version of a container's image. The tags of other repositories may mean something else. */
async function versionIn(container: Docker.Container): Promise<string | undefined> {
  const { Image, Env, Labels } = (await container.inspect()).Config;
  const { family, version } = imageFamily(Image);
  return (
    versionOfImage({ env: Env ?? [], labels: Labels ?? {} }) ?? (family === 'plain' ? undefined : version)
  );
}

/**
 * Checks that a new container's server would read the log in its data directory.
 * @param holder a container that has this directory: the new one before its start, or its predecessor
 * @param version of the new container; default: the holder's
 * @throws RaftyardError blocked; Docker's error if the files are unknown
 */
export async function assertReadsLog(
  { connection }: Pick<GateContext, 'connection'>,
  { command, hostname, image }: DesiredContainer,
  holder: Docker.Container,
  version?: string,
): Promise<void> {
  if (!command.includes('-server') || commandReadsWal(version ?? (await versionIn(holder)), command)) return;
  if (await walIn(await connection.docker(), { id: holder.id, image }, READ_MS))
    throw new RaftyardError(
      'blocked',
      msg`${hostname} has its Raft log in raft/wal, and its new container is not configured to read it`,
      { host: connection.host.name, hint: SELECT_WAL },
    );
}
