/** Tests each grant of an application with real requests. Writes no keys, and removes everything that it creates. */
import { randomUUID } from 'node:crypto';
import {
  consulPrefix,
  describeGrant,
  type Grant,
  grantsOf,
} from '../../../shared/capabilities/applications/desired/acl.js';
import type { AccessResult } from '../../../shared/capabilities/applications/desired/results.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { type Message, msg, suggest, type Text } from '../../../shared/text/index.js';
import type { Application } from '../../../shared/topology/applications.js';
import type { HttpResponse } from '../../host/types.js';
import { stopIfAborted } from '../../lib/wait.js';
import type { Probe } from './probe.js';

const unique = (): string => `raftyard-check-${randomUUID()}`;

/** @throws RaftyardError consul-api for another status */
function expectStatus({ status, body }: HttpResponse, ...good: readonly number[]): void {
  if (good.includes(status)) return;
  throw new RaftyardError('consul-api', msg`Consul returned ${status}: ${body.trim().slice(0, 200)}`);
}

const keyPath = (prefix: string): string =>
  `/v1/kv/${`${prefix}${unique()}`.split('/').map(encodeURIComponent).join('/')}`;

/** Consul checks write permission, then rejects the check-and-set: the key does not exist, so it is not at index 1. */
const tryWrite = (probe: Probe, prefix: string): Promise<HttpResponse> =>
  probe('PUT', `${keyPath(prefix)}?cas=1`);

/** The instance is critical, so it gets no traffic; the agent removes it by itself if this is interrupted. */
async function tryService(probe: Probe, name: string): Promise<void> {
  const id = unique();
  const check = { TTL: '1m', Status: 'critical', DeregisterCriticalServiceAfter: '1m' };
  expectStatus(await probe('PUT', '/v1/agent/service/register', { ID: id, Name: name, Check: check }), 200);
  expectStatus(await probe('PUT', `/v1/agent/service/deregister/${id}`), 200);
}

async function trySession(probe: Probe): Promise<void> {
  const created = await probe('PUT', '/v1/session/create', { Name: 'raftyard-check', TTL: '10s' });
  expectStatus(created, 200);
  const id = /"ID":\s*"([0-9a-f-]+)"/.exec(created.body)?.[1] ?? '';
  expectStatus(await probe('PUT', `/v1/session/destroy/${id}`), 200);
}

/** Without permission, Consul returns an empty list instead of an error. */
async function tryCatalog(probe: Probe): Promise<void> {
  const response = await probe('GET', '/v1/catalog/service/consul');
  expectStatus(response, 200);
  if (!response.body.includes('"ServiceName"'))
    throw new RaftyardError('consul-api', msg`Consul returns an empty catalog for this token`);
}

async function tryGrant(probe: Probe, grant: Grant): Promise<void> {
  switch (grant.kind) {
    case 'catalog':
      return await tryCatalog(probe);
    case 'service':
      return await tryService(probe, grant.name);
    case 'read':
      return expectStatus(await probe('GET', keyPath(consulPrefix(grant.name))), 404);
    case 'write':
      return expectStatus(await tryWrite(probe, consulPrefix(grant.name)), 200);
    case 'locks':
      return await trySession(probe);
    case 'agent':
      return expectStatus(await probe('GET', '/v1/agent/self'), 200);
  }
}

async function tryLimit(probe: Probe, prefix: string): Promise<void> {
  const response = await tryWrite(probe, prefix);
  if (response.status === 200)
    throw new RaftyardError(
      'consul-api',
      msg`Consul allowed it: the token has more permissions than the document grants`,
    );
  expectStatus(response, 403);
}

interface Trial extends Pick<AccessResult, 'kind' | 'name' | 'what'> {
  readonly attempt: () => Promise<void>;
  /** Hint if this test fails; the remaining tests are then skipped. */
  readonly essential?: Message;
}

export interface TrialSetting {
  readonly acl: boolean;
  readonly bridged: boolean;
  readonly signal: AbortSignal;
}

function trialsOf(probe: Probe, application: Application, { acl, bridged }: TrialSetting): readonly Trial[] {
  const outside = ['raftyard-check/', '~raftyard-check/'].find(
    (key) => !application.keys.write.some((prefix) => key.startsWith(consulPrefix(prefix))),
  );
  const reach: Trial = {
    kind: 'reach',
    what: bridged
      ? msg`reach the agent from a container on a bridge network`
      : msg`reach the agent from a container on the host network; bridge networks need api: containers`,
    attempt: async () => expectStatus(await probe('GET', '/v1/status/leader'), 200),
    essential: msg`Check the status of the agent${suggest('status')}, and apply the document${suggest('apply')}.`,
  };
  const token: Trial = {
    kind: 'token',
    what: msg`Consul accepts the token`,
    attempt: async () => expectStatus(await probe('GET', '/v1/acl/token/self'), 200),
    essential: msg`Apply the document.`,
  };
  const limit = (prefix: string): Trial => ({
    kind: 'limit',
    what: msg`cannot write other keys`,
    attempt: () => tryLimit(probe, prefix),
  });
  return [
    reach,
    ...(acl ? [token] : []),
    ...grantsOf(application).map((grant) => ({
      ...grant,
      what: describeGrant(grant),
      attempt: () => tryGrant(probe, grant),
    })),
    ...(acl && outside !== undefined ? [limit(outside)] : []),
  ];
}

/** Tests connectivity to the agent, the token, every grant, and one operation that must be denied. @throws RaftyardError cancelled */
export async function tryAccess(
  probe: Probe,
  application: Application,
  setting: TrialSetting,
): Promise<readonly AccessResult[]> {
  const results: AccessResult[] = [];
  for (const { attempt, essential, ...trial } of trialsOf(probe, application, setting)) {
    stopIfAborted(setting);
    const reason: Text | null = await attempt().then(
      () => null,
      (error: unknown) => toEnvelope(error).message,
    );
    if (reason === null) results.push({ ...trial, ok: true });
    else
      results.push({
        ...trial,
        ok: false,
        problem: essential === undefined ? reason : msg`${reason} — ${essential}`,
      });
    if (reason !== null && essential !== undefined) break;
  }
  return results;
}
