/** Opens Consul's ports in the firewall of the host that probably blocks them, for the cluster's addresses only. */
import { rulesAgainst } from '../../probes/reach.js';
import { type FirewallRule, firewallRules, openCommands } from '../../shell/firewall.js';
import { insertShown } from '../../shell/packet-filter.js';
import { msg } from '../../text/index.js';
import { hasKind } from '../../text/kinds.js';
import { isIpAddress, isLoopback } from '../../values/index.js';
import { line } from './commands.js';
import { byCommands, byOperation, type HostAgent, type Repairer, type Site } from './site.js';

const LABEL = 'consul';

const rulesOf = ({ targets }: Site): FirewallRule[] =>
  targets.flatMap((target) => {
    const [, port, protocol] = /^(\d+)\/(tcp|udp)$/.exec(target) ?? [];
    return protocol === 'tcp' || protocol === 'udp' ? { port: Number(port), protocol, from: 'cluster' } : [];
  });

/** Returns the addresses of the other agents of the datacenter, and of those at the other end of a blocked link. */
function peersOf(site: Site, { node, settings }: HostAgent): string[] {
  const linked = (site.finding.links ?? [])
    .flatMap(({ from, to }) => [from, to])
    .filter((name) => name !== node);
  const all = [
    ...[...site.agents, ...linked.flatMap((name) => site.agent(name) ?? [])].map(
      (one) => one.settings?.advertise ?? '',
    ),
    ...site.members.flatMap(({ address, status }) => (status === 'left' ? [] : address)),
  ];
  return [...new Set(all)].filter(
    (one) => isIpAddress(one) && !isLoopback(one) && one !== settings?.advertise,
  );
}

const saved = (command: string): string => `${command} > "$(mktemp /var/tmp/firewall-before-XXXXXX)"`;

function incoming(
  firewall: 'firewalld' | 'ufw',
  rules: readonly FirewallRule[],
  peers: readonly string[],
): string[] {
  const written = firewallRules(firewall, rules, peers, LABEL);
  if (firewall === 'firewalld')
    return [
      saved('firewall-cmd --list-all-zones'),
      ...openCommands(firewall, written).map((words) => line(...words)),
    ];
  // The first rule that matches decides.
  return [saved('ufw show added'), ...written.map((rule) => line('ufw', 'prepend', ...rule.split(' ')))];
}

/** Returns whether private ports keep a sender out. No rule of a firewall overrides them. */
const isKeptPrivate = (site: Site, rules: readonly FirewallRule[]): boolean =>
  (site.finding.links ?? []).some(({ from, to }) => {
    const [sender, receiver] = [from, to].map((node) => site.hostFacts(site.agent(node)?.host ?? ''));
    return sender && rules.some(({ port }) => rulesAgainst(receiver?.privatePorts, port, sender.addresses));
  });

export const openPorts: Repairer = (site) => {
  const [rules, { links = [] }] = [rulesOf(site), site.finding];
  if (rules.length === 0 || site.faulty.length === 0 || isKeptPrivate(site, rules)) return undefined;
  const title = msg`Open ${site.targets} on ${site.faulty.map(({ host }) => host)}`;
  const [bridged] = site.faulty.filter(({ runtime }) => runtime.containerAddress !== undefined);
  const unpublished = site.targets.filter((port) => !bridged?.runtime.published?.includes(port));
  if (bridged !== undefined && unpublished.length > 0)
    return byCommands(
      title,
      [],
      [
        msg`The container ${bridged.runtime.container ?? ''} does not publish ${unpublished}. Recreate it with the same data, and add: ${unpublished.map((port) => `-p ${port.split('/')[0]}:${port}`).join(' ')}`,
      ],
    );
  // Docker forwards published ports past the rules that these commands add.
  if (bridged !== undefined && site.finding.links?.some(({ to }) => to === bridged.node)) return undefined;
  const sides = site.faulty.map((agent) => {
    const sends = links.some(({ from }) => from === agent.node);
    const receives = !sends || links.some(({ to }) => to === agent.node);
    const { firewall } = site.hostFacts(agent.host) ?? {};
    // Unless told otherwise, firewalld and ufw filter only what comes in. Neither overrides a rule that was added beside it.
    const hasOwnRule = site.finding.evidence.some(
      ({ host, text }) => host === agent.host && hasKind(text, 'firewall-rule'),
    );
    return { agent, sends, receives, firewall: receives && !hasOwnRule ? firewall : undefined };
  });
  if (site.managed && sides.every(({ firewall }) => firewall !== undefined))
    return byOperation(title, { kind: 'apply' });
  const steps = sides.flatMap(({ agent, sends, receives, firewall }) => {
    const peers = peersOf(site, agent);
    if (peers.length === 0) return [];
    const inward = firewallRules('iptables', rules, peers, LABEL);
    const outward = inward.map((rule) => rule.replace(' INPUT -s ', ' OUTPUT -d '));
    const raw = [...(receives ? inward : []), ...(sends ? outward : [])];
    const commands =
      firewall === undefined
        ? [saved('iptables-save'), ...raw.map((rule) => insertShown('iptables', rule))]
        : incoming(firewall, rules, peers);
    return {
      host: agent.host,
      purpose: msg`Save the firewall’s rules, and allow ${site.targets} for the other agents`,
      commands,
    };
  });
  return byCommands(title, steps, [
    msg`If the port stays blocked, look for a rule that denies it, on both sides and in any security group.`,
    ...(sides.some(({ firewall }) => firewall === undefined)
      ? [msg`These iptables rules last until the next boot. Also add them where your rules are kept.`]
      : []),
  ]);
};
