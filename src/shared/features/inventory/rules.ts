/** The rules that hold for every format: which machines are not nodes, and what names a Consul role or datacenter. */
import { type Message, msg } from '../../text/message.js';
import { datacenterName } from '../../topology/fields.js';
import type { Role } from '../../topology/index.js';
import { show } from '../../topology/text.js';
import { isIpAddress, parseLogin } from '../../values/index.js';
import {
  type Entry,
  error,
  type Item,
  isPlaceholder,
  keyOf,
  type ListProblem,
  warning,
  wordsOf,
} from './entries.js';

/** Returns the role that a value names. `bootstrap` is a server in the ansible-consul role. */
export function roleOf(word: string | undefined): Role | undefined {
  const role = word?.toLowerCase().replace(/^consul[\s_-]*|\s*节点$/g, '') ?? '';
  if (/^(servers?|bootstrap|服务端|服务器)$/.test(role)) return 'server';
  return /^(clients?|agents?|客户端)$/.test(role) ? 'client' : undefined;
}

/** Keys in the form of {@link keyOf}. Those that start with `consul` take precedence. */
export const ROLE_KEY = /^((consul)?(node|agent)?role|consul(node|agent)?(type|mode)|(consul|节点)?角色)$/;
const SERVER_FLAG = /^(consul(is|agent|config)?server(mode|enabled?)?|is(consul)?server)$/;
const CLIENT_FLAG = /^consul(is)?client$/;
/** These often mean something else, so they count only with a fitting value. */
const LOOSE_ROLE_KEY = /^(consul|(node)?type|mode|roles|类型)$/;
export const DATACENTER_KEY = /^(consul(config)?)?(datacent(er|re)|dc|数据中心)(name)?$/;
export const STATE_KEY = /^((power|instance|lifecycle|vm)?(state|status)|(运行|实例)?状态)$/;
const SYSTEM_KEY = /^(os(type|name|image)?|platform|操作系统)$/;

export const STOPPED =
  /^(vm )?(stopp(ed|ing)|terminat(ed|ing)|shutting-down|shut ?(off|down)|(power(ed)? ?)?off(line)?|deallocat(ed|ing)|suspend(ed|ing)|paused|frozen|delet(ed|ing)|archived?|shelved(_offloaded)?|left|已?(停止|关机))$/i;

/** If there is such a group, the servers are among its hosts. */
const CONSUL_GROUP = /^consul([_-]?(cluster|instances|nodes|hosts))?$/i;
/** The same holds for the first of these roles that a host has. The second is only a guess: such hosts lead some other system. */
const SERVER_HOST_ROLES = [/^consul$/i, /^(masters?|managers?|control[ _-]?plane|(主|管理|控制)节点)$/i];
const JUMP = /^(bastion(host)?|jump(host|box|server)?|跳板机|堡垒机)s?$/;
const NETWORK =
  /^([anes]?lb|load|(load)?balancer|vip|nat|gateway|gw|router|nameserver|netmask|mask|cidr|broadcast|网关|负载均衡)s?$/;
/** Words that say nothing about which machines a name stands for. */
export const FILLER =
  /^(eips?|ips?|ipv[46]s?|v[46]|addrs?|address(es)?|all|list|instances?|nodes?|hosts?|vms?|)$/;

/** Returns the words of a name without their numbers. */
const stemsOf = (name: string): string[] =>
  wordsOf(name)
    .filter((word) => !FILLER.test(word))
    .map((word) => word.replace(/\d+$/, ''))
    .filter((word) => word !== 'dc' && !FILLER.test(word));

/** Returns whether a word in a name stands for something in front of the cluster's hosts. */
export const isInfrastructure = (word: string): boolean => JUMP.test(word) || NETWORK.test(word);

/** `api-gateway` is an application's host, `nat-gateway` is not. */
function isOtherThanNode(name: string): boolean {
  const stems = stemsOf(name).filter((stem) => !/^(consul|public|private)$/.test(stem));
  return (
    stems.some((stem) => JUMP.test(stem) || stem === 'vip') ||
    (stems.length > 0 && stems.every(isInfrastructure))
  );
}

/** Returns the roles that names imply. `servers` alone is a common name for all machines, so it counts only beside clients. */
function impliedRoles(names: readonly string[]): (name: string) => Role | undefined {
  const read = (name: string): Role | undefined => {
    const stems = stemsOf(name).join('_');
    return roleOf(
      /consul_?(?:role_)?(server|client|agent)/.exec(stems)?.[1] ?? stems.replace(/^(tag_)?role_/, ''),
    );
  };
  const roles = new Map([...new Set(names)].map((name) => [name, read(name)]));
  const hasClients = [...roles.values()].includes('client');
  return (name) => (hasClients || /consul/i.test(name) ? roles.get(name) : undefined);
}

/** Returns the variables that have a value, Consul's own first. */
const variablesOf = ({ variables = [] }: Entry) =>
  variables
    .filter(([, value]) => !isPlaceholder(value))
    .map(([key, value]) => [keyOf(key), value] as const)
    .sort(
      ([a], [b]) =>
        Number(b.includes('consul')) - Number(a.includes('consul')) ||
        Number(ROLE_KEY.test(b)) - Number(ROLE_KEY.test(a)),
    );
type Variables = ReturnType<typeof variablesOf>;

function flagRole(value: string, whenOn: Role, whenOff?: Role): Role | undefined {
  if (/^(true|yes|y|on|1|是)$/i.test(value)) return whenOn;
  return /^(false|no|n|off|0|否)$/i.test(value) ? whenOff : undefined;
}

const strongest = (roles: readonly (Role | undefined)[]): Role | undefined =>
  (['server', 'client'] as const).find((role) => roles.includes(role));

/** Returns the items of a value such as `control-plane,master`. */
const itemsOf = (value: string): string[] => value.split(/[,;/|+、]/).map((item) => item.trim());

/** Returns the values that are given as roles, whether or not they mean something for Consul. */
const roleValues = (variables: Variables): string[] =>
  variables.flatMap(([key, value]) =>
    ROLE_KEY.test(key) || SERVER_FLAG.test(key) || key === 'roles' ? value : [],
  );

function statedRole(variables: Variables): Role | undefined {
  for (const [key, value] of variables) {
    const isFlag = SERVER_FLAG.test(key) || (key === 'server' && !/\d/.test(value));
    const named = ROLE_KEY.test(key) || LOOSE_ROLE_KEY.test(key) ? itemsOf(value).map(roleOf) : [];
    const role = isFlag
      ? flagRole(value, 'server', 'client')
      : CLIENT_FLAG.test(key)
        ? flagRole(value, 'client')
        : strongest(named);
    if (role !== undefined) return role;
  }
  return undefined;
}

function datacenterOf(
  { line, groups = [] }: Entry,
  variables: Variables,
  problems: ListProblem[],
): string | undefined {
  const [key, value] = variables.find(([one]) => DATACENTER_KEY.test(one)) ?? [];
  if (value === undefined) return groups.flatMap(wordsOf).find((word) => /^dc\d+$/.test(word));
  const isConsuls = key?.startsWith('consul') === true;
  const name = value.toLowerCase();
  const invalid = datacenterName(name);
  // Hetzner lists its buildings, such as fsn1-dc14, under this name.
  if (invalid === undefined && (isConsuls || !/^(fsn|nbg|hel|ash|hil|sin)\d?-dc\d+$/.test(name))) return name;
  problems.push(
    invalid !== undefined && isConsuls
      ? error(line, invalid.message)
      : warning(line, msg`ignored the datacenter "${show(value)}"; name Consul's with consul_datacenter`),
  );
  return undefined;
}

/** Returns the first label of a host's name; empty if it has only an IP address. */
function labelOf({ name, address }: Entry): string {
  const text = name ?? parseLogin(address)?.address ?? address;
  return isIpAddress(text) ? '' : (text.split('.')[0] ?? '');
}

/** Returns why a machine cannot run a node, whatever its role. */
function unusable(shown: string, { address, user }: Entry, variables: Variables): Message | undefined {
  const state = variables.find(([key, value]) => STATE_KEY.test(key) && STOPPED.test(value))?.[1];
  if (state !== undefined) return msg`skipped ${shown}: its state is "${state}"`;
  if (isPlaceholder(address))
    return shown === '' ? msg`skipped a row without an address` : msg`skipped ${shown}: it has no address`;
  if (variables.some(([key, value]) => SYSTEM_KEY.test(key) && /windows/i.test(value)))
    return msg`skipped ${shown}: it runs Windows`;
  return (user ?? parseLogin(address)?.user) === 'git'
    ? msg`skipped ${shown}: it is a Git server`
    : undefined;
}

/** Returns a function that gives an entry of the list its role and datacenter, or the reason why it is no node. */
export function nodeRules(all: readonly Entry[], isChosen: boolean): (entry: Entry) => Item[] {
  const allGroups = [...new Set(all.flatMap(({ groups = [] }) => groups))];
  const roleOfGroup = impliedRoles(allGroups);
  const roleOfName = impliedRoles(all.map(labelOf));
  const hasConsulGroup = allGroups.some((group) => CONSUL_GROUP.test(group));
  const usable = all
    .map((entry) => ({ entry, variables: variablesOf(entry) }))
    .filter(({ entry, variables }) => unusable('', entry, variables) === undefined);
  const namesServers = usable.some(({ entry, variables }) =>
    [statedRole(variables), roleOfName(labelOf(entry)), ...(entry.groups ?? []).map(roleOfGroup)].includes(
      'server',
    ),
  );
  const allRoles = usable.flatMap(({ variables }) => roleValues(variables).flatMap(itemsOf));
  const serverHostRole =
    hasConsulGroup || namesServers
      ? undefined
      : SERVER_HOST_ROLES.find((pattern) => allRoles.some((role) => pattern.test(role)));
  const hops = new Set(
    all.flatMap(({ jump = '' }) => jump.split(/[\s,="']+/).flatMap((hop) => parseLogin(hop)?.address ?? [])),
  );
  return (entry) => {
    const { line, name, address, groups = [], ownGroups = [] } = entry;
    const shown = show(name ?? address.replace(/^.*@/, ''));
    const variables = variablesOf(entry);
    const reason = unusable(shown, entry, variables);
    if (reason !== undefined) return [warning(line, reason)];

    const problems: ListProblem[] = [];
    const stated = statedRole(variables) ?? strongest(groups.map(roleOfGroup));
    const guessed = stated === undefined ? roleOfName(labelOf(entry)) : undefined;
    const written = roleValues(variables);
    const leading = written.flatMap(itemsOf).find((role) => serverHostRole?.test(role));
    const isMember = leading !== undefined || groups.some((group) => CONSUL_GROUP.test(group));
    const isOther =
      hops.has(name ?? '') ||
      hops.has(address.replace(/^.*@/, '')) ||
      isOtherThanNode(labelOf(entry)) ||
      variables.some(([key, value]) => ROLE_KEY.test(key) && isOtherThanNode(value)) ||
      (ownGroups.length > 0 && ownGroups.every(isOtherThanNode));
    if (isOther && !isChosen && !isMember && (stated ?? guessed) === undefined)
      return [
        warning(
          line,
          msg`skipped ${shown}: it looks like a jump host, gateway or load balancer; to keep it, give it a role or add it by its IP address`,
        ),
      ];

    if (guessed !== undefined) problems.push(warning(line, msg`took the role of ${shown} from its name`));
    if (entry.jump !== undefined)
      problems.push(
        warning(
          line,
          msg`the jump host was not copied; set ssh.jump in the document, or ProxyJump in ~/.ssh/config`,
        ),
      );
    if (leading !== undefined && stated === undefined && serverHostRole !== SERVER_HOST_ROLES[0])
      problems.push(warning(line, msg`took the role "${show(leading)}" to mean a host for a Consul server`));
    const isOutside = (hasConsulGroup || serverHostRole !== undefined) && !isMember;
    const role = stated ?? guessed ?? (isOutside ? 'client' : undefined);
    const otherRole = role === undefined && leading === undefined ? written[0] : undefined;
    if (otherRole !== undefined)
      problems.push(
        warning(line, msg`ignored the role "${show(otherRole)}", which is neither server nor client`),
      );
    return [{ ...entry, role, otherRole, datacenter: datacenterOf(entry, variables, problems) }, ...problems];
  };
}
