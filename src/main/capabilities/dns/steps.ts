/** DNS steps: configure the resolvers of the Docker Engine, forward Consul's domain in systemd-resolved, and verify Consul's DNS. */

import { dirname } from 'node:path/posix';
import { resolverPaths } from '../../../shared/capabilities/dns/desired/resolver.js';
import type { DesiredFile } from '../../../shared/desired/types.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { Handover } from '../../../shared/plan/capability-data/dns.js';
import {
  type EngineFile,
  type OurEngineDns,
  readEngineFile,
  withEngineDns,
  withoutEngineDns,
} from '../../../shared/shell/engine-file.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { askDns } from '../../consul/dns.js';
import { type Action, pollInStep, type StepContext, stopIfCancelled } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { restartWithAgent } from '../../engine/apply/steps/engine.js';
import { createDirectories, runAsRoot } from '../../engine/apply/steps/files.js';
import { restartWithoutLeaving } from '../../engine/apply/steps/halt.js';
import { restartEngine, runningContainers } from '../../host/docker/restart.js';
import type { HostConnection } from '../../host/types.js';
import { sha256 } from '../../lib/sha256.js';
import { reloadResolver } from './resolver-steps.js';

const ANSWER_MS = 30_000;
const RESOLVED_MS = 15_000;
const PAUSE_MS = 500;

/** Returns the paths of the original file, the one that we wrote, and the marker that the engine has not loaded it yet. */
const backupPaths = (directory: string) => ({
  was: `${directory}/engine.before`,
  ours: `${directory}/engine.ours`,
  pending: `${directory}/engine.pending`,
});

/** Writes a file; follows a symbolic link instead of replacing it. */
async function put(connection: HostConnection, path: string, content: Buffer, mode: number): Promise<void> {
  const real = (await connection.exec(['readlink', '-f', path], { root: true })).stdout.trim() || path;
  await createDirectories(connection, dirname(real));
  await connection.writeFile(real, content, mode);
}

/** Returns the error of `dockerd --validate`; null if the file is valid, or if the engine is too old to validate it. */
async function refused(connection: HostConnection, path: string): Promise<string | null> {
  const result = await connection.exec(['dockerd', '--validate', `--config-file=${path}`], { root: true });
  const output = `${result.stderr}\n${result.stdout}`.trim();
  if (result.code === 0 || result.code === 127 || /unknown flag|not found/i.test(output)) return null;
  return output.split('\n').slice(0, 3).join('; ').slice(0, 300);
}

function edited(file: EngineFile, text: string, edit: typeof withEngineDns, path: string, host: string) {
  return (wanted: OurEngineDns): Buffer => {
    try {
      return Buffer.from(edit(file, text, wanted));
    } catch (error) {
      throw new RaftyardError('conflict', msg`cannot change ${path}: ${toEnvelope(error).message}`, {
        host,
        hint: msg`Correct the file manually, then plan again; nothing was changed.`,
      });
    }
  };
}

/** A file that changes with a restart of the engine; null stands for no file. */
interface FileChange {
  readonly path: string;
  readonly was: Buffer | null;
  readonly content: Buffer | null;
  readonly mode: number;
}

/** Returns the changes with which the agent gives up port 53 and the resolver takes it. */
async function handoverFiles({ corefile, agentFile }: Handover, { connection, topology }: StepContext) {
  const files = [agentFile, { path: resolverPaths(topology.id).corefile, content: corefile, mode: 0o644 }];
  const change = async ({ path, content, mode }: DesiredFile): Promise<FileChange> => ({
    path,
    mode,
    was: await connection.readFile(path),
    content: Buffer.from(content),
  });
  return await Promise.all(files.map(change));
}

/** Restarts the agent and reloads the resolver, if live-restore has kept both running with their previous files. */
async function completeHandover({ corefile }: Handover, { connection, topology, nodes, step }: StepContext) {
  const docker = await connection.docker();
  const place = nodes.get(step.node ?? '');
  if (place === undefined || (await docker.info()).LiveRestoreEnabled !== true) return;
  await restartWithoutLeaving(connection, docker.getContainer(place.container), place.role === 'client');
  await reloadResolver(connection, topology.id, corefile);
}

/** Writes the file and restarts the engine, with the checks for the agent on the host; restores the previous file on failure. */
async function changeEngineConfig(
  context: StepContext,
  file: FileChange,
  handover?: Handover,
): Promise<void> {
  const others = handover === undefined ? [] : await handoverFiles(handover, context);
  await restartWithAgent(context, async () => {
    await applyEngineConfig(context, file, others);
    if (handover !== undefined) await completeHandover(handover, context);
  });
}

async function applyEngineConfig(
  context: StepContext,
  file: FileChange,
  others: readonly FileChange[],
): Promise<void> {
  const { connection } = context;
  const { path } = file;
  const ran = await runningContainers(connection);
  const set = async (version: 'was' | 'content'): Promise<void> => {
    for (const { path, mode, [version]: text } of [...others, file])
      await (text === null ? runAsRoot(connection, ['rm', '-f', path]) : put(connection, path, text, mode));
  };
  // Not cancellable from here on: the engine must restart with the file that is written.
  stopIfCancelled(context);
  await set('content');
  try {
    await restartEngine(connection, {}, ran);
  } catch (error) {
    await set('was');
    const started = await restartEngine(connection, {}, ran).then(
      () => true,
      () => false,
    );
    const reason = toEnvelope(error).message;
    throw new RaftyardError(
      'docker-failed',
      started
        ? msg`Docker did not start with the modified ${path} and was restarted with the previous file: ${reason}`
        : msg`Docker did not start with the modified ${path}, or after the previous file was restored: ${reason}`,
      {
        host: connection.host.name,
        hint: msg`See \`journalctl -u docker\` on the host.`,
        cause: error,
      },
    );
  }
}

/** Saves the file that destroy restores: the original, or the current one without our entries if others changed it. */
async function backUpOriginal(
  { file, path, keep, ours }: Action<'engine-dns'>,
  { connection }: StepContext,
  now: Buffer | null,
  written: Buffer | null,
): Promise<void> {
  const { was } = backupPaths(keep);
  // Unchanged since we wrote it: the original is saved already.
  if (written !== null && now !== null && written.equals(now)) return;
  if (now === null) return await runAsRoot(connection, ['rm', '-f', was]);
  const text = now.toString('utf8');
  const read = readEngineFile(file, text);
  const holdsOurs =
    read.good &&
    (read.dns.some((entry) => ours.dns.includes(entry)) ||
      read.search.some((entry) => ours.search.includes(entry)));
  const content =
    written !== null && holdsOurs
      ? edited(file, text, withoutEngineDns, path, connection.host.name)(ours)
      : now;
  await connection.writeFile(was, content, 0o600);
}

/** Writes the resolvers into Docker’s configuration and restarts Docker. @throws RaftyardError conflict, docker-failed */
export async function configureDockerDns(
  action: Action<'engine-dns'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const { path, file, mode } = action;
  const host = connection.host.name;
  const now = await connection.readFile(path);
  if ((now === null ? null : sha256(now)) !== action.sha256)
    throw new RaftyardError('conflict', msg`${path} has changed since the plan was created`, {
      host,
      hint: msg`Plan again.`,
    });
  const content = edited(file, now?.toString('utf8') ?? '', withEngineDns, path, host)(action);
  const files = backupPaths(action.keep);
  await createDirectories(connection, action.keep);
  const ours = await connection.readFile(files.ours);
  await backUpOriginal(action, context, now, ours);
  await connection.writeFile(files.ours, content, 0o600);
  const problem = file === 'daemon-json' ? await refused(connection, files.ours) : null;
  if (problem !== null) {
    await (ours === null
      ? runAsRoot(connection, ['rm', '-f', files.ours, files.was])
      : connection.writeFile(files.ours, ours, 0o600));
    throw new RaftyardError('conflict', msg`Docker would reject the modified ${path}: ${problem}`, {
      host,
      hint: msg`Correct the file manually, then plan again; nothing was changed.`,
    });
  }
  await connection.writeFile(files.pending, '', 0o600);
  try {
    await changeEngineConfig(context, { path, was: now, content, mode }, action.handover);
  } catch (error) {
    // The previous file is restored, so restore our records of it too.
    if (ours === null) await runAsRoot(connection, ['rm', '-f', files.ours, files.was]);
    else await connection.writeFile(files.ours, ours, 0o600);
    throw error;
  } finally {
    await runAsRoot(connection, ['rm', '-f', files.pending]);
  }
  return 'done';
}

/** Restores the original engine configuration if the file is unchanged since we wrote it; otherwise removes only our entries. */
export async function restoreDockerDns(
  action: Action<'engine-dns-undo'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const { path, file, existed, ours } = action;
  const files = backupPaths(action.keep);
  const [now, left, before, pending] = await Promise.all([
    connection.readFile(path),
    connection.readFile(files.ours),
    connection.readFile(files.was),
    connection.readFile(files.pending),
  ]);
  const stat = await connection.exec(['stat', '-L', '-c', '%a', path], { root: true });
  const mode = Number.parseInt(stat.stdout, 8) || 0o644;
  const untouched = now !== null && left?.equals(now) === true;
  const target =
    now === null
      ? null
      : untouched && (before !== null || !existed)
        ? existed
          ? before
          : null
        : edited(file, now.toString('utf8'), withoutEngineDns, path, connection.host.name)(ours);
  const changes = now !== null && (target === null || !target.equals(now));
  if (changes) {
    await connection.writeFile(files.pending, '', 0o600);
    await changeEngineConfig(context, { path, was: now, content: target, mode });
  } else if (pending !== null) await restartEngine(connection, {});
  await runAsRoot(connection, ['rm', '-f', files.pending, files.was, files.ours]);
  return changes ? 'done' : 'skipped';
}

async function restartResolved(connection: HostConnection): Promise<void> {
  await runAsRoot(connection, ['systemctl', 'restart', 'systemd-resolved.service']);
}

/** Returns whether the host resolves Consul's name. */
async function resolvesConsul(context: StepContext): Promise<boolean> {
  const query = ['resolvectl', 'query', '--legend=no', 'consul.service.consul'];
  const times = { everyMs: PAUSE_MS, withinMs: RESOLVED_MS };
  return await pollInStep(
    context,
    times,
    async () => {
      const { code } = await context.connection.exec(query, { root: true, timeoutMs: 20_000 });
      return code === 0 || code === 127;
    },
    (resolves) => resolves,
  );
}

/**
 * Writes or removes the file that makes systemd-resolved forward queries to Consul.
 * @throws RaftyardError command-failed, with the previous file restored
 */
export async function setHostResolver(
  action: Action<'host-resolver'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  const { path, content } = action;
  const now = await connection.readFile(path);
  if (content === null) {
    if (now === null || (action.sha256 !== undefined && sha256(now) !== action.sha256)) return 'skipped';
    await runAsRoot(connection, ['rm', '-f', path]);
    await restartResolved(connection);
    return 'done';
  }
  await createDirectories(connection, dirname(path));
  await connection.writeFile(path, content, 0o644);
  await restartResolved(connection);
  const restore = async (): Promise<void> => {
    await (now === null ? runAsRoot(connection, ['rm', '-f', path]) : connection.writeFile(path, now, 0o644));
    await restartResolved(connection);
  };
  const good = await resolvesConsul(context).catch(async (error: unknown) => {
    await restore();
    throw error;
  });
  if (good) return 'done';
  await restore();
  throw new RaftyardError(
    'command-failed',
    msg`systemd-resolved cannot resolve consul.service.consul; its configuration was restored`,
    {
      host: connection.host.name,
      hint: msg`See \`resolvectl status\` and \`resolvectl query consul.service.consul\`.`,
    },
  );
}

/** Waits until Consul's DNS resolves a name: Consul registers its own service shortly after the leader election. */
export async function checkDnsAnswer(
  { address, port, name }: Action<'dns-check'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection, signal } = context;
  const ask = async (): Promise<{ readonly result: StepResult } | { readonly reason: Text }> => {
    try {
      const { status, answers } = await askDns(connection, { address, port }, name, 'A', signal);
      if (status === 'NOERROR' && answers.length > 0) return { result: 'done' };
      return {
        reason: answers.length === 0 ? msg`${status} without an address` : msg`${status} with addresses`,
      };
    } catch (error) {
      // sshd refuses port forwarding, so DNS cannot be tested.
      if (error instanceof RaftyardError && error.code === 'forwarding-refused') return { result: 'skipped' };
      return { reason: toEnvelope(error).message };
    }
  };
  const times = { everyMs: PAUSE_MS, withinMs: ANSWER_MS };
  const last = await pollInStep(context, times, ask, (answer) => 'result' in answer);
  if ('result' in last) return last.result;
  throw new RaftyardError(
    'consul-api',
    msg`Consul's DNS on ${address}:${port} does not resolve ${name}: ${last.reason}`,
    {
      host: connection.host.name,
      hint: msg`Check the agent log to see whether the agent could listen on that address. Docker was not changed.`,
      retryable: true,
    },
  );
}
