/** Steps that need a secret. Secrets reach the host only through standard input or a request body. */

import { dirname } from 'node:path/posix';
import { z } from 'zod';
import {
  agentToken,
  GOSSIP_KEY,
  MANAGEMENT_TOKEN,
  secretPlaceholder,
} from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { type Message, msg, suggest } from '../../../../shared/text/index.js';
import type { KeyringPool } from '../../../consul/client.js';
import { dockerStatus } from '../../../host/docker/errors.js';
import { jsonAs } from '../../../lib/json.js';
import { retry } from '../../../lib/wait.js';
import { gossipKeySchema, keyDigest } from '../../../probes/data-directory/keyring.js';
import { verifiedAgent } from '../../agents/verified-agent.js';
import type { ClusterSecrets } from '../../secrets/index.js';
import { type Action, agentWith, pollInStep, type StepContext } from '../context.js';
import { writeTogether } from '../file-script.js';
import type { StepResult } from '../scheduler.js';
import { reloadCertificate } from './certificates.js';
import { runAsRoot } from './files.js';
import { checkedReload, reloadOrRestore } from './services-file.js';

const EVERYWHERE_MS = 30_000;
const PAUSE_MS = 250;
const KEYRING_ATTEMPTS = 4;

/** Repeats a keyring request that failed. Consul sends it to all agents over UDP, and answers 500 if a single response is lost. */
const keyringRequest = <T>({ signal, connection }: StepContext, request: () => Promise<T>): Promise<T> =>
  retry(
    {
      everyMs: 0,
      withinMs: Number.POSITIVE_INFINITY,
      attempts: KEYRING_ATTEMPTS,
      signal,
      host: connection.host.name,
      isTransient: (error) =>
        error instanceof RaftyardError && error.code === 'consul-api' && error.retryable,
    },
    request,
  );

/** Returns the cluster's secrets. @throws RaftyardError secrets-needed if there are none, or not for this host */
export function secretsOf(context: StepContext): ClusterSecrets {
  const { secrets, connection } = context;
  if (secrets?.givenTo(connection) === true) return secrets;
  if (secrets !== undefined && connection.hostKey === '')
    throw new RaftyardError(
      'secrets-needed',
      msg`this host’s host key is unknown, so no secrets are sent to it`,
      {
        host: connection.host.name,
        hint: msg`Use the built-in client for this host (ssh.client: builtin).`,
      },
    );
  if (secrets !== undefined)
    throw new RaftyardError(
      'secrets-needed',
      msg`sending the cluster secrets to this host was not confirmed`,
      {
        host: connection.host.name,
        hint: msg`Plan again and review the notes for this host.`,
      },
    );
  throw new RaftyardError('secrets-needed', msg`no secret store is available`, {
    host: context.connection.host.name,
  });
}

/** Arguments: the directory that only root can open, and the file's own, which is the same or inside it. */
export const CREATE_SECRET_DIRECTORIES =
  'install -d -m 700 "$1" || exit; [ "$1" = "$2" ] || install -d -m 755 "$2"';

/** Returns the step's template with the gossip key that its file has now. @throws RaftyardError io */
async function withOwnKey(
  { path, template }: Action<'secret-file'>,
  { connection }: StepContext,
): Promise<string> {
  const key = jsonAs(z.object({ encrypt: gossipKeySchema }), await connection.readFile(path))?.encrypt;
  if (key !== undefined) return template.replace(secretPlaceholder(GOSSIP_KEY), key);
  throw new RaftyardError('io', msg`${path} has no valid gossip key`, {
    host: connection.host.name,
    hint: msg`Take the secrets from the other hosts${suggest('reclaim')}, and apply the document.`,
  });
}

/** Returns a step's file with its secrets. @throws RaftyardError secrets-needed */
export const renderedFile = ({ path, mode, template }: Action<'secret-file'>, context: StepContext) => ({
  path,
  mode,
  content: secretsOf(context).render(template),
});

/**
 * Writes a file with secrets into a directory that only root can open.
 * @param key is written in the same command, if the file is its certificate
 * @throws RaftyardError io, secrets-needed
 */
export async function writeSecretFile(
  action: Action<'secret-file'>,
  context: StepContext,
  key?: Action<'secret-file'>,
): Promise<StepResult> {
  const { connection, cutOff } = context;
  const template = action.keepsGossipKey ? await withOwnKey(action, context) : action.template;
  const file = renderedFile({ ...action, template }, context);
  // Create the protected directory before anything is written into it.
  await runAsRoot(connection, [
    'sh',
    '-c',
    CREATE_SECRET_DIRECTORIES,
    'sh',
    action.root,
    dirname(action.path),
  ]);
  const noted = await noteRestartDue(action, context);
  if (key === undefined) await connection.writeFile(file.path, file.content, file.mode, { signal: cutOff });
  else await writeTogether(context, [file, renderedFile(key, context)]);
  // The container was restarted meanwhile, with the old or the new file: record that start too.
  if (noted !== null && (await noteOf(action, context)) !== noted) await noteRestartDue(action, context);
  return 'done';
}

/** Returns the restart-due record of the container; null if it does not run, since it will start with the new file. */
async function noteOf({ due }: Action<'secret-file'>, { connection }: StepContext): Promise<string | null> {
  if (due === undefined) return null;
  const { container, path } = due;
  const docker = await connection.docker();
  try {
    const { Id, State } = await docker.getContainer(container).inspect();
    const note = { container: Id, startedAt: State.StartedAt, inForce: due.inForce };
    return State.Running ? `${JSON.stringify(note)}\n` : null;
  } catch (error) {
    if (dockerStatus(error) === 404) return null;
    throw new RaftyardError('docker-failed', msg`cannot inspect ${container}, and ${path} was not written`, {
      host: connection.host.name,
      cause: error,
    });
  }
}

/** Records, before the file is written, which settings are in force until the container is restarted. */
async function noteRestartDue(action: Action<'secret-file'>, context: StepContext): Promise<string | null> {
  const note = await noteOf(action, context);
  if (note === null || action.due === undefined) return null;
  await context.connection.writeFile(action.due.path, note, 0o644, {
    parents: true,
    signal: context.cutOff,
  });
  return note;
}

/** Returns whether a gossip pool has the expected keys. */
type PoolCheck = (pool: KeyringPool) => boolean;

/** Polls the keyrings until every pool is as wanted. @returns the pools that are not after {@link EVERYWHERE_MS}; else null */
async function waitForPools(
  context: StepContext,
  readPools: () => Promise<readonly KeyringPool[]>,
  wanted: PoolCheck,
): Promise<readonly Message[] | null> {
  return await pollInStep(context, { everyMs: PAUSE_MS, withinMs: EVERYWHERE_MS }, async () => {
    const late = (await keyringRequest(context, readPools)).filter((pool) => !wanted(pool));
    if (late.length === 0) return null;
    const lan = new Set(late.flatMap(({ wan, datacenter }) => (wan ? [] : [datacenter])));
    const pools = [...lan].map((datacenter) => msg`LAN pool of ${datacenter}`);
    return late.some(({ wan }) => wan) ? [...pools, msg`WAN pool`] : pools;
  });
}

/** Redacts keys in errors, since Consul may repeat them in its answers. */
async function withoutKeys<T>({ secrets, connection }: StepContext, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Error) || secrets === undefined) throw error;
    const message = secrets.redact(error.message);
    if (message === error.message) throw error;
    throw new RaftyardError('consul-api', message, { host: connection.host.name });
  }
}

/** Returns the expected size of the WAN pool: all servers if there are several datacenters, else 1. A missing server keeps the old key. */
function wanSize({ nodes }: StepContext): number {
  const servers = [...nodes.values()].filter(({ role }) => role === 'server');
  return new Set(servers.map(({ datacenter }) => datacenter)).size > 1 ? servers.length : 1;
}

/**
 * Changes the keyrings of all agents. The server forwards the operation to every LAN pool and the WAN pool.
 * Source: https://developer.hashicorp.com/consul/api-docs/operator/keyring
 */
export async function changeKeyring(action: Action<'keyring'>, context: StepContext): Promise<StepResult> {
  const { connection } = context;
  const key = secretsOf(context).value(action.key);
  const api = agentWith(context, MANAGEMENT_TOKEN);
  const change = async (): Promise<StepResult> => {
    if (action.op === 'remove') {
      const pools = await keyringRequest(context, () => api.keyring());
      if (pools.every((pool) => pool.keys[key] === undefined)) return 'skipped';
    }
    await keyringRequest(context, () => api.changeKeyring(action.op, key));
    if (action.op !== 'install') return 'done';
    const late = await waitForPools(
      context,
      () => api.keyring(),
      ({ keys, nodes: all, wan }) => (keys[key] ?? 0) >= all && (!wan || all >= wanSize(context)),
    );
    if (late === null) return 'done';
    throw new RaftyardError('consul-api', msg`not every agent has the new key yet: ${late}`, {
      host: connection.host.name,
      hint: msg`The old key is still in use. Restore all agents, then rotate the key again.`,
      retryable: true,
    });
  };
  return await withoutKeys(context, change());
}

/**
 * Installs the stored key on every agent, makes it primary, and then removes the keys that the plan named; skipped if that is done already.
 * @throws RaftyardError consul-api, and connection errors
 */
export async function repairKeyring(
  { container, remove }: Action<'keyring-repair'>,
  context: StepContext,
): Promise<StepResult> {
  const secrets = secretsOf(context);
  const key = secrets.value(GOSSIP_KEY);
  const server = { name: context.step.node ?? '', role: 'server', container } as const;
  const api = verifiedAgent(context.connection, server, secrets, MANAGEMENT_TOKEN);
  const change = (op: 'install' | 'use' | 'remove', which: string): Promise<void> =>
    keyringRequest(context, () => api.changeKeyring(op, which));
  const expect = async (wanted: PoolCheck): Promise<void> => {
    const late = await waitForPools(context, () => api.keyring(), wanted);
    if (late !== null)
      throw new RaftyardError('consul-api', msg`not every agent has the stored gossip key yet: ${late}`, {
        host: context.connection.host.name,
        hint: msg`No key was removed. Restore all agents, then apply again.`,
        retryable: true,
      });
  };
  const repair = async (): Promise<StepResult> => {
    const pools = await keyringRequest(context, () => api.keyring());
    const installed = new Set(pools.flatMap(({ keys }) => Object.keys(keys)));
    const foreign = [...installed].filter((one) => one !== key && remove.includes(keyDigest(one)));
    if (foreign.length === 0) return 'skipped';
    await change('install', key);
    await expect(({ keys, nodes }) => (keys[key] ?? 0) >= nodes);
    await change('use', key);
    await expect(({ keys, primary = keys, nodes }) => (primary[key] ?? 0) >= nodes);
    for (const one of foreign) await change('remove', one);
    return 'done';
  };
  return await withoutKeys(context, repair());
}

/** Reloads the agent's configuration, including certificates. https://developer.hashicorp.com/consul/commands/reload */
export async function reloadAgent(
  { certificate }: Action<'agent-reload'>,
  context: StepContext,
): Promise<StepResult> {
  const reload = (): Promise<void> => agentWith(context, agentToken(context.step.node ?? '')).reload();
  const change = (): Promise<void> =>
    certificate === undefined
      ? reloadOrRestore(context, reload)
      : reloadCertificate(context, certificate, reload);
  await checkedReload(context, change, reload);
  return 'done';
}

/**
 * Replaces the stored gossip key with the new one, once every server reports that all agents use the new key and none has the old one.
 * Queries every server, because each one may see a different WAN pool.
 */
export async function promoteSecret(
  action: Action<'secret-promote'>,
  context: StepContext,
): Promise<StepResult> {
  const secrets = secretsOf(context);
  const [next, old] = [secrets.value(action.from), secrets.value(action.to)];
  // With ACLs only the management token can read keyrings, and it is sent only to the primary datacenter.
  const primary =
    secrets.token(MANAGEMENT_TOKEN) === null
      ? undefined
      : context.nodes.get(context.step.node ?? '')?.datacenter;
  const servers = [...context.nodes.values()].filter(
    ({ role, datacenter }) => role === 'server' && (primary === undefined || datacenter === primary),
  );
  const readPools = async (): Promise<KeyringPool[]> => {
    const pools = await Promise.all(
      servers.map(async (place) =>
        verifiedAgent(await context.connectionOf(place.host), place, secrets, MANAGEMENT_TOKEN).keyring(),
      ),
    );
    return pools.flat();
  };
  const taken: PoolCheck = ({ keys, primary = keys, nodes }) =>
    (primary[next] ?? 0) >= nodes && keys[old] === undefined;
  const late = await withoutKeys(context, waitForPools(context, readPools, taken));
  if (late !== null)
    throw new RaftyardError('consul-api', msg`not every agent uses the new key yet: ${late}`, {
      host: context.connection.host.name,
      hint: msg`Both keys are kept. Restore all agents, then rotate the key again.`,
      retryable: true,
    });
  await secrets.promote(action.from, action.to);
  return 'done';
}
