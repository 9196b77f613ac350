/** `api: containers` in the exports: the guard's files, and how to install them. */

import { API_PORT } from '../../../consul/index.js';
import { baseName } from '../../../desired/paths.js';
import type { DesiredFile, DesiredNode } from '../../../desired/types.js';
import { code, shellBlock } from '../../../export/text.js';
import type { ExportedFile } from '../../../export/types.js';
import { openCommands } from '../../../shell/firewall.js';
import { insertShown } from '../../../shell/packet-filter.js';
import { commandLine } from '../../../shell/quote.js';
import { makeParent } from '../../../shell/write-file.js';
import { movedApi } from '../../../topology/listen.js';
import type { Topology } from '../../../topology/types.js';
import type { SetupPart } from '../../contract/export.js';
import { bridgeRules } from '../desired/firewall.js';
import { guardFiles, guardLayout, WATCH_SECONDS } from '../desired/guard.js';

/** Returns the guard's script and service with their paths on the host; none without `api: containers`. */
export const guardFilesOf = ({ containerApi, clusterId, workdir }: DesiredNode): readonly DesiredFile[] =>
  containerApi === undefined ? [] : guardFiles(guardLayout(clusterId, workdir), containerApi.bridge);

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

const removal = (node: DesiredNode): string => {
  const { unit, script, service } = guardLayout(node.clusterId, node.workdir);
  return shellBlock([
    commandLine(['systemctl', 'disable', '--now', unit]),
    commandLine(['sh', script, '--remove']),
    commandLine(['rm', script, service]),
  ]);
};

const AT_RELOAD = `With Linux 5.12 and nftables 0.9.9 or later, the rule survives a reload of the firewall, unless nftables.conf is a saved ruleset. Otherwise the service restores it within ${WATCH_SECONDS} seconds. 在 Linux 5.12 和 nftables 0.9.9 及以上版本中，该规则不受防火墙重新加载的影响（nftables.conf 为导出的完整规则集时除外）；其他情况下，服务会在 ${WATCH_SECONDS} 秒内恢复规则。`;

const HEADING = '## API for containers (供容器使用的 API)';

const withIptables = (node: DesiredNode): string[] => [
  'If you manage iptables yourself / 自行维护 iptables 时执行：',
  shellBlock(containerRules(node, 'iptables').map((rule) => insertShown('iptables', rule))),
];

const AFTER_AGENT = 'To undo this after the agent is removed / 移除 agent 之后可这样撤销：';

/** Returns the section of a host's README that precedes the start of the agent; none without `api: containers`. */
export function containerApiSection(node: DesiredNode): string[] {
  const { containerApi, clusterId, workdir, firewall } = node;
  if (containerApi === undefined) return [];
  return [
    HEADING,
    listens(containerApi.bridge),
    'Before you start the agent, install the rule that drops connections from other machines. Run as root in this directory:',
    '启动 agent 之前，请先安装拦截其他机器连接的规则。以 root 身份在本目录中执行：',
    shellBlock([
      ...guardFilesOf(node).flatMap(({ path, mode }) => [
        makeParent(path),
        commandLine(['install', '-m', mode.toString(8), baseName(path), path]),
      ]),
      commandLine(['systemctl', 'enable', '--now', guardLayout(clusterId, workdir).unit]),
    ]),
    AT_RELOAD,
    ...(firewall.mode === 'disable'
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
  const { containerApi, clusterId, workdir } = node;
  if (containerApi === undefined) return {};
  const { unit } = guardLayout(clusterId, workdir);
  return {
    ufw: openCommands('ufw', containerRules(node, 'ufw')).map(commandLine),
    start: [
      'changed=no',
      ...guardFilesOf(node).map(
        ({ path, mode }) => `${commandLine(['put', path, mode.toString(8)])} cat "$here/${baseName(path)}"`,
      ),
      commandLine(['systemctl', 'enable', '-q', unit]),
      `if [ "$changed" = no ]; then systemctl start ${unit}; else systemctl restart ${unit}; fi`,
    ],
    readme: () => [
      HEADING,
      listens(containerApi.bridge),
      'Step 1 installs a service whose rule drops connections from other machines. 第 1 步会安装一个服务，其规则会拦截其他机器的连接。',
      AT_RELOAD,
      ...withIptables(node),
      AFTER_AGENT,
      removal(node),
    ],
  };
}

/** Returns the paragraphs of the Ansible README; none without `api: containers`. */
export const containerApiNotes = (node: DesiredNode): string[] =>
  node.containerApi === undefined
    ? []
    : [
        listens(node.containerApi.bridge),
        'Before the agents start, the playbook installs a systemd service that drops connections to that port from other machines. If you manage iptables or nftables yourself, allow traffic to that port from Docker’s bridges. playbook 会在 agent 启动前安装一个 systemd 服务，拦截其他机器对该端口的连接；自行维护 iptables 或 nftables 时，请自行放行来自 Docker 网桥的该端口流量。',
        AT_RELOAD,
        AFTER_AGENT,
        removal(node),
      ];

/** Returns a warning for hosts whose API is on a port that the guard does not cover. A plan refuses such a document. */
export function unguardedPorts({ api, hosts }: Topology): string[] {
  const moved = hosts.flatMap((host) => (movedApi(host) === undefined ? [] : code(host.name)));
  return api !== 'containers' || moved.length === 0
    ? []
    : [
        `**Warning:** the drop rule and the firewall rules cover only port ${API_PORT}, but ${code('listen.http')} has another port on ${moved.join(', ')}. Other machines may reach the API on Docker’s bridge there. Remove ${code('listen.http')}, or use ${code('api: loopback')}. **警告：** 拦截规则和防火墙规则只针对 ${API_PORT} 端口，而这些主机的 ${code('listen.http')} 使用了其他端口，其他机器可能访问到 Docker 网桥上的 API；请删除 ${code('listen.http')}，或改用 ${code('api: loopback')}。`,
      ];
}
