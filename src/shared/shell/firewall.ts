/**
 * Firewall rules and commands as data: the single source for plan, export and hosts.
 *
 * firewalld is never reloaded: a reload flushes the chains that Docker created (moby #28476). Instead, rules are added to both the running
 * firewall and its permanent configuration.
 */

import { groupBy } from '../group-by.js';
import { defined } from '../values/defined.js';
import { canonicalAddress, canonicalNetwork, isIpAddress, withoutHostPrefix } from '../values/index.js';
import { BUS_RULES, type BusVerb, busShown } from './firewalld-bus.js';
import {
  closeShown,
  fileOf,
  iptablesRules,
  isPacketFilter,
  type KeptIn,
  nftRules,
  openShown,
  type PacketFilter,
} from './packet-filter.js';
import { commandLine } from './quote.js';

/** Firewalls that Raftyard can start and stop. */
export type ManagedFirewall = 'firewalld' | 'ufw';
/** Firewalls in which Raftyard can open ports. */
export type OpenableFirewall = ManagedFirewall | PacketFilter;

/** Returns whether a firewall has its own service, which can be stopped and started. */
export const isManaged = (kind: string): kind is ManagedFirewall => kind === 'firewalld' || kind === 'ufw';
/** Returns whether Raftyard can open ports in a firewall. */
export const isOpenable = (kind: string): kind is OpenableFirewall => isManaged(kind) || isPacketFilter(kind);

const isRich = (rule: string): boolean => rule.startsWith('rule ');

/** Returns the firewall that a rule is written for: each has its own syntax. */
export function firewallOfRule(rule: string): OpenableFirewall {
  if (rule.startsWith('allow ')) return 'ufw';
  if (/^ip6?tables /.test(rule)) return 'iptables';
  return isRich(rule) || /^\d+\/(tcp|udp)$/.test(rule) ? 'firewalld' : 'nftables';
}

/** Returns the firewalls that a packet must pass: the host's own, and nftables if it filters beside that. */
export function firewallsOf(firewall: {
  readonly kind: string;
  readonly chains?: readonly string[] | undefined;
}): OpenableFirewall[] {
  const { kind, chains } = firewall;
  if (!isOpenable(kind)) return [];
  const hasSecond = kind !== 'nftables' && chains !== undefined;
  return hasSecond ? [kind, 'nftables'] : [kind];
}

/** Returns the rules of each firewall that has some. */
export const byFirewall = (rules: readonly string[]): [OpenableFirewall, string[]][] => [
  ...groupBy(rules, firewallOfRule),
];

/** Returns whether a rule is lost at a restart of the host, because no service loads its firewall's rules. */
export function isLostAtBoot(rule: string, keptIn: KeptIn = {}): boolean {
  const kind = firewallOfRule(rule);
  return isPacketFilter(kind) && fileOf(kind, rule, keptIn) === undefined;
}

export interface FirewallRule {
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
  readonly from: 'cluster' | 'any';
}

export interface FirewallTarget {
  /** firewalld zone; the default zone when absent. */
  readonly zone?: string;
  /** firewalld is not running: its configuration files are changed with `firewall-offline-cmd`. */
  readonly offline?: boolean;
  /** iptables, nftables: the files loaded at boot. */
  readonly keptIn?: KeptIn;
  /** firewalld: use `busctl` over D-Bus instead of `firewall-cmd`. */
  readonly bus?: true;
}

/** Returns how to add rules to a detected firewall: over D-Bus if that is possible and not slower. */
export function ruleTarget(
  { zone, keptIn, bus }: Omit<FirewallTarget, 'offline'>,
  rules: readonly string[],
): FirewallTarget {
  const [kind] = rules.map(firewallOfRule);
  if (kind !== undefined && isPacketFilter(kind)) return defined({ keptIn });
  return {
    ...defined({ zone }),
    ...(bus === true && zone !== undefined && rules.length <= BUS_RULES ? { bus } : {}),
  };
}

/** Returns a source address in the firewall's own notation. @throws TypeError unless it is an IP address or a network */
function printedSource(kind: OpenableFirewall, text: string): string {
  if (text.includes('/') && canonicalNetwork(text) === text) return text;
  if (!isIpAddress(text)) throw new TypeError(`not an IP address: ${JSON.stringify(text)}`);
  // firewalld is the only one that keeps the notation in which a rule was added.
  return kind === 'firewalld' ? text.toLowerCase() : canonicalAddress(text);
}

function plainLabel(text: string): string {
  return text.replace(/[^A-Za-z0-9_.-]+/g, '-').slice(0, 64);
}

function firewalldRules(rule: FirewallRule, sources: readonly string[]): string[] {
  if (rule.from === 'any') return [`${rule.port}/${rule.protocol}`];
  return sources.map((source) => {
    const family = source.includes(':') ? 'ipv6' : 'ipv4';
    return `rule family="${family}" source address="${source}" port port="${rule.port}" protocol="${rule.protocol}" accept`;
  });
}

function ufwRules(rule: FirewallRule, sources: readonly string[], label: string): string[] {
  const comment = label === '' ? '' : ` comment ${label}`;
  return (rule.from === 'any' ? ['any'] : sources).map(
    (source) => `allow proto ${rule.protocol} from ${source} to any port ${rule.port}${comment}`,
  );
}

/**
 * Returns the rules that open ports, in the firewall's own syntax, without duplicates and in a stable order.
 *
 * firewalld: rich rules, and `port/protocol` for rules from anywhere, as `firewall-cmd --list-rich-rules` and `--list-ports` print them.
 * ufw: the arguments of `ufw`, separated by single spaces (see {@link canonicalUfwRule}). iptables and nftables: see {@link iptablesRules}
 * and {@link nftRules}.
 *
 * @param sources IP addresses (no prefix) or networks that rules with `from: 'cluster'` allow.
 * @param label Comment that marks the rules as ours; not supported by firewalld.
 * @param chains nftables: the chains that filter incoming traffic.
 * @throws TypeError when a source is not an IP address.
 */
export function firewallRules(
  kind: OpenableFirewall,
  rules: readonly FirewallRule[],
  sources: readonly string[],
  label: string,
  chains: readonly string[] = [],
): string[] {
  const addresses = [...new Set(sources.map((source) => printedSource(kind, source)))];
  const mark = plainLabel(label);
  const words = (rule: FirewallRule): string[] => {
    switch (kind) {
      case 'firewalld':
        return firewalldRules(rule, addresses);
      case 'ufw':
        return ufwRules(rule, addresses, mark);
      case 'iptables':
        return iptablesRules(rule, addresses, mark);
      case 'nftables':
        return nftRules(rule, addresses, mark, chains);
    }
  };
  return [...new Set(rules.flatMap(words))];
}

/** Returns a ufw rule without its comment. */
function withoutComment(rule: string): string {
  return rule.replace(/ comment .*$/, '');
}

/**
 * Returns whether a rule is among those present. ufw identifies rules by what they allow, not by their comment: adding a rule that someone
 * else created would only change its comment, and removing it would remove theirs.
 */
export const hasRule = (kind: string, present: readonly string[], rule: string): boolean =>
  ruleTest(kind, present)(rule);

/** Returns {@link hasRule} for testing many rules. */
export function ruleTest(kind: string, present: readonly string[]): (rule: string) => boolean {
  const keyOf = kind === 'ufw' ? withoutComment : (rule: string): string => rule;
  const keys = new Set(present.map(keyOf));
  return (rule) => keys.has(keyOf(rule));
}

/** Returns the address or network that a rule allows; undefined if it names none. */
export function sourceOfRule(rule: string): string | undefined {
  const [, source] = / (?:source address="|from |-s |saddr )([\da-f:.]+(?:\/\d+)?)[" ]/i.exec(rule) ?? [];
  return source === undefined ? undefined : withoutHostPrefix(source);
}

/** Returns the port that a rule opens; undefined if it names none. */
export function portOfRule(rule: string): number | undefined {
  const [, port] = /(?:^| port="| port |dport )(\d+)\b/.exec(rule) ?? [];
  return port === undefined ? undefined : Number(port);
}

/**
 * Converts a line of `ufw show added` to the form of {@link firewallRules}; other rules are returned unchanged.
 *
 * `ufw allow from 10.0.0.2 to any port 8301 proto udp comment 'x'` → `allow proto udp from 10.0.0.2 to any port 8301 comment x`
 */
export function canonicalUfwRule(line: string): string {
  const text = line.trim().replace(/^ufw /, '');
  const comment = / comment '([^']*)'$/.exec(text);
  const rule = comment === null ? text : text.slice(0, comment.index);
  const tail = comment === null ? '' : ` comment ${comment[1] ?? ''}`;
  const simple = /^allow (\d+)\/(tcp|udp)$/.exec(rule);
  if (simple !== null) return `allow proto ${simple[2]} from any to any port ${simple[1]}${tail}`;
  const full = /^allow from (\S+) to any port (\d+) proto (tcp|udp)$/.exec(rule);
  if (full !== null) return `allow proto ${full[3]} from ${full[1]} to any port ${full[2]}${tail}`;
  return text;
}

/** A command reaches a host as one argument of its shell, which Linux limits to 128 KiB. */
const RULES_PER_CALL = 400;

/** Returns the firewalld commands: one call accepts either ports or rich rules, not both. */
function firewalldCommands(verb: BusVerb, rules: readonly string[], target: FirewallTarget): string[][] {
  const zone = target.zone === undefined ? [] : [`--zone=${target.zone}`];
  const groups = [
    rules.filter(isRich).map((rule) => `--${verb}-rich-rule=${rule}`),
    rules.filter((rule) => !isRich(rule)).map((rule) => `--${verb}-port=${rule}`),
  ].flatMap((all) =>
    Array.from({ length: Math.ceil(all.length / RULES_PER_CALL) }, (_, call) =>
      all.slice(call * RULES_PER_CALL, (call + 1) * RULES_PER_CALL),
    ),
  );
  if (target.offline === true) return groups.map((group) => ['firewall-offline-cmd', ...zone, ...group]);
  // Permanent first: if the second call fails, the rules still apply after firewalld's next start.
  return [
    ...groups.map((group) => ['firewall-cmd', '--permanent', ...zone, ...group]),
    ...groups.map((group) => ['firewall-cmd', ...zone, ...group]),
  ];
}

/** Returns the command lines (as root) that add rules to the running firewall and its permanent configuration. Existing rules are kept. */
export function openCommands(
  kind: ManagedFirewall,
  rules: readonly string[],
  target: FirewallTarget = {},
): string[][] {
  if (kind === 'firewalld') return firewalldCommands('add', rules, target);
  return rules.map((rule) => ['ufw', ...rule.split(' ')]);
}

/** Returns the command lines (as root) that remove rules; missing rules are ignored. */
export function closeCommands(
  kind: ManagedFirewall,
  rules: readonly string[],
  target: FirewallTarget = {},
): string[][] {
  if (kind === 'firewalld') return firewalldCommands('remove', rules, target);
  return rules.map((rule) => ['ufw', 'delete', ...withoutComment(rule).split(' ')]);
}

const overBus = (verb: BusVerb, rules: readonly string[], { bus }: FirewallTarget): string[] =>
  bus === true ? [busShown(verb, rules)] : [];

/**
 * Returns the actions that open the rules on a host, one per line, for review before confirmation: command lines, or the D-Bus calls used
 * instead.
 */
export function opening(
  kind: OpenableFirewall,
  rules: readonly string[],
  target: FirewallTarget = {},
): string[] {
  if (isManaged(kind))
    return [...openCommands(kind, rules, target).map(commandLine), ...overBus('add', rules, target)];
  return openShown(kind, rules, target.keptIn ?? {});
}

/** Returns the actions that close the rules on a host, one per line. */
export function closing(
  kind: OpenableFirewall,
  rules: readonly string[],
  target: FirewallTarget = {},
): string[] {
  if (isManaged(kind))
    return [...closeCommands(kind, rules, target).map(commandLine), ...overBus('remove', rules, target)];
  return closeShown(kind, rules, target.keptIn ?? {});
}

/** Returns the command lines (as root) that stop the firewall and disable it at boot. */
export function disableCommands(kind: ManagedFirewall): string[][] {
  if (kind === 'ufw') return [['ufw', 'disable']];
  return [
    ['systemctl', 'stop', 'firewalld.service'],
    ['systemctl', 'disable', 'firewalld.service'],
  ];
}

/** Returns the command lines (as root) that start the firewall, enable it at boot, or both. */
export function enableCommands(
  kind: ManagedFirewall,
  { start, boot }: { readonly start: boolean; readonly boot: boolean },
): string[][] {
  // ufw has a single switch for both; without --force it asks for confirmation.
  if (kind === 'ufw') return start || boot ? [['ufw', '--force', 'enable']] : [];
  return [
    ...(boot ? [['systemctl', 'enable', 'firewalld.service']] : []),
    ...(start ? [['systemctl', 'start', 'firewalld.service']] : []),
  ];
}

/** Returns the command lines that show whether the firewall is running, for manual use. */
export function stateCommands(kind: ManagedFirewall): string[][] {
  return kind === 'ufw' ? [['ufw', 'status', 'verbose']] : [['firewall-cmd', '--state']];
}
