/** What the button of each edit in a hint does. Pure. */
import { type EditName, type Message, msg } from '../../shared/text/index.js';
import { DEFAULT_LOG_LIMIT } from '../../shared/topology/agent-config/keys.js';
import { type DocumentValue, setField } from '../../shared/topology/index.js';

/** New values by their dotted keys; undefined removes a key. */
type EditedValues = Readonly<Record<string, DocumentValue | undefined>>;

export interface HintEdit {
  readonly label: Message;
  /** One key instead of values if only the user knows its value. */
  readonly set: EditedValues | string;
  /** The cluster's panel has no field for the key, so the document's text opens there. */
  readonly inText?: true;
}

const values = (label: Message, set: EditedValues): HintEdit => ({ label, set });
const field = (key: string): HintEdit => ({ label: msg`Edit ${key}`, set: key });
const inText = (key: string): HintEdit => ({ ...field(key), inText: true });
const turnOn = (key: string): HintEdit => values(msg`Turn on ${key}`, { [key]: true });
const turnOff = (key: string): HintEdit => values(msg`Turn off ${key}`, { [key]: false });
const keep = (key: string, value: DocumentValue): HintEdit => values(msg`Keep ${key} on`, { [key]: value });
const onAgain = (key: string): HintEdit => values(msg`Turn it on again`, { [key]: true });
const RESTART_DOCKER = msg`Restart Docker instead…`;

export const HINT_EDITS: Readonly<Record<EditName, HintEdit>> = {
  'agent-options': field('agentOptions'),
  api: field('api'),
  'api-containers': values(msg`Open the API to containers`, { api: 'containers' }),
  'api-loopback': values(msg`Keep the API on loopback`, { api: 'loopback' }),
  applications: inText('applications'),
  bootstrap: field('bootstrap'),
  'client-config': field('clientConfig'),
  config: field('config'),
  'daily-snapshots': field('dailySnapshots'),
  data: field('data'),
  dns: field('dns'),
  'dns-containers-off': turnOff('dns.containers'),
  'dns-containers-on': turnOn('dns.containers'),
  'dns-containers-restart': values(RESTART_DOCKER, { 'dns.containers': true, 'dns.restartDocker': true }),
  'dns-direct': values(msg`Ask the upstream servers directly`, { 'dns.localUpstream': false }),
  'dns-full-names': values(msg`Use full names only`, { 'dns.shortNames': false, 'dns.search': [] }),
  'dns-hosts-off': values(msg`Leave the hosts’ DNS unchanged`, { 'dns.hosts': false }),
  'dns-hosts-on': values(msg`Use systemd-resolved`, { 'dns.hosts': true }),
  'dns-no-search': values(msg`Use full names only`, { 'dns.search': [] }),
  'dns-resolver-off': turnOff('dns.resolver'),
  'dns-resolver-on': turnOn('dns.resolver'),
  'dns-restart': values(RESTART_DOCKER, { 'dns.restartDocker': true }),
  'dns-search-off': values(msg`Turn off ${'dns.search'}`, { 'dns.search': [] }),
  'dns-search-on': keep('dns.search', ['service.consul']),
  'dns-short-names': field('dns.shortNames'),
  'dns-short-names-off': turnOff('dns.shortNames'),
  'dns-short-names-on': keep('dns.shortNames', true),
  'dns-upstream': field('dns.upstream'),
  firewall: field('firewall'),
  'gossip-off': turnOff('secure.gossip'),
  hosts: inText('hosts'),
  image: field('image'),
  'kept-security': inText('keptSecurity'),
  'log-limit': values(msg`Limit the logs`, { logLimit: DEFAULT_LOG_LIMIT }),
  networks: field('networks'),
  'private-ports': field('privatePorts'),
  'public-ports': field('publicPorts'),
  registrar: field('registerContainers'),
  'registrar-image': values(msg`Use the default image`, { 'registerContainers.image': undefined }),
  'registrar-services': field('registerContainers.services'),
  'registrar-variables-off': turnOff('registerContainers.variables'),
  'registrar-variables-on': keep('registerContainers.variables', true),
  'rejoin-age': field('serverRejoinAgeMax'),
  'script-checks': inText('scriptChecks'),
  secure: field('secure'),
  'secure-acl': onAgain('secure.acl'),
  'secure-gossip': onAgain('secure.gossip'),
  'secure-in-text': inText('secure'),
  'secure-off': values(msg`Keep it unsecured`, { secure: false }),
  'secure-on': values(msg`Secure the cluster`, { secure: true }),
  'secure-tls': onAgain('secure.tls'),
  'server-config': field('serverConfig'),
  'tunnel-off': values(msg`Leave it unencrypted`, { tunnel: false }),
  'tunnel-on': values(msg`Encrypt with a tunnel`, { tunnel: true }),
  'wan-services': turnOn('wanServices'),
  workdir: field('workdir'),
};

/** Returns a document with the values of a hint's edit. */
export const withValues = (text: string, values: EditedValues): string =>
  Object.entries(values).reduce((edited, [key, value]) => setField(edited, key.split('.'), value), text);

/** Returns the line of a top-level key, counted from 1; the last line if the document lacks the key. */
export function lineOfKey(text: string, key: string): number {
  const lines = text.split('\n');
  return lines.findIndex((line) => line.startsWith(`${key}:`)) + 1 || lines.length;
}
