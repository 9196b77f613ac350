/** Steps of applications. A token reaches a host only through standard input or a request. */

import { randomUUID } from 'node:crypto';
import {
  applicationOfToken,
  applicationPolicy,
  applicationToken,
} from '../../../shared/capabilities/applications/desired/acl.js';
import { MANAGEMENT_TOKEN, parent } from '../../../shared/desired/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { nameByDescription, readOverlappingTokens } from '../../engine/acl/overlapping.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import type { Action, StepContext } from '../../engine/apply/context.js';
import { retryUntilReady, revocationsOf } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { createDirectories, runAsRoot } from '../../engine/apply/steps/files.js';
import { secretsOf } from '../../engine/apply/steps/secrets.js';
import { accessorOf } from '../../engine/secrets/tokens.js';

/** Writes an env file. Only root can read it until it has its group. @throws RaftyardError io, command-failed, secrets-needed */
export async function writeEnvFile(
  { path, template, gid }: Action<'application-env'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection, cutOff, topology } = context;
  const content = topology.secure.acl ? secretsOf(context).render(template) : template;
  await createDirectories(connection, parent(path));
  await connection.writeFile(path, content, 0o600, { signal: cutOff });
  if (gid !== undefined)
    await runAsRoot(connection, ['sh', '-c', 'chgrp "$1" "$2" && chmod 640 "$2"', 'sh', String(gid), path]);
  return 'done';
}

/** Returns the API of the step's server with the management token. */
const manager = (context: StepContext, container: string): ConsulApi =>
  verifiedAgent(
    context.connection,
    { name: context.step.node ?? '', role: 'server', container },
    secretsOf(context),
    MANAGEMENT_TOKEN,
  );

/** Deregisters instances at their agent, then in the catalog: an agent before 1.15 cannot do that if their token is invalid. */
async function deregisterOn(
  context: StepContext,
  place: NodeLocation,
  ids: readonly string[],
  token: string,
): Promise<void> {
  const connection = await context.connectionOf(place.host);
  const api = verifiedAgent(connection, place, context.secrets, () => token);
  await retryUntilReady({ connection, signal: context.signal }, async () => {
    for (const id of ids) {
      await api.deregisterAtAgent(id);
      await api.deregisterInCatalog(place.name, id);
    }
  });
}

/**
 * Deregisters an application's instances. The agents get a temporary token with its policy: its own may be invalid, and the management
 * token is for servers only.
 * @throws RaftyardError consul-api, and connection errors
 */
export async function deregisterServices(
  { container, application, instances }: Action<'application-deregister'>,
  context: StepContext,
): Promise<StepResult> {
  const api = manager(context, container);
  const accessor = accessorOf(context.topology.id, `deregistration/${application}`);
  const secret = randomUUID();
  const revoke = async (): Promise<void> => {
    if ((await api.aclToken(accessor)) !== null) await api.aclDeleteToken(accessor);
  };
  try {
    await retryUntilReady(context, async () => {
      await revoke();
      const description = `Raftyard: deregistration for ${application}`;
      // Use a global token: Consul creates a local token in the queried server's datacenter, regardless of `?dc=`.
      await api.aclPutToken(
        { accessor, secret, description, policies: [applicationPolicy(application)] },
        false,
      );
    });
    for (const place of context.nodes.values()) {
      const ids = instances.flatMap(({ node, id }) => (node === place.name ? [id] : []));
      if (ids.length > 0) await deregisterOn(context, place, ids, secret);
    }
  } finally {
    await revoke();
  }
  return 'done';
}

/** Deletes tokens in Consul and in the store, and then policies. @throws RaftyardError consul-api, and connection errors */
export async function revokeAccess(
  { container, tokens, policies }: Action<'application-revoke'>,
  context: StepContext,
): Promise<StepResult> {
  const secrets = secretsOf(context);
  const api = manager(context, container);
  await retryUntilReady(context, async () => {
    for (const application of new Set(tokens.flatMap((name) => applicationOfToken(name) ?? [])))
      for (const { accessor, description } of await readOverlappingTokens(
        api,
        secrets.clusterId,
        applicationToken(application),
      ))
        if (tokens.includes(nameByDescription(applicationToken(application), description)))
          await revocationsOf(context).revoker(api)(accessor);
  });
  await secrets.forget(tokens);
  await retryUntilReady(context, async () => {
    for (const [name, id] of Object.entries(await api.aclPolicies()))
      if (policies.includes(name)) await api.aclDeletePolicy(id);
  });
  return 'done';
}
