import { type Message, msg } from '../../../text/index.js';
import { type AclRule, accessTo, formatRule, parseRules } from '../../../topology/acl-rules.js';
import { ALL_KEYS, type Application } from '../../../topology/applications.js';
import type { Topology } from '../../../topology/types.js';

const TOKEN_PREFIX = 'acl-application/';
const POLICY_PREFIX = 'raftyard-application-';

/** Returns the name of an application's token in the secret store. */
export const applicationToken = (application: string): string => `${TOKEN_PREFIX}${application}`;

/** Returns the application that a current or replaced token belongs to; undefined for other tokens. */
export const applicationOfToken = (name: string): string | undefined =>
  name.startsWith(TOKEN_PREFIX) ? name.split('/')[1] : undefined;

/** Returns the name of an application's policy. */
export const applicationPolicy = (application: string): string => `${POLICY_PREFIX}${application}`;

/** Returns the application that a policy belongs to; undefined for other policies. */
export const applicationOfPolicy = (name: string): string | undefined =>
  name.startsWith(POLICY_PREFIX) ? name.slice(POLICY_PREFIX.length) : undefined;

/** One permission of an application. `name` is a service name, or a key prefix as written in the document. */
export type Grant =
  | { readonly kind: 'catalog' | 'locks' | 'agent' }
  | { readonly kind: 'rule'; readonly rule: AclRule }
  | { readonly kind: 'service' | 'read' | 'write'; readonly name: string };

/** Converts a key prefix from the document's format to Consul's. */
export const consulPrefix = (prefix: string): string => (prefix === ALL_KEYS ? '' : prefix);

/**
 * Returns an application's permissions in a fixed order. Every application can read the catalog, as anonymous requests can. Consul applies
 * the longest matching prefix, so a read prefix below a write prefix is omitted: it would revoke write access.
 */
export function grantsOf({ services, keys, locks, readAgent, rules }: Application): readonly Grant[] {
  const named = (kind: 'service' | 'read' | 'write', names: readonly string[]): readonly Grant[] =>
    [...new Set(names)].sort().map((name) => ({ kind, name }));
  const writable = (prefix: string): boolean =>
    keys.write.some((outer) => consulPrefix(prefix).startsWith(consulPrefix(outer)));
  return [
    { kind: 'catalog' },
    ...named('service', services),
    ...named(
      'read',
      keys.read.filter((prefix) => !writable(prefix)),
    ),
    ...named('write', keys.write),
    ...(locks ? [{ kind: 'locks' } as const] : []),
    ...(readAgent ? [{ kind: 'agent' } as const] : []),
    ...parseRules(rules).rules.map((rule) => ({ kind: 'rule', rule }) as const),
  ];
}

/** Returns a description of a grant. */
export function describeGrant(grant: Grant): Message {
  switch (grant.kind) {
    case 'catalog':
      return msg`read the catalog`;
    case 'service':
      return msg`register the service ${grant.name}`;
    case 'read':
      return grant.name === ALL_KEYS ? msg`read all keys` : msg`read keys that begin with ${grant.name}`;
    case 'write':
      return grant.name === ALL_KEYS
        ? msg`read and write all keys`
        : msg`read and write keys that begin with ${grant.name}`;
    case 'locks':
      return msg`create sessions for locks`;
    case 'agent':
      return msg`read the settings and metrics of agents`;
    case 'rule':
      return msg`use the rule ${formatRule(grant.rule)}`;
  }
}

const rule = (resource: string, name: string, policy: 'read' | 'write'): AclRule => ({
  resource,
  name,
  policy,
});

function rulesOf(grant: Grant): readonly AclRule[] {
  switch (grant.kind) {
    case 'catalog':
      return [rule('node_prefix', '', 'read'), rule('service_prefix', '', 'read')];
    case 'service':
      return [rule('service', grant.name, 'write')];
    case 'read':
    case 'write':
      return [rule('key_prefix', consulPrefix(grant.name), grant.kind)];
    case 'locks':
      return [rule('session_prefix', '', 'write')];
    case 'agent':
      return [rule('agent_prefix', '', 'read')];
    case 'rule':
      return [grant.rule];
  }
}

/** Returns the rules of an application's policy. Its own rules are rewritten, so Consul gets only what was validated. */
export const applicationRules = (application: Application): string =>
  grantsOf(application).flatMap(rulesOf).map(formatRule).join('\n');

/** Returns the access that an application's grants and rules together give to a name. */
export const accessOf = (application: Application, resource: 'agent' | 'key' | 'service', name: string) =>
  accessTo(grantsOf(application).flatMap(rulesOf), resource, name);

/** Returns whether an application may register a service. */
export const mayRegister = (application: Application, service: string): boolean =>
  accessOf(application, 'service', service) === 'write';

/** Returns the services that a policy's rules allow to register. A prefix ends in `*`. */
export const servicesInRules = (rules: string): readonly string[] =>
  rules
    .split('\n')
    .filter((line) => line.startsWith('service'))
    .flatMap((line) => parseRules(line).rules)
    .filter(({ policy }) => policy === 'write')
    .map(({ resource, name = '' }) => (resource === 'service' ? name : `${name}*`));

/** Returns whether a service is among those of {@link servicesInRules}. */
export const isAmong = (services: readonly string[], service: string): boolean =>
  services.some((one) => (one.endsWith('*') ? service.startsWith(one.slice(0, -1)) : one === service));

/** A token is recognized by the application's name at the end of its description. */
const descriptionOf = (application: string): string => `Raftyard: the application ${application}`;

/** Returns a policy and a token for every application. */
export function applicationAcls({ applications = [] }: Pick<Topology, 'applications'>) {
  return {
    policies: applications.map((application) => ({
      name: applicationPolicy(application.name),
      description: descriptionOf(application.name),
      rules: applicationRules(application),
    })),
    tokens: applications.map(({ name }) => ({
      secret: applicationToken(name),
      description: descriptionOf(name),
      policies: [applicationPolicy(name)],
    })),
  };
}
