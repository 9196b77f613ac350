/** Tests each grant of an application with real requests. Writes no keys, and removes everything that it creates. */
import {
  accessOf,
  consulPrefix,
  describeGrant,
  type Grant,
  grantsOf,
} from '../../../shared/capabilities/applications/desired/acl.js';
import { renamedServices } from '../../../shared/capabilities/applications/desired/presets.js';
import type { AccessResult } from '../../../shared/capabilities/applications/desired/results.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { type Message, msg, suggest, type Text } from '../../../shared/text/index.js';
import type { AclRule } from '../../../shared/topology/acl-rules.js';
import type { Application } from '../../../shared/topology/applications.js';
import { newTrialId } from '../../consul/trial.js';
import type { HttpResponse } from '../../host/types.js';
import { stopIfAborted } from '../../lib/wait.js';
import { type Probe, REACH_PATH } from './probe.js';

/** @throws RaftyardError consul-api for another status */
function expectStatus({ status, body }: HttpResponse, ...good: readonly number[]): void {
  if (good.includes(status)) return;
  throw new RaftyardError('consul-api', msg`Consul returned ${status}: ${body.trim().slice(0, 200)}`);
}

const keyPath = (prefix: string): string =>
  `/v1/kv/${`${prefix}${newTrialId()}`.split('/').map(encodeURIComponent).join('/')}`;

/** Consul checks write permission, then rejects the check-and-set: the key does not exist, so it is not at index 1. */
const tryWrite = (probe: Probe, prefix: string): Promise<HttpResponse> =>
  probe('PUT', `${keyPath(prefix)}?cas=1`);

/** The instance is critical, so it gets no traffic; the agent removes it by itself if this is interrupted. */
async function tryService(probe: Probe, name: string): Promise<void> {
  const id = newTrialId();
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

/** Asks Consul for its decision, as its web UI does: firing an event or changing Raft as a test would have effects. */
async function tryRule(probe: Probe, { resource, name = '', policy, intentions }: AclRule): Promise<void> {
  const kind = resource.replace(/_prefix$/, '');
  const Segment = kind === resource ? name : `${name}${newTrialId()}`;
  for (const [Resource, level] of [
    [kind, policy],
    ['intention', intentions],
  ]) {
    if (level === undefined) continue;
    const denies = level === 'deny';
    const response = await probe('POST', '/v1/internal/acl/authorize', [
      { Resource, Segment, Access: denies ? 'read' : level },
    ]);
    expectStatus(response, 200);
    if (/"Allow":\s*true/.test(response.body) === denies)
      throw new RaftyardError(
        'consul-api',
        msg`this rule is not in effect: it has not been applied, or another rule overrides it`,
      );
  }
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
    case 'rule':
      return await tryRule(probe, grant.rule);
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

interface Trial extends Pick<AccessResult, 'kind' | 'name' | 'what' | 'note'> {
  readonly attempt: () => Promise<void>;
  readonly hint?: Message;
  /** If this test fails, the remaining tests are skipped. */
  readonly essential?: true;
}

export interface TrialSetting {
  readonly acl: boolean;
  /** Name of the host's node. */
  readonly node: string;
  /** Describes the test of the connection. */
  readonly reach: Pick<Trial, 'what' | 'note' | 'hint'>;
  readonly signal: AbortSignal;
}

function grantTrials(probe: Probe, application: Application, { acl, node }: TrialSetting): readonly Trial[] {
  const lacksAgent = acl && accessOf(application, 'agent', node) === 'deny';
  const granted = grantsOf(application)
    .filter(({ kind }) => acl || kind !== 'rule')
    .map(
      (grant): Trial => ({
        kind: grant.kind,
        ...('name' in grant ? { name: grant.name } : {}),
        what: describeGrant(grant),
        ...(grant.kind === 'locks' && lacksAgent
          ? { note: msg`The consul lock command also needs readAgent: true.` }
          : {}),
        attempt: () => tryGrant(probe, grant),
      }),
    );
  const renamed = renamedServices(application).map(
    ({ program, written, service }): Trial => ({
      kind: 'service',
      name: service,
      what: describeGrant({ kind: 'service', name: service }),
      hint: msg`${program} cannot register the name ${written}. Add ${service} to services.`,
      attempt: () => tryService(probe, service),
    }),
  );
  return [...granted, ...renamed];
}

function trialsOf(probe: Probe, application: Application, setting: TrialSetting): readonly Trial[] {
  const { acl } = setting;
  const outside = ['raftyard-check/', '~raftyard-check/'].find(
    (key) => accessOf(application, 'key', key) !== 'write',
  );
  const reach: Trial = {
    kind: 'reach',
    hint: msg`Check the status of the agent${suggest('status')}, and apply the document${suggest('apply')}.`,
    ...setting.reach,
    attempt: async () => expectStatus(await probe('GET', REACH_PATH), 200),
    essential: true,
  };
  const token: Trial = {
    kind: 'token',
    what: msg`Consul accepts the token`,
    attempt: async () => expectStatus(await probe('GET', '/v1/acl/token/self'), 200),
    hint: msg`Apply the document.`,
    essential: true,
  };
  const limit = (prefix: string): Trial => ({
    kind: 'limit',
    what: msg`cannot write other keys`,
    attempt: () => tryLimit(probe, prefix),
  });
  return [
    reach,
    ...(acl ? [token] : []),
    ...grantTrials(probe, application, setting),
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
  for (const { attempt, essential, hint, ...trial } of trialsOf(probe, application, setting)) {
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
        problem: hint === undefined ? reason : msg`${reason} — ${hint}`,
      });
    if (reason !== null && essential !== undefined) break;
  }
  return results;
}
