/** Marks the agents that a restart of all has done, on their hosts, so that a run from any computer can continue it. */
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { Action, StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { runAsRoot } from '../../engine/apply/steps/files.js';
import type { HostConnection } from '../../host/types.js';
import { forEachAtOnce } from '../../lib/concurrent.js';
import { sha256 } from '../../lib/sha256.js';
import { configOfProcess } from '../../probes/agent/agent-config.js';
import type { Inspected } from './inspect.js';
import { startFiles } from './start-files.js';

type Start = Pick<Inspected, 'target' | 'next' | 'command'>;

/** A later request is a new one, perhaps for a reason that no file shows. */
const VALID_MINUTES = 24 * 60;
const READ = `[ ! -f "$1" ] || find "$1" -mmin -${VALID_MINUTES} -exec cat {} +`;

const markPath = ({ id }: Topology, { host }: HostConnection): string =>
  `/run/raftyard-restarted-${id.slice(0, 8)}-${host.name}`;

/** Returns undefined if a part of an imported agent's configuration cannot be read. */
async function configDigest(
  connection: HostConnection,
  { workdir }: Topology,
  { target, next }: Start,
): Promise<string | undefined> {
  if (next === undefined && target.version !== undefined) return undefined;
  const { config } =
    next ?? (await configOfProcess(connection, [{ name: 'config-dir', value: 'config' }], workdir));
  return sha256(JSON.stringify([target.version, config]));
}

/**
 * Returns the digests of what an agent would start with: its configuration, and on a second line its program and TLS files. Only root may
 * read them, because the configuration has secrets.
 * @returns undefined if a part cannot be read, so that a change would go unnoticed
 */
export async function startDigest(
  connection: HostConnection,
  topology: Topology,
  start: Start,
): Promise<string | undefined> {
  const config = await configDigest(connection, topology, start);
  if (config === undefined) return undefined;
  const files = await startFiles(connection, start).catch(() => undefined);
  return files && `${config}\n${sha256(JSON.stringify(files))}`;
}

export const markRestarted = (
  connection: HostConnection,
  topology: Topology,
  digest: string,
): Promise<void> => connection.writeFile(markPath(topology, connection), digest, 0o600);

/** Returns whether an unfinished restart of all agents has done this one, with the program, configuration and certificates that it has now. */
export async function wasRestarted(
  connection: HostConnection,
  topology: Topology,
  start: Start,
): Promise<boolean> {
  const { stdout } = await connection.script(READ, [markPath(topology, connection)], { root: 'if-possible' });
  return stdout !== '' && stdout === (await startDigest(connection, topology, start));
}

/** @throws RaftyardError command-failed, and connection errors */
export async function removeMarks(
  { hosts }: Action<'restart-marks-remove'>,
  { connectionOf, topology }: StepContext,
): Promise<StepResult> {
  await forEachAtOnce(hosts, hostsAtOnce(topology), async (host) => {
    const connection = await connectionOf(host);
    await runAsRoot(connection, ['rm', '-f', markPath(topology, connection)]);
  });
  return 'done';
}
