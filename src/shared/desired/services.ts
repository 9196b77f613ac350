/**
 * The services of a node as a configuration file of its agent, and as the catalog reports them once the agent has read it.
 *
 * Registered through the API, they would stay after their removal from the document. A plan compares the document with the catalog, so it
 * also notices a missed reload.
 */
import type { ImageFamily } from '../consul/index.js';
import { digestOf } from '../digest.js';
import { checksIn, commandEntries, isDockerEntry } from '../topology/agent-config/values.js';
import { kindOf } from '../topology/index.js';
import type { Node, Service, ServiceCheck, Topology } from '../topology/types.js';
import { defined } from '../values/defined.js';
import { has } from '../versions/index.js';
import { agentToken } from './acl.js';
import { catalogPort, isInDefaultScope } from './agent-config/services.js';
import { secretDirectory, secretPlaceholder } from './paths.js';
import type { DesiredServices, RegisteredService, Settings } from './types.js';

/** Prefix of the notes that mark and fully describe our checks: Consul's UI shows them, and the plan compares them. */
export const NOTES_PREFIX = 'Raftyard: ';

export const DOCKER_SOCKET = '/var/run/docker.sock';

const words = (command: readonly string[] | undefined): string =>
  (command ?? []).join(' ').replace(/[\t\r\n]+/g, ' ');

/** Returns a short description of a check, used as its name. */
function nameOf(check: ServiceCheck): string {
  switch (kindOf(check)) {
    case 'http':
      return `HTTP ${check.http}`;
    case 'tcp':
      return `TCP ${check.tcp}`;
    case 'ttl':
      return `TTL ${check.ttl}`;
    case 'grpc':
      return `gRPC ${check.grpc}`;
    case 'h2ping':
      return `HTTP/2 ping ${check.h2ping}`;
    case 'udp':
      return `UDP ${check.udp}`;
    case 'alias':
      return `Alias of ${[check.alias_service, check.alias_node].filter(Boolean).join(' on ')}`;
    case 'docker':
      return `${words(check.command)} in ${check.docker}`;
    default:
      return words(check.script);
  }
}

/** Returns the keys of a check that are passed to Consul unchanged. */
function optionsOf(check: ServiceCheck): Settings {
  const own = ['http', 'tcp', 'ttl', 'docker', 'command', 'script', 'interval', 'timeout', 'notes'];
  return Object.fromEntries(Object.entries(check).filter(([key]) => !own.includes(key)));
}

export function notesOf(check: ServiceCheck): string {
  const options = optionsOf(check);
  // A digest, since everyone can read the notes in the catalog.
  const more = Object.keys(options).length === 0 ? '' : `, options ${digestOf(options).slice(0, 8)}`;
  const notes = check.notes === undefined ? '' : `. ${check.notes}`;
  const every = check.interval === undefined ? '' : ` every ${check.interval}`;
  const within = check.timeout === undefined ? '' : `, timeout ${check.timeout}`;
  // The command is a list, as in the document: two commands can look alike when they are joined.
  const command = check.command ?? check.script;
  const exactly = command === undefined ? '' : ` ${JSON.stringify(command)}`;
  const what =
    check.docker !== undefined
      ? `in container ${check.docker}`
      : check.script !== undefined
        ? 'script'
        : nameOf(check);
  return `${NOTES_PREFIX}${what}${exactly}${every}${within}${more}${notes}`;
}

/** https://developer.hashicorp.com/consul/docs/reference/service/health-check */
function checkSettings(check: ServiceCheck, family: ImageFamily): Settings {
  const { http, tcp, ttl, docker, command, script, interval, timeout } = check;
  return {
    ...(has(family.version, 'key', 'services.checks.name') ? { name: nameOf(check).slice(0, 128) } : {}),
    notes: notesOf(check),
    ...defined({ http, tcp, ttl }),
    ...(docker === undefined ? {} : { docker_container_id: docker, args: command }),
    ...defined({ args: script, interval, timeout }),
    ...optionsOf(check),
  };
}

/** https://developer.hashicorp.com/consul/docs/reference/service */
function serviceSettings(service: Service, family: ImageFamily, token: string | undefined): Settings {
  const { name, id, port, address, tags, meta, checks, ...options } = service;
  return {
    id,
    name,
    ...defined({ port, address }),
    ...(tags.length === 0 ? {} : { tags }),
    ...(Object.keys(meta).length === 0 ? {} : { meta }),
    ...options,
    ...(checks.length === 0 ? {} : { checks: checks.map((check) => checkSettings(check, family)) }),
    ...defined({ token }),
  };
}

function registeredOf(service: Service): RegisteredService {
  const { id, name, address = '', tags, meta, checks } = service;
  return {
    ...{ id, name, port: catalogPort(service), address, tags, meta, checks: checks.map(notesOf).sort() },
    ...(service.enable_tag_override === true ? { anyTags: true } : {}),
  };
}

/** Returns the entries that run commands in a node's `config` and in the sidecars of its services. */
const otherCommands = ({ config, services = [] }: Node) =>
  commandEntries([config, ...services.map(({ connect }) => connect)]);

/** Returns whether any check of a node needs the Docker socket. */
export const needsDockerSocket = (node: Node): boolean =>
  otherCommands(node).some(isDockerEntry) ||
  (node.services ?? []).some(({ checks }) => checks.some(({ docker }) => docker !== undefined));

/** Returns whether any check of a node runs a command, in whichever container. */
export const runsCommands = (node: Node): boolean =>
  otherCommands(node).length > 0 ||
  (node.services ?? []).some(({ checks }) =>
    checks.some(({ docker, script }) => docker !== undefined || script !== undefined),
  );

/**
 * Returns the agent setting that allows such checks: only from configuration files, never over the HTTP API, where anyone who reaches it
 * could run any command (consul #3087). Changing it requires a restart.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#enable_local_script_checks
 */
export const checkConsent = (node: Node): Settings =>
  runsCommands(node) ? { enable_local_script_checks: true } : {};

/**
 * Returns the services file of a node, which also has the checks of its `config`; undefined in the classic style, which has no
 * configuration directory.
 *
 * A service is registered with its own token, or else with the agent's default token. The default token also applies to every anonymous
 * request, so each service is given the agent's token instead, in a root-only file. Source:
 * https://developer.hashicorp.com/consul/docs/reference/service#token
 */
export function desiredServices(
  topology: Topology,
  node: Node,
  family: ImageFamily,
): DesiredServices | undefined {
  if (topology.bootstrap === 'classic') return undefined;
  const { services = [] } = node;
  const plain = `${topology.workdir}/config/services.json`;
  const hidden = `${secretDirectory(topology.workdir)}/services.json`;
  const { acl } = topology.secure;
  const places = acl ? { path: hidden, otherPath: plain } : { path: plain, otherPath: hidden };
  const registered = services.filter(isInDefaultScope).map(registeredOf);
  const checks = checksIn(node.config ?? {});
  if (services.length + checks.length === 0) return { ...places, registered };
  const token = acl ? secretPlaceholder(agentToken(node.name)) : undefined;
  const definitions = {
    services: services.map((entry) => serviceSettings(entry, family, token)),
    ...(checks.length === 0 ? {} : { checks: checks.map((check) => ({ ...check, token })) }),
  };
  const content = `${JSON.stringify(definitions, null, 2)}\n`;
  return acl
    ? { ...places, secret: { path: hidden, template: content }, registered }
    : { ...places, file: { path: plain, mode: 0o644, content }, registered };
}

const sorted = (map: Readonly<Record<string, string>>): string =>
  JSON.stringify(Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1)));

function same(a: RegisteredService, b: RegisteredService): boolean {
  return (
    a.name === b.name &&
    a.port === b.port &&
    a.address === b.address &&
    (a.anyTags === true || JSON.stringify(a.tags) === JSON.stringify(b.tags)) &&
    sorted(a.meta) === sorted(b.meta) &&
    JSON.stringify(a.checks) === JSON.stringify(b.checks)
  );
}

/** Returns the IDs of services that are missing or different in the catalog, and of services in `gone` that are still registered. */
export function mismatchedServices(
  wanted: readonly RegisteredService[],
  gone: readonly string[],
  found: readonly RegisteredService[],
): { readonly missing: readonly string[]; readonly left: readonly string[] } {
  const there = new Map(found.map((service) => [service.id, service]));
  return {
    missing: wanted
      .filter((service) => {
        const have = there.get(service.id);
        return have === undefined || !same(service, have);
      })
      .map(({ id }) => id),
    left: gone.filter((id) => there.has(id) && !wanted.some((service) => service.id === id)),
  };
}
