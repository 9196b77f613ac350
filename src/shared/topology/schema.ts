/** Schema of a document as written: zod defines the fields, fields.ts validates their values. */

import { z } from 'zod';
import { agentSettingsShape } from '../features/agent-config/document.js';
import { application, applicationKeys } from '../features/applications/document.js';
import { registerContainers, registrarOptions } from '../features/registrar/document.js';
import { isMessage, type Message, msg } from '../text/message.js';
import { MAX_DATACENTERS, MAX_HOSTS } from '../values/index.js';
import { certificateLifetime } from './certificate-lifetime.js';
import { MAX_UPSTREAM, searchDomain, upstreamAddress } from './dns.js';
import * as rule from './fields.js';
import { writtenAt } from './lenient.js';
import { registryMirror, registryUser } from './pull.js';
import type { Path, Report } from './report.js';
import { nodeMetaOption } from './service-fields.js';
import { check, service } from './services-shape.js';
import { didYouMean, show, tooMany } from './text.js';
import { text } from './text-shape.js';
import { DOCUMENT_VERSION } from './types.js';

const agentOptions = z
  .array(text((option) => rule.agentOption(option) ?? nodeMetaOption(option), 1024))
  .max(64)
  .optional();

const ssh = z.strictObject({
  client: z.enum(['builtin', 'openssh']).optional(),
  user: text(rule.sshUser).optional(),
  port: z.int().min(1).max(65535).optional(),
  identity: text(rule.identityPath).optional(),
  agent: z.boolean().optional(),
  password: text(rule.secretReference).optional(),
  passphrase: text(rule.secretReference).optional(),
  sudoPassword: text(rule.secretReference).optional(),
  hostKeys: z.array(text(rule.hostKey, 4096)).max(16).optional(),
  jump: z.array(text(rule.hostEntryName)).max(8).optional(),
});

const host = z.strictObject({
  name: text(rule.hostEntryName),
  address: text(rule.sshAddress),
  advertise: text(rule.advertiseAddress).optional(),
  advertiseWan: text(rule.advertiseAddress).optional(),
  httpApi: text(rule.httpApi).optional(),
  token: text(rule.secretReference).optional(),
  ssh: ssh.optional(),
});

const node = z.strictObject({
  name: text(rule.nodeName),
  host: text(rule.hostEntryName),
  role: z.enum(['server', 'client']).optional(),
  bootstrap: z.boolean().optional(),
  container: text(rule.containerName).optional(),
  agentOptions,
  config: agentSettingsShape.config,
  services: z.array(service).max(1000).optional(),
});

const datacenter = z.strictObject({
  name: text(rule.datacenterName),
  nodes: z.array(node).min(1).max(MAX_HOSTS),
});

const secure = z.strictObject({
  gossip: z.boolean().optional(),
  tls: z.boolean().optional(),
  acl: z.boolean().optional(),
});

const pull = z.strictObject({
  mirror: text(registryMirror).optional(),
  user: text(registryUser).optional(),
  password: text(rule.secretReference).optional(),
});

const dns = z.strictObject({
  containers: z.boolean().optional(),
  hosts: z.boolean().optional(),
  upstream: z.array(text(upstreamAddress)).max(MAX_UPSTREAM).optional(),
  search: z.array(text(searchDomain)).max(6).optional(),
});

/** Beyond these limits, no server counts as healthy or votes within the time that a change waits for it. */
const autopilot = z
  .strictObject({
    cleanupDeadServers: z.boolean(),
    lastContactThreshold: text(rule.durationWithin('200ms', '1m'), 16),
    maxTrailingLogs: z.int().min(100).max(1_000_000),
    serverStabilizationTime: text(rule.durationWithin('1s', '30s'), 16),
  })
  .partial();

export const documentSchema = z.strictObject({
  raftyard: z.literal(DOCUMENT_VERSION),
  id: text(rule.uuid),
  name: text(rule.clusterName),
  label: text(rule.label, 24).optional(),
  image: text(rule.imageReference),
  pull: pull.optional(),
  bootstrap: z.enum(['robust', 'classic']).optional(),
  api: z.enum(['loopback', 'containers', 'exposed']).optional(),
  firewall: z.enum(['open', 'disable', 'leave']).optional(),
  data: z.enum(['volume', 'anonymous']).optional(),
  secure: secure.optional(),
  certificateLifetime: text(certificateLifetime, 16).optional(),
  dns: dns.optional(),
  workdir: text(rule.workingDirectory).optional(),
  raftMultiplier: z.int().min(1).max(10).optional(),
  agentOptions,
  ...agentSettingsShape,
  scriptChecks: z.boolean().optional(),
  prometheus: z.boolean().optional(),
  disableUpdateCheck: z.boolean().optional(),
  serverRejoinAgeMax: text(rule.rejoinAge, 16).optional(),
  clientsAtOnce: z.union([z.int().min(1).max(999), text(rule.atOnce, 16)]).optional(),
  autopilot: autopilot.optional(),
  dailySnapshots: z.int().min(1).max(366).optional(),
  snapshotDays: z.int().min(1).max(3660).optional(),
  snapshotToken: z.boolean().optional(),
  applications: z.array(application).max(200).optional(),
  registerContainers: registerContainers.optional(),
  datacenters: z.array(datacenter).min(1).max(MAX_DATACENTERS),
  hosts: z.array(host).min(1).max(MAX_HOSTS),
});

/** A document as written, with a valid schema but without defaults. */
export type WrittenDocument = z.infer<typeof documentSchema>;

/** Returns the keys allowed in the mapping at a path. */
export function knownKeys(path: Path): readonly string[] {
  const shapes: Record<string, object> = {
    '': documentSchema.shape,
    secure: secure.shape,
    dns: dns.shape,
    autopilot: autopilot.shape,
    pull: pull.shape,
    'applications/#': application.shape,
    'applications/#/keys': applicationKeys.shape,
    registerContainers: registrarOptions.shape,
    'datacenters/#': datacenter.shape,
    'datacenters/#/nodes/#': node.shape,
    'datacenters/#/nodes/#/services/#': service.shape,
    'datacenters/#/nodes/#/services/#/checks/#': check.shape,
    'datacenters/#/nodes/#/services/#/check': check.shape,
    'hosts/#': host.shape,
    'hosts/#/ssh': ssh.shape,
  };
  const pattern = path.map((s) => (typeof s === 'number' ? '#' : s)).join('/');
  return Object.keys(shapes[pattern] ?? {});
}

const MAPPING = msg`must be a mapping (key: value)`;
const TYPES: Readonly<Record<string, Message>> = {
  string: msg`must be text`,
  number: msg`must be a number`,
  int: msg`must be a whole number`,
  boolean: msg`must be true or false`,
  array: msg`must be a list (lines that begin with -)`,
  object: MAPPING,
  record: MAPPING,
};

/** What a person meets first on an empty canvas. */
const EMPTY: Readonly<Record<string, Message>> = {
  datacenters: msg`the cluster has no datacenter yet`,
  nodes: msg`this datacenter has no server yet`,
  hosts: msg`the cluster has no host yet`,
};

const INVALID = msg`is not valid here`;

/** null: zod passes its issues on as arguments, and some 100,000 of them overflow the stack. */
function parsed(value: unknown) {
  try {
    return documentSchema.safeParse(value);
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Reports schema errors as findings. Returns the document if there are none, else undefined. */
export function checkShape(value: unknown, report: Report): WrittenDocument | undefined {
  const result = parsed(value);
  if (result === null) {
    report.add('too-large', [], msg`the document has too many keys and values`);
    return undefined;
  }
  if (result.success) return result.data;
  for (const issue of result.error.issues) {
    const path = issue.path.map((s) => (typeof s === 'number' ? s : String(s)));
    const given = writtenAt(value, path);
    if (issue.code === 'unrecognized_keys') {
      for (const key of issue.keys) {
        report.add(
          'unknown-key',
          [...path, key],
          () => didYouMean(msg`unknown key "${show(key)}"`, key, knownKeys(path)),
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
