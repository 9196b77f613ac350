/** Reads whether iptables drops the traffic of containers whose Docker uses nftables. */
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { groupBy } from '../../shared/group-by.js';
import type { ForwardFilter } from '../../shared/probes/forwarding.js';
import { SEARCH_PATH } from '../../shared/shell/quote.js';
import { msg } from '../../shared/text/index.js';
import { insideOf, ipv4Network } from '../../shared/values/index.js';
import { bridgeNameOf } from './entrances.js';
import type { RunScript } from './unprompted.js';

const SCRIPT = `${SEARCH_PATH}
command -v iptables >/dev/null || { echo none; exit 0; }
[ "$(id -u)" = 0 ] || { echo file=unreadable; exit 0; }
policy=$(iptables -w 1 -S FORWARD) || exit 0
case $policy in '-P FORWARD DROP'*) iptables -w 1 -S && echo end ;; *) echo none ;; esac`;

/** Docker's bridges and their subnets. */
interface Bridges {
  readonly names: readonly string[];
  readonly subnets: readonly string[];
}

interface Rule {
  readonly chain: string;
  readonly target: string;
  /** Without its comment. */
  readonly matches: string;
}

function parseRule(line: string): Rule[] {
  const plain = line.replace(/ -m comment --comment ("(?:[^"\\]|\\.)*"|\S+)/, '');
  const [, chain, matches = '', target] = /^-A (\S+)(.*?) -[jg] (\S+)/.exec(plain) ?? [];
  return chain === undefined || target === undefined ? [] : [{ chain, target, matches }];
}

/** Returns the values of these options, unless they are negated. */
const valuesOf = ({ matches }: Rule, options: string): string[] =>
  [...matches.matchAll(new RegExp(`(?<!!) -[${options}] (\\S+)`, 'g'))].map(([, value = '']) => value);

const STATES = / -m (?:conntrack --ctstate|state --state) (\S+)/;
const isForNew = ({ matches }: Rule): boolean => /NEW|DNAT/.test(STATES.exec(matches)?.[1] ?? 'NEW');
const isForAll = ({ matches }: Rule): boolean => matches.replace(STATES, '') === '';

function namesBridge(rule: Rule, { names, subnets }: Bridges): boolean {
  const isBridge = (pattern: string): boolean =>
    names.some((name) => (pattern.endsWith('+') ? name.startsWith(pattern.slice(0, -1)) : name === pattern));
  const hasSubnet = (network: string): boolean => subnets.some(insideOf([network]));
  return valuesOf(rule, 'io').some(isBridge) || valuesOf(rule, 'sd').some(hasSubnet);
}

/** Returns what drops the traffic of all bridges; undefined if a rule accepts some of it. @param lines of `iptables -S`, with the policy DROP */
export function forwardFilterIn(lines: readonly string[], bridges: Bridges): ForwardFilter | undefined {
  const chains = groupBy(lines.flatMap(parseRule), ({ chain }) => chain);
  // The loop also visits the chains that it adds.
  const reached = new Set(['FORWARD']);
  for (const chain of reached) {
    const rules = (chains.get(chain) ?? []).filter(
      (rule) => isForNew(rule) && (isForAll(rule) || namesBridge(rule, bridges)),
    );
    for (const { target } of rules) reached.add(target);
  }
  if (reached.has('ACCEPT')) return undefined;
  // A disabled ufw leaves its chains empty.
  return chains.has('ufw-before-forward') ? 'ufw' : 'iptables';
}

/**
 * Returns what drops the containers' traffic on a host whose Docker uses nftables; undefined if nothing does.
 * @throws RaftyardError command-failed, and errors of the connection
 */
export async function readForwardFilter(
  run: RunScript,
  networks: readonly Docker.NetworkInspectInfo[],
): Promise<ForwardFilter | undefined> {
  const lines = (await run(SCRIPT, [])).trim().split('\n');
  if (lines.at(-1) === 'none') return undefined;
  if (lines.at(-1) !== 'end')
    throw new RaftyardError('command-failed', msg`cannot read the rules of iptables, which needs root`);
  const bridges = networks.filter(({ Driver }) => Driver === 'bridge');
  const configs = bridges.flatMap(({ IPAM }) => IPAM?.Config ?? []);
  return forwardFilterIn(lines, {
    names: bridges.map(bridgeNameOf),
    subnets: configs.flatMap(({ Subnet }) => ipv4Network(Subnet ?? '') ?? []),
  });
}
