/** The document's `applications` key: the applications that can access the cluster, and their permissions. */
import { z } from 'zod';
import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import { defined } from '../values/defined.js';
import { parseRules } from './acl-rules.js';
import * as rule from './fields.js';
import { serviceName } from './service-fields.js';
import { show } from './text.js';
import { refuse, text } from './text-shape.js';

export interface Application {
  readonly name: string;
  /** Hosts that get its env file. */
  readonly hosts: readonly string[];
  /** Names of the services that it may register. */
  readonly services: readonly string[];
  /** Prefixes of the keys that it may read and write. */
  readonly keys: { readonly read: readonly string[]; readonly write: readonly string[] };
  /** It may create sessions, which locks and leader election need. */
  readonly locks: boolean;
  /** It may read the agents' own settings and metrics. */
  readonly readAgent: boolean;
  /** Further ACL rules, in HCL or JSON. */
  readonly rules?: string;
  /** Group on the hosts that may read its env file; absent: only root. */
  readonly group?: string;
}

/** Returns whether a text is valid as part of a file name and of a policy name. Consul compares policy names without case. */
export const isApplicationName = (name: string): boolean =>
  /^[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?$/.test(name);

const applicationName: rule.Rule = (value) =>
  isApplicationName(value)
    ? undefined
    : {
        code: 'bad-application-name',
        message: msg`"${show(value)}" is not a valid application name: use lowercase letters, digits and inner - and _, at most 63 characters`,
      };

/** Rejects characters that could end a string in Consul's rule language, and wildcards, which it does not support. */
const ruleText: rule.Rule = (value) => {
  if (/["\\]|\$\{/.test(value))
    return {
      code: 'bad-grant',
      message: msg`"${show(value)}" cannot be used in an ACL rule: remove quotation marks, backslashes and ${'${'}`,
    };
  return value.includes('*')
    ? {
        code: 'bad-grant',
        message: msg`"${show(value)}" contains *, but ACL rules have no wildcards: list each service, and specify keys as a prefix such as config/`,
      }
    : undefined;
};

const keyPrefix: rule.Rule = (value) =>
  value.startsWith('/') && value !== ALL_KEYS
    ? {
        code: 'bad-grant',
        message: msg`"${show(value)}" begins with a slash, and Consul's keys do not: remove it`,
      }
    : ruleText(value);

/** Stands for the whole key/value store. An empty text would be too easy to write by accident. */
export const ALL_KEYS = '/';

const groupName: rule.Rule = (value) =>
  /^([A-Za-z_][A-Za-z0-9_.-]{0,31}|[1-9]\d{0,8})$/.test(value)
    ? undefined
    : { code: 'bad-group', message: msg`"${show(value)}" is neither the name nor the ID of a group` };

export const applicationKeys = z.strictObject({
  read: z.array(text(keyPrefix)).max(100).optional().describe('Key prefixes that the application may read.'),
  write: z
    .array(text(keyPrefix))
    .max(100)
    .optional()
    .describe('Key prefixes that the application may read and write.'),
});

export const application = z.strictObject({
  name: text(applicationName).describe(
    'Name of the application. It can contain lowercase letters and digits, with `-` or `_` between them.',
  ),
  hosts: z
    .array(text(rule.hostEntryName))
    .optional()
    .describe("Hosts that get the application's env file, which holds Consul's address and the token."),
  services: z
    .array(text((value) => ruleText(value) ?? serviceName(value)))
    .max(100)
    .optional()
    .describe('Names of the services that the application may register.'),
  keys: applicationKeys
    .optional()
    .describe("The application's access to the KV store. The prefix `/` stands for all keys."),
  locks: z
    .boolean()
    .optional()
    .describe(
      'Let the application create sessions, which locks require. To run `consul lock`, it also needs `readAgent`.',
    ),
  readAgent: z
    .boolean()
    .optional()
    .describe("Let the application read the agents' settings, metrics and logs."),
  rules: z
    .string()
    .max(16_384)
    .superRefine((value, context) => {
      for (const message of parseRules(value).problems) refuse(context, { code: 'bad-grant', message });
    })
    .optional()
    .describe("Additional ACL rules for the application's token, in HCL or JSON."),
  group: z
    .preprocess((value) => (typeof value === 'number' ? String(value) : value), text(groupName))
    .optional()
    .meta({
      description: 'Name or ID of a Linux group that may read the env file.',
      type: ['string', 'integer'],
    }),
});

/** Returns the applications with their defaults; undefined if there are none. */
export function applicationsFrom(
  written: readonly z.infer<typeof application>[] = [],
): readonly Application[] | undefined {
  const applications = written.map(
    ({ name, hosts = [], services = [], keys, locks = false, readAgent = false, rules, group }) => ({
      name,
      hosts,
      services,
      keys: { read: keys?.read ?? [], write: keys?.write ?? [] },
      locks,
      readAgent,
      ...defined({ rules, group }),
    }),
  );
  return applications.length === 0 ? undefined : applications;
}

const listed = (key: string, values: readonly string[]) => (values.length === 0 ? {} : { [key]: values });

/** Returns an application as written in a document, without defaults. */
export function writeApplication({
  name,
  hosts,
  services,
  keys,
  locks,
  readAgent,
  rules,
  group,
}: Application): Record<string, unknown> {
  const grants = { ...listed('read', keys.read), ...listed('write', keys.write) };
  return {
    name,
    ...listed('hosts', hosts),
    ...listed('services', services),
    ...(Object.keys(grants).length === 0 ? {} : { keys: grants }),
    ...(locks ? { locks } : {}),
    ...(readAgent ? { readAgent } : {}),
    ...defined({ rules, group }),
  };
}

/** Returns an application of the document. @throws RaftyardError usage if it has none of this name */
export function applicationNamed(
  { applications = [] }: { readonly applications?: readonly Application[] },
  wanted: string,
): Application {
  const found = applications.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  throw new RaftyardError('usage', msg`the document has no application ${wanted}`, {
    hint:
      applications.length === 0
        ? msg`Add it under applications, and apply the document.`
        : msg`Available applications: ${applications.map(({ name }) => name)}.`,
  });
}
