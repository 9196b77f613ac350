/** An Ansible inventory in any of its forms: groups, and the variables that each host inherits from them. */
import { msg } from '../../text/message.js';
import type { Role } from '../../topology/index.js';
import { show } from '../../topology/text.js';
import { expandRanges, isIpAddress, MAX_HOSTS, parseLogin } from '../../values/index.js';
import { error, groupRoles, type Item, roleOf, warning } from './entries.js';

export type Variables = ReadonlyMap<string, string>;

interface Group {
  readonly variables: Map<string, string>;
  readonly parents: Set<string>;
}

interface InventoryHost {
  readonly line: number;
  readonly groups: Set<string>;
  readonly variables: Map<string, string>;
}

const SSH_CONNECTION = /^(ansible\.builtin\.)?(ssh|smart|paramiko(_ssh)?)$/;
const ADVERTISE = [
  'consul_advertise_address',
  'consul_bind_address',
  'private_ip',
  'private_ip_address',
  'ip',
];
/** If there is such a group, the servers are among its hosts. */
const CONSUL_GROUP = /^consul([_-]?(cluster|instances|nodes|hosts))?$/i;
const JUMP_GROUP = /^(bastion|jump([_-]?(host|box))?)s?$/i;
const MAX_NESTING = 16;

/** Collects groups and hosts in any order, and resolves their variables at the end. */
export class Inventory {
  readonly #groups = new Map<string, Group>();
  readonly #hosts = new Map<string, InventoryHost>();
  readonly #problems: Item[] = [];

  group(name: string): Group {
    const group = this.#groups.get(name) ?? { variables: new Map(), parents: new Set() };
    this.#groups.set(name, group);
    return group;
  }

  /** Adds the hosts of a pattern to a group. A host that is listed again stays one host. */
  addHosts(line: number, pattern: string, group: string, variables: Variables): void {
    const names = this.#hosts.has(pattern) ? [pattern] : expandRanges(pattern, MAX_HOSTS);
    if (this.#hosts.size > MAX_HOSTS) return;
    // A pattern that cannot be expanded is reported with the other invalid addresses.
    for (const name of Array.isArray(names) ? names : [pattern]) {
      const host = this.#hosts.get(name) ?? { line, groups: new Set(), variables: new Map() };
      this.#hosts.set(name, host);
      this.group(group);
      host.groups.add(group);
      for (const [key, value] of variables) host.variables.set(key, value);
    }
  }

  report(problem: Item): void {
    this.#problems.push(problem);
  }

  /** Returns the hosts in the order of their first mention. */
  items(): Item[] {
    const roles = groupRoles([...this.#groups.keys()]);
    const hasConsulGroup = [...this.#groups.keys()].some((group) => CONSUL_GROUP.test(group));
    const lineages = new Map<string, string[]>();
    const hosts = [...this.#hosts].flatMap(([name, host]) => {
      const key = [...host.groups].join('\n');
      const groups = lineages.get(key) ?? this.#lineage(host.groups);
      lineages.set(key, groups);
      const inherited = groups.flatMap((group) => [...this.group(group).variables]);
      const variables = new Map(
        [['inventory_hostname', name] as const, ...inherited, ...host.variables].map(([key, text]) => [
          key.toLowerCase(),
          text,
        ]),
      );
      const implied = groups.map((group) => roles.get(group));
      const isOutside = hasConsulGroup && !groups.some((group) => CONSUL_GROUP.test(group));
      const role =
        (['server', 'client'] as const).find((one) => implied.includes(one)) ??
        (isOutside ? 'client' : undefined);
      if ([...host.groups].every((group) => JUMP_GROUP.test(group)))
        return [warning(host.line, msg`skipped ${show(name)}: it is a jump host`)];
      return itemsOf(host.line, name, variables, role);
    });
    return [...this.#problems, ...hosts];
  }

  /** Returns the groups with their ancestors in Ansible's order of precedence, lowest first: by depth, then priority, then name. */
  #lineage(direct: ReadonlySet<string>): string[] {
    const all = new Set(['all', ...direct]);
    for (const name of all) for (const parent of this.group(name).parents) all.add(parent);
    const depths = new Map([...all].map((name) => [name, name === 'all' ? 0 : 1]));
    const depth = (name: string): number => depths.get(name) ?? 0;
    // A fixed number of rounds also ends on groups that contain each other.
    for (let round = 0; round < MAX_NESTING; round++)
      for (const name of all)
        for (const parent of this.group(name).parents)
          depths.set(name, Math.max(depth(name), depth(parent) + 1));
    const priority = (name: string): number =>
      Number(this.group(name).variables.get('ansible_group_priority') ?? 1);
    return [...all].sort((a, b) => depth(a) - depth(b) || priority(a) - priority(b) || (a < b ? -1 : 1));
  }
}

function itemsOf(line: number, name: string, variables: Variables, groupRole: Role | undefined): Item[] {
  /** Returns the first of these variables that is set, with plain references to other variables filled in. */
  const value = (...keys: string[]): string | undefined =>
    keys
      .map((key) => variables.get(key))
      .find((text) => text !== undefined && text !== '')
      ?.slice(0, 1024)
      .replace(
        /\{\{ *(\w+) *\}\}/g,
        (whole, key: string) => variables.get(key.toLowerCase())?.slice(0, 1024) ?? whole,
      );
  const connection = value('ansible_connection');
  if (connection !== undefined && !SSH_CONNECTION.test(connection))
    return [warning(line, msg`skipped ${show(name)}: its connection is "${show(connection)}", not SSH`)];
  const login = {
    address: value('ansible_ssh_host', 'ansible_host'),
    user: value('ansible_ssh_user', 'ansible_user'),
    port: value('ansible_ssh_port', 'ansible_port'),
    identity: value('ansible_ssh_private_key_file', 'ansible_private_key_file'),
  };
  const template = Object.values(login).find((text) => text?.includes('{{'));
  if (template !== undefined)
    return [error(line, msg`cannot evaluate "${show(template)}"; write the value itself`)];
  const listed = parseLogin(name);
  const isServer = value('consul_server', 'consul_is_server');
  const byFlag = isServer === undefined ? undefined : /^(true|yes|1)$/i.test(isServer) ? 'server' : 'client';
  const entry: Item = {
    ...login,
    line,
    address: login.address ?? name,
    port: login.port ?? listed?.port,
    name:
      login.address === undefined || isIpAddress(listed?.address ?? '')
        ? undefined
        : (listed?.address ?? name),
    advertise: ADVERTISE.map((key) => value(key)).find(
      (text) => isIpAddress(text ?? '') && text !== '0.0.0.0',
    ),
    role: roleOf(value('consul_node_role', 'consul_role', 'role')) ?? byFlag ?? groupRole,
    hasPassword: value('ansible_password', 'ansible_ssh_pass', 'ansible_ssh_password') !== undefined,
    hasSudoPassword:
      value('ansible_become_password', 'ansible_become_pass', 'ansible_sudo_pass') !== undefined,
  };
  const options = `${value('ansible_ssh_common_args')} ${value('ansible_ssh_extra_args')}`;
  return /proxy(jump|command)|(^|\s)-J/i.test(options) ? [entry, jumpLeftOut(line)] : [entry];
}

/** Returns the warning for a host that the list reaches through a jump host. */
export const jumpLeftOut = (line: number): Item =>
  warning(
    line,
    msg`the jump host was not copied; set ssh.jump in the document, or ProxyJump in ~/.ssh/config`,
  );
