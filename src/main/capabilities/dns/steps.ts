/** DNS steps: configure the resolvers of the Docker Engine, forward Consul's domain in systemd-resolved, and verify Consul's DNS. */

import { dirname } from 'node:path/posix';
import {
  ENGINE_IS_MARKED,
  ENGINE_MARK,
  MARK_ENGINE,
} from '../../../shared/capabilities/dns/desired/engine-mark.js';
import { resolverPaths } from '../../../shared/capabilities/dns/desired/resolver.js';
import { resolverPath } from '../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { Handover } from '../../../shared/plan/capability-data/dns.js';
import {
  type EngineFile,
  holdsAny,
  type OurEngineDns,
  readEngineFile,
  withEngineDns,
  withoutEngineDns,
} from '../../../shared/shell/engine-file.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { askDns } from '../../consul/dns.js';
import { type Action, pollInStep, type StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { restartWithAgent } from '../../engine/apply/steps/engine.js';
import { createDirectories, runAsRoot } from '../../engine/apply/steps/files.js';
import { restartWithoutLeaving } from '../../engine/apply/steps/halt.js';
import { changeFiles, type FileChange, restartEngine } from '../../host/docker/restart.js';
import type { HostConnection } from '../../host/types.js';
import { sha256 } from '../../lib/sha256.js';
import { reloadResolver } from './resolver-steps.js';

const ANSWER_MS = 30_000;
const RESOLVED_MS = 15_000;
const PAUSE_MS = 500;

/** Returns the paths of the original file, the one that we wrote, and an earlier version's marker that the engine has not loaded it yet. */
const backupPaths = (directory: string) => ({
  was: `${directory}/engine.before`,
  ours: `${directory}/engine.ours`,
  pending: `${directory}/engine.pending`,
});

const VALIDATE = `file=$(mktemp) || exit; trap 'rm -f "$file"' EXIT; cat >"$file" && dockerd --validate --config-file="$file"`;

/** Returns the error of `dockerd --validate`; null if the file is valid, or if the engine is too old to validate it. */
async function refused(connection: HostConnection, stdin: Buffer): Promise<string | null> {
  const result = await connection.exec(['sh', '-c', VALIDATE], { root: true, stdin });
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

/** Returns the changes with which the agent gives up port 53 and the resolver takes it. */
const handoverFiles = ({ corefile, agentFile }: Handover, { topology }: StepContext): FileChange[] => [
  agentFile,
  { path: resolverPaths(topology.id).corefile, content: corefile, mode: 0o644 },
];

/** Restarts the agent and reloads the resolver, if live-restore has kept both running with their previous files. */
async function completeHandover({ corefile }: Handover, { connection, topology, nodes, step }: StepContext) {
  const docker = await connection.docker();
  const place = nodes.get(step.node ?? '');
  if (place === undefined || (await docker.info()).LiveRestoreEnabled !== true) return;
  await restartWithoutLeaving(connection, docker.getContainer(place.container), place.role === 'client');
  await reloadResolver(connection, topology.id, corefile);
}

/** Changes the files and restarts the engine, with the checks for the agent on the host. The engine's own file comes first. */
async function changeEngineConfig(
  context: StepContext,
  own: readonly FileChange[],
  handover?: Handover,
): Promise<void> {
  const files = [...own, ...(handover === undefined ? [] : handoverFiles(handover, context))];
  files.push({ path: ENGINE_MARK, content: null });
  await restartWithAgent(context, async (options) => {
    await restartEngine(context.connection, { ...options, files });
    if (handover !== undefined) await completeHandover(handover, context);
  });
}

/** Changes the files, and leaves the engine running with its present settings. */
async function writeFiles({ connection }: StepContext, files: readonly FileChange[]): Promise<void> {
  await runAsRoot(connection, ['sh', '-c', MARK_ENGINE]);
  await changeFiles(connection, files);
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
  const content =
    written !== null && read.good && holdsAny(read, ours)
      ? edited(file, text, withoutEngineDns, path, connection.host.name)(ours)
      : now;
  await connection.writeFile(was, content, 0o600);
}

/** Writes the resolvers into Docker’s configuration and restarts Docker. @throws RaftyardError blocked, conflict, docker-failed */
export async function configureDockerDns(
  action: Action<'engine-dns'>,
  context: StepContext,
  change = changeEngineConfig,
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
  const problem = file === 'daemon-json' ? await refused(connection, content) : null;
  if (problem !== null)
    throw new RaftyardError('conflict', msg`Docker would reject the modified ${path}: ${problem}`, {
      host,
      hint: msg`Correct the file manually, then plan again; nothing was changed.`,
    });
  const { ours, pending } = backupPaths(action.keep);
  await createDirectories(connection, action.keep);
  await backUpOriginal(action, context, now, await connection.readFile(ours));
  const files = [
    { path, content, mode },
    { path: ours, content },
    { path: pending, content: null },
  ];
  await change(context, files, action.handover);
  return 'done';
}

/** Restores the original engine configuration if the file is unchanged since we wrote it; otherwise removes only our entries. */
export async function restoreDockerDns(
  action: Action<'engine-dns-undo'>,
  context: StepContext,
  change = changeEngineConfig,
): Promise<StepResult> {
  const { connection } = context;
  const { path, file, existed, ours } = action;
  const files = backupPaths(action.keep);
  const [now, left, before, pending, marked] = await Promise.all([
    connection.readFile(path),
    connection.readFile(files.ours),
    connection.readFile(files.was),
    connection.readFile(files.pending),
    connection.exec(['sh', '-c', ENGINE_IS_MARKED], { root: true }),
  ]);
  const untouched = now !== null && left?.equals(now) === true;
  const read = readEngineFile(file, now?.toString('utf8') ?? '');
  const target =
    now === null || (read.good && !holdsAny(read, ours))
      ? now
      : untouched && (before !== null || !existed)
        ? before
        : edited(file, now.toString('utf8'), withoutEngineDns, path, connection.host.name)(ours);
  const changes = now !== null && (target === null || !target.equals(now));
  if (!changes && pending === null && marked.code !== 0) {
    await runAsRoot(connection, ['rm', '-f', files.was, files.ours, ENGINE_MARK]);
    return 'skipped';
  }
  const records = Object.values(files).map((record) => ({ path: record, content: null }));
  await change(context, [{ path, content: target }, ...records]);
  return 'done';
}

/** Changes Docker's configuration without a restart. @throws RaftyardError conflict, command-failed */
export const writeDockerDns = (
  { change }: Action<'engine-dns-write'>,
  context: StepContext,
): Promise<StepResult> =>
  change.kind === 'engine-dns'
    ? configureDockerDns(change, context, writeFiles)
    : restoreDockerDns(change, context, writeFiles);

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
    // The path comes from the host's record.
    if (path !== resolverPath(context.topology.id)) return 'skipped';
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
      const query = (type: 'A' | 'AAAA') => askDns(connection, { address, port }, name, type, signal);
      const first = await query('A');
      // The servers may have IPv6 addresses.
      const { status, answers } =
        first.status === 'NOERROR' && first.answers.length === 0 ? await query('AAAA') : first;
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
