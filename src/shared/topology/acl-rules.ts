/**
 * Reads ACL rules in HCL or JSON, and evaluates them. Consul ignores keys that it does not know, so a misspelled rule would grant nothing
 * without an error. Source: https://developer.hashicorp.com/consul/docs/reference/acl/rule
 */
import { type Message, msg } from '../text/message.js';
import { parseConsulFile } from './agent-config/hcl.js';
import { isMapping } from './agent-config/values.js';
import { didYouMean, hasControlCharacters, show } from './text.js';

/** In ascending precedence among rules for the same name. */
const LEVELS = ['read', 'list', 'write', 'deny'] as const;
type Level = (typeof LEVELS)[number];

export interface AclRule {
  /** As written, such as `event_prefix`. */
  readonly resource: string;
  /** Absent for resources without names, such as `operator`. */
  readonly name?: string;
  readonly policy: Level;
  readonly intentions?: Level;
}

const UNNAMED = ['acl', 'keyring', 'mesh', 'operator', 'peering'];
const NAMED = ['agent', 'event', 'key', 'node', 'query', 'service', 'session'].flatMap((resource) => [
  resource,
  `${resource}_prefix`,
]);

/** Returns a rule as one line of HCL. */
export function formatRule({ resource, name, policy, intentions }: AclRule): string {
  if (name === undefined) return `${resource} = "${policy}"`;
  const more = intentions === undefined ? '' : `, intentions = "${intentions}"`;
  return `${resource} ${JSON.stringify(name)} { policy = "${policy}"${more} }`;
}

const levelsOf = (resource: string): readonly Level[] =>
  LEVELS.filter((level) => level !== 'list' || /^key(_prefix)?$/.test(resource));

function unnamedRule(resource: string, value: unknown): AclRule | Message {
  const policy = levelsOf(resource).find((level) => level === value);
  return policy === undefined
    ? msg`${resource} must be set once, to one of: ${levelsOf(resource)}`
    : { resource, policy };
}

const needsBlock = (resource: string): Message =>
  msg`write this rule with a name and a policy, such as ${formatRule({ resource, name: 'NAME', policy: 'read' })}`;

function namedRule(resource: string, name: string, body: unknown): AclRule | Message {
  if (!isMapping(body)) return needsBlock(resource);
  const label = `${resource} "${show(name)}"`;
  if (/\*|\$\{/.test(name) || hasControlCharacters(name))
    return msg`${label}: names in ACL rules have no wildcards, variables or control characters; a _prefix rule matches several names`;
  if (name === '' && !resource.endsWith('_prefix'))
    return msg`${label} matches nothing; to match every name, use ${resource}_prefix ""`;
  if (name.startsWith('/') && resource.startsWith('key'))
    return msg`"${show(name)}" begins with a slash, and Consul's keys do not: remove it`;
  const keys = resource.startsWith('service') ? ['policy', 'intentions'] : ['policy'];
  const unknown = Object.keys(body).find((key) => !keys.includes(key));
  if (unknown !== undefined) return didYouMean(msg`${label} has no key "${show(unknown)}"`, unknown, keys);
  const levels = levelsOf(resource);
  const [policy, intentions] = keys.map((key) => levels.find((level) => level === body[key]));
  if (policy === undefined || (intentions === undefined && 'intentions' in body))
    return msg`${`${label}: ${policy === undefined ? 'policy' : 'intentions'}`} must be set once, to one of: ${levels}`;
  return { resource, name, policy, ...(intentions === undefined ? {} : { intentions }) };
}

function rulesFor(resource: string, value: unknown): readonly (AclRule | Message)[] {
  if (UNNAMED.includes(resource)) return [unnamedRule(resource, value)];
  if (!NAMED.includes(resource))
    return [
      didYouMean(msg`"${show(resource)}" is not a supported ACL resource`, resource, [...UNNAMED, ...NAMED]),
    ];
  return [value]
    .flat()
    .flatMap((block) =>
      isMapping(block) && Object.keys(block).length > 0
        ? Object.entries(block).flatMap(([name, bodies]) =>
            [bodies].flat().map((body) => namedRule(resource, name, body)),
          )
        : [needsBlock(resource)],
    );
}

/** Returns the distinct valid rules of a policy, and what is wrong with the others. */
export function parseRules(text = ''): {
  readonly rules: readonly AclRule[];
  readonly problems: readonly Message[];
} {
  const policy = parseConsulFile(text, 'policy');
  const read = isMapping(policy)
    ? Object.entries(policy).flatMap(([resource, value]) => rulesFor(resource, value))
    : [msg`these rules are neither valid HCL nor valid JSON; check the braces and quotation marks`];
  const rules = read.filter((one): one is AclRule => 'resource' in one);
  return {
    rules: [...new Map(rules.map((rule) => [formatRule(rule), rule])).values()],
    problems: read.filter((one): one is Message => !('resource' in one)),
  };
}

/** Returns the access that rules give to a name: that of an exact rule, else that of the longest prefix. */
export function accessTo(rules: readonly AclRule[], resource: string, wanted: string): Level {
  const exact = rules.filter((rule) => rule.resource === resource && rule.name === wanted);
  const prefixes = rules.filter(
    (rule) => rule.resource === `${resource}_prefix` && wanted.startsWith(rule.name ?? ''),
  );
  const [best] = (exact.length > 0 ? exact : prefixes).toSorted(
    (a, b) =>
      (b.name ?? '').length - (a.name ?? '').length || LEVELS.indexOf(b.policy) - LEVELS.indexOf(a.policy),
  );
  return best?.policy ?? 'deny';
}
