/** An Ansible inventory in any of its forms: groups, and the variables that each host inherits from them. */
import { msg } from '../../text/message.js';
import { show } from '../../topology/text.js';
import { expandRanges, isDnsLabel, isIpAddress, MAX_HOSTS, parseLogin } from '../../values/index.js';
import { isForwarded } from './advertise.js';
import { error, type Item, isPlaceholder, warning } from './entries.js';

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
const MAX_NESTING = 16;
/** Of one host, with their ancestors. Resolving them takes time for each host. */
const MAX_GROUPS = 200;

/** Collects groups and hosts in any order, and resolves their variables at the end. */
export class Inventory {
  readonly #groups = new Map<string, Group>();
  readonly #hosts = new Map<string, InventoryHost>();
  readonly #problems: Item[] = [];

  /** @param isPlainList whether one address with two ports is two hosts; in an inventory, the port is not part of the name */
  constructor(private readonly isPlainList = false) {}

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
    for (const word of Array.isArray(names) ? names : [pattern]) {
      const { address = word, user, port } = parseLogin(word) ?? {};
      const name = this.isPlainList || user !== undefined || isForwarded(address) ? word : address;
      const host = this.#hosts.get(name) ?? {
        line,
        groups: new Set(),
        variables: new Map(port === undefined ? [] : [['ansible_port', port]]),
      };
      if (port !== undefined && port !== host.variables.get('ansible_port'))
        this.report(
          warning(
            line,
            msg`ignored the port of ${show(address)}: as in Ansible, only its first mention can have one`,
          ),
        );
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
    const lineages = new Map<string, string[]>();
    const hosts: Item[] = [];
    for (const [name, host] of this.#hosts) {
      const key = [...host.groups].join('\n');
      const groups = lineages.get(key) ?? this.#lineage(host.groups);
      if (groups.length > MAX_GROUPS)
        return [error(host.line, msg`${show(name)} is in too many groups: the limit is ${MAX_GROUPS}`)];
      lineages.set(key, groups);
      const inherited = groups.flatMap((group) => [...this.group(group).variables]);
      const variables = new Map(
        [['inventory_hostname', name] as const, ...inherited, ...host.variables].map(([key, text]) => [
          key.toLowerCase(),
          text,
        ]),
      );
      const ownGroups = [...host.groups].filter((group) => group !== 'all' && group !== 'ungrouped');
      for (const item of itemsOf(host.line, name, variables))
        hosts.push('address' in item ? { ...item, groups, ownGroups } : item);
    }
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

function itemsOf(line: number, name: string, variables: Variables): Item[] {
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
  const options = `${value('ansible_ssh_common_args') ?? ''} ${value('ansible_ssh_extra_args') ?? ''}`;
  const unread = [...ADVERTISE, 'consul_iface'].find(
    (key) => !isPlaceholder(value(key) ?? '') && !isIpAddress(value(key) ?? ''),
  );
  const ownName =
    login.address === undefined || isIpAddress(listed?.address ?? '') ? undefined : (listed?.address ?? name);
  const nodeName = value('consul_node_name');
  const isUsable = nodeName !== undefined && isDnsLabel(nodeName);
  const entry = {
    ...login,
    line,
    address: login.address ?? name,
    name: isUsable ? nodeName : ownName,
    advertise: ADVERTISE.map((key) => value(key)).find(
      (text) => isIpAddress(text ?? '') && text !== '0.0.0.0',
    ),
    variables: [...variables.keys()].map((key) => [key, value(key) ?? ''] as const),
    jump: /proxy(jump|command)(?![= ]none)|(^|\s)-J/i.test(options) ? options : undefined,
    hasPassword: value('ansible_password', 'ansible_ssh_pass', 'ansible_ssh_password') !== undefined,
    hasSudoPassword:
      value('ansible_become_password', 'ansible_become_pass', 'ansible_sudo_pass') !== undefined,
  };
  const items: Item[] = [entry];
  if (unread !== undefined && entry.advertise === undefined)
    items.push(
      warning(line, msg`ignored ${unread}, which is not an IP address; check the advertise address`),
    );
  if (nodeName !== undefined && !isUsable)
    items.push(warning(line, msg`ignored consul_node_name "${show(nodeName)}", which is not a DNS label`));
  return items;
}
