/** `api: containers`, `privatePorts` and the labeled ports in the exports: the guard's files, and how to install them. */

import { API_PORT } from '../../../consul/index.js';
import { DEFAULT_BRIDGE_ADDRESS } from '../../../desired/discovered.js';
import { baseName } from '../../../desired/paths.js';
import type { DesiredFile, DesiredNode } from '../../../desired/types.js';
import { HAS_SYSTEMD } from '../../../export/setup/shell.js';
import { code, shellBlock } from '../../../export/text.js';
import type { ExportedFile } from '../../../export/types.js';
import { openCommands } from '../../../shell/firewall.js';
import { insertShown } from '../../../shell/packet-filter.js';
import { commandLine } from '../../../shell/quote.js';
import { makeParent } from '../../../shell/write-file.js';
import { english, firstOf } from '../../../text/index.js';
import { movedApi } from '../../../topology/listen.js';
import { openPortsOf } from '../../../topology/public-ports.js';
import type { Topology } from '../../../topology/types.js';
import type { SetupPart } from '../../contract/export.js';
import { tunnelLayout } from '../../tunnel/desired/files.js';
import { bridgeRules } from '../desired/api-firewall.js';
import { guardFiles, guardLayout, removalCommands, WATCH_SECONDS } from '../desired/guard.js';
import { publicAmong } from '../desired/labeled-ports.js';

/** Returns the guard's script and service with their paths on the host; none if the document needs no guard. */
export function guardFilesOf({
  containerApi,
  privatePorts,
  labeledPorts,
  dns,
  tunnel,
  clusterId,
  workdir,
}: DesiredNode): readonly DesiredFile[] {
  const bridge = (containerApi ?? privatePorts ?? labeledPorts)?.bridge;
  if (bridge === undefined) return [];
  const hasPrivateDns = dns?.at === 'bridge' && (privatePorts?.consul.length ?? 0) > 0;
  const interfaces = tunnel === undefined ? [] : [tunnelLayout(clusterId).name];
  const rules = privatePorts && {
    ...privatePorts,
    bridges: [],
    ...(hasPrivateDns && { dns: { address: DEFAULT_BRIDGE_ADDRESS, interfaces } }),
  };
  return guardFiles(guardLayout(clusterId, workdir), {
    bridge,
    api: containerApi !== undefined,
    private: rules,
    labeled: labeledPorts && {
      publicPorts: labeledPorts.publicPorts,
      // The guard leaves the port of a program alone only once that listens, and at boot it precedes sshd.
      spared: labeledPorts.loginPorts.map(String),
      admitted: publicAmong(labeledPorts.admitted),
      bridges: [],
    },
  });
}

/** Returns the same files by their names in a host's folder. */
export const containerApiFiles = (node: DesiredNode): ExportedFile[] =>
  guardFilesOf(node).map((file) => ({ ...file, path: baseName(file.path) }));

/** Returns the rules that let containers through a firewall; none without `api: containers`. */
export const containerRules = (
  { containerApi, clusterId }: DesiredNode,
  kind: 'ufw' | 'iptables',
): string[] =>
  containerApi === undefined ? [] : bridgeRules(kind, { clusterId, bridge: containerApi.bridge });

const listens = (bridge: string): string =>
  `The agent also serves its HTTP API on port ${API_PORT} of Docker’s bridge ${code(bridge)}, for containers on the same host. agent 还会在 Docker 网桥的 ${API_PORT} 端口上为同一主机上的容器提供 HTTP API。`;

const removal = (node: DesiredNode): string =>
  shellBlock(removalCommands(guardLayout(node.clusterId, node.workdir)));

/** Returns the paragraph on the private ports; none without them. */
function privateNotes({ privatePorts }: DesiredNode): string[] {
  if (privatePorts === undefined) return [];
  const ports = [...privatePorts.consul, ...privatePorts.ports].join(', ');
  const admitted = firstOf(privatePorts.admitted.map(code)).map(english).join(', ');
  const openings = (privatePorts.openings ?? []).map(({ port, from }) => {
    const sources = from.map(code).join(', ');
    return `Port ${port} is also open to ${sources}. 端口 ${port} 还向 ${sources} 开放。`;
  });
  return [
    `The service keeps the ports ${ports} private: only this host, its containers and ${admitted} can connect to them. If a host sends from another address, or a Docker bridge has a name of its own, use ${code('raftyard apply')}, which finds these. Before you add a host, update the others from a new export. 该服务使端口 ${ports} 保持私有：只有本机、本机的容器以及上述地址可以连接。如果某台主机使用其他源地址，或某个 Docker 网桥有自定义名称，请使用 ${code('raftyard apply')}，它会自动识别。添加主机之前，请先用新的导出文件更新其他主机。`,
    ...openings,
  ];
}

/** Returns the paragraph on the labeled ports; none if the export does not close them. */
function labeledNotes({ labeledPorts }: DesiredNode): string[] {
  if (labeledPorts === undefined) return [];
  const open = openPortsOf(labeledPorts).join(', ');
  return [
    `The service closes the ports of labeled containers to the internet, except ${open}: only the cluster and private addresses can connect. To open one, add it to ${code('publicPorts')} and export again. 该服务禁止从互联网访问带标签容器的端口（${open} 除外），只有集群和私有地址可以连接。如需开放某个端口，请将它加入 ${code('publicPorts')} 并重新导出。`,
  ];
}

/** Returns the heading of a host's README on the guard, and the paragraphs on what it protects. */
const introduction = (node: DesiredNode): string[] => [
  node.containerApi === undefined
    ? '## Private ports (私有端口)'
    : '## API for containers (供容器使用的 API)',
  ...(node.containerApi === undefined ? [] : [listens(node.containerApi.bridge)]),
];

export const needsGuard = ({ containerApi, privatePorts, labeledPorts }: DesiredNode): boolean =>
  (containerApi ?? privatePorts ?? labeledPorts) !== undefined;

/** Returns whether the document has not asked for rules, so that a host that cannot have them still gets its agent. */
export const isGuardOptional = ({ containerApi, privatePorts }: DesiredNode): boolean =>
  (containerApi ?? privatePorts) === undefined;

export const CAN_GUARD = `${HAS_SYSTEMD} && { nft list tables || iptables -w -t mangle -S; } >/dev/null 2>&1`;

export const UNGUARDED =
  'Without systemd and a packet filter, the ports of labeled containers stay open to the internet.';

const AT_RELOAD = `With Linux 5.12 and nftables 0.9.9 or later, the rule survives a reload of the firewall, unless nftables.conf is a saved ruleset. Otherwise the service restores it within ${WATCH_SECONDS} seconds. 在 Linux 5.12 和 nftables 0.9.9 及以上版本中，该规则不受防火墙重新加载的影响（nftables.conf 为导出的完整规则集时除外）；其他情况下，服务会在 ${WATCH_SECONDS} 秒内恢复规则。`;

const withIptables = (node: DesiredNode): string[] =>
  node.containerApi === undefined
    ? []
    : [
        'If you manage iptables yourself / 自行维护 iptables 时执行：',
        shellBlock(containerRules(node, 'iptables').map((rule) => insertShown('iptables', rule))),
      ];

const AFTER_AGENT = 'To undo this after the agent is removed / 移除 agent 之后可这样撤销：';

/** Returns the section of a host's README that precedes the start of the agent; none without a guard. */
export function containerApiSection(node: DesiredNode): string[] {
  const { containerApi, clusterId, workdir, firewall } = node;
  if (!needsGuard(node)) return [];
  const { unit } = guardLayout(clusterId, workdir);
  return [
    ...introduction(node),
    'Before you start the agent, install the rule that drops connections from other machines. Run as root in this directory:',
    '启动 agent 之前，请先安装拦截其他机器连接的规则。以 root 身份在本目录中执行：',
    shellBlock([
      ...guardFilesOf(node).flatMap(({ path, mode }) => [
        makeParent(path),
        commandLine(['install', '-m', mode.toString(8), baseName(path), path]),
      ]),
      commandLine(['systemctl', 'enable', '--now', unit]),
      // The addresses change with the hosts, and a running service keeps the old ones.
      ...((node.privatePorts ?? node.labeledPorts) === undefined
        ? []
        : [commandLine(['systemctl', 'restart', unit])]),
    ]),
    ...privateNotes(node),
    ...labeledNotes(node),
    AT_RELOAD,
    ...(firewall.mode === 'disable' || containerApi === undefined
      ? []
      : [
          'firewalld allows container traffic by default. With ufw / firewalld 默认放行容器；使用 ufw 时执行：',
          shellBlock(openCommands('ufw', containerRules(node, 'ufw')).map(commandLine)),
          ...withIptables(node),
        ]),
    AFTER_AGENT,
    removal(node),
  ];
}

/** Returns the same for the set-up script. */
export function guardSetup(node: DesiredNode): SetupPart {
  const { clusterId, workdir } = node;
  if (!needsGuard(node)) return {};
  const { unit } = guardLayout(clusterId, workdir);
  const start = [
    'changed=no',
    ...guardFilesOf(node).map(
      ({ path, mode }) => `${commandLine(['put', path, mode.toString(8)])} cat "$here/${baseName(path)}"`,
    ),
    commandLine(['systemctl', 'enable', '-q', unit]),
    `if [ "$changed" = no ]; then systemctl start ${unit}; else systemctl restart ${unit}; fi`,
  ];
  const otherwise = `  ${commandLine(['say', UNGUARDED])}`;
  return {
    ufw: openCommands('ufw', containerRules(node, 'ufw')).map(commandLine),
    start: isGuardOptional(node) ? [`if ${CAN_GUARD}; then`, ...start, 'else', otherwise, 'fi'] : start,
    readme: () => [
      ...introduction(node),
      'Step 1 installs a service whose rule drops connections from other machines. 第 1 步会安装一个服务，其规则会拦截其他机器的连接。',
      ...privateNotes(node),
      ...labeledNotes(node),
      AT_RELOAD,
      ...withIptables(node),
      AFTER_AGENT,
      removal(node),
    ],
  };
}

/** Returns the paragraphs of the Ansible README; none without a guard. */
export function containerApiNotes(node: DesiredNode): string[] {
  if (!needsGuard(node)) return [];
  const installs =
    node.containerApi === undefined
      ? [
          'Before the agents start, the playbook installs a systemd service. playbook 会在 agent 启动前安装一个 systemd 服务。',
        ]
      : [
          listens(node.containerApi.bridge),
          'Before the agents start, the playbook installs a systemd service that drops connections to that port from other machines. If you manage iptables or nftables yourself, allow traffic to that port from Docker’s bridges. playbook 会在 agent 启动前安装一个 systemd 服务，拦截其他机器对该端口的连接；自行维护 iptables 或 nftables 时，请自行放行来自 Docker 网桥的该端口流量。',
        ];
  return [...installs, ...privateNotes(node), ...labeledNotes(node), AT_RELOAD, AFTER_AGENT, removal(node)];
}

/** Returns a warning for hosts whose API is on a port that the guard does not cover. A plan refuses such a document. */
export function unguardedPorts({ api, hosts }: Topology): string[] {
  const moved = hosts.flatMap((host) => (movedApi(host) === undefined ? [] : code(host.name)));
  return api !== 'containers' || moved.length === 0
    ? []
    : [
        `**Warning:** the drop rule and the firewall rules cover only port ${API_PORT}, but ${code('listen.http')} has another port on ${moved.join(', ')}. Other machines may reach the API on Docker’s bridge there. Remove ${code('listen.http')}, or use ${code('api: loopback')}. **警告：** 拦截规则和防火墙规则只针对 ${API_PORT} 端口，而这些主机的 ${code('listen.http')} 使用了其他端口，其他机器可能访问到 Docker 网桥上的 API；请删除 ${code('listen.http')}，或改用 ${code('api: loopback')}。`,
      ];
}
