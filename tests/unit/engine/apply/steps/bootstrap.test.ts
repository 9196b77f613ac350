/** ACL bootstrap when Consul's response is lost. */

import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { RevocationList } from '../../../../../src/main/engine/acl/revoked.js';
import type { StepContext } from '../../../../../src/main/engine/apply/context.js';
import { bootstrapAcl, removeTokens } from '../../../../../src/main/engine/apply/steps/acl.js';
import { ClusterSecrets } from '../../../../../src/main/engine/secrets/index.js';
import { accessorOf } from '../../../../../src/main/engine/secrets/tokens.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../../../../../src/main/host/types.js';
import { sha256 } from '../../../../../src/main/lib/sha256.js';
import { memoryStore } from '../../../../../src/main/store/secrets/memory.js';
import {
  agentToken,
  MANAGEMENT_TOKEN,
  MANAGEMENT_TOKEN_NEXT,
} from '../../../../../src/shared/desired/index.js';
import { RaftyardError } from '../../../../../src/shared/errors.js';
import { NOT_SECURED } from '../../../../../src/shared/topology/index.js';
import { newTopology } from '../../../../support/plain-topology.js';

const topology = newTopology({
  name: 'shop',
  hosts: [{ name: 'docker01', address: '192.0.2.1' }],
  secure: { ...NOT_SECURED, acl: true },
});

/** @param takes whether it accepts the proposed token, as Consul 1.15 and later do */
async function cluster(takes: boolean, madeBefore = false) {
  const store = memoryStore();
  const secrets = await ClusterSecrets.of(topology, store);
  const made = new Set<string>(madeBefore ? [randomUUID()] : []);
  const seen = {
    keptBefore: true,
    listeners: new Set<string | undefined>(),
    resets: 0,
    deleted: [] as string[],
    recorded: [] as string[],
  };
  let open = !madeBefore;
  let lost = false;
  const answer = (status: number, body: unknown): HttpResponse => ({
    status,
    headers: {},
    body: typeof body === 'string' ? body : JSON.stringify(body),
  });
  const token = (secret: string) => ({ AccessorID: 'a', SecretID: secret, Description: 'x', Policies: [] });
  const http = async ({ method, path, body = '', headers = {}, listener }: HttpRequest) => {
    const asked = headers['x-consul-token'] ?? '';
    if (path === '/v1/status/leader') return answer(200, '"192.0.2.1:8300"');
    seen.listeners.add(listener?.container);
    if (path === '/v1/acl/bootstrap') {
      const { BootstrapSecret: proposed } = JSON.parse(body) as { BootstrapSecret: string };
      if (![...store.kept.values()].includes(proposed)) seen.keptBefore = false;
      if (!open) return answer(403, 'ACL bootstrap no longer allowed (reset index: 7)');
      open = false;
      const secret = takes ? proposed : randomUUID();
      made.add(secret);
      if (lost) return answer(200, token(secret));
      lost = true;
      throw new RaftyardError('connection-lost', 'cut off', { retryable: true });
    }
    if (path === '/v1/acl/token/self')
      return made.has(asked) ? answer(200, token(asked)) : answer(403, 'ACL not found');
    if (path.startsWith('/v1/acl/token/') && method !== 'PUT') {
      if (!made.has(asked)) return answer(403, 'Permission denied');
      if (method === 'DELETE') seen.deleted.push(path);
      return answer(200, method === 'DELETE' ? 'true' : token('of a former agent'));
    }
    if (method === 'PUT') return answer(200, { ID: 'a' });
    return made.has(asked) ? answer(200, []) : answer(403, 'ACL not found');
  };
  const exec = {
    start: async () => Readable.from([]),
    inspect: async () => ({ ExitCode: 0 }),
  };
  const container = {
    inspect: async () => ({ Config: { Image: topology.image } }),
    exec: async () => {
      seen.resets += 1;
      open = true;
      return exec;
    },
  };
  const connection = {
    host: { name: 'docker01', address: '192.0.2.1', advertise: '192.0.2.1' },
    hostKey: 'SHA256:x',
    http,
    exec: async (_argv: unknown, { stdin }: { stdin: string }) => {
      if (seen.deleted.length === 0) seen.recorded.push(stdin);
      return { code: 0 };
    },
    docker: async () => ({ getContainer: () => container }),
  };
  await secrets.make();
  await secrets.noteHost(connection as unknown as HostConnection);
  await secrets.admit();
  const node = {
    name: 'node1',
    datacenter: 'dc1',
    host: 'docker01',
    address: '192.0.2.1',
    container: 'consul01',
    role: 'server',
  };
  const context = {
    connection,
    connectionOf: async () => connection,
    signal: new AbortController().signal,
    secrets,
    revocations: new RevocationList(secrets, async () => connection as unknown as HostConnection),
    step: { node: 'node1' },
    nodes: new Map([['node1', node]]),
  } as unknown as StepContext;
  return { context, secrets, made, seen };
}

describe('the first management token', () => {
  it.each([
    ['from 1.15 on, which has made what was proposed', true, 0],
    ['before, which is allowed to make one more', false, 1],
  ])('is obtained even if the response was lost: Consul %s', async (_name, takes, resets) => {
    const { context, secrets, made, seen } = await cluster(takes);
    expect(await bootstrapAcl({ kind: 'acl-bootstrap', reset: false }, context)).toBe('done');
    expect(made).toContain(secrets.token(MANAGEMENT_TOKEN));
    expect(secrets.has(MANAGEMENT_TOKEN_NEXT)).toBe(false);
    // The token is stored before it is sent, and is sent only to the agent.
    expect(seen).toMatchObject({ keptBefore: true, listeners: new Set(['consul01']), resets });
  });

  it('is not re-created if someone else created it', async () => {
    const { context, secrets, seen } = await cluster(true, true);
    await expect(bootstrapAcl({ kind: 'acl-bootstrap', reset: false }, context)).rejects.toMatchObject({
      code: 'usage',
    });
    expect([secrets.has(MANAGEMENT_TOKEN), secrets.has(MANAGEMENT_TOKEN_NEXT), seen.resets]).toEqual([
      false,
      false,
      0,
    ]);
  });
});

describe('the token of a former agent', () => {
  it('is deleted with the management token, the only one permitted to', async () => {
    const { context, seen } = await cluster(true);
    await bootstrapAcl({ kind: 'acl-bootstrap', reset: false }, context);
    const action = { kind: 'acl-token-remove' as const, tokens: [agentToken('node9')] };
    expect(await removeTokens(action, context)).toBe('done');
    expect(seen.deleted).toEqual([`/v1/acl/token/${accessorOf(topology.id, agentToken('node9'))}`]);
    expect(seen.recorded).toEqual([
      `${accessorOf(topology.id, agentToken('node9'))} ${sha256('of a former agent')}\n`,
    ]);
  });
});
