/** Common parts of the README files of every format, in English with a short Chinese version. */
import type { DesiredNode, PortRule } from '../desired/types.js';
import {
  disableCommands,
  firewallRules,
  type OpenableFirewall,
  openCommands,
  stateCommands,
} from '../shell/firewall.js';
import { insertShown, isPacketFilter } from '../shell/packet-filter.js';
import { commandLine } from '../shell/quote.js';
import type { BootstrapStyle, Topology } from '../topology/types.js';
import { bracketed } from '../values/index.js';
import { apiOf, type ExportInput } from './nodes.js';
import { code, plainText, shellBlock } from './text.js';

const from = (rule: PortRule, sources: readonly string[]): string =>
  rule.from === 'any'
    ? 'anywhere'
    : sources.length === 0
      ? 'none (single host)'
      : sources.map(code).join(', ');

function portTable({ firewall }: DesiredNode): string {
  return [
    '| Port | Purpose | Source |',
    '|---|---|---|',
    ...firewall.rules.map(
      (rule) => `| ${rule.port}/${rule.protocol} | ${rule.purpose} | ${from(rule, firewall.sources)} |`,
    ),
  ].join('\n');
}

/** Returns the rules that open a node's ports, labeled with the cluster if the firewall supports it. */
export function rulesFor(node: DesiredNode, kind: OpenableFirewall): string[] {
  const label = `raftyard-${node.clusterId.slice(0, 8)}`;
  return firewallRules(kind, node.firewall.rules, node.firewall.sources, label);
}

function openBlock(node: DesiredNode, kind: OpenableFirewall): string {
  const rules = rulesFor(node, kind);
  const commands = isPacketFilter(kind)
    ? rules.map((rule) => insertShown(kind, rule))
    : openCommands(kind, rules).map(commandLine);
  return shellBlock(commands.length === 0 ? ['# no ports to open: the cluster has only one host'] : commands);
}

/** As in the tutorial, with its final check of the state. */
const DISABLE = shellBlock([...disableCommands('firewalld'), ...stateCommands('firewalld')].map(commandLine));

/** Returns the section on the ports that a host needs, with the commands of the topology's firewall mode. @param setup the set-up script opens firewalld and ufw */
export function firewallSection(node: DesiredNode, setup = false): string[] {
  const ports = ['These ports must be reachable on this host:', portTable(node)];
  switch (node.firewall.mode) {
    case 'disable':
      return [
        '## Firewall (防火墙)',
        'The document disables the firewall, as the tutorial does. This exposes every port on the host; it is safer to open only the ports below.',
        'Stopping firewalld can remove Docker’s rules, which cuts running containers off from other machines until Docker restarts. 停止 firewalld 可能清空 Docker 的规则，使运行中的容器在 Docker 重启前无法与其他机器通信。',
        '关闭防火墙（所有端口都会暴露，更安全的做法是只开放下表中的端口）：',
        DISABLE,
        ...ports,
      ];
    case 'open':
      return [
        '## Firewall (防火墙)',
        ...ports,
        ...(setup
          ? [
              'Step 1 opens them in ufw, or in the default zone of firewalld. 第 1 步会在 ufw 或 firewalld 的默认区域中开放这些端口。',
            ]
          : [
              'With firewalld (do not reload it, because that removes Docker’s rules):',
              '使用 firewalld 时执行（不要 reload，否则会清空 Docker 的规则）：',
              openBlock(node, 'firewalld'),
              'With ufw / 使用 ufw 时执行：',
              openBlock(node, 'ufw'),
            ]),
        'If you manage iptables yourself, run these commands and add the same rules to the file that is loaded at boot (`/etc/iptables/rules.v4`, `/etc/sysconfig/iptables`). Do not use `iptables-save`, which also saves Docker’s rules:',
        '自行维护 iptables 时，请执行以下命令，并把同样的规则加入开机加载的文件（不要用 iptables-save，否则会写入 Docker 的规则）：',
        openBlock(node, 'iptables'),
      ];
    case 'leave':
      return [
        '## Firewall (防火墙)',
        'The document leaves the firewall unchanged. 文档设置为不修改防火墙，请自行确认以下端口可达。',
        ...ports,
      ];
  }
}

/** Start order in each style. */
const ORDER: Readonly<Record<BootstrapStyle, readonly [string, string]>> = {
  robust: [
    'All servers have the same options. Start them in any order, preferably at the same time. They elect a leader once all of them are running.',
    '所有 server 的参数相同，启动顺序任意，最好同时启动；全部启动后会选出 leader。',
  ],
  classic: [
    'Start the bootstrap server first, then the other nodes, which join it. A server that starts earlier retries every 30 seconds.',
    '先启动引导 server，再启动其他节点加入集群。提前启动的 server 会每 30 秒重试一次。',
  ],
};

/** Returns a description of a node, as one line of a host's README. */
export function nodeLine(node: DesiredNode): string {
  return `Cluster ${plainText(node.clusterName)}, datacenter ${code(node.datacenter)}, advertised as ${code(node.advertise)}, container ${code(node.container.name)}, image ${code(node.container.image)}.`;
}

export interface TableOptions {
  /** Link each host to its own README. */
  readonly linked: boolean;
}

/** Returns a table of all nodes in start order. */
export function nodeTable(nodes: readonly DesiredNode[], { linked }: TableOptions): string {
  const name = (host: string): string =>
    linked ? `[${plainText(host)}](${encodeURIComponent(host)}/README.md)` : plainText(host);
  const rows = nodes.map(
    (node, index) =>
      `| ${index + 1} | ${name(node.host)} | ${code(node.advertise)} | ${plainText(node.node)} | ${node.role} | ${code(node.datacenter)} | ${code(node.container.name)} |`,
  );
  return [
    '| # | Host | Address | Node | Role | Datacenter | Container |',
    '|---|---|---|---|---|---|---|',
    ...rows,
  ].join('\n');
}

/** Returns the section on the order in which to start the exported nodes. */
export function orderSection(style: BootstrapStyle, nodes: readonly DesiredNode[]): string[] {
  return ['## Start order (启动顺序)', ...ORDER[style], nodeTable(nodes, { linked: true })];
}

/**
 * Returns the section on checking the cluster.
 *
 * @param members returns the command that lists the members on a server
 */
export function checkSection(
  { topology, nodes }: ExportInput,
  members: (server: DesiredNode) => readonly string[],
): string[] {
  const server = nodes.find((node) => node.role === 'server') ?? nodes[0];
  if (server === undefined) return [];
  return [
    '## Verify (验证)',
    `On ${plainText(server.host)} / 在 ${plainText(server.host)} 上：`,
    shellBlock([commandLine(members(server)), `curl http://${apiOf(server)}/v1/status/leader`]),
    apiLine(topology, server),
  ];
}

function apiLine({ api, hosts }: Topology, server: DesiredNode): string {
  if (hosts.some(({ listen }) => listen?.http !== undefined))
    return `On the hosts that have ${code('listen.http')} in the document, the HTTP API listens on those addresses, and on the same port of loopback. For remote access to ${plainText(server.host)}, use ${code(`ssh -L 8500:${apiOf(server)} HOST`)}. 文档中设置了 ${code('listen.http')} 的主机，其 HTTP API 监听这些地址以及回环地址的同一端口；其他机器可用 ${code('ssh -L')} 访问。`;
  if (api === 'containers')
    return 'The HTTP API listens on each host’s loopback address and Docker bridge. For remote access, use `ssh -L 8500:127.0.0.1:8500 HOST`. HTTP API 监听主机的回环地址和 Docker 网桥；其他机器可用 `ssh -L` 访问。';
  return api === 'exposed'
    ? `The HTTP API and the web UI are open to anyone who can reach port 8500 on any host, for example at http://${bracketed(server.advertise)}:8500/ui/. 所有主机的 8500 端口均已开放，请注意风险。`
    : 'The HTTP API listens only on each host’s loopback address. For remote access, use `ssh -L 8500:127.0.0.1:8500 HOST`. HTTP API 只监听主机的回环地址，可用 `ssh -L` 访问。';
}

/** Returns `docker exec CONTAINER consul members`. */
export const membersInContainer = (server: DesiredNode): string[] => [
  'docker',
  'exec',
  server.container.name,
  'consul',
  'members',
];

/** Returns the section on what the export leaves out; none if it has everything. */
export const omissionSection = ({ omissions }: ExportInput): string[] =>
  omissions.length === 0
    ? []
    : ['## Not included (未包含的内容)', ...omissions.flatMap(({ readme }) => readme)];
