/** Works out the rules that tokens have after a plan. Consul cannot be asked: it answers by its present default policy. */
import { DNS_POLICY, MANAGEMENT_TOKEN, primaryDatacenter } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { aclSeen } from '../../../../shared/plan/security/seen.js';
import { msg } from '../../../../shared/text/index.js';
import { type AclRule, parseRules } from '../../../../shared/topology/acl-rules.js';
import { hostOf } from '../../../../shared/topology/index.js';
import { text, writtenAt } from '../../../../shared/topology/lenient.js';
import type { AclLinks } from '../../../consul/acl.js';
import type { ConsulApi } from '../../../consul/client.js';
import { withHost } from '../../../host/with-host.js';
import { ANONYMOUS } from '../../acl/inventory.js';
import { verifiedAgent } from '../../agents/verified-agent.js';
import { retryingRateLimits } from '../reads.js';
import type { Planning } from './types.js';

/**
 * Returns a token's rules, including those that the default policy implies; none for a token that Consul does not know.
 * @param secret empty for the anonymous token
 * @throws RaftyardError if the rules are unknown
 */
export type RulesOf = (
  secret: string,
  datacenter: string,
  deniesByDefault: boolean,
) => Promise<readonly AclRule[]>;

function withDefault(rules: readonly AclRule[], denies: boolean): readonly AclRule[] {
  if (denies) return rules;
  const open = ['node_prefix', 'service_prefix', 'session_prefix'].filter(
    (prefix) => !rules.some(({ resource, name }) => resource === prefix && name === ''),
  );
  return [...rules, ...open.map((resource): AclRule => ({ resource, name: '', policy: 'write' }))];
}

const READ_CATALOG = parseRules(DNS_POLICY.rules).rules;

/** Source: https://developer.hashicorp.com/consul/docs/secure/acl/role */
function identityRules({ value }: NonNullable<AclLinks['identities']>[number]): readonly AclRule[] {
  const template = text(value['TemplateName']);
  const nameFor = (kind: string) =>
    template === `builtin/${kind}` ? text(writtenAt(value, ['TemplateVariables', 'Name'])) : undefined;
  const write = (resource: string, name: string): AclRule => ({ resource, name, policy: 'write' });
  const service = text(value['ServiceName']) ?? nameFor('service');
  if (service !== undefined)
    return [write('service', service), write('service', `${service}-sidecar-proxy`), ...READ_CATALOG];
  const node = text(value['NodeName']) ?? nameFor('node');
  if (node !== undefined)
    return [write('node', node), { resource: 'service_prefix', name: '', policy: 'read' }];
  if (template?.startsWith('builtin/nomad-')) return [write('service_prefix', ''), ...READ_CATALOG];
  return template === 'builtin/dns' ? READ_CATALOG : [];
}

/** Returns a function that reads each name once. */
function cached<T>(read: (name: string) => Promise<T>): (name: string) => Promise<T> {
  const known = new Map<string, Promise<T>>();
  return (name) => {
    const value = known.get(name) ?? read(name);
    known.set(name, value);
    return value;
  };
}

export function tokenRules({ topology, facts, plan, context, secrets }: Planning): RulesOf {
  const granted = topology.keptSecurity?.anonymousAccess ? [] : READ_CATALOG;
  // Before the ACL system is bootstrapped, no token exists.
  if (
    (secrets?.token(MANAGEMENT_TOKEN) ?? null) === null ||
    !Object.values(facts).some((found) => found.reachable && found.agent?.acl?.enabled)
  )
    return async (secret, _datacenter, denies) => (secret === '' ? withDefault(granted, denies) : []);
  const server = aclSeen(facts);
  const ask = async <T>(question: (api: ConsulApi) => Promise<T>, secret?: string): Promise<T> => {
    if (server === undefined || secrets == null)
      throw new RaftyardError('consul-api', msg`the ACL tokens could not be read`);
    const agent = { name: server.node, container: server.container, role: 'server' } as const;
    const token = secret === undefined ? MANAGEMENT_TOKEN : () => secret;
    return await withHost(hostOf(topology, server.host), context, (connection) =>
      question(retryingRateLimits(verifiedAgent(connection, agent, secrets, token, context.signal))),
    );
  };
  const planned = plan.steps.flatMap(({ action }) => (action.kind === 'acl-tokens' ? action.policies : []));
  let ids: ReturnType<ConsulApi['aclPolicies']> | undefined;
  const ofPolicy = cached(async (name) => {
    const written = planned.findLast((policy) => policy.name === name);
    if (written !== undefined) return parseRules(written.rules).rules;
    ids ??= ask((api) => api.aclPolicies());
    const id = (await ids)[name];
    return id === undefined ? [] : parseRules((await ask((api) => api.aclPolicy(id))).rules).rules;
  });
  const ofRole = cached(async (name) => await ofLinks(await ask((api) => api.aclRole(name))));
  async function ofLinks({ policies, roles = [], identities = [] }: AclLinks): Promise<readonly AclRule[]> {
    const linked = await Promise.all([...policies.map(ofPolicy), ...roles.map(ofRole)]);
    return [...linked.flat(), ...identities.flatMap(identityRules)];
  }
  const ofToken = cached(async (secret) => {
    const token = await (secret === ''
      ? ask((api) => api.aclToken(ANONYMOUS))
      : ask((api) => api.aclSelf(), secret));
    return token && [...(await ofLinks(token)), ...(secret === '' ? granted : [])];
  });
  return async (secret, datacenter, denies) => {
    const rules = await ofToken(secret);
    if (rules !== null) return withDefault(rules, denies);
    if (datacenter === primaryDatacenter(topology)) return [];
    throw new RaftyardError('consul-api', msg`a token may be local to ${datacenter}`);
  };
}
