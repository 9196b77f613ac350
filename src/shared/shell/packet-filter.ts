/**
 * iptables and nftables without a manager such as firewalld: rules that allow the cluster's traffic, in the syntax in which the programs
 * print them, and the files from which the distribution loads them at boot.
 *
 * The running rule set is never saved as a whole: it contains rules of Docker and others. Only individual lines are added to the file, and
 * exactly these are removed again.
 *
 * @see https://manpages.debian.org/bookworm/iptables/iptables.8.en.html
 * @see https://manpages.debian.org/bookworm/nftables/nft.8.en.html
 */

import { RaftyardError } from '../errors.js';
import { msg } from '../text/index.js';
import { commandLine } from './quote.js';

export type PacketFilter = 'iptables' | 'nftables';

/** File from which the distribution loads each program's rules at boot; absent if there is none. */
export type KeptIn = Readonly<Partial<Record<'iptables' | 'ip6tables' | 'nftables', string>>>;

/** Returns whether a host uses iptables or nftables directly, without a manager such as firewalld or ufw. */
export const isPacketFilter = (kind: string): kind is PacketFilter =>
  kind === 'iptables' || kind === 'nftables';

interface Rule {
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
  readonly from: 'cluster' | 'any';
}

/** Returns `iptables INPUT …`, as `iptables -S` prints it after `-A`. A rule from anywhere covers IPv4 only. */
export function iptablesRules(rule: Rule, sources: readonly string[], label: string): string[] {
  const match = `-p ${rule.protocol} -m ${rule.protocol} --dport ${rule.port} -m comment --comment ${label} -j ACCEPT`;
  if (rule.from === 'any') return [`iptables INPUT ${match}`];
  return sources.map((source) => {
    const six = source.includes(':');
    const prefix = source.includes('/') ? '' : six ? '/128' : '/32';
    return `${six ? 'ip6tables' : 'iptables'} INPUT -s ${source}${prefix} ${match}`;
  });
}

/**
 * Returns `inet filter input …`, as `nft list chain` prints it. Traffic accepted by one chain may still be dropped by another with the same
 * hook, so every filtering chain gets the rule.
 *
 * @param chains family, table and name, separated by spaces
 */
export function nftRules(
  rule: Rule,
  sources: readonly string[],
  label: string,
  chains: readonly string[],
): string[] {
  const end = `${rule.protocol} dport ${rule.port} accept comment "${label}"`;
  return chains.flatMap((chain) => {
    if (rule.from === 'any') return [`${chain} ${end}`];
    return sources.flatMap((source) => {
      const family = source.includes(':') ? 'ip6' : 'ip';
      const fits = chain.startsWith('inet ') || chain.startsWith(`${family} `);
      return fits ? [`${chain} ${family} saddr ${source} ${end}`] : [];
    });
  });
}

/** Splits an nftables rule into its chain and the rest. */
export function splitNftRule(rule: string): { readonly chain: readonly string[]; readonly rest: string[] } {
  const words = rule.split(' ');
  return { chain: words.slice(0, 3), rest: words.slice(3) };
}

/** Splits an iptables rule into the program and the arguments after `-A`. */
export function splitIptablesRule(rule: string): {
  readonly program: 'iptables' | 'ip6tables';
  readonly words: string[];
} {
  const [program = '', ...words] = rule.split(' ');
  return { program: program === 'ip6tables' ? 'ip6tables' : 'iptables', words };
}

/** Returns the file that stores a rule; undefined if none is loaded at boot. */
export function fileOf(kind: PacketFilter, rule: string, keptIn: KeptIn): string | undefined {
  return kind === 'nftables' ? keptIn.nftables : keptIn[splitIptablesRule(rule).program];
}

/** Returns a rule as a line of that file. */
export function lineOf(kind: PacketFilter, rule: string): string {
  return kind === 'nftables' ? `insert rule ${rule}` : `-A ${splitIptablesRule(rule).words.join(' ')}`;
}

/** Returns the input rules among the lines of a file that is loaded at boot, in our notation. */
export function keptRules(program: keyof KeptIn, lines: readonly string[]): string[] {
  const start = program === 'nftables' ? 'insert rule ' : '-A INPUT ';
  return lines
    .map((line) => line.trim())
    .filter((line) => line.startsWith(start))
    .map((line) => (program === 'nftables' ? line.slice(start.length) : `${program} ${line.slice(3)}`));
}

/**
 * Returns the file with the rules added, each once; everything else is kept byte for byte.
 *
 * iptables: before the first rule of the table `filter`, so that no earlier rule can reject the traffic. nftables: at the end, as commands
 * for the chains that the file has created by then.
 *
 * @throws RaftyardError conflict for an iptables file without the table `filter`.
 */
export function withRules(kind: PacketFilter, text: string, rules: readonly string[]): string {
  const lines = text.split('\n');
  const present = new Set(lines.map((line) => line.trim()));
  const wanted = rules.map((rule) => lineOf(kind, rule)).filter((line) => !present.has(line));
  if (wanted.length === 0) return text;
  if (kind === 'nftables') {
    return `${text}${text === '' || text.endsWith('\n') ? '' : '\n'}${wanted.join('\n')}\n`;
  }
  const table = lines.findIndex((line) => line.trim() === '*filter');
  const end = lines.findIndex((line, index) => index > table && line.trim() === 'COMMIT');
  if (table === -1 || end === -1) throw new RaftyardError('conflict', msg`it has no \`filter\` table`);
  const first = lines.findIndex((line, index) => index > table && index < end && /^\s*-[AI] /.test(line));
  lines.splice(first === -1 ? end : first, 0, ...wanted);
  return lines.join('\n');
}

/** Returns the file without the rules; everything else is kept byte for byte. */
export function withoutRules(kind: PacketFilter, text: string, rules: readonly string[]): string {
  const ours = new Set(rules.map((rule) => lineOf(kind, rule)));
  return text
    .split('\n')
    .filter((line) => !ours.has(line.trim()))
    .join('\n');
}

/** Returns the command line that inserts a rule into the running filter, for display and manual use. */
export function insertShown(kind: PacketFilter, rule: string): string {
  if (kind === 'nftables') return commandLine(['nft', 'insert', 'rule', ...rule.split(' ')]);
  const { program, words } = splitIptablesRule(rule);
  return commandLine([program, '-w', '-I', ...words]);
}

function fileShown(kind: PacketFilter, rules: readonly string[], keptIn: KeptIn, verb: string): string[] {
  const files = [...new Set(rules.map((rule) => fileOf(kind, rule, keptIn)))];
  return files.flatMap((file) => {
    if (file === undefined) return [];
    const lines = rules.filter((rule) => fileOf(kind, rule, keptIn) === file);
    return [`# ${verb} ${file}:`, ...lines.map((rule) => `#   ${lineOf(kind, rule)}`)];
  });
}

/** Returns the actions that open the rules, one per line: first the file, then the running filter. */
export function openShown(kind: PacketFilter, rules: readonly string[], keptIn: KeptIn): string[] {
  return [
    ...fileShown(kind, rules, keptIn, 'added to'),
    ...rules.map((rule) => `${insertShown(kind, rule)}   # if missing`),
  ];
}

/** Returns the actions that close the rules, one per line. */
export function closeShown(kind: PacketFilter, rules: readonly string[], keptIn: KeptIn): string[] {
  return [
    ...fileShown(kind, rules, keptIn, 'removed from'),
    ...rules.map((rule) => {
      if (kind === 'nftables') {
        const { chain, rest } = splitNftRule(rule);
        return `${commandLine(['nft', 'delete', 'rule', ...chain, 'handle'])} …   # rule: ${rest.join(' ')}`;
      }
      const { program, words } = splitIptablesRule(rule);
      return commandLine([program, '-w', '-D', ...words]);
    }),
  ];
}
