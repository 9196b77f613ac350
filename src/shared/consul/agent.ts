/** Builds and parses the command of a Consul agent's container. */
import type { ApiExposure, BootstrapStyle, Role } from '../topology/types.js';
import { endpoint, ipFamily } from '../values/index.js';
import { flagName, knowsFlag, takesValue } from '../versions/index.js';
import type { ImageFamily } from './image.js';

/** Consul's default datacenter name. */
export const DEFAULT_DATACENTER = 'dc1';

export interface AgentQuestion {
  readonly family: ImageFamily;
  readonly style: BootstrapStyle;
  readonly role: Role;
  readonly datacenter: string;
  readonly advertise: string;
  /** Address for servers of other datacenters; absent if it is the same as `advertise`. */
  readonly advertiseWan?: string;
  /** A client advertises that address too. */
  readonly wanServices?: boolean | undefined;
  /** Number of servers in the datacenter. */
  readonly servers: number;
  /** Classic style: this server gets the bootstrap flag. */
  readonly bootstrap: boolean;
  /** Addresses to join on the LAN, never the agent's own: joining itself counts as success (consul #2868). */
  readonly join: readonly string[];
  /** Servers of other datacenters to join over WAN gossip; used by servers only. */
  readonly wanJoin?: readonly string[];
  readonly api: ApiExposure;
  /** Configuration directories in addition to the image's own. */
  readonly configDirs: readonly string[];
  /** Extra agent options, appended last: Consul uses the last occurrence of a repeated option. */
  readonly options: readonly string[];
}

/** Returns the address in the form that `-retry-join` requires: IPv6 in brackets and with a port. */
export function joinAddress(address: string, port = 8301): string {
  return ipFamily(address) === 6 ? endpoint(address, port) : address;
}

/** Seconds between join attempts: `-retry-interval` in the robust style, Consul's default in the classic style. */
export const RETRY_INTERVAL_SECONDS: Readonly<Record<AgentQuestion['style'], number>> = {
  robust: 1,
  classic: 30,
};

/** Returns the WAN federation options. Source: https://developer.hashicorp.com/consul/docs/east-west/wan-federation/create */
function wanArguments({ style, role, advertiseWan, wanServices, wanJoin = [] }: AgentQuestion): string[] {
  if (wanJoin.length === 0) return [];
  const advertised = advertiseWan === undefined ? [] : ['-advertise-wan', advertiseWan];
  if (role === 'client') return wanServices ? advertised : [];
  return [
    ...advertised,
    ...wanJoin.flatMap((address) => ['-retry-join-wan', joinAddress(address, 8302)]),
    ...(style === 'robust' ? ['-retry-interval-wan', '5s'] : []),
  ];
}

function bootstrapArguments({ style, role, servers, bootstrap }: AgentQuestion): string[] {
  if (role === 'client') return [];
  if (style === 'robust') return ['-bootstrap-expect', String(servers)];
  if (!bootstrap) return [];
  return servers === 1 ? ['-bootstrap'] : ['-bootstrap-expect', String(servers)];
}

function clientArguments({ family, api }: AgentQuestion): string[] {
  if (api === 'exposed') return family.listensEverywhere ? [] : ['-client', '0.0.0.0'];
  return family.listensEverywhere ? ['-client', '127.0.0.1'] : [];
}

/**
 * Returns whether the agent of an image supports an option; true if its version is unknown. An agent does not start with an unknown option
 * or an unsupported value (`-raft-protocol=2` from 1.9 on).
 */
export function takesOption({ version }: Pick<ImageFamily, 'version'>, option: string): boolean {
  if (version === undefined) return true;
  const [{ name, value } = { name: '' }] = parseAgentCommand([option]);
  return knowsFlag(version, option) && takesValue(version, 'flag', name, value);
}

/**
 * Returns the container arguments that follow the image: first those of the tutorial in its order, then the others.
 *
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file and, for 0.5.2, the options that {@link knowsFlag}
 * lists.
 */
export function agentArguments(question: AgentQuestion): string[] {
  const { family, style, role, datacenter, advertise, join, configDirs, options } = question;
  return [
    ...family.commandPrefix,
    ...(role === 'server' ? ['-server'] : []),
    '-advertise',
    advertise,
    // The default bind address 0.0.0.0 is IPv4 only.
    ...(advertise.includes(':') ? ['-bind', '::'] : []),
    ...bootstrapArguments(question),
    ...join.flatMap((address) => ['-retry-join', joinAddress(address)]),
    ...(style === 'robust' && join.length > 0
      ? ['-retry-interval', `${RETRY_INTERVAL_SECONDS.robust}s`]
      : []),
    ...wanArguments(question),
    ...(datacenter === DEFAULT_DATACENTER ? [] : [family.datacenterFlag, datacenter]),
    ...clientArguments(question),
    ...(role === 'server' && !family.hasUi ? ['-ui'] : []),
    ...(family.needsDataDir ? [`-data-dir=${family.dataDir}`] : []),
    ...configDirs.map((directory) => `-config-dir=${directory}`),
    ...options.filter((option) => takesOption(family, option)),
  ];
}

const BOOTSTRAPPING: ReadonlySet<string> = new Set([
  'bootstrap',
  'bootstrap-expect',
  'retry-join',
  'retry-interval',
  'retry-join-wan',
  'retry-interval-wan',
]);

/** Options without a value; any other option without `=` takes the next argument as its value. */
const SWITCHES: ReadonlySet<string> = new Set(
  (
    'server bootstrap ui dev syslog rejoin non-voting-server read-replica disable-host-node-id ' +
    'disable-keyring-file enable-script-checks enable-local-script-checks log-json auto-reload-config ' +
    'atlas-join'
  ).split(' '),
);

export interface AgentOption {
  /** Without dashes; empty for a positional argument. */
  readonly name: string;
  /** Absent for a switch. */
  readonly value?: string;
}

/** Parses a container's command into options, in order; `-a=b`, `--a=b` and `-a b` are equivalent. */
export function parseAgentCommand(command: readonly string[]): AgentOption[] {
  const options: AgentOption[] = [];
  for (let index = 0; index < command.length; index += 1) {
    const argument = command[index] ?? '';
    if (!/^--?[^-]/.test(argument)) {
      options.push({ name: '', value: argument });
      continue;
    }
    const name = flagName(argument);
    const equals = argument.indexOf('=');
    if (equals >= 0) {
      options.push({ name, value: argument.slice(equals + 1) });
      continue;
    }
    const next = command[index + 1];
    if (SWITCHES.has(name) || next === undefined) {
      options.push({ name });
    } else {
      options.push({ name, value: next });
      index += 1;
    }
  }
  return options;
}

/**
 * Returns whether two commands differ only in bootstrap options (`-bootstrap`, `-bootstrap-expect`, `-retry-join`, `-retry-interval` and
 * their WAN counterparts). These have no effect on an existing cluster: Consul ignores the expected count after the first bootstrap (consul
 * #2550), and a member finds the others from its own data.
 */
export function bootstrapOnlyDifference(a: readonly string[], b: readonly string[]): boolean {
  const same = (x: readonly AgentOption[], y: readonly AgentOption[]): boolean =>
    JSON.stringify(x) === JSON.stringify(y);
  const [left, right] = [parseAgentCommand(a), parseAgentCommand(b)];
  if (same(left, right)) return false;
  const rest = (options: readonly AgentOption[]): AgentOption[] =>
    options.filter(({ name }) => !BOOTSTRAPPING.has(name));
  return same(rest(left), rest(right));
}

/** Returns a server's command without the flags that let it bootstrap, and with further addresses to join. */
export function joiningCommand(command: readonly string[], addresses: readonly string[]): string[] {
  const kept = command.filter(
    (argument, index) =>
      argument !== '-bootstrap' &&
      argument !== '-bootstrap-expect' &&
      command[index - 1] !== '-bootstrap-expect',
  );
  const more = addresses.map((address) => joinAddress(address)).filter((address) => !kept.includes(address));
  return [...kept, ...more.flatMap((address) => ['-retry-join', address])];
}

/** Returns whether a file name is `consul`, also with a version or platform after it, but not another product such as consul-template. */
export const isConsulProgram = (name: string): boolean =>
  /^consul(?:[-_.]?(?:v?\d|ent|linux|amd64|arm|bin|server|client|agent).*)?$/.test(name);
