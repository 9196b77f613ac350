/** The firewall rules for DNS in exports. */

import type { DesiredNode } from '../../../desired/types.js';
import { type Task, type Variables, WITH_DNS } from '../../../export/ansible/tasks.js';
import { addressCommand } from '../../../export/setup/shell.js';
import { shellBlock } from '../../../export/text.js';
import { literal } from '../../../export/yaml.js';
import { bridgePatterns, interfaceRules } from '../../../shell/bridge-rules.js';
import { openCommands } from '../../../shell/firewall.js';
import { insertShown, isPacketFilter } from '../../../shell/packet-filter.js';
import { commandLine } from '../../../shell/quote.js';

/** Stands for the bridge's address, which only the host knows. No interface can have so long a name. */
const ADDRESS = 'ADDRESS_OF_THE_BRIDGE';

/** Returns the commands that add the rules of an apply for a resolver. */
function resolverCommands(
  kind: 'ufw' | 'iptables' | 'nftables',
  clusterId: string,
  bridge: string,
): string[] {
  const label = `raftyard-${clusterId.slice(0, 8)}`;
  const opening = { interfaces: bridgePatterns([bridge]), address: ADDRESS, port: 53, label };
  const rules = interfaceRules(kind, opening, ['inet filter input']);
  const commands = isPacketFilter(kind)
    ? rules.map((rule) => insertShown(kind, rule))
    : openCommands(kind, rules).map(commandLine);
  return [
    `address=$(${addressCommand(bridge)})`,
    ...commands.map((command) => command.replace(ADDRESS, '"$address"')),
  ];
}

const agentUfwCommand = (bridge: string): string =>
  commandLine(['ufw', 'allow', 'in', 'on', bridge, 'to', 'any', 'port', '53']);

/** Returns the commands that let containers reach their DNS server through ufw. */
export function ufwCommands({ dns, clusterId }: DesiredNode): string[] {
  if (dns?.at !== 'bridge') return [];
  return dns.resolver ? resolverCommands('ufw', clusterId, dns.bridge) : [agentUfwCommand(dns.bridge)];
}

/** Returns the README's lines on how containers pass the host's own packet filter. @param setup the set-up script opens ufw */
export function bridgeRules({ dns, firewall, clusterId }: DesiredNode, setup = false): string[] {
  if (dns?.at !== 'bridge' || firewall.mode === 'disable') return [];
  const opensUfw = setup && firewall.mode === 'open';
  if (dns.resolver !== undefined)
    return [
      ...(opensUfw ? ['Step 1 opens the resolver’s port in ufw. 第 1 步会在 ufw 中开放解析器的端口。'] : []),
      'firewalld lets containers reach the resolver by default. Other firewalls need these rules, which also cover networks that you create later. Repeat them for each bridge that you have named yourself. If an interface such as `br-lan` leads to other machines, name Docker’s bridges instead of the `br-` pattern. firewalld 默认放行容器访问解析器；其他防火墙需要以下规则，这些规则也适用于以后创建的网络。自行命名的网桥需要另行添加同样的规则；如果 `br-lan` 之类的接口连接着其他机器，请逐个写出 Docker 网桥，不要使用 `br-` 通配符。',
      ...(['ufw', 'iptables', 'nftables'] as const)
        .filter((kind) => !(kind === 'ufw' && opensUfw))
        .flatMap((kind) => [
          `With ${kind} / 使用 ${kind} 时执行：`,
          shellBlock(resolverCommands(kind, clusterId, dns.bridge)),
        ]),
    ];
  const rule = (protocol: string): string =>
    commandLine(
      ['iptables', '-I', 'INPUT', '-i', dns.bridge, '-p', protocol].concat('--dport', '53', '-j', 'ACCEPT'),
    );
  return [
    'firewalld allows containers to reach the bridge by default; ufw and iptables need a rule. firewalld 默认放行容器访问网桥；ufw 和 iptables 需要添加规则：',
    shellBlock([agentUfwCommand(dns.bridge), ...['udp', 'tcp'].map(rule)]),
  ];
}

export const ufwVariables = ({ dns, firewall, clusterId }: DesiredNode): Variables =>
  dns?.resolver !== undefined && firewall.mode === 'open'
    ? { raftyard_dns_ufw: literal(resolverCommands('ufw', clusterId, dns.bridge).join(' && ')) }
    : {};

/** It follows the tasks that open Consul's ports, which have read the state of ufw. */
export const UFW_TASK: Task = {
  name: 'Let containers reach the resolver through ufw',
  'ansible.builtin.command': { argv: ['/bin/sh', '-c', '{{ raftyard_dns_ufw }}'] },
  register: 'raftyard_dns_opened',
  environment: { LC_ALL: 'C' },
  changed_when: "'added' in raftyard_dns_opened.stdout or 'updated' in raftyard_dns_opened.stdout",
  when: [
    'raftyard_dns_ufw is defined',
    WITH_DNS,
    "'Status: active' in raftyard_ufw_state.stdout | default('')",
  ],
};
