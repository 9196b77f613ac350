/** Steps that rename the only server of a datacenter without losing its data. */
import { posix } from 'node:path';
import { joinAddress } from '../../../../shared/consul/index.js';
import { WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { NODE_NAME_FILE } from '../../../../shared/desired/paths.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { dockerError } from '../../../host/docker/errors.js';
import { tarOf } from '../../../host/docker/tar.js';
import { agentApi, errorText } from '../../agents/servers.js';
import { verifiedAgent } from '../../agents/verified-agent.js';
import { type Action, pollInStep, type StepContext } from '../context.js';
import { withApplicationCheck } from '../continuity/index.js';
import type { StepResult } from '../scheduler.js';
import { ensureStopped } from './containers.js';
import { runAsRoot } from './files.js';
import { ignoreNotModified } from './halt.js';
import { notOurs, volumeOwner } from './ownership.js';
import { directoryOf } from './rejoin.js';

/** The server waits `leave_drain_time` (5 s) before it exits. */
const EXIT = { everyMs: 250, withinMs: 30_000 };
const RENAMED = { everyMs: 250, withinMs: 90_000 };
/** A large Raft log takes a while to copy. */
const COPY_MS = 30 * 60_000;

/** Returns why the server is not yet the leader under its new name; null if it is. */
async function notRenamed(
  { container, from, to }: Action<'server-rename'>,
  { connection }: StepContext,
): Promise<Text | null> {
  const api = agentApi(connection, container.name);
  if ((await api.leader()) === '') return msg`${to}: reports no leader`;
  const names = (await api.catalogNodes()).map(({ name }) => name);
  return names.includes(to) && !names.includes(from) ? null : msg`the catalog still has ${from}`;
}

/**
 * Restarts a server under another name. It keeps its node ID, which gossip accepts only if the previous name has left; the only server of a
 * datacenter stays in Raft when it leaves. The name is stored in a file inside the container, and is removed with it.
 * @throws RaftyardError quorum-not-reached, docker-failed; Regression
 */
export async function renameServer(
  action: Action<'server-rename'>,
  context: StepContext,
): Promise<StepResult> {
  if ((await notRenamed(action, context).catch(errorText)) === null) return 'skipped';
  const { connection, nodes, step } = context;
  const node = step.node ?? '';
  // The document has the node's next host and container.
  const place = nodes.get(node);
  const here = place && { ...place, host: connection.host.name, container: action.container.name };
  const site = { ...context, nodes: here === undefined ? nodes : new Map(nodes).set(node, here) };
  await withApplicationCheck(site, node, async (applications) => {
    await applications.refresh();
    await restartRenamed(action, context);
    await applications.verify();
  });
  return 'done';
}

/** The host's file with the node's name would override the one inside the container. The host name stands in for it meanwhile. */
async function removeOtherName(
  connection: StepContext['connection'],
  mounts: readonly { readonly Source: string; readonly Destination: string }[],
  name: string,
): Promise<void> {
  const config = mounts.find(
    ({ Source, Destination }) => Source === Destination && Source.endsWith('/config'),
  );
  if (config === undefined) return;
  const path = `${config.Source}/${NODE_NAME_FILE}`;
  const found = await connection.readFile(path);
  if (found !== null && !found.includes(JSON.stringify(name)))
    await runAsRoot(connection, ['rm', '-f', '--', path]);
}

async function restartRenamed(action: Action<'server-rename'>, context: StepContext): Promise<void> {
  const { container: old, from, to, path, join } = action;
  const { connection, secrets } = context;
  const check = (): Promise<Text | null> => notRenamed(action, context).catch(errorText);
  try {
    const container = (await connection.docker()).getContainer(old.id);
    const { State: before, Mounts } = await container.inspect();
    await removeOtherName(connection, Mounts, to);
    // An agent that has left forgets the other members.
    const settings = { node_name: to, retry_join: join.map((address) => joinAddress(address)) };
    const archive = await tarOf([[posix.basename(path), JSON.stringify(settings)]]);
    await container.putArchive(archive, { path: posix.dirname(path) });
    const place = { name: from, role: 'server', container: old.name } as const;
    // The connection may end with the agent; the next check shows whether it has left.
    const refusal = await verifiedAgent(connection, place, secrets, WRITE_TOKEN).leave().catch(errorText);
    const exited = await pollInStep(
      context,
      EXIT,
      async () => {
        const { State } = await container.inspect();
        return !State.Running || State.StartedAt !== before.StartedAt;
      },
      (done) => done,
    );
    if (!exited) {
      await container.putArchive(await tarOf([[posix.basename(path), '{}']]), { path: posix.dirname(path) });
      throw new RaftyardError(
        'quorum-not-reached',
        msg`${from} has not left the cluster: ${refusal ?? msg`it is still running`}`,
        { host: connection.host.name, hint: msg`Check its log, and apply again.`, retryable: true },
      );
    }
    if (!(await container.inspect()).State.Running) await container.start().catch(ignoreNotModified);
  } catch (error) {
    throw dockerError(connection.host.name, msg`cannot restart ${old.name}`, error);
  }
  const reason = await pollInStep(context, RENAMED, check);
  if (reason === null) return;
  throw new RaftyardError('quorum-not-reached', msg`${from} did not become leader as ${to}: ${reason}`, {
    host: connection.host.name,
    hint: msg`Its data is unchanged. Check its log, and apply again.`,
    retryable: true,
  });
}

/** Arguments: source and destination. Replaces the remains of an interrupted copy; links are copied as links. */
const COPY = `set -eu
find "$2" -mindepth 1 -delete
cp -a -- "$1/." "$2/"
sync
`;

/** Stops a server and copies its data to another volume. If that fails, the server is started again. @throws RaftyardError command-failed */
export async function copyData(
  { container: old, mountedAt, volume }: Action<'data-copy'>,
  { connection, topology }: StepContext,
): Promise<StepResult> {
  const host = connection.host.name;
  try {
    const docker = await connection.docker();
    const container = docker.getContainer(old.id);
    const from = await directoryOf(connection, old.name, { container: old.id, mountedAt });
    const to = await directoryOf(connection, old.name, { volume });
    if (from === to) return 'skipped';
    if ((await volumeOwner(docker, topology.id, volume)) !== 'cluster') throw notOurs(volume, host);
    await ensureStopped(container);
    // Not cancellable: one of the two containers must run in the end.
    const { code, stderr } = await connection.script(COPY, [from, to], { root: true, timeoutMs: COPY_MS });
    if (code === 0) return 'done';
    await container.start().catch(ignoreNotModified);
    throw new RaftyardError(
      'command-failed',
      msg`cannot copy the data of ${old.name}: ${stderr.trim().slice(0, 200)}`,
      { host, hint: msg`The server is running again, and its data is unchanged.` },
    );
  } catch (error) {
    throw dockerError(host, msg`cannot stop ${old.name}`, error);
  }
}
