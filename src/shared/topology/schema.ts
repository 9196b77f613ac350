/** Schema of a document as written: zod defines the fields, fields.ts validates their values. */

import { z } from 'zod';
import { isMessage, type Message, msg } from '../text/message.js';
import { MAX_DATACENTERS, MAX_HOSTS } from '../values/index.js';
import { consulConfig } from './agent-config/values.js';
import { application, applicationKeys } from './applications.js';
import { DEFAULT_GROUP_NAME, GROUP_CONTAINER } from './client-groups.js';
import { connectionSchema } from './connection.js';
import { expectedService } from './expect.js';
import * as rule from './fields.js';
import { FORMATS } from './format.js';
import { writtenAt } from './lenient.js';
import { listenShape } from './listen.js';
import { muteEntry } from './mute.js';
import { registrarOptions } from './register-containers.js';
import type { Path, Report } from './report.js';
import { runtimeShape } from './runtime.js';
import { secureParts } from './secure-parts.js';
import { check, service } from './services-shape.js';
import { shapeOf } from './setting-kinds.js';
import { SETTINGS } from './settings.js';
import { didYouMean, show, tooMany } from './text.js';
import { secret, text } from './text-shape.js';
import { tunnelEndpoint, tunnelOptions } from './tunnel.js';
import { unmanagedAgent } from './unmanaged.js';

const ssh = z.strictObject({
  client: z
    .enum(['builtin', 'openssh'])
    .optional()
    .describe(
      "Whether to connect with Raftyard's built-in SSH client or with this computer's `ssh` program.",
    ),
  user: text(rule.sshUser)
    .optional()
    .describe('User to log in as. Defaults to the user in `~/.ssh/config`, or else to `root`.'),
  port: z
    .int()
    .min(1)
    .max(65535)
    .optional()
    .describe('SSH port. Defaults to the port in `~/.ssh/config`, or else to 22.'),
  identity: text(rule.identityPath).optional().describe('Path of a private key on this computer.'),
  agent: z
    .boolean()
    .optional()
    .describe('Log in with your SSH agent. This is the default unless you set `identity` or `password`.'),
  password: secret
    .optional()
    .describe('Where to get the login password: `env:NAME`, `file:PATH` or `prompt`.'),
  passphrase: secret
    .optional()
    .describe("Where to get the private key's passphrase, written like `password`."),
  sudoPassword: secret.optional().describe('Where to get the sudo password, written like `password`.'),
  hostKeys: z
    .array(text(rule.hostKey, 4096))
    .max(16)
    .optional()
    .describe('Public SSH host keys that Raftyard accepts from this host, such as `ssh-ed25519 AAAA…`.'),
  jump: z
    .array(text(rule.hostEntryName))
    .max(8)
    .optional()
    .describe('Names of the jump hosts to connect through, in order. Each must be listed under `hosts`.'),
});

const sharedSsh = ssh.omit({ hostKeys: true });

const host = z.strictObject({
  name: text(rule.hostEntryName).describe('Name by which the rest of the document refers to this host.'),
  address: text(rule.sshAddress).describe(
    'Where to connect over SSH: an IP address, a DNS name, or an alias in `~/.ssh/config`.',
  ),
  advertise: text(rule.advertiseAddress)
    .optional()
    .describe("IP address at which other agents reach this host's agent. Defaults to `address`."),
  advertiseWan: text(rule.advertiseAddress)
    .optional()
    .describe('IP address at which servers of other datacenters reach this host. Defaults to `advertise`.'),
  tunnelEndpoint: text(tunnelEndpoint)
    .optional()
    .describe(
      "IP address and UDP port at which the other hosts reach this host's tunnel. Defaults to `advertise` and the tunnel's port.",
    ),
  tunnelAddress: text(rule.advertiseAddress)
    .optional()
    .describe("This host's address in the tunnel. By default, Raftyard derives it from `advertise`."),
  httpApi: text(rule.httpApi)
    .optional()
    .meta({ description: "Address of an imported agent's HTTP API.", default: '127.0.0.1:8500' }),
  token: secret
    .optional()
    .describe('Where to get the ACL token for an imported agent: `env:NAME`, `file:PATH` or `prompt`.'),
  unmanaged: unmanagedAgent
    .optional()
    .describe('Describes an imported agent, which Raftyard monitors but does not manage until you adopt it.'),
  listen: listenShape,
  runtime: runtimeShape,
  ssh: ssh
    .optional()
    .describe('SSH settings for this host. Each key overrides the same key of the top-level `ssh`.'),
});

const node = z.strictObject({
  name: text(rule.nodeName).describe(
    'Node name in Consul. DNS does not resolve names with dots or underscores.',
  ),
  host: text(rule.hostEntryName).describe(
    'Name of the entry in `hosts` that runs this node. A host can run only one node.',
  ),
  role: z
    .enum(['server', 'client'])
    .optional()
    .meta({ description: 'Role of the agent.', default: 'server' }),
  bootstrap: z
    .boolean()
    .optional()
    .describe('With `bootstrap: classic`, marks the server that the other servers join.'),
  container: text(rule.containerName).optional().describe('Container name. Defaults to `consul-NAME`.'),
  agentOptions: SETTINGS.agentOptions.schema
    .optional()
    .describe("Options for `consul agent`, added after the cluster's `agentOptions`."),
  config: consulConfig
    .optional()
    .describe(
      "Consul configuration that overrides the cluster's `config`, `serverConfig` and `clientConfig`.",
    ),
  services: z.array(service).max(1000).optional().describe('Services that this agent registers.'),
});

const clientGroup = z.strictObject({
  addresses: z
    .array(z.string())
    .min(1)
    .max(MAX_HOSTS)
    .describe(
      "IP addresses of the group's hosts, or ranges such as `10.0.0.[11:40]`. Each host runs one client.",
    ),
  name: text(rule.nodeName).optional().meta({
    description: 'Prefix of the node and host names, as in `client-10-0-0-11`.',
    default: DEFAULT_GROUP_NAME,
  }),
  container: text(rule.containerName)
    .optional()
    .meta({ description: "Name of the agent's container on each host.", default: GROUP_CONTAINER }),
  ...node.pick({ agentOptions: true, config: true, services: true }).shape,
  ssh: sharedSsh
    .optional()
    .describe("SSH settings for the group's hosts. They override the top-level `ssh`."),
});

const datacenter = z.strictObject({
  name: text(rule.datacenterName).describe(
    'Name of the datacenter. It can contain lowercase letters, digits, `-` and `_`.',
  ),
  nodes: z.array(node).min(1).max(MAX_HOSTS).describe('The Consul agents of this datacenter.'),
  clients: z.array(clientGroup).max(256).optional().describe('Groups of clients that are configured alike.'),
});

export const documentSchema = z.strictObject({
  raftyard: z.literal(FORMATS).describe('Format of the document. New documents have 2.'),
  id: text(rule.uuid).meta({
    description: 'UUID that identifies the cluster on its hosts.',
    pattern: '^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$',
  }),
  ...shapeOf(SETTINGS),
  ssh: sharedSsh.optional().describe('SSH settings for all hosts.'),
  datacenters: z.array(datacenter).min(1).max(MAX_DATACENTERS).describe('Datacenters and their nodes.'),
  hosts: z.array(host).min(1).max(MAX_HOSTS).describe('Machines that run nodes or serve as jump hosts.'),
});

/** The document of a cluster that is connected by address. */
export const addressDocumentSchema = z.strictObject({
  ...documentSchema.pick({ raftyard: true, id: true }).shape,
  ...shapeOf({ name: SETTINGS.name, label: SETTINGS.label, expect: SETTINGS.expect, mute: SETTINGS.mute }),
  connection: connectionSchema.describe(
    'HTTP API of a running cluster, in place of `datacenters` and `hosts`.',
  ),
});

/** A document as written, with a valid schema but without defaults. */
export type WrittenDocument = z.infer<typeof documentSchema>;

/** Returns the keys allowed in the mapping at a path. */
export function knownKeys(path: Path): readonly string[] {
  const shapes: Record<string, object> = {
    '': documentSchema.shape,
    ...Object.fromEntries(
      Object.entries(SETTINGS).flatMap(([key, { schema }]) =>
        schema instanceof z.ZodObject ? [[key, schema.shape]] : [],
      ),
    ),
    connection: connectionSchema.shape,
    'expect/#': expectedService.shape,
    'mute/#': muteEntry.shape,
    'applications/#': application.shape,
    'applications/#/keys': applicationKeys.shape,
    registerContainers: registrarOptions.shape,
    secure: secureParts.shape,
    tunnel: tunnelOptions.shape,
    'datacenters/#': datacenter.shape,
    'datacenters/#/nodes/#': node.shape,
    'datacenters/#/nodes/#/services/#': service.shape,
    'datacenters/#/nodes/#/services/#/checks/#': check.shape,
    'datacenters/#/nodes/#/services/#/check': check.shape,
    'datacenters/#/clients/#': clientGroup.shape,
    'datacenters/#/clients/#/ssh': sharedSsh.shape,
    ssh: sharedSsh.shape,
    'hosts/#': host.shape,
    'hosts/#/ssh': ssh.shape,
    'hosts/#/listen': listenShape.unwrap().shape,
    'hosts/#/runtime': runtimeShape.unwrap().shape,
    'hosts/#/unmanaged': unmanagedAgent.shape,
  };
  const pattern = path.map((s) => (typeof s === 'number' ? '#' : s)).join('/');
  return Object.keys(shapes[pattern] ?? shapes[pattern.replace('/clients/', '/nodes/')] ?? {});
}

const MAPPING = msg`must be a mapping (key: value)`;
const TYPES: Readonly<Record<string, Message>> = {
  string: msg`must be text`,
  number: msg`must be a number`,
  int: msg`must be an integer`,
  boolean: msg`must be true or false`,
  array: msg`must be a list (lines that begin with -)`,
  object: MAPPING,
  record: MAPPING,
};

/** Messages for empty lists, the first errors that a user sees on an empty canvas. */
const EMPTY: Readonly<Record<string, Message>> = {
  datacenters: msg`the cluster has no datacenter yet`,
  nodes: msg`this datacenter has no server yet`,
  hosts: msg`the cluster has no host yet`,
};

const INVALID = msg`is not valid here`;

/** Of a union that refuses a mapping, returns the errors inside that mapping. */
function withinUnion(issue: z.core.$ZodIssue): z.core.$ZodIssue[] {
  const inner =
    issue.code === 'invalid_union' && issue.errors.find((all) => all.some(({ path }) => path.length > 0));
  return inner ? inner.map((one) => ({ ...one, path: [...issue.path, ...one.path] })) : [issue];
}

/** Reports schema errors as findings. Returns the document if there are none, else undefined. */
export function checkShape<Written>(
  schema: z.ZodType<Written>,
  value: unknown,
  report: Report,
): Written | undefined {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  for (const issue of result.error.issues.flatMap(withinUnion)) {
    const path = issue.path.map((s) => (typeof s === 'number' ? s : String(s)));
    const given = writtenAt(value, path);
    if (issue.code === 'unrecognized_keys') {
      for (const key of issue.keys) {
        report.add(
          'unknown-key',
          [...path, key],
          () =>
            path.length === 0 && knownKeys(path).includes(key)
              ? msg`${key} is for clusters with hosts, and cannot be combined with connection`
              : didYouMean(msg`unknown key "${show(key)}"`, key, knownKeys(path)),
          { at: 'key' },
        );
      }
    } else if (issue.code === 'custom') {
      const { code, message }: Record<string, unknown> = issue.params ?? {};
      report.add(typeof code === 'string' ? code : 'invalid', path, isMessage(message) ? message : INVALID);
    } else if (given === undefined || given === null) {
      const name = path.at(-1);
      const message = typeof name === 'string' ? msg`${name} is missing` : msg`this entry is empty`;
      report.add('missing', path, message, { at: 'key' });
    } else if (issue.code === 'invalid_value') {
      const choices = issue.values.map(String);
      const message = msg`must be one of: ${choices}`;
      report.add('bad-choice', path, () =>
        typeof given === 'string' ? didYouMean(message, given, choices) : message,
      );
    } else if (issue.code === 'invalid_type') {
      const quotes = issue.expected === 'string' && typeof given !== 'object';
      const message = quotes ? msg`must be text; put it in quotes` : (TYPES[issue.expected] ?? INVALID);
      report.add('wrong-type', path, message);
    } else if (issue.code === 'too_small' || issue.code === 'too_big') {
      const few = issue.code === 'too_small';
      const limit = Number(few ? issue.minimum : issue.maximum);
      if (!Array.isArray(given))
        report.add(
          'out-of-range',
          path,
          few ? msg`must be at least ${limit}` : msg`must be at most ${limit}`,
        );
      // All lists with a minimum length require one entry.
      else if (few)
        report.add('empty', path, EMPTY[String(path.at(-1))] ?? msg`must have at least one entry`, {
          at: 'key',
        });
      else report.add('too-many', path, tooMany(limit), { at: 'key' });
    } else report.add('invalid', path, INVALID);
  }
  return undefined;
}
